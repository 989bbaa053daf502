// Calls HTTP services for other entities. An entity of the blocking type `http` sends one request in each
// turn, or stashes the request while its endpoint has no free connection. The asker's host does the retrying.

#include "shoal/http.hpp"

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "endpoint.hpp"
#include "shoal/json.hpp"
#include "shoal/shoal.hpp"

namespace shoal::http {
namespace {

// Half of the default of `types.NAME.blocking_threads`, which a module cannot read.
constexpr std::uint32_t connections_max_default = 8;
constexpr Milliseconds poll_interval_min{1'000};

struct Settings {
  std::map<std::string, EndpointSettings> endpoints;
  SHOAL_FIELDS(Settings, endpoints)
  SHOAL_DEFAULTED(Settings, endpoints)
};

class Endpoints {
 public:
  explicit Endpoints(const Config& config) {
    Settings settings = config.as<Settings>(json);
    for (auto& [name, endpoint] : settings.endpoints) {
      // A single endpoint has nobody to leave threads to.
      if (!endpoint.connections_max && settings.endpoints.size() > 1)
        endpoint.connections_max = connections_max_default;
      by_name_.try_emplace(name, name, std::move(endpoint));
    }
  }

  Endpoint* find(const std::string& name) {
    const auto found = by_name_.find(name);
    return found == by_name_.end() ? nullptr : &found->second;
  }

 private:
  std::map<std::string, Endpoint> by_name_;
};

// Tells a waiting entity that a connection has become free.
struct Resume {};

void answer(Context& ctx, const HttpRequest& request, Outcome outcome) {
  if (outcome.status == Status::ok) {
    const std::string reply = encode(json, outcome.response);
    if (reply.size() <= response_bytes_max) return ctx.reply(Raw{reply});
    outcome = response_too_large();
  }
  const std::string error = "endpoint " + request.endpoint + ": " + outcome.error;
  ctx.expects_reply() ? ctx.reply_error(error, outcome.status) : ctx.dead_letter(error);
}

// The call has been made, so its turn must not fail. If the host refuses the tell, the waiter's timer fires.
void resume_next(Context& ctx, Bulkhead& bulkhead) {
  const std::optional<std::string> next = bulkhead.take_next();
  if (!next) return;
  try {
    ctx.tell({"http", *next}, "resume", Resume{});
  } catch (const EffectError& error) {
    ctx.host().log(LogLevel::debug, error.what());
  }
}

struct Caller {
  std::set<std::string> awaited;  // the endpoints of the stashed requests
  std::int64_t since_ns = 0;      // the time of the first request, which is the entity's place in the queues
  SHOAL_FIELDS(Caller, awaited, since_ns)

  void on(Context& ctx, const HttpRequest& request) {
    if (since_ns == 0) since_ns = ctx.now().time_since_epoch().count();
    Endpoint* endpoint = ctx.shared<Endpoints>().find(request.endpoint);
    if (endpoint == nullptr) {
      answer(ctx, request,
             {Status::not_found, "it is unknown: add it to config.endpoints of the module http"});
    } else if (Bulkhead::Permit permit = acquire(ctx, request.endpoint, endpoint->bulkhead())) {
      answer(ctx, request, endpoint->call(request, ctx.request_id(), ctx.traceparent()));
      permit.reset();
      resume_next(ctx, endpoint->bulkhead());
    } else {
      wait(ctx, request, endpoint->bulkhead());
    }
    if (awaited.empty()) ctx.passivate();
  }
  void on(Context& ctx, const Resume&) { resume(ctx); }
  void on_timer(Context& ctx, const Timer&) { resume(ctx); }
  void on_stop(Context& ctx, StopReason) const { leave_queues(ctx); }

  Bulkhead::Waiter as_waiter(const Context& ctx) const { return {since_ns, std::string(ctx.id())}; }

  // A request does not overtake a stashed one for the same endpoint.
  Bulkhead::Permit acquire(const Context& ctx, const std::string& name, Bulkhead& bulkhead) const {
    return awaited.contains(name) ? nullptr : bulkhead.acquire(as_waiter(ctx));
  }

  // `resume` may never come, for example if it went to an entity whose request had timed out. So the entity
  // polls too, at an interval that limits the polls of all waiters to 1,000 a second.
  void wait(Context& ctx, const HttpRequest& request, const Bulkhead& bulkhead) {
    const bool is_first = awaited.empty();
    awaited.insert(request.endpoint);
    try {
      if (is_first) ctx.set_timer("poll", poll_interval_min + Milliseconds(bulkhead.waiter_count()));
      ctx.stash();
    } catch (const EffectError& error) {
      answer(ctx, request,
             {Status::overloaded, std::string("all its connections are busy: ") + error.what()});
    }
  }

  // The timer passivates the entity if all of its requests have timed out.
  void resume(Context& ctx) {
    if (awaited.empty()) return ctx.passivate();
    leave_queues(ctx);
    awaited.clear();
    ctx.unstash();
    ctx.set_timer("poll", poll_interval_min);
  }

  void leave_queues(const Context& ctx) const {
    for (const std::string& name : awaited) {
      if (Endpoint* endpoint = ctx.shared<Endpoints>().find(name))
        endpoint->bulkhead().dequeue(as_waiter(ctx));
    }
  }
};

}  // namespace
}  // namespace shoal::http

SHOAL_MODULE("http", "1.0.0", shoal::shared<shoal::http::Endpoints>(),
             shoal::entity<shoal::http::Caller>(shoal::Http::protocol)
                 .on<shoal::http::Resume>("resume", shoal::json)
                 .blocking())
