// Goal: a batch's records give the right header for each index, in any order of access. Method: records with
// many numbered headers, built in one reused buffer.
#include "host/kafka/record_cursor.hpp"

#include <gtest/gtest.h>

#include <string>

#include "shoal/base/bytes.hpp"

namespace shoal::kafka {
namespace {

constexpr std::uint32_t numbered_header_count = 100'000;

std::string zigzag_of(std::size_t number) {
  std::string bytes;
  for (number *= 2; number >= 0x80; number >>= 7U) bytes.push_back(static_cast<char>(number | 0x80U));
  return bytes + static_cast<char>(number);
}

// The record has an empty key and an empty value. Each header's value is the prefix and its index.
shoal_record numbered_record(std::string& buffer, std::int64_t offset, const std::string& prefix) {
  std::string fields = std::string(5, '\0') + zigzag_of(numbered_header_count);
  for (std::uint32_t index = 0; index < numbered_header_count; ++index) {
    const std::string value = prefix + std::to_string(index);
    fields += zigzag_of(1) + "h" + zigzag_of(value.size()) + value;
  }
  buffer.assign(zigzag_of(fields.size())).append(fields);
  EXPECT_TRUE(RecordCursor::is_readable(buffer.data(), buffer.size(), 0));
  shoal_record record{};
  RecordCursor({buffer.data(), buffer.size(), offset, 0, true}).read(record);
  return record;
}

std::string header_value_at(const shoal_record& record, std::uint32_t index) {
  shoal_header header{};
  return std::string(record.header(&record, index, &header) == SHOAL_STATUS_OK ? to_view(header.value) : "-");
}

TEST(RecordCursor, GivesManyHeadersInOrder) {
  std::string buffer;
  const shoal_record record = numbered_record(buffer, 0, "");
  for (std::uint32_t index = 0; index < numbered_header_count; ++index)
    ASSERT_EQ(header_value_at(record, index), std::to_string(index));
  EXPECT_EQ(header_value_at(record, numbered_header_count), "-");
  for (const std::uint32_t index : {500U, 500U, 20U, 21U, 3U, 22U, 99'999U})
    EXPECT_EQ(header_value_at(record, index), std::to_string(index));
}

TEST(RecordCursor, TellsRecordsApartThatShareAnAddress) {
  std::string buffer;
  EXPECT_EQ(header_value_at(numbered_record(buffer, 0, "longer"), 20), "longer20");
  EXPECT_EQ(header_value_at(numbered_record(buffer, 1, "b"), 21), "b21");
}

}  // namespace
}  // namespace shoal::kafka
