// The records of a Kafka record batch, which a lane reads in place.
#include <cstdint>

#include "host/kafka/record_cursor.hpp"
#include "shoal/base/bytes.hpp"
#include "target.hpp"

namespace shoal::fuzz {

void run(std::string_view input) {
  constexpr std::int64_t base_offset = 1'000;
  const std::int32_t last_offset_delta = take_byte(input);
  if (!kafka::RecordCursor::is_readable(input.data(), input.size(), last_offset_delta)) return;
  const char* read = input.data();
  const auto follows = [&](shoal_bytes bytes) {
    if (bytes.data == nullptr) return require(bytes.size == 0, "null has no size");
    require(to_view(bytes).data() > read, "fields do not overlap");
    read = to_view(bytes).data() + bytes.size;
    require(read <= input.data() + input.size(), "a field is within the batch");
  };
  std::int64_t next = base_offset;
  kafka::RecordCursor cursor({input.data(), input.size(), base_offset, INT64_MAX, true});
  for (shoal_record record{}; !cursor.is_at_end(); next = record.offset + 1) {
    cursor.read(record);
    require(record.offset >= next && record.offset <= base_offset + last_offset_delta, "offsets ascend");
    follows(record.key);
    follows(record.value);
    shoal_header header{};
    for (std::uint32_t index = 0; record.header(&record, index, &header) == SHOAL_STATUS_OK; ++index) {
      require(header.name.data != nullptr, "a header has a name");
      follows(header.name);
      follows(header.value);
    }
  }
}

}  // namespace shoal::fuzz
