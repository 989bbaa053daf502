#pragma once
// Retained: a record or message whose turn has to wait: stashed by the behaviour, or come while the entity
// could not run. A copy, since what it came in goes. A kept record holds its offset until its turn has ended.

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "host/lanes/ledgers/request_window.hpp"
#include "host/lanes/messages/envelope.hpp"
#include "shoal/abi/entity.h"

namespace shoal::lanes {

class Retained {
 public:
  // `request` is the message's place among the requests seen, where it has one.
  explicit Retained(const Envelope& envelope, std::optional<RequestKey> request = std::nullopt);
  Retained(const shoal_record& record, MessageNumber message, std::uint64_t tag);

  // Null for a message.
  const shoal_record* record() const { return record_ ? &record_->abi : nullptr; }
  // Requires: it is a record.
  MessageNumber message() const { return record_->message; }
  std::uint64_t tag() const { return record_->tag; }
  // Requires: it is a message.
  const Envelope& envelope() const { return envelope_.at(0); }
  const std::optional<RequestKey>& request() const { return request_; }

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

  static shoal_status header_of(const shoal_record* record, std::uint32_t index, shoal_header* header);

  EnvelopeBuffer envelope_;
  std::unique_ptr<Record> record_;
  std::optional<RequestKey> request_;
  std::size_t bytes_ = 0;
};

}  // namespace shoal::lanes
