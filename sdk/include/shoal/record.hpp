#pragma once
// Record is a view of the Kafka record that triggered a turn. It and everything that it returns are valid
// only during the call that receives it.

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "shoal/abi/entity.h"
#include "shoal/detail/abi_bytes.hpp"

namespace shoal {

// Milliseconds since the Unix epoch, as in Kafka.
using Timestamp = std::chrono::sys_time<std::chrono::milliseconds>;

// A borrowed record header. It has the layout of the ABI's struct, so arrays are passed without copying.
class Header {
 public:
  Header() = default;
  Header(std::string_view name, std::optional<std::string_view> value)
      : abi_{detail::to_abi(name), detail::to_nullable_abi(value)} {}

  std::string_view name() const { return detail::to_view(abi_.name); }
  std::optional<std::string_view> value() const { return detail::to_optional_view(abi_.value); }

 private:
  friend class Record;
  friend class Context;
  shoal_header abi_{};
};
static_assert(sizeof(Header) == sizeof(shoal_header));

class Record {
 public:
  // Requires: `abi` outlives this object.
  explicit Record(const shoal_record& abi) : abi_(&abi) {}

  std::string_view topic() const { return detail::to_view(abi_->topic); }
  std::int32_t partition() const { return abi_->partition; }
  std::int64_t offset() const { return abi_->offset; }
  // The consumer group to which the source commits its offsets, or std::nullopt if it has none.
  std::optional<std::string_view> group() const { return detail::to_optional_view(abi_->group); }
  // The key and the value as they are in Kafka.
  std::optional<std::string_view> key() const { return detail::to_optional_view(abi_->key); }
  std::optional<std::string_view> value() const { return detail::to_optional_view(abi_->value); }
  // The value in its message's codec. It differs from `value` if the source has a format.
  std::optional<std::string_view> body() const {
    return abi_->body.data != nullptr ? detail::to_view(abi_->body) : value();
  }

  std::optional<Timestamp> timestamp() const {
    if (abi_->timestamp_ms < 0) return std::nullopt;
    return Timestamp{std::chrono::milliseconds{abi_->timestamp_ms}};
  }

  // The header at the zero-based `index`, or std::nullopt if the index is out of range.
  std::optional<Header> header(std::uint32_t index) const {
    Header header;
    if (abi_->header(abi_, index, &header.abi_) != SHOAL_STATUS_OK) return std::nullopt;
    return header;
  }

  // The value of the last header with this name, like `lastHeader` in Kafka's Java client.
  std::optional<std::string_view> header(std::string_view name) const {
    std::optional<std::string_view> value;
    for (std::uint32_t index = 0;; ++index) {
      const std::optional<Header> next = header(index);
      if (!next) return value;
      if (next->name() == name) value = next->value();
    }
  }

 private:
  const shoal_record* abi_;
};

// The result of the `admit` hook.
class Admission {
 public:
  static Admission accept() { return Admission(true, {}); }

  // Rejects the record, which becomes a dead letter with this reason.
  static Admission dead_letter(std::string reason) { return Admission(false, std::move(reason)); }

  bool accepted() const { return accepted_; }
  const std::string& reason() const { return reason_; }

 private:
  Admission(bool accepted, std::string reason) : accepted_(accepted), reason_(std::move(reason)) {}

  bool accepted_;
  std::string reason_;
};

// A null record value. `on(ctx, shoal::Tombstone)` receives one, and `emit` can send one.
struct Tombstone {};

}  // namespace shoal
