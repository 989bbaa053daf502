// An event-sourced shopping cart, and a projection of its published events into SQLite.

#include <cstdint>
#include <map>
#include <mutex>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "database.hpp"
#include "shoal/json.hpp"
#include "shoal/shoal.hpp"

namespace {

// --- The write side

// Adds so many of an item to the cart, or removes them if the quantity is negative.
struct Adjust {
  std::string item;
  std::int64_t quantity = 0;
  SHOAL_FIELDS(Adjust, item, quantity)
};
struct CheckOut {};
struct Get {};

struct Adjusted {
  std::string item;
  std::int64_t quantity = 0;
  SHOAL_FIELDS(Adjusted, item, quantity)
};
struct CheckedOut {};

struct Cart {
  static constexpr std::int64_t quantity_max = 1'000'000;

  std::map<std::string, std::int64_t> items;
  bool closed = false;
  SHOAL_FIELDS(Cart, items, closed)

  void on(shoal::Context& ctx, const Adjust& adjust) const {
    if (closed) return ctx.reply_error("the cart is checked out");
    const auto found = items.find(adjust.item);
    const std::int64_t held = found == items.end() ? 0 : found->second;
    if (adjust.quantity < -held || adjust.quantity > quantity_max - held)
      return ctx.reply_error("a cart holds 0 to 1000000 of an item");
    ctx.persist(Adjusted{adjust.item, adjust.quantity});
    ctx.reply(*this);
  }
  void on(shoal::Context& ctx, const CheckOut&) const {
    if (!closed) ctx.persist(CheckedOut{});
    ctx.reply(*this);
  }
  void on(shoal::Context& ctx, const Get&) const { ctx.reply(*this); }

  void apply(const Adjusted& event) {
    const std::int64_t held = items[event.item] += event.quantity;
    if (held == 0) items.erase(event.item);
  }
  void apply(const CheckedOut&) { closed = true; }
};

// --- The read side

// The module's shared object. The host asks it where each partition resumes. [any-thread]
class ReadModel {
 public:
  explicit ReadModel(const shoal::Config& config)
      : database_(config.get<std::string>("database").value_or("shopping-cart.db")) {
    database_.run("PRAGMA journal_mode = WAL");
    database_.run("CREATE TABLE IF NOT EXISTS popularity (item TEXT PRIMARY KEY, quantity INTEGER)");
    database_.run(
        "CREATE TABLE IF NOT EXISTS offsets (topic TEXT, part INTEGER, next INTEGER, PRIMARY KEY (topic, "
        "part))");
  }

  // The offset is stored in the transaction of the change, so a record that is read again has no effect.
  void add(const shoal::Record& record, const Adjusted& event) {
    const std::lock_guard lock(mutex_);
    database_.transaction([&] {
      if (record.offset() < next_offset(record.topic(), record.partition())) return;
      database_.run(
          "INSERT INTO popularity VALUES (?, ?) ON CONFLICT DO UPDATE SET quantity = quantity + "
          "excluded.quantity",
          event.item, event.quantity);
      database_.run("REPLACE INTO offsets VALUES (?, ?, ?)", record.topic(), record.partition(),
                    record.offset() + 1);
    });
  }

  void start_offsets(std::string_view, std::string_view topic, std::span<shoal::PartitionOffset> partitions) {
    const std::lock_guard lock(mutex_);
    for (shoal::PartitionOffset& one : partitions) {
      if (const auto next = next_offset(topic, one.partition())) one.set(*next);
    }
  }
  // `add` has stored the offsets already.
  void released(std::string_view, std::string_view, std::span<const shoal::PartitionOffset>) const {}

 private:
  std::optional<std::int64_t> next_offset(std::string_view topic, std::int32_t partition) {
    return database_.run("SELECT next FROM offsets WHERE topic = ? AND part = ?", topic, partition);
  }

  std::mutex mutex_;
  Database database_;
};

// A flow, so the records of a partition reach the database in the order of their offsets.
struct Popularity {
  void on(shoal::Context& ctx, const shoal::Raw& event) const {
    const shoal::Record record = ctx.record().value();
    if (record.header("shoal-event") != "adjusted") return;
    ctx.shared<ReadModel>().add(record, shoal::decode<Adjusted>(shoal::json, event.data));
  }
  // An erased cart leaves the totals as they are.
  void on(shoal::Context&, shoal::Tombstone) const {}
};

}  // namespace

SHOAL_MODULE("shopping-cart", "1.0.0", shoal::shared<ReadModel>(),
             shoal::entity<Cart>("cart")
                 .on<Adjust, Cart>("adjust", shoal::json)
                 .on<CheckOut, Cart>("check-out", shoal::json)
                 .on<Get, Cart>("get", shoal::json)
                 .event<Adjusted>("adjusted", shoal::json)
                 .event<CheckedOut>("checked-out", shoal::json),
             shoal::entity<Popularity>("popularity").on<shoal::Raw, void>("event", shoal::raw).blocking())
