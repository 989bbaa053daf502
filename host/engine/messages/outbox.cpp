#include "host/engine/messages/outbox.hpp"

#include "shoal/base/assert.hpp"
#include "shoal/base/bytes.hpp"

namespace shoal::engine {

namespace {
constexpr std::size_t null_size = SIZE_MAX;
constexpr std::uint8_t empty_byte = 0;
}  // namespace

void Outbox::roll_back(const Mark& mark) {
  records_.resize(mark.records);
  headers_.resize(mark.headers);
  bytes_.resize(mark.bytes);
}

Outbox::Range Outbox::store(shoal_bytes bytes) {
  if (is_null(bytes)) return {0, null_size};
  const std::size_t at = bytes_.size();
  bytes_.insert(bytes_.end(), bytes.data, bytes.data + bytes.size);
  return {at, bytes.size};
}

shoal_bytes Outbox::view(Range range) const {
  if (range.size == null_size) return null_bytes;
  return {range.size == 0 ? &empty_byte : bytes_.data() + range.at, range.size};
}

bool fits(const OutboxRecord& record, std::size_t bytes_max) {
  std::size_t capacity = bytes_max;
  const auto take = [&capacity](shoal_bytes bytes) {
    if (bytes.size > capacity) return false;
    capacity -= bytes.size;
    return true;
  };
  if (!take(record.key) || !take(record.value)) return false;
  for (const shoal_header& header : record.headers) {
    if (!take(header.name) || !take(header.value)) return false;
  }
  return true;
}

bool Outbox::add(const OutboxRecord& record) {
  if (bytes_.size() > bytes_max_ || !fits(record, bytes_max_ - bytes_.size())) return false;
  Stored stored{record.output,     static_cast<std::uint32_t>(record.headers.size()),
                record.tag,        record.timestamp_ms,
                store(record.key), store(record.value),
                headers_.size()};
  for (const shoal_header& header : record.headers)
    headers_.push_back({store(header.name), store(header.value)});
  records_.push_back(stored);
  return true;
}

OutboxRecord Outbox::record_at(std::size_t at, std::vector<shoal_header>& headers) const {
  SHOAL_ASSERT(at < records_.size());
  const Stored& stored = records_[at];
  headers.clear();
  for (std::size_t i = 0; i < stored.header_count; ++i) {
    const StoredHeader& header = headers_[stored.first_header + i];
    headers.push_back({view(header.name), view(header.value)});
  }
  return {stored.output, stored.tag, view(stored.key), view(stored.value), headers, stored.timestamp_ms};
}

void Outbox::pop() {
  SHOAL_ASSERT(!empty());
  if (++next_ < records_.size()) return;
  records_.clear();
  headers_.clear();
  bytes_.clear();
  next_ = 0;
}

}  // namespace shoal::engine
