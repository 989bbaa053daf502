// The entity type `shapes` echoes messages that have a field of every kind. The type `hidden` has a struct
// that the document of `shapes` must not reveal.

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "shoal/json.hpp"
#include "shoal/msgpack.hpp"
#include "shoal/shoal.hpp"

namespace {

enum class Phase { boarding, in_flight };
SHOAL_ENUM(Phase, boarding, (in_flight, "in-flight"))
enum class Level : std::uint8_t { low, high };

// The host's documents have a schema of this name too.
struct Problem {
  std::string what;
  std::optional<std::int32_t> delay;
  SHOAL_FIELDS(Problem, what, (delay, "$ref"))
};

struct Tree {
  std::vector<Tree> branches;
  SHOAL_FIELDS(Tree, branches)
};

struct Everything {
  bool must = false;
  std::int8_t i8 = 0;
  std::int32_t i32 = 0;
  std::int64_t i64 = 0;
  std::uint16_t u16 = 0;
  std::uint64_t u64 = 0;
  float real = 0;
  double wide = 0;
  std::string text;
  Phase phase = Phase::boarding;
  Level level = Level::low;
  std::optional<Problem> problem;
  std::optional<Phase> next;
  std::vector<std::optional<double>> list;
  std::set<std::string> set;
  std::map<std::string, std::vector<std::int16_t>> by_text;
  std::map<std::int8_t, bool> by_number;
  std::map<Phase, std::uint32_t> by_phase;
  Tree tree;
  SHOAL_FIELDS(Everything, must, i8, i32, i64, u16, u64, real, wide, text, phase, level, problem, next, list,
               set, by_text, by_number, by_phase, tree)
  SHOAL_DEFAULTED(Everything, i8, i32, i64, u16, u64, real, wide, text, phase, level, list, set, by_text,
                  by_number, by_phase, tree)
};

struct Secret {};

struct Echo {
  template <class Message>
  void on(shoal::Context& ctx, const Message& message) const {
    ctx.reply(message);
  }
};

}  // namespace

SHOAL_MODULE("shapes", "1.0.0",
             shoal::entity<Echo>("shapes")
                 .state(shoal::raw)
                 .on<Everything, Everything>("json", shoal::json)
                 .on<Everything, Everything>("msgpack", shoal::msgpack)
                 .on<std::vector<std::int16_t>, std::vector<std::int16_t>>("numbers", shoal::json)
                 .on<shoal::Raw>("any", shoal::json)
                 .on<shoal::Raw>("bytes", shoal::raw),
             shoal::entity<Echo>("hidden").on<Secret, Secret>("secret", shoal::json))
