// The module "table". A `row` keeps its last value, and is erased by a tombstone or by the message `erase`. A
// `loader` fills or erases a range of rows, whose ids are numbers.

#include <cstdint>
#include <string>

#include "shoal/json.hpp"
#include "shoal/shoal.hpp"

namespace {

struct Put {
  std::string value;
  SHOAL_FIELDS(Put, value)
};
struct Erase {};

struct Row {
  std::string value;
  SHOAL_FIELDS(Row, value)

  void on(shoal::Context&, const Put& put) { value = put.value; }
  void on(shoal::Context& ctx, const Erase&) const { ctx.erase(); }
  void on(shoal::Context& ctx, shoal::Tombstone) const { ctx.erase(); }
};

struct Load {
  std::uint64_t first = 0;
  std::uint64_t count = 0;
  std::uint64_t bytes = 0;  // of each value; 0 erases the rows
  SHOAL_FIELDS(Load, first, count, bytes)
};

struct Loader {
  std::uint64_t loads = 0;
  SHOAL_FIELDS(Loader, loads)

  void on(shoal::Context& ctx, const Load& load) {
    const Put put{std::string(load.bytes, 'x')};
    for (std::uint64_t row = load.first; row < load.first + load.count; ++row) {
      if (load.bytes > 0) {
        ctx.tell({"row", std::to_string(row)}, "put", put);
      } else {
        ctx.tell({"row", std::to_string(row)}, "erase", Erase{});
      }
    }
    ++loads;
  }
};

}  // namespace

SHOAL_MODULE("table", "1.0.0",
             shoal::entity<Row>("row").on<Put>("put", shoal::json).on<Erase>("erase", shoal::json),
             shoal::entity<Loader>("loader").on<Load>("load", shoal::json))
