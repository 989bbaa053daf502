#pragma once
// GroupWatch: detects other writers of a source's consumer group: a second host with the same configuration,
// or an operator who resets the offsets while this host runs.
//
// It inspects the group's offsets of partitions that this host has already committed. If it finds a foreign
// commit, the host commits its own offsets again, so that the other host notices too and a restart does not
// reprocess records. It does not report a host that shut down gracefully, as in a rolling update, or a member
// of the same cluster whose commit arrived after it lost the partition. Pure; not thread-safe.

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "host/sources/commit_note.hpp"
#include "shoal/base/ids.hpp"

namespace shoal::sources {

class GroupWatch {
 public:
  using Clock = std::chrono::steady_clock;

  using IsMember = std::function<bool(std::uint64_t run)>;

  struct Options {
    std::string group;
    std::uint64_t run = 0;  // of this host
    bool is_durable = false;
    std::chrono::milliseconds timeout{60'000};  // another host is forgotten after this long
    IsMember is_member = {};                    // empty: this host is standalone
  };
  // The group's committed offset of a partition.
  struct Found {
    std::string partition;
    std::optional<Offset> next;
    std::string note;
  };

  explicit GroupWatch(Options options) : options_(std::move(options)) {}

  // Returns true if this host must commit its offsets again. Requires: it had committed offsets of these
  // partitions before the group was queried.
  bool check(std::span<const Found> all, Clock::time_point now);

  // The warnings as of the last `check`.
  std::vector<std::string> warnings() const;

 private:
  struct Other {
    std::string text;
    Clock::time_point seen;
  };

  std::string text_of_host(const CommitNote& other, const Found& found) const;
  std::string text_of_reset(const Found& found, std::size_t count) const;

  Options options_;
  std::map<std::uint64_t, Other> others_;  // by run
  std::optional<Other> reset_;
};

}  // namespace shoal::sources
