// Enriches orders: an `order` asks its `customer` for the name, and emits the result when the reply arrives.

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>

#include "shoal/json.hpp"
#include "shoal/shoal.hpp"

namespace {

struct Profile {
  std::string name;
  SHOAL_FIELDS(Profile, name)
};

struct Get {};

struct Customer {
  std::optional<std::string> name;  // null until the customer's first record
  SHOAL_FIELDS(Customer, name)

  void on(shoal::Context&, const Profile& profile) { name = profile.name; }
  void on(shoal::Context& ctx, const Get&) const { ctx.reply(*this); }
};

struct Placed {
  std::string customer;
  std::int64_t cents = 0;
  SHOAL_FIELDS(Placed, customer, cents)
};

struct Enriched {
  std::string customer;
  std::optional<std::string> name;
  std::int64_t cents = 0;
  SHOAL_FIELDS(Enriched, customer, name, cents)
};

struct Order {
  bool is_enriched = false;
  SHOAL_FIELDS(Order, is_enriched)

  // The order is the ask's data, which the host keeps until the reply arrives. The timeout is long
  // enough for a failover of the customer's shard.
  void on(shoal::Context& ctx, const Placed& placed) const {
    ctx.ask<Customer, &Order::found>(placed.customer, Get{}, {.timeout = std::chrono::minutes{1}}, placed);
  }

  // `->` throws if the ask has failed. The turn then becomes a dead letter that contains the order.
  void found(shoal::Context& ctx, const shoal::Answer<Customer>& customer, const Placed& placed) {
    ctx.emit("enriched", ctx.id(), Enriched{placed.customer, customer->name, placed.cents});
    is_enriched = true;
  }
};

}  // namespace

SHOAL_MODULE("order-lookup", "1.0.0",
             shoal::entity<Order>("order")
                 .on<Placed, void>("placed", shoal::json)
                 .on_reply<&Order::found>("found")
                 .on_reply<&Order::found>(0),  // for the asks that were stored without a handler's name
             shoal::entity<Customer>("customer")
                 .on<Profile, void>("profile", shoal::json)
                 .on<Get, Customer>("get", shoal::json))
