#include "tests/sim/journal/kafka_memory.hpp"

#include <algorithm>
#include <utility>

#include "journal/kafka/kafka_message.hpp"

namespace shoal::sim {

using namespace journal;

std::int64_t MemoryKafka::append(std::uint32_t partition, std::string message) {
  partitions_[partition].messages.push_back(std::move(message));
  return end(partition) - 1;
}

void MemoryKafka::delete_before(std::uint32_t partition, std::int64_t offset) {
  Partition& of = partitions_[partition];
  of.low = std::max(of.low, std::min(offset, end(partition)));
}

void MemoryKafka::mirror(std::uint32_t partition, std::int64_t start) {
  Partition& of = partitions_[partition];
  of.messages.erase(of.messages.begin(), of.messages.begin() + of.low);
  of.messages.insert(of.messages.begin(), static_cast<std::size_t>(start), "");
  of.low = start;
}

bool MemoryClient::produce(KafkaProducer producer, KafkaPlace place, KafkaTicket ticket,
                           std::string_view message, std::string_view bookmark) {
  std::deque<Sent>& sent = under_way_[place.value];
  if (sent.size() >= under_way_max) return false;
  if (alternates_) producer = KafkaProducer(static_cast<std::uint32_t>(sent.size() % 2));
  if (!bookmark.empty()) kafka_.bookmarks[std::string(message.substr(0, kafka_head_bytes))] = bookmark;
  sent.push_back({ticket, std::string(message), producer, served_[producer]});
  return true;
}

bool MemoryClient::land(std::uint32_t partition, Landing landing) {
  std::deque<Sent>& sent = under_way_[partition];
  if (sent.empty()) return false;
  Sent message = std::move(sent.front());
  sent.pop_front();
  KafkaWritten outcome{KafkaPlace(partition), message.ticket, message.message.size(), false, {}, "planned"};
  outcome.round_trip_ns = (++served_[message.producer] - message.served_before) * service_ns;
  if (to_lose_.erase(partition) > 0) landing = Landing::failed;
  switch (landing) {
    case Landing::written_and_retried:
      kafka_.append(partition, message.message);
      [[fallthrough]];
    case Landing::retried:
      sent.insert(sent.begin() + static_cast<std::ptrdiff_t>(chance_.below(sent.size() + 1)),
                  std::move(message));
      return true;
    case Landing::acknowledged_and_stray:
      kafka_.strays.push_back({partition, message.message});
      landing = Landing::acknowledged;
      [[fallthrough]];
    case Landing::acknowledged:
    case Landing::acknowledged_without_offset:
    case Landing::written_and_failed: {
      const Offset offset(kafka_.append(partition, std::move(message.message)));
      outcome.is_acknowledged = landing != Landing::written_and_failed;
      if (landing == Landing::acknowledged) outcome.offset = offset;
      break;
    }
    case Landing::failed_and_stray:
      kafka_.strays.push_back({partition, std::move(message.message)});
      break;
    case Landing::failed:
      break;
  }
  written_.push_back(outcome);
  return true;
}

bool MemoryClient::land_oldest(KafkaProducer producer, Landing landing) {
  std::optional<std::pair<KafkaTicket, std::uint32_t>> oldest;
  for (const auto& [partition, sent] : under_way_) {
    const auto first = std::ranges::find(sent, producer, &Sent::producer);
    if (first != sent.end() && (!oldest || first->ticket < oldest->first))
      oldest = {first->ticket, partition};
  }
  if (!oldest) return false;
  std::deque<Sent>& sent = under_way_[oldest->second];
  const auto first = std::ranges::find(sent, producer, &Sent::producer);
  has_overtaken_ = has_overtaken_ || first != sent.begin();
  std::rotate(sent.begin(), first, first + 1);
  return land(oldest->second, landing);
}

bool MemoryClient::has_under_way() const {
  return std::ranges::any_of(under_way_, [](const auto& each) { return !each.second.empty(); });
}

bool MemoryClient::has_news() const {
  return !written_.empty() || std::ranges::any_of(fetches_, [this](const auto& each) {
    return !each.second.is_end_reported || each.second.next < kafka_.end(each.first);
  });
}

void MemoryClient::leave() {
  for (auto& [partition, sent] : under_way_) {
    for (Sent& message : sent) kafka_.strays.push_back({partition, std::move(message.message)});
  }
}

void MemoryClient::fetch(KafkaPlace place, std::optional<Offset> from) {
  const std::int64_t low = kafka_.low(place.value);
  const std::int64_t wanted = from ? from->value : low;
  const bool is_there = wanted >= low && wanted <= kafka_.end(place.value);
  fetches_[place.value] = {is_there ? wanted : low};
}

std::optional<Offset> MemoryClient::take_lowest_fetched(std::uint32_t partition) {
  const auto lowest = lowest_fetched_.extract(partition);
  return lowest ? std::optional(Offset(lowest.mapped())) : std::nullopt;
}

bool MemoryClient::fetch_some(std::uint32_t partition, KafkaEvents& events) {
  bool came = false;
  for (std::uint64_t left = 1 + chance_.below(4); left > 0; --left) {
    const auto at = fetches_.find(partition);
    if (at == fetches_.end() || at->second.is_held) return came;
    Fetch& fetch = at->second;
    fetch.next = std::max(fetch.next, kafka_.low(partition));
    const bool is_at_end = fetch.next == kafka_.end(partition);
    if (is_at_end ? !fetch.is_end_reported : has_early_ends_ && chance_.once_in(40)) {
      fetch.is_end_reported = true;
      events.fetched_all(KafkaPlace(partition));
      return true;
    }
    if (is_at_end) return came;
    const std::int64_t offset = fetch.next++;
    fetch.is_end_reported = false;
    std::int64_t& lowest = lowest_fetched_.try_emplace(partition, offset).first->second;
    lowest = std::min(lowest, offset);
    const auto forged = forged_.extract(partition);
    const std::string message = forged ? forged.mapped() : kafka_.at(partition, offset);
    const auto bookmark = kafka_.bookmarks.find(message.substr(0, kafka_head_bytes));
    fetched_bookmark_ = bookmark == kafka_.bookmarks.end() ? "" : bookmark->second;
    ++fetched_count_;
    events.fetched(KafkaPlace(partition), Offset(offset), message);
    came = true;
  }
  return came;
}

bool MemoryClient::poll(KafkaEvents& events) {
  bool came = !notices_.empty();
  for (const Notice& notice : std::exchange(notices_, {})) notice(events);
  while (!written_.empty() && !chance_.once_in(4)) {
    const KafkaWritten outcome = written_.front();
    written_.pop_front();
    events.written(outcome);
    came = true;
  }
  std::vector<std::uint32_t> fetched;
  for (const auto& [partition, fetch] : fetches_) fetched.push_back(partition);
  for (const std::uint32_t partition : fetched) came = fetch_some(partition, events) || came;
  return came;
}

}  // namespace shoal::sim
