#include "journal/kafka/commit_windows.hpp"

#include <algorithm>

namespace shoal::journal {
namespace {

// Shorter round trips are dominated by scheduling noise.
constexpr std::int64_t target_ns_min = 3'000'000;
// An urgent commit need not wait for the paced one that its shard has in flight.
constexpr std::uint32_t urgent_per_partition = 2;
constexpr std::uint32_t congestion_max = 100;
constexpr std::uint32_t outcomes_per_probe = 2'048;

}  // namespace

bool CommitWindows::admit(KafkaPlace place, CommitPriority priority) {
  Partition& partition = partitions_[place];
  if (priority == CommitPriority::paced) return partition.in_flight == 0 && admit_paced(partition);
  if (partition.in_flight == 0) partition.producer = KafkaProducer(0);
  const Window& window = windows_[partition.connection()];
  const bool has_capacity = partition.in_flight < urgent_per_partition || window.in_flight < window.size;
  if (!has_capacity && priority == CommitPriority::urgent) return false;
  partition.is_paced = false;
  return true;
}

bool CommitWindows::admit_paced(Partition& partition) {
  for (std::uint32_t producer = producers_; producer-- > 0;) {
    const Window& window = windows_[{KafkaProducer(producer), partition.leader}];
    if (!window.has_paced_capacity()) continue;
    partition.producer = KafkaProducer(producer);
    partition.is_paced = true;
    return true;
  }
  has_refused_ = true;
  return false;
}

void CommitWindows::sent(KafkaPlace place, KafkaTicket ticket) {
  Partition& partition = partitions_[place];
  Window& window = windows_[partition.connection()];
  ++partition.in_flight;
  messages_[ticket] = {partition.connection(), ++window.in_flight, partition.is_paced, window.paced == 0};
  window.paced += partition.is_paced ? 1U : 0U;
}

void CommitWindows::written(const KafkaWritten& outcome) {
  const auto sent = messages_.extract(outcome.ticket);
  if (!sent) return;
  const Message& message = sent.mapped();
  Partition& partition = partitions_[outcome.place];
  Window& window = windows_[message.connection];
  --partition.in_flight;
  --window.in_flight;
  window.paced -= message.is_paced ? 1U : 0U;
  if (!outcome.is_acknowledged) return;
  partition.leader = outcome.broker;
  if (outcome.broker == message.connection.second && outcome.round_trip_ns > 0)
    window.measure(outcome, message);
  note_congestion();
}

void CommitWindows::note_congestion() {
  if (!std::exchange(has_refused_, false)) {
    congestion_ -= std::min(congestion_, 1U);
  } else if (++congestion_ == congestion_max) {
    congestion_ = 0;
    producers_ = std::min(producers_ + 1, producers_max);
  }
}

// Only a lone message raises the base, or a standing queue would become part of it. A path that has become
// slower shrinks the window to one message, and so is measured again.
void CommitWindows::Window::measure(const KafkaWritten& outcome, const Message& message) {
  if (until_probe > 0) {
    --until_probe;
  } else if (message.is_probe) {
    until_probe = outcomes_per_probe;
  }
  const std::uint32_t depth = message.depth;
  const std::int64_t limit_ns = base_ns == 0 ? INT64_MAX : depth == 1 ? base_ns + base_ns / 2 : base_ns;
  base_ns = std::min(outcome.round_trip_ns, limit_ns);
  const auto target_ns = static_cast<double>(std::max(base_ns + base_ns / 4, target_ns_min));
  const auto took_ns = static_cast<double>(std::max(outcome.round_trip_ns - outcome.unpolled_ns, base_ns));
  const double fitting = depth * target_ns / took_ns;
  size = std::clamp(took_ns <= target_ns ? std::max(size, fitting) : std::min(size, (3 * size + fitting) / 4),
                    1.0, size_max);
}

}  // namespace shoal::journal
