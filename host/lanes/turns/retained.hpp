#pragma once
// Retained: a copy of a record, message or reply whose turn has to wait, because the behaviour stashed it or
// its entity could not run. A retained record's offset is not committed until its turn has ended.

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "host/lanes/messages/envelope.hpp"
#include "host/lanes/turns/ask_reply.hpp"
#include "shoal/abi/entity.h"

namespace shoal::lanes {

class Retained {
 public:
  explicit Retained(const Envelope& envelope);
  explicit Retained(const AskReply& reply);
  Retained(const shoal_record& record, MessageNumber message, std::uint64_t tag);

  // Null unless it is a record.
  const shoal_record* record() const { return record_ ? &record_->abi : nullptr; }
  // Requires: it is a record.
  MessageNumber message() const { return record_->message; }
  std::uint64_t tag() const { return record_->tag; }
  // Requires: it is a message.
  const Envelope& envelope() const { return envelope_.at(0); }
  bool is_message() const { return !envelope_.empty(); }
  // Null unless it is a reply.
  const AskReply* reply() const { return reply_ ? &reply_->view : nullptr; }

  std::size_t bytes() const { return bytes_; }

  Retained copy() const;

 private:
  struct Record {
    shoal_record abi{};
    std::string topic;
    std::string key;
    std::string value;
    std::string group;
    std::vector<std::string> header_bytes;  // name and value of each
    std::vector<shoal_header> headers;
    MessageNumber message;
    std::uint64_t tag = 0;
  };

  struct OwnedReply {
    AskReply view;
    std::string body;
    std::string payload;
    std::string asker_id;
  };

  static shoal_status header_of(const shoal_record* record, std::uint32_t index, shoal_header* header);

  EnvelopeBuffer envelope_;
  std::unique_ptr<Record> record_;
  std::unique_ptr<OwnedReply> reply_;
  std::size_t bytes_ = 0;
};

}  // namespace shoal::lanes
