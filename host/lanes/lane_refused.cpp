// What Kafka has refused of a lane's outputs and is kept: all that its durable shards have emitted, and the
// dead letters of other partitions. When it is sent again, and what people are told.

#include <utility>

#include "host/lanes/lane.hpp"

namespace shoal::lanes {

// With each tick.
void Lane::send_refused() {
  std::string shown;
  std::size_t others = 0;
  for (const auto& [key, durable] : shards_.durable()) {
    const Shard* shard = durable.shard;
    ShardJournal& journal = *shard->journal();
    if (!shard->is_open() || journal.emits().refused().all().empty()) continue;
    if (!draining_.load(std::memory_order_acquire)) journal.emits().send_refused(outbox_, steady_ns());
    if (journal.emits().refused().stuck() == nullptr) continue;
    if (shown.empty()) {
      shown = describe_refused(*shard);
    } else {
      ++others;
    }
  }
  send_letters();
  if (!outbox_.empty()) release();
  if (others > 0) shown += "; so it is with " + std::to_string(others) + " more shards of the lane";
  counters_.refused.show(std::move(shown));
}

std::string Lane::describe_refused(const Shard& shard) const {
  const ShardJournal& journal = *shard.journal();
  const auto& all = journal.emits().refused().all();
  const RefusedEmits::Refused& first = *journal.emits().refused().stuck();
  std::string text = "type " + shard.type().name + " shard " +
                     std::to_string(journal.log_shard().shard.value) +
                     " keeps outputs that cannot be sent (" + std::to_string(all.size()) +
                     "), the first to sink '" + first.emit.sink + "'";
  if (first.output) text += ", topic " + options_.outputs[*first.output].topic;
  text.append(": ").append(first.reason);
  if (first.output) {
    text += "; mend the cause: they are sent again by themselves";
  } else {
    const bool is_letter = first.emit.sink.starts_with(dead_letters_prefix);
    text += is_letter ? ": give a source that dead_letter_topic" : ": add it to [[sinks]]";
    text += " and restart the host";
  }
  if (journal.holds()) text += "; until then the shard takes no records";
  return text;
}

// The record waits for its dead letter. Others of the partition go on, within the bound of records that
// wait.
void Lane::keep_letter(std::uint64_t tag, kafka::RecordCopy letter, std::string_view reason, bool too_large) {
  const auto output = static_cast<OutputIndex>(output_of(tag));
  RefusedEmits::Refused refused{{output_names_[output], std::move(letter)}, output, reason};
  LanePartition& partition = *origin_of(tag).partition;
  ++partition.retained_records;
  partition.retained_bytes += bytes_of(refused.emit);
  letters_.add({journal::Sequence{tag}, 0}, std::move(refused), too_large);
}

void Lane::letter_taken(std::uint64_t tag) {
  if (!is_letter_again(tag)) return;
  const auto taken = letters_.taken(lower_bits(tag, emit_ticket_bits));
  const std::uint64_t first_tag = taken.key().sequence.value;
  const Origin& origin = origin_of(first_tag);
  if (origin.partition == nullptr) return;  // it has been read anew since
  --origin.partition->retained_records;
  origin.partition->retained_bytes -= bytes_of(taken.mapped().emit);
  output_ended(origin, first_tag);
}

void Lane::send_letters() {
  if (letters_.all().empty()) return counters_.retained_letters.show("");
  if (!draining_.load(std::memory_order_acquire)) {
    letters_.send_again(steady_ns(), [this](const RefusedEmits::Refused& refused, std::size_t number) {
      return refused.add_to(outbox_, tag_of_letter_again(number));
    });
  }
  const RefusedEmits::Refused* stuck = letters_.stuck();
  counters_.retained_letters.show(
      stuck == nullptr ? ""
                       : "topic " + options_.outputs[*stuck->output].topic + " takes no dead letter (" +
                             std::to_string(letters_.all().size()) + " wait): " + std::string(stuck->reason) +
                             "; mend the cause: they are sent again by themselves");
}

}  // namespace shoal::lanes
