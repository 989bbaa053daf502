// The module "faults" has a type for each mistake that would lose stored data. Each one's message `add`
// replies with its count.

#include <cstdint>

#include "shoal/json.hpp"
#include "shoal/shoal.hpp"

namespace {

struct Add {};

struct Forgetful {
  std::int64_t count = 0;
  std::int64_t forgotten = 0;
  SHOAL_FIELDS(Forgetful, count)
  std::int64_t on(shoal::Context&, const Add&) { return ++count; }
};

enum class Stage { placed = 1'000, paid };
struct Staged {
  std::int64_t count = 0;
  Stage stage = Stage::placed;
  SHOAL_FIELDS(Staged, count, stage)
  std::int64_t on(shoal::Context&, const Add&) { return ++count; }
};

struct Stray {
  std::int64_t count = 0;
  SHOAL_FIELDS(Stray, count)
  std::int64_t on(shoal::Context&, const Add&) { return ++count; }
  void apply(const Add&) { ++count; }
};

template <class Behaviour>
consteval auto type(const char* name) {
  return shoal::entity<Behaviour>(name).template on<Add>("add", shoal::json);
}

}  // namespace

SHOAL_MODULE("faults", "1.0.0", type<Forgetful>("forgetful"), type<Staged>("staged"),
             type<Stray>("sourced").event<Add>("added", shoal::json),
             type<Stray>("stated").event<Add>("added", shoal::json))
