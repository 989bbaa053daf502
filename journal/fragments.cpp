#include "journal/fragments.hpp"

#include <variant>

#include "shoal/base/assert.hpp"

namespace shoal::journal {

void for_each_fragment(const RecordHeader& header, const RecordBody& body, std::size_t record_bytes_max,
                       const std::function<void(const Fragment&)>& append) {
  const std::size_t piece_bytes = record_bytes_max - encoded_bytes_max(Fragment{});
  std::string whole(encoded_bytes(body), '\0');
  SHOAL_ASSERT(whole.size() <= joined_record_bytes_max && piece_bytes >= record_header_bytes);
  encode(header, body, whole.data());
  for (std::size_t at = 0; at < whole.size(); at += piece_bytes)
    append({at, std::string_view(whole).substr(at, piece_bytes)});
}

Result<const Record*> RecordJoiner::add_fragment(const Record& stored) {
  const auto& fragment = std::get<Fragment>(stored.body);
  const Sequence sequence = stored.header.sequence;
  if (fragment.offset == 0) {
    partial_ = std::make_unique<Partial>(Partial{sequence});
  } else if (!partial_ || partial_->last.value + 1 != sequence.value) {
    clear();  // the read has begun inside a record
    return nullptr;
  }
  const auto malformed = [&] {
    clear();
    return error(ErrorCode::refused, "journal record {} of epoch {} is a malformed fragment", sequence.value,
                 stored.header.epoch.value);
  };
  std::string& bytes = partial_->bytes;
  const std::size_t length = length_at(fragment.offset == 0 ? fragment.bytes : bytes);
  if (length == 0 || length > joined_record_bytes_max || fragment.offset != bytes.size() ||
      fragment.bytes.size() > length - bytes.size())
    return malformed();
  partial_->last = sequence;
  bytes += fragment.bytes;
  if (bytes.size() < length) return nullptr;
  set_epoch(bytes.data(), stored.header.epoch);
  SHOAL_TRY(whole, partial_->decoder.decode(bytes));
  const RecordHeader& header = whole->header;
  if (header.kind == RecordKind::fragment || header.shard != stored.header.shard ||
      header.sequence != partial_->first)
    return malformed();
  return whole;
}

}  // namespace shoal::journal
