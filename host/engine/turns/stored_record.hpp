#pragma once
// An ordered ask keeps the Kafka record that caused it, so that `on_reply` can read the record. This file has
// the encoding of such a record, which is the same in memory and in a shard's log. journal/FORMAT.md lists
// the fields.

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "journal/fields.hpp"
#include "shoal/abi/entity.h"

namespace shoal::engine {

// Appends the encoded record, including its headers.
void put_stored_record(std::string& bytes, const shoal_record& record);
// The number of bytes that `put_stored_record` appends.
std::size_t stored_record_bytes(const shoal_record& record);

// Presents an encoded record to a module, without copying it. Only one thread may use an instance.
class StoredRecord {
 public:
  // `bytes` must outlive this object.
  explicit StoredRecord(std::string_view bytes);
  StoredRecord(const StoredRecord&) = delete;
  StoredRecord& operator=(const StoredRecord&) = delete;

  // Returns null if the bytes are empty or truncated.
  const shoal_record* get() const { return is_valid_ ? &abi_ : nullptr; }
  // Like `get`, but missing fields are empty.
  const shoal_record& fields() const { return abi_; }
  void set_body(shoal_bytes body) { abi_.body = body; }

 private:
  static shoal_status header_of(const shoal_record* record, std::uint32_t index, shoal_header* header);

  shoal_record abi_{};
  bool is_valid_ = false;
  std::string_view headers_;
  // Headers are usually read in order, so the search continues behind the last one that was read.
  journal::FieldReader next_header_{{}};
  std::uint32_t next_index_ = 0;
};

}  // namespace shoal::engine
