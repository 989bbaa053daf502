// The module "rounds". A `tally` lists the rounds of its records in the order in which they ran, and emits
// each to the sink `out`. While it is closed, it stashes them. A `viewer` counts the rounds in its replica.
#include <cstdint>
#include <string>
#include <vector>

#include "shoal/json.hpp"
#include "shoal/shoal.hpp"

namespace {

struct Round {
  std::int64_t round = 0;
  SHOAL_FIELDS(Round, round)

  std::int64_t event_time() const { return 1'700'000'000'000 + round; }
};
struct Close {
  bool closed = false;
  SHOAL_FIELDS(Close, closed)
};
struct View {
  std::vector<std::string> ids;
  SHOAL_FIELDS(View, ids)
};
struct Get {};
struct Tick {};

struct Tally {
  std::vector<std::int64_t> rounds;
  bool closed = false;
  SHOAL_FIELDS(Tally, rounds, closed)

  void on(shoal::Context& ctx, const Round& record) {
    if (closed) return ctx.stash();
    rounds.push_back(record.round);
    ctx.emit("out", ctx.id(), shoal::Raw{std::to_string(record.round)});
  }
  void on(shoal::Context& ctx, const Close& close) {
    closed = close.closed;
    if (!closed) ctx.unstash();
    ctx.reply(*this);
  }
  void on(shoal::Context& ctx, const Get&) const { ctx.reply(*this); }
};

struct Viewer {
  std::uint64_t seen = 0;
  SHOAL_FIELDS(Viewer, seen)

  void on(shoal::Context& ctx, const View& view) {
    for (const std::string& id : view.ids) {
      if (const auto* tally = ctx.read<Tally>("tally", id)) seen += tally->rounds.size();
    }
  }
  void on(shoal::Context& ctx, const Tick&) {
    ++seen;
    ctx.reply(*this);
  }
  void on(shoal::Context& ctx, const Get&) const { ctx.reply(*this); }
};

}  // namespace

SHOAL_MODULE("rounds", "1.0.0",
             shoal::entity<Tally>("tally")
                 .on<Round>("round", shoal::json)
                 .on<Close>("close", shoal::json)
                 .on<Get>("get", shoal::json),
             shoal::entity<Viewer>("viewer")
                 .on<View>("view", shoal::json)
                 .on<Tick>("tick", shoal::json)
                 .on<Get>("get", shoal::json))
