#include "journal/kafka/kafka_observer.hpp"

#include <utility>

#include "journal/record_header.hpp"

namespace shoal::journal {

KafkaObserver::KafkaObserver(std::unique_ptr<KafkaTopics> topics, const JournalId& journal,
                             const std::string& type, ShardId shard, RecordSink* sink)
    : topics_(std::move(topics)),
      shard_{type_number(type), shard},
      sink_(sink),
      place_(topics_->open(type, shard)),
      empty_chain_(journal, shard_) {}

void KafkaObserver::read() {
  chain_ = empty_chain_;
  records_.clear();
  topics_->fetch(place_, std::nullopt);
}

std::optional<Result<ObservedLog>> KafkaObserver::poll() {
  while (topics_->poll(*this)) continue;
  return std::exchange(result_, std::nullopt);
}

void KafkaObserver::fetched(KafkaPlace, Offset offset, std::string_view bytes) {
  const Result<KafkaMessage> message = decode_kafka_message(bytes);
  if (!message) return fail(ErrorCode::refused, message.error().message);
  const Result<KafkaTaken> taken = chain_.take(offset, message.value().head, message.value().marks);
  if (!taken) return fail(ErrorCode::refused, taken.error().message);
  if (chain_.base() == offset) records_.clear();
  if (taken.value() != KafkaTaken::records_hold) return;
  std::string_view rest = message.value().records;
  if (sink_ == nullptr) {
    records_ += rest;
    return;
  }
  while (const std::optional<std::string_view> record = take_record(rest)) sink_->record(shard_, *record);
}

void KafkaObserver::fetched_all(KafkaPlace place) {
  if (const Result<void> based = chain_.check_base(); !based)
    return fail(ErrorCode::refused, based.error().message);
  topics_->stop(place);
  const Claim claim = chain_.owner().value_or(Claim{});
  result_.emplace(ObservedLog{claim.owner, claim.decision, chain_.next(), std::exchange(records_, {})});
}

void KafkaObserver::fetch_failed(KafkaPlace, const std::string& message) { fail(ErrorCode::failed, message); }

void KafkaObserver::fail(ErrorCode code, const std::string& message) {
  topics_->stop(place_);
  result_.emplace(error(code, message));
}

}  // namespace shoal::journal
