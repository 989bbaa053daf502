#include "host/lanes/turns/retained.hpp"

#include <algorithm>
#include <utility>

#include "host/lanes/turns/replayed_letter.hpp"
#include "host/lanes/turns/turn.hpp"
#include "shoal/base/bytes.hpp"

namespace shoal::lanes {

namespace {

shoal_bytes keep(shoal_bytes bytes, std::string& copy) {
  if (is_null(bytes)) return null_bytes;
  copy = to_view(bytes);
  return to_bytes(copy);
}

}  // namespace

Retained::Retained(const Envelope& envelope) : bytes_(sizeof(Retained) + envelope.size()) {
  const Envelope& own = envelope_.add(envelope);
  if (!own.is_forward()) return;
  forwarded_ = std::make_unique<ForwardedRecord>(to_view(own.body()));
  bytes_ += forwarded_->decompress();
}

Retained::Retained(const AskReply& reply)
    : reply_(std::make_unique<OwnedReply>()),
      bytes_(sizeof(Retained) + sizeof(OwnedReply) + reply.reply.body.size +
             reply.continuation.payload.size) {
  reply_->view = reply;
  reply_->view.reply.body = keep(reply.reply.body, reply_->body);
  reply_->view.continuation.payload = keep(reply.continuation.payload, reply_->payload);
  reply_->asker_id = reply.asker_id;
  reply_->view.asker_id = reply_->asker_id;
  if (reply.record == nullptr) return;
  reply_->record = std::make_unique<Retained>(*reply.record, MessageNumber{}, 0);
  reply_->view.record = reply_->record->record();
  bytes_ += reply_->record->bytes();
}

// Even the largest letter has to fit into an empty queue.
Retained::Retained(std::shared_ptr<const ReplayedLetter> letter) : Retained(letter->envelope()) {
  const kafka::RecordCopy& record = letter->letter.record;
  bytes_ += sizeof(ReplayedLetter) + (record.value ? record.value->size() : 0);
  for (const auto& header : record.headers)
    bytes_ += sizeof header + (header.second ? header.second->size() : 0);
  if (letter->record() != nullptr) bytes_ += letter->record()->body.size;
  bytes_ = std::min(bytes_, retained_bytes_max);
  letter_ = std::move(letter);
}

Retained::Retained(ScheduledTurn scheduled)
    : scheduled_(std::make_unique<ScheduledTurn>(std::move(scheduled))),
      bytes_(sizeof(Retained) + sizeof(ScheduledTurn) + scheduled_->name.size() +
             scheduled_->payload.size()) {}

Retained::Retained(const shoal_record& record, MessageNumber message, std::uint64_t tag)
    : record_(std::make_unique<Record>()), bytes_(sizeof(Retained) + sizeof(Record)) {
  record_->abi = record;
  record_->abi.state = record_.get();
  record_->abi.header = header_of;
  record_->abi.topic = keep(record.topic, record_->topic);
  record_->abi.key = keep(record.key, record_->key);
  record_->abi.value = keep(record.value, record_->value);
  record_->abi.group = keep(record.group, record_->group);
  record_->abi.entity_id = keep(record.entity_id, record_->entity_id);
  record_->abi.body = keep(record.body, record_->body);
  record_->message = message;
  record_->tag = tag;
  bytes_ += record.topic.size + payload_bytes(record) + record.group.size;
  std::vector<shoal_header> headers;
  shoal_header header{};
  for (std::uint32_t i = 0; record.header(&record, i, &header) == SHOAL_STATUS_OK; ++i)
    headers.push_back(header);
  record_->header_bytes.resize(2 * headers.size());
  record_->headers.reserve(headers.size());
  for (std::size_t i = 0; i < headers.size(); ++i) {
    record_->headers.push_back({keep(headers[i].name, record_->header_bytes[2 * i]),
                                keep(headers[i].value, record_->header_bytes[2 * i + 1])});
    bytes_ += sizeof header + headers[i].name.size + headers[i].value.size;
  }
}

Retained Retained::copy() const {
  Retained made = copy_content();
  made.stamp_ = stamp_;
  return made;
}

Retained Retained::copy_content() const {
  if (letter_) return Retained(letter_);
  if (reply_) return Retained(reply_->view);
  if (scheduled_) return Retained(*scheduled_);
  return record_ ? Retained(record_->abi, record_->message, record_->tag) : Retained(envelope());
}

shoal_status Retained::header_of(const shoal_record* record, std::uint32_t index, shoal_header* header) {
  const auto& retained = *static_cast<const Record*>(record->state);
  if (index >= retained.headers.size()) return SHOAL_STATUS_NOT_FOUND;
  *header = retained.headers[index];
  return SHOAL_STATUS_OK;
}

}  // namespace shoal::lanes
