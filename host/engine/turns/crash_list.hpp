#pragma once
// CrashList holds the most recent crashes of a cluster, and the rules that count them. Merging is commutative
// and idempotent, so all copies converge, whichever way the crashes reach them. Beyond `crashes_max`, the
// oldest crash is forgotten. Crashes are counted separately for each module file.

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "host/engine/turns/crash.hpp"

namespace shoal::engine {

inline constexpr std::uint32_t crashes_to_park = 3;
inline constexpr std::uint32_t crashes_to_suspend = 5;  // within `crash_window_ms`
inline constexpr std::int64_t crash_window_ms = 600'000;

// Where a type runs no turns, because it has crashed too often.
enum class Suspension : std::uint8_t {
  none,
  on_member,  // all those crashes were on one member, so that member may be their cause
  everywhere
};

class CrashList {
 public:
  static constexpr std::size_t crashes_max = 128;

  // Returns whether the list has changed.
  bool merge(const Crash& crash);
  // Merges consecutive encoded crashes. Stops at a malformed one, and then returns false.
  bool merge_encoded(std::string_view bytes);
  std::string encode() const;

  // Oldest first.
  const std::vector<Crash>& all() const { return crashes_; }
  bool has(std::uint64_t process) const;
  // The number of crashes that count against the same entity and module file.
  std::uint32_t count_of_entity(const Crash& crash) const;
  bool parks_entity(const Crash& crash) const;
  // Returns the suspension that applies to `member`. It does not expire.
  Suspension suspension(TypeNumber type, std::string_view file, std::string_view member) const;
  bool suspends(TypeNumber type, std::string_view file, std::string_view member) const {
    return suspension(type, file, member) != Suspension::none;
  }

  // The crashes so far stop counting against the entity, or against the type. Their messages stay refused.
  void unpark(TypeNumber type, std::string_view entity);
  void resume(TypeNumber type);

 private:
  std::vector<Crash> crashes_;
};

}  // namespace shoal::engine
