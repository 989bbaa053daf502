// The module "gate": counters whose turn hangs for as long as a given file exists. The type "gate" runs on
// the lanes, and the type "pooled" on a blocking pool.

#include <poll.h>
#include <unistd.h>

#include <cstdint>
#include <string>

#include "shoal/json.hpp"
#include "shoal/shoal.hpp"

namespace {

struct Add {
  std::int64_t by = 0;
  SHOAL_FIELDS(Add, by)
};
struct Hang {
  std::string file;
  SHOAL_FIELDS(Hang, file)
};
struct Get {};

struct Gate {
  std::int64_t sum = 0;
  SHOAL_FIELDS(Gate, sum)

  void on(shoal::Context&, const Add& add) { sum += add.by; }
  void on(shoal::Context& ctx, const Get&) const { ctx.reply(*this); }
  void on(shoal::Context& ctx, const Hang& hang) const {
    while (::access(hang.file.c_str(), F_OK) == 0) ::poll(nullptr, 0, 20);
    ctx.reply(*this);
  }
};

}  // namespace

SHOAL_MODULE("gate", "1.0.0",
             shoal::entity<Gate>("gate")
                 .on<Add>("add", shoal::json)
                 .on<Get>("get", shoal::json)
                 .on<Hang>("hang", shoal::json),
             shoal::entity<Gate>("pooled").blocking().on<Hang>("hang", shoal::json))
