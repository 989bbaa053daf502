#pragma once
// ReplicaBoard shares a host's replicas between its threads. Each replica has one writer, which publishes a
// new table. Readers poll `version`, which takes no lock, and fetch an immutable snapshot when it has
// changed. The host owns the board, which outlives the lanes. [any-thread]

#include <algorithm>
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "host/engine/replicas/replica_table.hpp"

namespace shoal::engine {

struct Replica {
  bool is_read() const { return !readers.empty(); }
  bool is_read_by(TypeNumber reader) const { return std::ranges::find(readers, reader) != readers.end(); }

  std::string type;
  std::vector<TypeNumber> readers;
  // The most that one shard may send. 0 for a type that the host fills itself, which is not pulled.
  std::size_t bytes_max = 0;
  ReplicaTable table{};
  bool is_complete = false;                        // stays true while the replica is read
  TypeNumber number = journal::type_number(type);  // of the type's log name, if the type was renamed
};

// A snapshot. A type keeps its index in all later snapshots. While no type reads it, its table is empty.
using Replicas = std::vector<Replica>;

inline bool are_complete_for(const Replicas& replicas, TypeNumber reader) {
  return std::ranges::all_of(
      replicas, [reader](const Replica& one) { return one.is_complete || !one.is_read_by(reader); });
}

// How current a replica is.
struct ReplicaProgress {
  // When the least recently heard shard last answered, on the steady clock. Empty until all have answered.
  std::optional<std::int64_t> answered_ns{};
  std::string obstacle{};  // why a shard does not answer; empty if all do
};

class ReplicaBoard {
 public:
  // `on_change` is called after each publication, to wake the lanes.
  ReplicaBoard(Replicas replicas, std::function<void()> on_change)
      : on_change_(std::move(on_change)),
        progress_(replicas.size()),
        snapshot_(std::make_shared<const Replicas>(std::move(replicas))) {}

  std::uint64_t version() const { return version_.load(std::memory_order_acquire); }
  std::shared_ptr<const Replicas> snapshot() const {
    const std::lock_guard lock(mutex_);
    return snapshot_;
  }
  // Sets the replicas that are read. Those that were read before keep their tables.
  void follow(const Replicas& wanted);
  // Publishes a complete table for the replica at `index`, unless no type reads it.
  void publish(std::size_t index, const ReplicaTable& table);

  ReplicaProgress progress(std::size_t index) const {
    const std::lock_guard lock(mutex_);
    return progress_[index];
  }
  void report(std::size_t index, ReplicaProgress progress) {
    const std::lock_guard lock(mutex_);
    progress_[index] = std::move(progress);
  }

 private:
  const std::function<void()> on_change_;
  std::atomic<std::uint64_t> version_{1};
  mutable std::mutex mutex_;  // guards the following members
  std::vector<ReplicaProgress> progress_;
  std::shared_ptr<const Replicas> snapshot_;
};

}  // namespace shoal::engine
