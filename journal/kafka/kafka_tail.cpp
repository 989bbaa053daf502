#include "journal/kafka/kafka_tail.hpp"

#include <fmt/core.h>

#include "journal/record_header.hpp"

namespace shoal::journal {

Result<TailEnds> KafkaTail::find_ends() {
  const bool had_ends = std::exchange(has_ends_, false);
  SHOAL_TRY(found, options_.find_ends());
  for (const JournalType& type : found.types) {
    for (ShardId shard{0}; shard.value < type.shards; ++shard.value) {
      if (found.ends.contains({type_number(type.name), shard})) continue;
      return error(ErrorCode::unavailable, "shard {} of {}: no broker has reported its end offset",
                   shard.value, type.name);
    }
  }
  const bool are_same = had_ends && found.ends == found_.ends;
  found_ = std::move(found);
  has_ends_ = true;
  return are_same ? TailEnds::same : TailEnds::moved;
}

std::deque<KafkaPlace> KafkaTail::logs_behind() {
  std::deque<KafkaPlace> behind;
  for (const JournalType& type : found_.types) {
    const JournalId& journal = found_.journals.at(type.name);
    for (ShardId id{0}; id.value < type.shards; ++id.value) {
      const LogShard shard{type_number(type.name), id};
      const KafkaPlace place = topics_->open(type.name, id);
      Log& log = logs_.try_emplace(place, Log{type.name, shard, journal, {journal, shard}}).first->second;
      log.end = found_.ends.at(shard);
      const Offset next = log.chain.next_offset().value_or(Offset(0));
      if (next > log.end) note_failure(log, "its topic was recreated or has lost acknowledged writes");
      const bool is_final = log.chain.is_whole() && next >= log.final_at;
      if (next < log.end || (next == log.end && !is_final)) behind.push_back(place);
    }
  }
  return behind;
}

Result<void> KafkaTail::read(TailSink& sink) {
  sink_ = &sink;
  result_ = success();
  std::deque<KafkaPlace> behind = logs_behind();
  while (!behind.empty() || !fetching_.empty()) {
    for (; !behind.empty() && fetching_.size() < options_.fetches_max; behind.pop_front()) {
      fetching_.push_back(behind.front());
      topics_->fetch(behind.front(), logs_.at(behind.front()).chain.next_offset());
    }
    if (topics_->poll(*this)) continue;
    if (Result<void> woken = options_.wait(fetched_count_); !woken) {
      while (!fetching_.empty()) end_fetch(fetching_.back());
      return woken;
    }
  }
  return result_;
}

void KafkaTail::fetched(KafkaPlace place, Offset offset, std::string_view bytes) {
  Log& log = logs_.at(place);
  ++fetched_count_;
  if (offset >= log.end)
    return fetch_failed(place, fmt::format("the log up to offset {} has been deleted", log.end.value));
  const Result<KafkaMessage> message = decode_kafka_message(bytes);
  if (!message) return fetch_failed(place, message.error().message);
  if (offset != log.chain.next_offset().value_or(Offset(0))) log.final_at = topics_->end_of(place);
  const Result<KafkaTaken> taken = log.chain.take(offset, message.value().head, message.value().marks);
  if (!taken) return fetch_failed(place, taken.error().message);
  if (log.chain.base() == offset) {
    sink_->begin(log.type, log.shard);
    log.awaits_checkpoint = offset.value > 0;
  }
  std::string_view records = taken.value() == KafkaTaken::records_hold ? message.value().records : "";
  while (const std::optional<std::string_view> record = take_record(records)) {
    if (header_of(*record)->kind == RecordKind::checkpoint_begin) log.awaits_checkpoint = false;
    if (!log.awaits_checkpoint) sink_->record(log.shard, *record);
  }
  if (offset_after(offset) == log.end) fetched_all(place);
}

// A broker that has just become the leader may report an end that is too early.
void KafkaTail::fetched_all(KafkaPlace place) {
  const Log& log = logs_.at(place);
  end_fetch(place);
  if (const Offset next = log.chain.next_offset().value_or(Offset(0)); next < log.end) {
    note_failure(log, fmt::format("its topic has no message at offset {}, although it ends at {}", next.value,
                                  log.end.value));
  } else if (!log.chain.is_whole()) {
    note_failure(log, fmt::format("its beginning has been deleted, and no checkpoint ends before offset {}",
                                  log.end.value));
  } else if (next < log.final_at) {
    note_failure(log, fmt::format("its beginning may have been deleted since it ended at {}", log.end.value));
  }
}

// The next read starts over.
void KafkaTail::fetch_failed(KafkaPlace place, const std::string& message) {
  Log& log = logs_.at(place);
  end_fetch(place);
  log.chain = KafkaChain(log.journal, log.shard);
  log.final_at = {};
  note_failure(log, message);
}

void KafkaTail::end_fetch(KafkaPlace place) {
  topics_->stop(place);
  std::erase(fetching_, place);
}

void KafkaTail::note_failure(const Log& log, const std::string& message) {
  if (result_)
    result_ = error(ErrorCode::failed, "shard {} of {}: {}", log.shard.shard.value, log.type, message);
}

}  // namespace shoal::journal
