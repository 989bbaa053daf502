#include "journal/kafka/kafka_observer.hpp"

#include <utility>

namespace shoal::journal {

KafkaObserver::KafkaObserver(std::unique_ptr<KafkaTopics> topics, const JournalId& journal,
                             const std::string& type, ShardId shard)
    : topics_(std::move(topics)),
      place_(topics_->open(type, shard)),
      empty_chain_(journal, {type_number(type), shard}) {}

void KafkaObserver::read() {
  chain_ = empty_chain_;
  records_.clear();
  topics_->fetch(place_, std::nullopt);
}

std::optional<Result<ObservedLog>> KafkaObserver::poll() {
  while (topics_->poll(*this)) continue;
  return std::exchange(result_, std::nullopt);
}

void KafkaObserver::fetched(KafkaPlace place, Offset offset, std::string_view bytes) {
  const Result<KafkaMessage> message = decode_kafka_message(bytes);
  if (!message) return fetch_failed(place, message.error().message);
  const Result<KafkaTaken> taken = chain_.take(offset, message.value().head, message.value().marks);
  if (!taken) return fetch_failed(place, taken.error().message);
  if (taken.value() == KafkaTaken::records_hold) records_ += message.value().records;
}

void KafkaObserver::fetched_all(KafkaPlace place) {
  topics_->stop(place);
  const Claim claim = chain_.owner().value_or(Claim{});
  result_.emplace(ObservedLog{claim.owner, claim.decision, chain_.next(), std::exchange(records_, {})});
}

void KafkaObserver::fetch_failed(KafkaPlace place, const std::string& message) {
  topics_->stop(place);
  result_.emplace(error(ErrorCode::failed, "{}", message));
}

}  // namespace shoal::journal
