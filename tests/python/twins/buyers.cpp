// Orders with their customers, by a foreign key. buyers.py is the same module in Python.
#include <cstdint>
#include <optional>
#include <string>
#include <tuple>

#include "shoal/foreign_key_join.hpp"
#include "shoal/json.hpp"
#include "shoal/shoal.hpp"

struct Profile {
  std::int64_t number = 0;
  SHOAL_FIELDS(Profile, number)
};

struct Placed {
  std::int64_t number = 0;
  std::optional<std::string> customer;
  SHOAL_FIELDS(Placed, number, customer)
};

struct Order {
  shoal::ForeignKeyJoin<Placed, Profile> buyer{"buyer", {.to = "customer", .erases_entity = true}};
  SHOAL_FIELDS(Order, buyer)

  void on(shoal::Context& ctx, const Placed& placed) const { buyer.put(ctx, placed, placed.customer); }
  void on(shoal::Context& ctx, shoal::Tombstone) const {
    buyer.erase(ctx);
    ctx.emit("out", ctx.id(), shoal::Tombstone{});
  }
  void on(shoal::Context& ctx, const shoal::JoinAnswer<Profile>& answer) const {
    buyer.receive(ctx, answer, [&](const Placed& placed, const std::optional<Profile>& profile) {
      ctx.emit("out", ctx.id(), std::tuple(placed.number, profile ? profile->number : -1));
    });
  }
};

// It refers to a type that does not exist.
struct Stray {
  shoal::ForeignKeyJoin<Placed, Profile> buyer{"buyer", {.to = "client"}};
  SHOAL_FIELDS(Stray, buyer)

  void on(shoal::Context& ctx, const Placed& placed) const { buyer.put(ctx, placed, placed.customer); }
};

SHOAL_MODULE("buyers", "1.0.0", shoal::referenced_table<Profile>("customer", shoal::json),
             shoal::entity<Order>("order")
                 .on<Placed>("placed", shoal::json)
                 .on<shoal::JoinAnswer<Profile>>("buyer", shoal::json),
             shoal::entity<Stray>("stray").on<Placed>("placed", shoal::json))
