// What another member says on the channel `management`. A request goes to the routes, and an answer to all
// that read one.
#include <functional>
#include <string>

#include "host/api/types.hpp"
#include "host/features/expiry/input_horizon.hpp"
#include "host/http/member_wire.hpp"
#include "host/http/router.hpp"
#include "target.hpp"
#include "tests/unit/host/http/fake_coordinator.hpp"
#include "tests/unit/host/http/fake_host.hpp"

namespace shoal::fuzz {
namespace {

using namespace management;

void serve(const MemberRequest& request) {
  FakeHost host;
  host.fake_shards.add_member("a", MemberAnswer{});
  FakeCoordinator coordinator;
  coordinator.other = std::optional(host.fake_shards.member_list[0]);
  host.fake_shards.coordinator_api = &coordinator;
  Router routes(host.routes, {});
  int delivered = 0;
  const Handling handling = routes.handle(request, [&](const std::function<Response()>& make) {
    ++delivered;
    make();
  });
  require(delivered == (handling.response ? 0 : 1), "a request is answered once");
  require(host.fake_shards.called.empty(), "the request of a member is not passed on");
  require(host.loaded_path.empty() && host.fake_cluster.changed_node.empty(), "a member changes no host");
}

void merge_input_report(const std::string& text) {
  control::InputHorizon horizon;
  for (std::int64_t ms = 0; ms < 5; ++ms) horizon.add(control::decode_input_report(text), {"t"}, {ms, ms});
  require(horizon.unix_ms() >= 0, "a horizon is not negative");
}

void merge(const MemberAnswer& answer) {
  merge_input_report(answer.body);
  FakeHost host;
  host.fake_shards.table_result = ShardTable{{}, {{"t", 0, host.fake_shards.add_member("a", answer)}}, {}};
  Router routes(host.routes, {});
  const auto check = [&](const std::function<Response()>& make) {
    const Response response = make();
    require(answer.status == 404 || is_json(response.body), "a merged document is JSON");
  };
  for (const char* target : {"/v1/entities/t?limit=2", "/v1/parked/t", "/v1/shards", "/v1/overview",
                             "/v1/overview/history", "/v1/timeline"})
    routes.handle(Request{"GET", target, "localhost", {}, {}, {}, ""}, check);
  const Request change{"POST", "/v1/types/t/resume", "localhost", {}, "application/json", {}, "{}"};
  routes.handle(change, check);
  const auto messages = read_type_description(answer.body);
  require(messages || !messages.error().message.empty(), "what is refused is refused with a reason");
}

}  // namespace

void run(std::string_view input) {
  const Result<MemberMessage> message = decode_member_message(input);
  if (!message) return require(!message.error().message.empty(), "what is refused is refused with a reason");
  require(input.starts_with(encode(message.value())), "what decodes encodes to the same bytes");
  if (const auto* asked = std::get_if<WireRequest>(&message.value())) serve(asked->request);
  if (const auto* given = std::get_if<WireAnswer>(&message.value())) merge({given->status, given->piece});
}

}  // namespace shoal::fuzz
