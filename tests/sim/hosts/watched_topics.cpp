#include "tests/sim/hosts/watched_topics.hpp"

#include <algorithm>
#include <utility>

#include "tests/sim/hosts/plan.hpp"

namespace shoal::sim::hosts {

namespace {

std::string name_of_partition(const MemoryTopics::PartitionKey& key) {
  return "partition " + key.first + "/" + std::to_string(key.second);
}

}  // namespace

class WatchedTopics::Reader final : public kafka::PartitionReader {
 public:
  explicit Reader(WatchedTopics& topics) : topics_(topics), reader_(topics.topics_, topics.chance_) {}
  ~Reader() override {
    for (const auto& [slot, key] : assigned_) --topics_.watches_[key].readers;
  }
  Reader(const Reader&) = delete;
  Reader& operator=(const Reader&) = delete;

  Result<std::vector<kafka::PartitionSlot>> assign(std::span<const kafka::PartitionStart> starts) override {
    SHOAL_TRY(slots, reader_.assign(starts));
    for (std::size_t at = 0; at < starts.size(); ++at) {
      const MemoryTopics::PartitionKey key{starts[at].topic, starts[at].partition.value};
      assigned_[slots[at]] = key;
      Watch& watch = topics_.watches_[key];
      watch.checked = watch.taken;
      if (++watch.readers > 1 && topics_.oracle_.is_gentle())
        topics_.oracle_.breach(name_of_partition(key) + " is read by two");
    }
    return slots;
  }
  Result<void> unassign(std::span<const kafka::PartitionSlot> slots) override {
    for (const kafka::PartitionSlot slot : slots)
      --topics_.watches_[assigned_.extract(slot).mapped()].readers;
    return reader_.unassign(slots);
  }
  std::size_t take(kafka::PartitionSlot slot, std::span<shoal_record> records) override {
    const std::size_t count = reader_.take(slot, records);
    Watch& watch = topics_.watches_[assigned_.at(slot)];
    if (count > 0) watch.taken = std::max(watch.taken, records[count - 1].offset + 1);
    return count;
  }
  kafka::Preview peek(kafka::PartitionSlot slot) override { return reader_.peek(slot); }
  void release() override {}
  kafka::CommitStart commit(std::span<const kafka::CommitPosition> positions) override {
    if (topics_.holds_commits_) return kafka::CommitStart::busy;
    check(positions);
    return reader_.commit(positions);
  }
  Result<void> commit_now(std::span<const kafka::CommitPosition> positions,
                          std::chrono::milliseconds timeout) override {
    check(positions);
    return reader_.commit_now(positions, timeout);
  }
  void poll(std::vector<kafka::ConsumerEvent>& events) override {
    reader_.poll(events);
    for (const auto& [slot, key] : assigned_) {
      Watch& watch = topics_.watches_[key];
      watch.committed = std::max(watch.committed, topics_.committed(key.first, Partition{key.second}));
    }
  }
  std::optional<std::int64_t> high_watermark(kafka::PartitionSlot slot) const override {
    return reader_.high_watermark(slot);
  }

 private:
  void check(std::span<const kafka::CommitPosition> positions) {
    for (const kafka::CommitPosition& position : positions) {
      const auto found = assigned_.find(position.slot);
      if (found == assigned_.end())
        return topics_.oracle_.breach("a partition that was given back is committed");
      topics_.check_commit(found->second, position.next.value);
    }
  }

  WatchedTopics& topics_;
  MemoryReader reader_;
  std::map<kafka::PartitionSlot, MemoryTopics::PartitionKey> assigned_;
};

std::unique_ptr<kafka::PartitionReader> WatchedTopics::make_reader() {
  return std::make_unique<Reader>(*this);
}

void WatchedTopics::add(const std::string& entity, std::uint64_t number, std::string commands) {
  const std::size_t slash = entity.find('/');
  const MemoryTopics::PartitionKey key{entity.substr(0, slash), static_cast<std::int32_t>(shard_of(entity))};
  topics_.partition(key.first, key.second)
      .records.push_back({entity.substr(slash + 1), std::move(commands), 0});
  watches_[key].numbers.push_back(number);
}

// A durable entity emits only what counts, so an offset behind an emit is not ahead of the log. Records that
// an earlier reader has taken are left out: they may count although their emits have yet to be sent again.
void WatchedTopics::check_commit(const MemoryTopics::PartitionKey& key, std::int64_t next) {
  if (oracle_.is_gentle() && next < topics_.partition(key.first, key.second).committed)
    oracle_.breach("the offset of " + name_of_partition(key) + " goes back");
  if (topics_.on_commit) return;
  for (Watch& watch = watches_[key]; watch.checked < next; ++watch.checked) {
    if (!oracle_.has_run(watch.numbers.at(static_cast<std::size_t>(watch.checked))))
      return oracle_.breach("the offset of " + name_of_partition(key) + " is ahead of what counts");
  }
}

std::string WatchedTopics::disorder(std::size_t type_count) {
  for (const char* topic : std::span(type_names).first(type_count)) {
    for (std::int32_t partition = 0; partition < std::int32_t{shard_count}; ++partition) {
      const MemoryTopics::PartitionKey key{topic, partition};
      const Watch& watch = watches_[key];
      if (watch.readers != 1)
        return name_of_partition(key) + " has " + std::to_string(watch.readers) + " readers";
      if (std::cmp_not_equal(watch.committed, topics_.partition(topic, partition).records.size()))
        return name_of_partition(key) + " is not committed to its end";
    }
  }
  return "";
}

}  // namespace shoal::sim::hosts
