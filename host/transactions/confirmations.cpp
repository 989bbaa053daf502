#include "host/transactions/confirmations.hpp"

#include <algorithm>
#include <utility>

#include "host/transactions/output_reader.hpp"

namespace shoal::transactions {

namespace {

constexpr std::int64_t marker_delay_ns = 5'000'000;  // brokers write the markers after they have answered
constexpr std::int64_t read_pause_ns = 50'000'000;
constexpr std::int64_t read_pause_ns_max = 1'000'000'000;
constexpr std::int64_t all_topics_pause_ns = 10'000'000'000;
// No operator finds and aborts a transaction so soon after its commit.
constexpr std::int64_t trusted_wait_ns = 5'000'000'000;

}  // namespace

std::shared_ptr<const Confirmations::Wait> Confirmations::await(OutputOffsets last, std::string producer,
                                                                std::int64_t now_ns) {
  return waits_.emplace_back(
      std::make_shared<Wait>(Wait{std::move(last), stable_, std::move(producer), now_ns}));
}

std::optional<std::int64_t> Confirmations::due_ns(Urgency urgency) const {
  if (waits_.empty() && stable_->empty()) return std::nullopt;
  if (waits_.empty()) return all_read_ns_ + all_topics_pause_ns;
  const std::int64_t pause_ns =
      std::clamp((read_ns_ - waits_.back()->since_ns) / 4,
                 urgency == Urgency::hurried ? marker_delay_ns : read_pause_ns, read_pause_ns_max);
  return std::max(read_ns_ + pause_ns, waits_.front()->since_ns + marker_delay_ns);
}

ReadEnds Confirmations::request(std::int64_t now_ns) {
  ReadEnds request{.with_ends = !waits_.empty() && now_ns - waits_.front()->since_ns >= trusted_wait_ns};
  for (const auto& wait : waits_) {
    for (const auto& [topic, last] : wait->last) request.topics.insert(topic);
  }
  if (now_ns - all_read_ns_ < all_topics_pause_ns) return request;
  all_read_ns_ = now_ns;
  for (const auto& [topic, stable] : *stable_) request.topics.insert(topic);
  return request;
}

bool Confirmations::apply(const Outcome& outcome, std::int64_t now_ns) {
  read_ns_ = now_ns;
  learn(outcome.stable);
  bool is_trusted = true;
  for (const auto& wait : waits_) {
    const std::int64_t waited_ns = now_ns - wait->since_ns;
    const std::optional<std::string> obstacle = obstacle_of(*wait, outcome);
    wait->is_over = !obstacle;
    wait->hang = obstacle && waited_ns >= options_.hang_ns ? *obstacle : "";
    if (wait->is_over && waited_ns >= trusted_wait_ns) is_trusted = false;
  }
  std::erase_if(waits_, [](const auto& wait) { return wait->is_over || wait.use_count() == 1; });
  return is_trusted;
}

// Records that Kafka no longer has, because their topic was deleted or truncated, are not waited for.
std::optional<std::string> Confirmations::obstacle_of(const Wait& wait, const Outcome& outcome) const {
  for (const auto& [topic, last] : wait.last) {
    const auto stable = outcome.stable.find(topic);
    if (stable == outcome.stable.end()) return outcome.failure;
    const auto ends = outcome.ends.find(topic);
    for (std::size_t at = 0; at < last.size() && at < stable->second.size(); ++at) {
      if (stable->second[at] > last[at]) continue;
      if (ends != outcome.ends.end() && at < ends->second.size() && ends->second[at] <= last[at]) continue;
      return describe_hang(options_.bootstrap_servers, topic, at, stable->second[at]);
    }
  }
  return std::nullopt;
}

void Confirmations::learn(const OutputOffsets& stable) {
  OutputOffsets next = *stable_;
  for (const auto& [topic, offsets] : stable) {
    if (offsets.empty()) {
      next.erase(topic);
    } else if (next.insert_or_assign(topic, offsets).second) {
      ++topics_added_;
    }
  }
  stable_ = std::make_shared<const OutputOffsets>(std::move(next));
}

}  // namespace shoal::transactions
