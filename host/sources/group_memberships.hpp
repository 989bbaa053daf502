#pragma once
// GroupMemberships keeps this host in the consumer groups of the sources with assignment = "group". The host
// is a member only while it can read the source, because nobody else reads the partitions that it is
// assigned. [sources], or [control] once that thread has stopped.

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "host/kafka/group_member.hpp"
#include "host/sources/module_offsets.hpp"
#include "host/sources/source.hpp"

namespace shoal::sources {

class GroupMemberships {
 public:
  // `commit_note` is the metadata that this host attaches to its offset commits.
  GroupMemberships(const SourceContext& ctx, const ModuleOffsets& listeners, std::string commit_note)
      : ctx_(ctx), listeners_(listeners), commit_note_(std::move(commit_note)) {}

  // Joins or leaves the source's group, if it has one, and updates `source.group_reason`.
  void follow(Source& source);
  // Leaves the group of a source that has stopped. Call it until it returns true.
  bool leave(const Source& source);

  // Requires: the lanes have made their final commits.
  void begin_leave();
  bool have_left() const;

 private:
  struct Membership {
    std::unique_ptr<kafka::GroupMember> member;
    std::optional<Clock::time_point> unsettled_since;  // set while a rebalance or a shard is awaited
  };

  bool can_read(const Source& source) const;
  // Returns why the source waits, or an empty string.
  std::string update(const Source& source, Membership& membership) const;

  const SourceContext& ctx_;
  const ModuleOffsets& listeners_;
  const std::string commit_note_;
  std::map<engine::SourceIndex, Membership> memberships_;
};

}  // namespace shoal::sources
