#pragma once
// A Verdict is one member's answer to whether it could run a revision that is not committed yet.

#include <cstddef>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "shoal/base/result.hpp"

namespace shoal::application {

inline constexpr std::size_t problems_max = 32;
inline constexpr std::size_t explanation_bytes_max = 2'048;

struct Verdict {
  // What replacing a module's running generation would lose.
  struct Loss {
    bool operator==(const Loss&) const = default;

    std::string module;
    std::string consent;  // one of management::loss_names
    std::string reason;
  };

  bool operator==(const Verdict&) const = default;

  // Why the member refuses the revision. Each names the key or the module, and the next step.
  std::vector<std::string> problems;
  std::vector<Loss> losses{};
  // For each new source, by name: what it would read, such as "8 partitions, from earliest". Only the member
  // that checks the topics sets this.
  std::map<std::string, std::string> sources{};
  // For each type that does not run yet, by name: its durability, shards and partitioner, as a phrase.
  std::map<std::string, std::string> new_types{};
  // The modules whose new files declare no shapes, although stored data has some.
  std::vector<std::string> unchecked_modules{};
  // For each source, by name: who else uses its consumer group. Only the member that checks the topics sets
  // this, and that member reads the verdict itself.
  std::map<std::string, std::string> shared_groups{};
};

// Keeps the first `problems_max` problems, and truncates each explanation to `explanation_bytes_max`.
std::string encode(const Verdict& verdict);
// Fails with invalid_argument if the bytes are not a valid verdict.
Result<Verdict> decode_verdict(std::string_view bytes);

}  // namespace shoal::application
