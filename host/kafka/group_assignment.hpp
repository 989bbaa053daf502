#pragma once
// GroupAssignment holds the partitions that a consumer group has assigned to this host. It connects the
// group's member, which takes part in rebalances, with the lanes, which read the partitions.
//
//   assigned ─claim─► claimed ─revoke─► revoked ─release─► gone
//
// A lane claims a partition before it reads it, and commits offsets only through that claim. The member
// answers a revoke once the claims are released. A lost partition is gone at once, together with its claim
// and its unsent commit. If it is assigned again, it is unclaimed, so the old claim can never commit.
//
// The class does no I/O, and is thread-safe. It holds one entry and at most one commit per partition.

#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "shoal/base/ids.hpp"

namespace shoal::kafka {

class GroupAssignment {
 public:
  using Key = std::pair<std::string, Partition>;  // a topic and one of its partitions
  using Keys = std::vector<Key>;

  enum class Claim : std::uint8_t {
    held,
    revoked,  // the lane must finish its records, commit and release the partition
    lost,     // another member may have the partition already
  };

  class Commit {
   public:
    Commit(Key of, Offset to) : key(std::move(of)), next(to) {}

    const Key key;
    const Offset next;

   private:
    friend class GroupAssignment;
    bool is_sent_ = false;
    std::optional<std::string> outcome_;
  };
  using Commits = std::vector<std::shared_ptr<Commit>>;

  // --- For the member
  void assign(const Keys& partitions);
  void revoke(const Keys& partitions);
  // The revoked partitions that lanes have yet to release.
  Keys revoked() const;
  void lose(const Keys& partitions);
  // Returns the commits to send. Each needs a call of `finish` or `retry`.
  Commits take_commits();
  // `error` is empty if Kafka has stored the offset.
  void finish(Commit& commit, std::string error);
  void retry(Commit& commit);
  // Waits until a lane has committed or released a partition, or `wake` is called.
  void wait_for_work(std::chrono::milliseconds timeout);
  void wake();

  // --- For the lanes. Requires: at most one lane at a time calls these functions for a partition.
  // Returns false if the partition is not assigned to this host.
  bool claim(const Key& partition);
  Claim state_of_claim(const Key& partition) const;
  // Does nothing if the claim is lost.
  void release(const Key& partition);
  // Queues an offset commit, which fails if the claim is lost.
  std::shared_ptr<Commit> commit(const Key& partition, Offset next);
  // Returns the commit's error, an empty string if it has succeeded, or nullopt if it is still in flight
  // after `timeout`.
  std::optional<std::string> outcome(const Commit& commit, std::chrono::milliseconds timeout = {}) const;

  // All of this host's partitions, and those that no lane has claimed, in ascending order.
  Keys assigned() const;
  Keys unclaimed() const;

 private:
  struct Entry {
    bool is_claimed = false;
    bool is_revoked = false;
    std::shared_ptr<Commit> commit;  // the latest one
  };

  template <class Predicate>
  Keys keys_where(Predicate matches) const;
  void cancel_commit(Entry& entry);

  mutable std::mutex mutex_;
  mutable std::condition_variable changed_;
  std::map<Key, Entry> entries_;
  bool has_work_ = false;
};

}  // namespace shoal::kafka
