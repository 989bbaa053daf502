#include "host/features/dead_letters/letter_originals.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include "host/engine/shard_tables/refused_emits.hpp"
#include "host/engine/turns/durable_turn.hpp"
#include "host/kafka/record_scan.hpp"

namespace shoal::control {

bool names_original(const config::Config& config, const engine::Letter& letter) {
  return letter.is_truncated && letter.kind == engine::LetterKind::record &&
         source_of_letter(config, letter) != nullptr;
}

Result<void> find_originals(LetterAccess& access, std::span<engine::Letter> letters,
                            const std::function<void(engine::Letter&, const shoal_record&)>& visit) {
  namespace header = engine::letter_header;
  std::vector<kafka::ScanStart> starts;
  std::vector<engine::Letter*> wanted;
  for (engine::Letter& letter : letters) {
    if (!names_original(access.config(), letter)) continue;
    const std::string topic(letter.header(header::source_topic).value_or(""));
    const std::int64_t partition = letter.number(header::source_partition).value_or(-1);
    const std::int64_t offset = letter.number(header::source_offset).value_or(-1);
    SHOAL_TRY(count, access.topics().partition_count(topic));
    if (partition < 0 || partition >= count || offset < 0) continue;
    starts.push_back({{topic, Partition{static_cast<std::int32_t>(partition)}}, Offset{offset}});
    wanted.push_back(&letter);
  }
  // The timestamp tells a recreated topic from the original.
  return access.topics().scan(starts, [&](std::size_t index, const kafka::ScannedRecord& record) {
    engine::Letter& letter = *wanted[index];
    if (record.offset == starts[index].offset &&
        record.timestamp_ms == letter.number(header::source_timestamp))
      visit(letter, record.whole);
    return kafka::ScanStep::stop;
  });
}

void restore_letter(engine::Letter& letter, const shoal_record& original) {
  namespace header = engine::letter_header;
  std::vector<shoal_header> headers;
  shoal_header next{};
  for (std::uint32_t i = 0; original.header(&original, i, &next) == SHOAL_STATUS_OK; ++i) {
    const std::string_view name = to_view(next.name);
    if (name != header::reason && name != engine::emit_id_header && name != engine::cut_header)
      headers.push_back(next);
  }
  kafka::RecordCopy whole = kafka::copy_of(original.key, original.value, headers, letter.record.timestamp_ms);
  auto& earlier = letter.record.headers;
  const auto is_first_of_host = [](const auto& one) { return one.first == header::reason; };
  std::copy_if(std::ranges::find_if(earlier, is_first_of_host), earlier.end(),
               std::back_inserter(whole.headers),
               [](const auto& one) { return one.first != header::omitted_bytes; });
  letter.record = std::move(whole);
  letter.is_truncated = false;
  if (!letter.header(header::entity_id)) letter.entity = letter.record.key.value_or("");
}

}  // namespace shoal::control
