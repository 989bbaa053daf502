// The module "checkout": each order is an entity that has a payment service charge it, through the module
// `http`, and emits the outcome as "REPLIES STATUS" or "REPLIES ERROR".
#include <cstdint>
#include <stdexcept>
#include <string>

#include "shoal/http.hpp"
#include "shoal/json.hpp"
#include "shoal/shoal.hpp"

namespace {

struct Place {
  std::string endpoint = "payments";
  std::string path = "/charges";
  std::uint32_t padding_bytes = 0;
  std::int64_t timeout_ms = 2'000;
  std::int64_t retry_for_ms = 3'600'000;
  bool fails = false;  // the turn fails after its ask
  SHOAL_FIELDS(Place, endpoint, path, padding_bytes, timeout_ms, retry_for_ms, fails)
  SHOAL_DEFAULTED(Place, endpoint, path, padding_bytes, timeout_ms, retry_for_ms, fails)
};

struct Order {
  std::uint32_t replies = 0;
  SHOAL_FIELDS(Order, replies)

  void on(shoal::Context& ctx, const Place& place) const {
    const std::string body = std::string(ctx.id()) + std::string(place.padding_bytes, ' ');
    ctx.ask({"http", ctx.id()}, "request", shoal::HttpRequest{place.endpoint, "POST", place.path, body},
            {.timeout = shoal::Milliseconds{place.timeout_ms},
             .retry_for = shoal::Milliseconds{place.retry_for_ms}});
    if (place.fails) throw std::runtime_error("told to fail");
  }
  void on_reply(shoal::Context& ctx, const shoal::Reply& reply) {
    const std::string outcome =
        reply.ok() ? std::to_string(reply.as<shoal::HttpResponse>().status)
                   : std::string(to_string(reply.status())) + ": " + std::string(reply.error());
    ctx.emit("outcomes", ctx.id(), shoal::Raw{std::to_string(++replies) + " " + outcome});
  }
};

}  // namespace

SHOAL_MODULE("checkout", "1.0.0", shoal::entity<Order>("order").on<Place>("place", shoal::json))
