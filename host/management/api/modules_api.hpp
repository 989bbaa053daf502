#pragma once
// The commands for a module's deployment, and their answers, as plain values.

#include <array>
#include <bitset>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace shoal::management {

// What a replacement may lose, if the operator allows it by name.
enum class Loss : std::uint8_t { one_way, dead_letters, reset, drop_type };
inline constexpr std::array<std::string_view, 4> loss_names{"one-way", "dead-letters", "reset", "drop-type"};

struct Losses {
  bool has(Loss loss) const { return bits.test(static_cast<std::size_t>(loss)); }
  void add(Loss loss) { bits.set(static_cast<std::size_t>(loss)); }
  bool operator==(const Losses&) const = default;

  std::bitset<loss_names.size()> bits{};
};

struct ModuleCommand {
  enum class Kind : std::uint8_t { show, load, share, rollback, unload, forget };

  Kind kind = Kind::show;
  std::string module{};       // its id; empty in a `load`
  std::string path{};         // of a `load`, as the caller wrote it
  std::uint32_t share = 100;  // of `load` and `share`: the percentage of ids on the new generation
  Losses allowed{};
};

// A module over all members.
struct ModuleOverview {
  static constexpr std::size_t stuck_listed_max = 20;

  enum class Phase : std::uint8_t { loading, switching, canary, stuck, missing, steady };
  static constexpr std::array<std::string_view, 6> phase_names{"loading", "switching", "canary",
                                                               "stuck",   "missing",   "steady"};
  struct Generation {
    bool operator==(const Generation&) const = default;

    std::string version;
    std::string sha256;
    std::uint64_t entities = 0;
    std::uint64_t turns = 0;
    std::uint64_t failed_turns = 0;
  };
  struct Stuck {
    bool operator==(const Stuck&) const = default;

    std::string type;
    std::string id;  // empty: a shard that can't write its checkpoint
    std::string reason;
  };
  struct Member {
    std::string name;
    std::vector<std::string> sha256;  // of the files that it has loaded
    std::string error;
  };

  std::string id;
  Phase phase = Phase::steady;
  std::uint32_t share = 100;
  std::string note{};
  std::vector<Generation> generations{};  // the old one first
  std::uint64_t stuck_count = 0;
  std::vector<Stuck> stuck{};
  std::vector<Member> members{};
  std::vector<std::string> unanswered{};  // members, by name
};

struct ModuleAnswer {
  enum class Outcome : std::uint8_t {
    unchanged,
    created,  // a new module runs
    accepted  // the change has been committed, and may still be in progress
  };

  Outcome outcome = Outcome::unchanged;
  ModuleOverview overview;
};

}  // namespace shoal::management
