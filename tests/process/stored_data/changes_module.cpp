// The module "changes" has a type for each change of stored data. Release 1 is the original, release 2 makes
// every change carelessly, and release 3 follows the manual. Each type's message `add` replies with the sum
// of all amounts. tests/python/changes_module.py is its twin.

#include <chrono>
#include <cstdint>
#include <numeric>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <vector>

#include "shoal/json.hpp"
#include "shoal/rows.hpp"
#include "shoal/shoal.hpp"

namespace {

using namespace std::chrono_literals;
using shoal::Context;

template <class Original, class Careless, class Careful>
using ByRelease = std::tuple_element_t<RELEASE - 1, std::tuple<Original, Careless, Careful>>;

struct Add {
  std::int64_t amount = 0;
  SHOAL_FIELDS(Add, amount)
};

struct Balance {
  std::int64_t balance = 0;
  SHOAL_FIELDS(Balance, balance)
  std::int64_t on(Context&, const Add& add) { return balance += add.amount; }
};

struct Renamed {
  std::int64_t cents = 0;
#if RELEASE == 2
  SHOAL_FIELDS(Renamed, cents)
  SHOAL_DEFAULTED(Renamed, cents)
#else
  SHOAL_FIELDS(Renamed, (cents, "balance"))
#endif
  std::int64_t on(Context&, const Add& add) { return cents += add.amount; }
};

struct Extended {
  std::int64_t balance = 0;
#if RELEASE == 1
  SHOAL_FIELDS(Extended, balance)
#else
  std::int64_t limit = 0;
  SHOAL_FIELDS(Extended, balance, limit)
#endif
#if RELEASE == 3
  SHOAL_DEFAULTED(Extended, limit)
#endif
  std::int64_t on(Context&, const Add& add) { return balance += add.amount; }
};

struct Text {
  std::string balance = "0";
  SHOAL_FIELDS(Text, balance)
  void migrate(const Balance& older) { balance = std::to_string(older.balance); }
  void revert(Balance& older) const { older.balance = std::stoll(balance); }
  std::int64_t on(Context&, const Add& add) {
    balance = std::to_string(std::stoll(balance) + add.amount);
    return std::stoll(balance);
  }
};

struct Timed {
  ByRelease<std::chrono::duration<std::int32_t>, std::chrono::milliseconds, std::chrono::seconds> time{};
  SHOAL_FIELDS(Timed, time)
  std::int64_t on(Context&, const Add& add) { return (time += std::chrono::seconds(add.amount)) / 1s; }
};

#if RELEASE == 1
enum Sign { plus, minus };
#elif RELEASE == 2
enum Sign { minus, plus };
#else
enum Sign { plus, minus, both };
#endif
struct Signed {
  std::int64_t balance = 0;
  Sign sign = plus;
  SHOAL_FIELDS(Signed, balance, sign)
  std::int64_t on(Context&, const Add& add) { return (balance += add.amount) * (sign == plus ? 1 : -1); }
};

struct Collected {
  ByRelease<std::vector<std::int64_t>, std::set<std::int64_t>, std::vector<std::int64_t>> amounts;
  SHOAL_FIELDS(Collected, amounts)
  std::int64_t on(Context&, const Add& add) {
    amounts.insert(amounts.end(), add.amount);
    return std::accumulate(amounts.begin(), amounts.end(), std::int64_t{0});
  }
};

struct Entry {
  std::int64_t amount = 0;
#if RELEASE == 1
  std::optional<std::string> note = "first";
  SHOAL_FIELDS(Entry, amount, note)
#else
  SHOAL_FIELDS(Entry, amount)
#endif
#if RELEASE == 3
  SHOAL_REMOVED(Entry, note)
#endif
};
struct Listed {
  std::vector<Entry> entries{1};
  SHOAL_FIELDS(Listed, entries)
  std::int64_t on(Context&, const Add& add) { return entries.at(0).amount += add.amount; }
};

template <class Rows>
std::int64_t add_to(Rows& rows, Context& ctx, const typename Rows::stored_key& key, const Add& add) {
  return rows.update(ctx, key, [&](std::int64_t& sum) { sum += add.amount; });
}

struct Keyed {
  shoal::Map<ByRelease<std::int32_t, std::string, std::int64_t>, std::int64_t> sums{"sums"};
  SHOAL_FIELDS(Keyed, sums)
  std::int64_t on(Context& ctx, const Add& add) { return add_to(sums, ctx, {}, add); }
};

struct RenamedRow {
  shoal::Map<int, Renamed> sums{"sums"};
  SHOAL_FIELDS(RenamedRow, sums)
  std::int64_t on(Context& ctx, const Add& add) {
    return sums.update(ctx, 0, [&](Renamed& row) { row.on(ctx, add); }).cents;
  }
};

struct Retyped {
  ByRelease<shoal::Map<int, Balance>, shoal::Map<int, Text>, shoal::Map<int, Text, Balance>> sums{"sums"};
  SHOAL_FIELDS(Retyped, sums)
  std::int64_t on(Context& ctx, const Add& add) {
    std::int64_t sum = 0;
    sums.update(ctx, 0, [&](auto& row) { sum = row.on(ctx, add); });
    return sum;
  }
};

#if RELEASE == 2
#define SUMS_NAME "other"
#define QUEUE_NAME "sums"
#else
#define SUMS_NAME "sums"
#define QUEUE_NAME "other"
#endif
struct Relabelled {
  shoal::Map<int, std::int64_t> totals{SUMS_NAME};
  SHOAL_FIELDS(Relabelled, totals)
  std::int64_t on(Context& ctx, const Add& add) { return add_to(totals, ctx, 0, add); }
};

struct Queued {
  shoal::Map<int, std::int64_t> sums{SUMS_NAME};
  shoal::Deque<std::int64_t> queue{QUEUE_NAME};
  SHOAL_FIELDS(Queued, sums, queue)
  std::int64_t on(Context& ctx, const Add& add) { return add_to(sums, ctx, 0, add); }
};

struct ExtendedRow {
  shoal::Map<int, Extended> sums{"sums"};
  SHOAL_FIELDS(ExtendedRow, sums)
  std::int64_t on(Context& ctx, const Add& add) {
    return sums.update(ctx, 0, [&](Extended& row) { row.on(ctx, add); }).balance;
  }
};

constexpr std::uint32_t reminder_id = RELEASE == 3 ? 2 : 1;
using Payload = ByRelease<Balance, Text, Text>;
struct Reminded {
  std::int64_t balance = 0;
  SHOAL_FIELDS(Reminded, balance)
  std::int64_t on(Context& ctx, const Add& add) {
    ctx.set_reminder("due", {.due = std::chrono::floor<std::chrono::seconds>(ctx.now()) + 24h},
                     shoal::then(reminder_id, Payload{}));
    return balance += add.amount;
  }
  void on_reminder(Context&, const shoal::Reminder&) {}
};

struct Delayed {
  std::int64_t balance = 0;
  SHOAL_FIELDS(Delayed, balance)
  std::int64_t on(Context& ctx, const Add& add) {
    ctx.set_timer("due", 24h, shoal::then(reminder_id, Payload{}));
    return balance += add.amount;
  }
  void on_timer(Context&, const shoal::Timer&) {}
};

struct Sourced {
  std::int64_t balance = 0;
  SHOAL_FIELDS(Sourced, balance)
  std::int64_t on(Context& ctx, const Add& add) {
    ctx.persist(Renamed{add.amount});
    return balance;
  }
  void apply(const Renamed& event) { balance += event.cents; }
};

template <class Behaviour>
consteval auto type(const char* name) {
  return shoal::entity<Behaviour>(name).template on<Add>("add", shoal::json);
}

}  // namespace

SHOAL_MODULE("changes", "1.0.0", type<Renamed>("renamed_field"), type<Extended>("new_field"),
#if RELEASE == 3
             type<Text>("field_type").state<Balance>(shoal::json),
#else
             type<ByRelease<Balance, Text, Text>>("field_type"),
#endif
#if RELEASE == 2
             type<Balance>("codec").state(shoal::msgpack),
#else
             type<Balance>("codec"),
#endif
             type<Timed>("unit"), type<Signed>("enumerators"), type<Listed>("element_field"),
             type<Keyed>("key_type"), type<RenamedRow>("row_field"), type<Retyped>("row_type"),
             type<Relabelled>("collection_name"), type<Queued>("collection_kind"),
             type<ExtendedRow>("new_row_field"), type<Collected>("list_to_set"),
             type<Reminded>("reminder_payload").reminder<Payload>(reminder_id),
             type<Delayed>("timer_payload").timer<Payload>(reminder_id),
             type<Sourced>("event_field").event<Renamed>("added", shoal::json))
