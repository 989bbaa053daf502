#include "host/engine/turns/owned_input.hpp"

#include <algorithm>
#include <cstring>
#include <string>
#include <utility>
#include <vector>

#include "host/engine/turns/forwarded_record.hpp"
#include "host/engine/turns/turn.hpp"
#include "shoal/base/bytes.hpp"

namespace shoal::engine {

namespace {

shoal_bytes keep(shoal_bytes bytes, std::string& copy) {
  if (is_null(bytes)) return null_bytes;
  copy = to_view(bytes);
  return to_bytes(copy);
}

class OwnedRecord {
 public:
  // Returns the size of the copy.
  std::size_t assign(const shoal_record& record) {
    abi_ = record;
    abi_.state = this;
    abi_.header = header_of;
    abi_.topic = keep(record.topic, topic_);
    abi_.key = keep(record.key, key_);
    abi_.value = keep(record.value, value_);
    abi_.group = keep(record.group, group_);
    abi_.entity_id = keep(record.entity_id, entity_id_);
    abi_.body = keep(record.body, body_);
    std::size_t bytes = sizeof *this + record.topic.size + payload_bytes(record) + record.group.size;
    shoal_header header{};
    for (std::uint32_t i = 0; record.header(&record, i, &header) == SHOAL_STATUS_OK; ++i)
      headers_.push_back(header);
    header_bytes_.resize(2 * headers_.size());
    for (std::size_t i = 0; i < headers_.size(); ++i) {
      headers_[i] = {keep(headers_[i].name, header_bytes_[2 * i]),
                     keep(headers_[i].value, header_bytes_[2 * i + 1])};
      bytes += sizeof header + headers_[i].name.size + headers_[i].value.size;
    }
    return bytes;
  }
  const shoal_record* get() const { return &abi_; }

 private:
  static shoal_status header_of(const shoal_record* record, std::uint32_t index, shoal_header* header) {
    const auto& headers = static_cast<const OwnedRecord*>(record->state)->headers_;
    if (index >= headers.size()) return SHOAL_STATUS_NOT_FOUND;
    *header = headers[index];
    return SHOAL_STATUS_OK;
  }

  shoal_record abi_{};
  std::string topic_;
  std::string key_;
  std::string value_;
  std::string group_;
  std::string entity_id_;
  std::string body_;
  std::vector<std::string> header_bytes_;  // the name and the value of each header
  std::vector<shoal_header> headers_;
};

}  // namespace

OwnedInput::OwnedInput(const Input& input) : input_(input) {
  if (input.letter() != nullptr) {
    copy(*input.letter());
  } else if (input.message() != nullptr) {
    copy(*input.message());
  } else if (input.reply() != nullptr) {
    copy(*input.reply());
  } else if (input.scheduled() != nullptr) {
    copy(*input.scheduled());
  } else {
    copy(std::get<RecordView>(input.content));
  }
  input_.stamp = input.stamp;
  input_.is_late = input.is_late;
}

template <class Storage>
Storage& OwnedInput::allocate() {
  auto storage = std::make_shared<Storage>();
  Storage& own = *storage;
  storage_ = std::move(storage);
  return own;
}

// Even the largest letter has to fit into an empty queue.
void OwnedInput::copy(const ReplayedLetter& letter) {
  storage_ = letter.shared_from_this();
  const kafka::RecordCopy& record = letter.letter.record;
  bytes_ += sizeof(ReplayedLetter) + (record.value ? record.value->size() : 0);
  for (const auto& header : record.headers)
    bytes_ += sizeof header + (header.second ? header.second->size() : 0);
  if (letter.tell() != nullptr) bytes_ += letter.tell()->size();
  if (letter.record() != nullptr) bytes_ += letter.record()->body.size;
  bytes_ = std::min(bytes_, retained_bytes_max);
}

void OwnedInput::copy(const Envelope& message) {
  bytes_ += message.size();
  // Every message to a blocking type is copied, so this takes a single allocation.
  if (!message.is_forward()) {
    auto words = std::make_shared<std::uint64_t[]>(message.size() / sizeof(std::uint64_t));
    input_ = Input::of(*static_cast<const Envelope*>(std::memcpy(words.get(), &message, message.size())));
    storage_ = std::move(words);
    return;
  }
  struct Storage {
    EnvelopeBuffer envelope;
    std::unique_ptr<ForwardedRecord> forwarded;  // a view of `envelope`
  };
  auto& own = allocate<Storage>();
  const Envelope& copied = own.envelope.add(message);
  own.forwarded = std::make_unique<ForwardedRecord>(to_view(copied.body()));
  bytes_ += own.forwarded->decompress();
  input_ = Input::of(copied, own.forwarded->record());
}

void OwnedInput::copy(const AskReply& reply) {
  struct Storage {
    AskReply reply;
    std::string body;
    std::string payload;
    std::string asker_id;
    std::unique_ptr<OwnedRecord> record;
  };
  auto& own = allocate<Storage>();
  own.reply = reply;
  own.reply.reply.body = keep(reply.reply.body, own.body);
  own.reply.continuation.payload = keep(reply.continuation.payload, own.payload);
  own.asker_id = reply.asker_id;
  own.reply.asker_id = own.asker_id;
  bytes_ += sizeof own + reply.reply.body.size + reply.continuation.payload.size;
  if (reply.record != nullptr) {
    own.record = std::make_unique<OwnedRecord>();
    bytes_ += own.record->assign(*reply.record);
    own.reply.record = own.record->get();
  }
  input_ = Input::of(own.reply);
}

void OwnedInput::copy(const ScheduledTurn& scheduled) {
  auto& [id, own] = allocate<std::pair<std::string, ScheduledTurn>>();
  id = input_.entity_id;
  own = scheduled;
  bytes_ += sizeof own + own.name.size() + own.payload.size();
  input_ = {id, &own};
}

// The record of a worker does not contain its entity's id.
void OwnedInput::copy(const RecordView& view) {
  auto& [id, own] = allocate<std::pair<std::string, OwnedRecord>>();
  bytes_ += own.assign(*view.record);
  const std::string_view id_in_record = to_view(entity_id_of(*own.get()));
  input_.entity_id = id_in_record == input_.entity_id ? id_in_record : id.assign(input_.entity_id);
  input_.content = RecordView{own.get(), view.message};
}

}  // namespace shoal::engine
