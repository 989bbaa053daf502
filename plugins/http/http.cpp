// Calls HTTP services for other entities. An entity of the blocking type `http` sends one request in each
// turn, and has no state. The asker's host does the retrying.

#include "shoal/http.hpp"

#include <map>
#include <string>
#include <utility>

#include "endpoint.hpp"
#include "shoal/json.hpp"
#include "shoal/shoal.hpp"

namespace shoal::http {
namespace {

struct Settings {
  std::map<std::string, EndpointSettings> endpoints;
  SHOAL_FIELDS(Settings, endpoints)
  SHOAL_DEFAULTED(Settings, endpoints)
};

class Endpoints {
 public:
  explicit Endpoints(const Config& config) {
    Settings settings = config.as<Settings>(json);
    for (auto& [name, endpoint] : settings.endpoints) by_name_.try_emplace(name, name, std::move(endpoint));
  }

  Outcome call(const Context& ctx, const HttpRequest& request) {
    const auto found = by_name_.find(request.endpoint);
    if (found == by_name_.end())
      return {Status::not_found, "it is unknown: add it to config.endpoints of the module http"};
    return found->second.call(request, ctx.request_id());
  }

 private:
  std::map<std::string, Endpoint> by_name_;
};

struct Caller {
  void on(Context& ctx, const HttpRequest& request) const {
    ctx.passivate();
    Outcome outcome = ctx.shared<Endpoints>().call(ctx, request);
    if (outcome.status == Status::ok) {
      const std::string reply = encode(json, outcome.response);
      if (reply.size() <= response_bytes_max) return ctx.reply(Raw{reply});
      outcome = response_too_large();
    }
    const std::string error = "endpoint " + request.endpoint + ": " + outcome.error;
    ctx.expects_reply() ? ctx.reply_error(error, outcome.status) : ctx.dead_letter(error);
  }
};

}  // namespace
}  // namespace shoal::http

SHOAL_MODULE("http", "1.0.0", shoal::shared<shoal::http::Endpoints>(),
             shoal::entity<shoal::http::Caller>("http")
                 .on<shoal::HttpRequest, shoal::HttpResponse>("request", shoal::json)
                 .blocking())
