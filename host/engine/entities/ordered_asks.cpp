#include "host/engine/entities/ordered_asks.hpp"

#include <utility>

#include "host/engine/turns/stored_record.hpp"
#include "shoal/base/assert.hpp"
#include "shoal/base/bytes.hpp"

namespace shoal::engine {

namespace {

constexpr std::size_t reused_entry_bytes_max = 4 * 1024;

}  // namespace

bool OrderedAsks::is_queue_full(std::string_view asker) const {
  const auto found = queues_.find(asker);
  return found != queues_.end() && found->second.size >= found->second.parallelism;
}

OrderedAsks::Queues::value_type& OrderedAsks::queue_of(std::string_view asker) {
  if (const auto found = queues_.find(asker); found != queues_.end()) return *found;
  if (spare_queues_.empty()) return *queues_.emplace(asker, Queue{}).first;
  Queues::node_type spare = std::move(spare_queues_.back());
  spare_queues_.pop_back();
  spare.key() = asker;
  return *queues_.insert(std::move(spare)).position;
}

AskPlace OrderedAsks::append(std::string_view asker, std::uint32_t parallelism) {
  if (free_ == AskPlace{}) {
    entries_.emplace_back();
    free_ = AskPlace{static_cast<std::uint32_t>(entries_.size())};
  }
  const AskPlace place = free_;
  Entry& entry = at(place);
  free_ = std::exchange(entry.next, {});
  entry.queue = &queue_of(asker);
  Queue& queue = entry.queue->second;
  (queue.size++ == 0 ? queue.first : at(queue.last).next) = place;
  queue.last = place;
  queue.parallelism = parallelism_ = parallelism;
  ++size_;
  return place;
}

void OrderedAsks::count_record(Entry& entry) {
  entry.record_size = entry.bytes.size();
  bytes_ += sizeof entry + entry.record_size;
  lane_bytes_ += sizeof entry + entry.record_size;
}

AskPlace OrderedAsks::add(std::string_view asker, std::uint32_t parallelism, const shoal_record* record) {
  const AskPlace place = append(asker, parallelism);
  if (record != nullptr) put_stored_record(at(place).bytes, *record);
  count_record(at(place));
  return place;
}

AskPlace OrderedAsks::add(std::string_view asker, std::uint32_t parallelism, std::string_view stored_record) {
  const AskPlace place = append(asker, parallelism);
  at(place).bytes = stored_record;
  count_record(at(place));
  return place;
}

void OrderedAsks::keep(const AskReply& reply) {
  Entry& entry = at(reply.place);
  entry.kept = reply;
  entry.bytes.append(to_view(reply.continuation.payload)).append(to_view(reply.reply.body));
  bytes_ += entry.bytes.size() - entry.record_size;
  lane_bytes_ += entry.bytes.size() - entry.record_size;
}

AskReply OrderedAsks::reply_of(const Entry& entry) {
  AskReply reply = *entry.kept;
  const std::string_view bytes = std::string_view(entry.bytes).substr(entry.record_size);
  const std::size_t payload_size = reply.continuation.payload.size;
  reply.continuation.payload = to_bytes(bytes.substr(0, payload_size));
  if (!is_null(reply.reply.body)) reply.reply.body = to_bytes(bytes.substr(payload_size));
  reply.asker_id = entry.queue->first;
  return reply;
}

AskReply OrderedAsks::take_ready() {
  Entry& entry = at(ready_.front());
  ready_.pop_front();
  const AskReply reply = reply_of(entry);
  entry.kept.reset();
  return reply;
}

void OrderedAsks::end(AskPlace place) {
  SHOAL_ASSERT(is_first(place));
  Entry& entry = at(place);
  Queue& queue = entry.queue->second;
  queue.first = std::exchange(entry.next, free_);
  free_ = place;
  --size_;
  bytes_ -= sizeof entry + entry.bytes.size();
  lane_bytes_ -= sizeof entry + entry.bytes.size();
  entry.bytes.clear();
  if (entry.bytes.capacity() > reused_entry_bytes_max) entry.bytes.shrink_to_fit();
  if (--queue.size == 0) {
    spare_queues_.push_back(queues_.extract(entry.queue->first));
  } else if (at(queue.first).kept) {
    ready_.push_back(queue.first);
  }
}

void OrderedAsks::for_each_kept(const std::function<void(const AskReply&)>& visit) const {
  for (const Entry& entry : entries_) {
    if (entry.kept) visit(reply_of(entry));
  }
}

std::size_t OrderedAsks::count_from(std::string_view topic, Partition partition) const {
  std::size_t found = 0;
  for (const auto& [asker, queue] : queues_) {
    for (AskPlace place = queue.first; place != AskPlace{}; place = at(place).next) {
      const StoredRecord stored(record_of(place));
      const shoal_record* record = stored.get();
      if (record != nullptr && record->partition == partition.value && to_view(record->topic) == topic)
        ++found;
    }
  }
  return found;
}

void OrderedAsks::for_each_asker(const std::function<void(std::string_view)>& visit) const {
  for (const auto& [asker, queue] : queues_) visit(asker);
}

void OrderedAsks::clear() {
  lane_bytes_ -= std::exchange(bytes_, 0);
  size_ = 0;
  free_ = {};
  entries_.clear();
  queues_.clear();
  ready_.clear();
}

}  // namespace shoal::engine
