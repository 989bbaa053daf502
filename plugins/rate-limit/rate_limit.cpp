// A cluster-wide rate limit on top of the module `distributed-data`. Each client has a counter for each
// window, which the host that gets a request increments without waiting for the other hosts.

#include <chrono>
#include <cstdint>
#include <string>

#include "shoal/distributed_data.hpp"
#include "shoal/json.hpp"
#include "shoal/shoal.hpp"

namespace {

namespace data = shoal::distributed_data;

struct Settings {
  std::int64_t requests_max = 100;  // of a client in one window
  std::chrono::seconds window{60};
  SHOAL_FIELDS(Settings, requests_max, (window, "window_seconds"))
  SHOAL_DEFAULTED(Settings, requests_max, window)
};

struct Acquire {
  std::string client;
  SHOAL_FIELDS(Acquire, client)
};

struct Verdict {
  bool allowed = false;
  SHOAL_FIELDS(Verdict, allowed)
};

struct RateLimit {
  static Settings configure(const shoal::Config& config) {
    const auto settings = config.as<Settings>(shoal::json);
    if (settings.window.count() <= 0) throw shoal::ConfigError("window_seconds must be positive");
    return settings;
  }

  void on(shoal::Context& ctx, const Acquire& acquire) const {
    const auto window = ctx.now().time_since_epoch() / ctx.settings<Settings>().window;
    const std::string key = "requests/" + acquire.client + "/" + std::to_string(window);
    const data::Update update{.key = key, .consistency = data::Consistency::local};
    if (!ctx.expects_reply()) return ctx.tell<data::Replicator>(data::worker.id, update);
    ctx.ask<data::Replicator, &RateLimit::counted>(data::worker.id, update, {}, ctx.reply_token());
  }

  void counted(shoal::Context& ctx, const shoal::Answer<data::Value>& reply,
               const shoal::ReplyToken& caller) const {
    if (!reply.ok()) return ctx.reply_error_to(caller, reply.error(), reply.status());
    const auto requests = reply->value.as<std::int64_t>();
    ctx.reply_to(caller, Verdict{requests <= ctx.settings<Settings>().requests_max});
  }
};

}  // namespace

SHOAL_MODULE("rate-limit", "1.0.0",
             shoal::entity<RateLimit>("rate-limit")
                 .on<Acquire, Verdict>("acquire", shoal::json)
                 .on_reply<&RateLimit::counted>("counted")
                 .on_reply<&RateLimit::counted>(0))  // for the asks that were made without a handler's name
