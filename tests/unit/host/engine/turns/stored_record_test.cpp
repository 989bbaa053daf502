// Goal: a stored Kafka record has all fields of the original, and truncated bytes are harmless. Method: a
// round trip.
#include "host/engine/turns/stored_record.hpp"

#include <gtest/gtest.h>

#include <array>
#include <cstdint>

#include "shoal/base/bytes.hpp"

namespace shoal::engine {
namespace {

std::string stored_sample() {
  shoal_record record{sizeof record,
                      3,
                      to_bytes("in"),
                      7,
                      -1,
                      null_bytes,
                      to_bytes(""),
                      nullptr,
                      nullptr,
                      to_bytes("group"),
                      to_bytes("id"),
                      to_bytes("{}"),
                      9,
                      SHOAL_TIMING_NONE,
                      0,
                      0};
  record.header = [](const shoal_record*, std::uint32_t index, shoal_header* header) -> shoal_status {
    const std::array<shoal_header, 2> headers{{{to_bytes("a"), null_bytes}, {to_bytes("b"), to_bytes("2")}}};
    if (index >= headers.size()) return SHOAL_STATUS_NOT_FOUND;
    *header = headers[index];
    return SHOAL_STATUS_OK;
  };
  std::string bytes;
  put_stored_record(bytes, record);
  EXPECT_EQ(bytes.size(), stored_record_bytes(record));
  return bytes;
}

std::string stored_header(const shoal_record& record, std::uint32_t index) {
  shoal_header header{};
  if (record.header(&record, index, &header) != SHOAL_STATUS_OK) return "none";
  return std::string(to_view(header.name)) + "=" +
         std::string(is_null(header.value) ? "null" : to_view(header.value));
}

TEST(StoredRecord, HasAllFieldsAndHeadersInAnyOrder) {
  const std::string bytes = stored_sample();
  const StoredRecord stored(bytes);
  const shoal_record& record = *stored.get();
  EXPECT_EQ(std::tuple(record.partition, record.offset, record.timestamp_ms), std::tuple(3, 7, -1));
  EXPECT_EQ(to_view(record.topic), "in");
  EXPECT_EQ(to_view(record.group), "group");
  EXPECT_EQ(to_view(record.entity_id), "id");
  EXPECT_EQ(to_view(record.body), "{}");
  EXPECT_EQ(record.message, 9U);
  EXPECT_TRUE(is_null(record.key));
  EXPECT_TRUE(!is_null(record.value) && record.value.size == 0);
  std::string headers;
  for (const std::uint32_t index : {1U, 1U, 5U, 0U, 1U, 2U}) headers += stored_header(record, index) + " ";
  EXPECT_EQ(headers, "b=2 b=2 none a=null b=2 none ");
}

TEST(StoredRecord, TruncatedBytesLackTheRecordOrItsLastHeader) {
  const std::string bytes = stored_sample();
  EXPECT_EQ(StoredRecord("").get(), nullptr);
  for (std::size_t size = 0; size < bytes.size(); ++size) {
    const StoredRecord stored(std::string_view(bytes).substr(0, size));
    EXPECT_TRUE(stored.get() == nullptr || stored_header(*stored.get(), 1) == "none") << size;
  }
}

}  // namespace
}  // namespace shoal::engine
