// The module "entries". An entity lists the numbers of its entries, and refuses those at or above its limit,
// which is 0 at first. An entry with a receiver is passed on to that book as a tell. An entry with an
// obstacle is retried while that file exists. A book with a negative limit stashes its entries. A relay
// asks a book to check each entry.
#include <chrono>
#include <cstdint>
#include <filesystem>
#include <optional>
#include <stdexcept>
#include <string>
#include <vector>

#include "shoal/json.hpp"
#include "shoal/shoal.hpp"

namespace {

struct Entry {
  std::int64_t number = 0;
  std::optional<std::string> to;
  std::optional<std::string> obstacle{};
  std::optional<std::int64_t> times{};  // the receiver gets so many consecutive numbers
  SHOAL_FIELDS(Entry, number, to, obstacle, times)
};
struct Check {
  std::int64_t number = 0;
  SHOAL_FIELDS(Check, number)
};
struct Allow {
  std::int64_t limit = 0;
  SHOAL_FIELDS(Allow, limit)
};

constexpr std::int64_t first_unlisted = 1'000'000;  // keeps the state small under a flood of entries

struct Book {
  std::int64_t limit = 0;
  std::vector<std::int64_t> numbers;
  SHOAL_FIELDS(Book, limit, numbers)

  void on(shoal::Context& ctx, const Entry& entry) {
    if (entry.obstacle && std::filesystem::exists(*entry.obstacle)) throw shoal::Retry("obstructed");
    if (entry.to) {
      for (std::int64_t more = 0; more < entry.times.value_or(1); ++more)
        ctx.tell({"book", *entry.to}, "entry", Entry{entry.number + more, {}});
      return;
    }
    if (limit < 0) return ctx.stash();
    if (entry.number >= first_unlisted && entry.number < limit) return;
    if (entry.number < limit) return numbers.push_back(entry.number);
    ctx.dead_letter("entry " + std::to_string(entry.number) + " of " + std::string(ctx.id()) +
                    " is too high");
  }
  void on(shoal::Context& ctx, const Allow& allow) {
    limit = allow.limit;
    ctx.unstash();
    ctx.reply(numbers);
  }
  void on(shoal::Context& ctx, const Check& check) {
    if (check.number >= limit) throw std::runtime_error("too high");
    numbers.push_back(check.number);
    ctx.reply(check);
  }
};

// Entry 2 also changes the state, and entry 3 also tells.
struct Relay {
  std::int64_t sum = 0;
  SHOAL_FIELDS(Relay, sum)

  void on(shoal::Context& ctx, const Entry& entry) {
    if (entry.number == 2) ++sum;
    if (entry.number == 3) ctx.tell({"book", "bob"}, "entry", Entry{-1, {}});
    ctx.ask({"book", "ann"}, "check", Check{entry.number},
            {.timeout = std::chrono::minutes(2), .parallelism = 1});
  }
  void on_reply(shoal::Context&, const shoal::Reply& reply) { sum += reply.as<Check>().number; }
};

}  // namespace

SHOAL_MODULE("entries", "1.0.0",
             shoal::entity<Book>("desk")
                 .on<Entry>("entry", shoal::json)
                 .on<Allow>("allow", shoal::json)
                 .state(shoal::json),
             shoal::entity<Relay>("relay").on<Entry>("entry", shoal::json).state(shoal::json),
             shoal::entity<Book>("book")
                 .on<Check>("check", shoal::json)
                 .on<Entry>("entry", shoal::json)
                 .on<Allow>("allow", shoal::json)
                 .state(shoal::json))
