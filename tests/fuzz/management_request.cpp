// A request to the management port behind the HTTP parser: `METHOD TARGET`, lines `name: value`, an empty
// line, the body.
#include <functional>
#include <string>

#include "host/http/dashboard_files.hpp"
#include "host/http/router.hpp"
#include "shoal/abi/entity.h"
#include "target.hpp"
#include "tests/unit/host/http/fake_coordinator.hpp"
#include "tests/unit/host/http/fake_host.hpp"

namespace shoal::fuzz {
namespace {

using management::Request;
using management::Response;

void set_header(Request& request, std::string_view name, std::string_view value) {
  const std::string text{value};
  if (name == "host") request.host = text;
  if (name == "origin") request.origin = text;
  if (name == "content-type") request.content_type = text;
  if (name == "traceparent") request.traceparent = text;
  if (name == "idempotency-key") request.idempotency_keys.push_back(text);
  if (name == "authorization") request.authorization = text;
}

Request read_request(std::string_view input) {
  Request request;
  const std::string_view first = take_line(input);
  const std::size_t blank = first.find(' ');
  request.method = first.substr(0, blank);
  if (blank != std::string_view::npos) request.target = first.substr(blank + 1);
  for (std::string_view line = take_line(input); !line.empty(); line = take_line(input)) {
    const std::size_t colon = line.find(": ");
    if (colon != std::string_view::npos) set_header(request, line.substr(0, colon), line.substr(colon + 2));
  }
  request.body = input;
  return request;
}

void check(const Response& response) {
  require(response.status >= 200 && response.status < 600, "a response has a status");
  require(response.body.empty() == response.content_type.empty(), "a body has a type");
  if (!response.content_type.starts_with("application/")) return;
  require(is_json(response.body), "what is said to be JSON is JSON");
  if (response.content_type != "application/problem+json") return;
  const std::string named = "\"status\":" + std::to_string(response.status);
  require(response.body.find(named) != std::string::npos, "a problem names its status");
}

void check_asked(const management::FakeHost& host) {
  for (const auto* messages : {&host.asked, &host.told}) {
    for (const management::EntityMessage& message : *messages) {
      require(!message.id.empty() && message.id.size() <= SHOAL_ENTITY_ID_BYTES_MAX, "an id has its size");
      require(!message.message.empty(), "a message has a name");
      require(message.body.empty() || is_json(message.body), "a body is JSON");
      require(message.timeout_ms <= 86'400'000, "a deadline is within a day");
    }
  }
}

void check_asked(const sharding::Request& request) {
  if (const auto* plan = std::get_if<sharding::PlanRequest>(&request)) {
    for (const sharding::Setting& setting : plan->settings)
      require(is_json(setting.value), "a setting is JSON");
  }
  if (const auto* pause = std::get_if<sharding::PauseRequest>(&request))
    require(pause->for_ms <= sharding::pause_for_ms_max, "a pause ends");
}

// No request but a probe gets past a port whose token file is empty.
void check_without_token(Request request) {
  management::FakeHost host;
  const auto tokens = std::make_shared<management::TokenFile>("tokens");
  const management::Router routes(host.routes, {.tokens = tokens, .audit = [](std::string_view) {}});
  const std::optional<Response> refusal = routes.admit(request);
  if (!refusal) {
    const auto has = [&](const char* probe) { return request.target.find(probe) != std::string::npos; };
    return require(has("livez") || has("readyz") || management::is_for_dashboard(request),
                   "only the probes and the dashboard's files need no token");
  }
  check(*refusal);
  routes.audit(request, refusal->status);
}

}  // namespace

void run(std::string_view input) {
  management::FakeHost host;
  host.list_result = std::vector<std::string>{"plain", std::string("\0\xff%", 3)};
  management::FakeCoordinator coordinator;
  host.fake_shards.coordinator_api = &coordinator;
  management::Router routes(host.routes, {});
  const Request request = read_request(input);
  check_without_token(request);
  int delivered = 0;
  const auto handling = routes.handle(request, [&](const std::function<Response()>& make) {
    ++delivered;
    check(make());
  });
  require(delivered == (handling.response ? 0 : 1), "a request is answered once");
  if (handling.response) check(*handling.response);
  check_asked(host);
  for (const sharding::Request& asked : coordinator.asked) check_asked(asked);
  check(management::deadline_response(request.target));
}

}  // namespace shoal::fuzz
