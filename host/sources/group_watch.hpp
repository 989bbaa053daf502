#pragma once
// GroupWatch: who else commits offsets to a source's group: a second host with the same configuration, or a
// person who sets them back while this host runs.
//
// A host learns of it from what the group has for partitions whose offsets it has committed before itself.
// Whatever it finds there that is not its own, it commits its own again: so the other host finds it, too, and
// a restart reads nothing again. A host that has stopped in order, as one does in a rolling update, is no
// second one, nor is a member of this host's cluster: its commit has come after it lost the partition.
// Pure; used by one thread.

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
    std::chrono::milliseconds timeout{60'000};  // another host counts until it was not seen for so long
    IsMember is_member = {};                    // empty: this host runs alone
  };
  // The group's commit of a partition.
  struct Found {
    std::string partition;
    std::optional<Offset> next;
    std::string note;
  };

  explicit GroupWatch(Options options) : options_(std::move(options)) {}

  // Requires: this host had committed offsets of these partitions before the group was asked. True: it has to
  // commit its own again.
  bool look(std::span<const Found> all, Clock::time_point now);

  // Warnings for people, as of the last look.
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
