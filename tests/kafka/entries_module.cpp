// The module "entries". An entity lists the numbers of its entries, and refuses those at or above its limit,
// which is 0 at first. An entry with a receiver is passed on to that book as a tell.
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "shoal/json.hpp"
#include "shoal/shoal.hpp"

namespace {

struct Entry {
  std::int64_t number = 0;
  std::optional<std::string> to;
  SHOAL_FIELDS(Entry, number, to)
};
struct Allow {
  std::int64_t limit = 0;
  SHOAL_FIELDS(Allow, limit)
};

struct Book {
  std::int64_t limit = 0;
  std::vector<std::int64_t> numbers;
  SHOAL_FIELDS(Book, limit, numbers)

  void on(shoal::Context& ctx, const Entry& entry) {
    if (entry.to) return ctx.tell({"book", *entry.to}, "entry", Entry{entry.number, {}});
    if (entry.number < limit) return numbers.push_back(entry.number);
    ctx.dead_letter("entry " + std::to_string(entry.number) + " of " + std::string(ctx.id()) +
                    " is too high");
  }
  void on(shoal::Context& ctx, const Allow& allow) {
    limit = allow.limit;
    ctx.reply(numbers);
  }
};

}  // namespace

SHOAL_MODULE("entries", "1.0.0",
             shoal::entity<Book>("desk")
                 .on<Entry>("entry", shoal::json)
                 .on<Allow>("allow", shoal::json)
                 .state(shoal::json),
             shoal::entity<Book>("book")
                 .on<Entry>("entry", shoal::json)
                 .on<Allow>("allow", shoal::json)
                 .state(shoal::json))
