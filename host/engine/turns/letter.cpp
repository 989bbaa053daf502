#include "host/engine/turns/letter.hpp"

#include <fmt/core.h>
#include <xxhash.h>

#include <algorithm>
#include <utility>

#include "host/engine/shard_tables/refused_emits.hpp"
#include "shoal/base/numbers.hpp"

namespace shoal::engine {
namespace {

template <class Pair>
std::optional<Pair> parse_number_pair(std::string_view text, int first_base) {
  const std::size_t hyphen = text.find('-');
  if (hyphen == std::string_view::npos) return std::nullopt;
  const auto first = parse_number<std::uint64_t>(text.substr(0, hyphen), first_base);
  const auto second = parse_number<std::uint64_t>(text.substr(hyphen + 1));
  return first && second ? std::optional(Pair{*first, *second}) : std::nullopt;
}

std::optional<std::string_view> host_header_of(const kafka::RecordCopy& record, std::string_view name) {
  bool is_hosts = false;
  for (const auto& [each, value] : record.headers) {
    is_hosts = is_hosts || each == letter_header::reason;
    if (is_hosts && each == name) return value ? std::string_view(*value) : std::string_view();
  }
  return std::nullopt;
}

std::optional<LetterKind> kind_of_letter(const Letter& letter) {
  if (letter.header(letter_header::sink)) return LetterKind::emit;
  if (letter.header(letter_header::asked_type)) return LetterKind::ask;
  if (letter.header(letter_header::reminder)) return LetterKind::reminder;
  if (letter.number(letter_header::continuation_id)) return LetterKind::reply;
  if (letter.header(letter_header::sender_type)) return LetterKind::tell;
  if (letter.number(letter_header::source_offset)) return LetterKind::record;
  return std::nullopt;
}

}  // namespace

std::optional<std::string_view> Letter::header(std::string_view name) const {
  return host_header_of(record, name);
}

std::optional<std::int64_t> Letter::number(std::string_view name) const {
  return parse_number<std::int64_t>(header(name).value_or(""));
}

void Letter::set_header(std::string_view name, std::string_view value) {
  std::erase_if(record.headers, [name](const auto& one) { return one.first == name; });
  record.headers.emplace_back(name, value);
}

std::optional<Letter> read_letter(kafka::RecordCopy record) {
  Letter letter{std::move(record)};
  const auto id = letter_id_of(letter.record);
  const auto order = parse_number_pair<LetterOrder>(letter.header(letter_header::order).value_or(""), 10);
  const auto kind = kind_of_letter(letter);
  letter.type = letter.header(letter_header::entity_type).value_or("");
  if (!id || !order || !kind || letter.type.empty()) return std::nullopt;
  letter.id = *id;
  letter.order = *order;
  letter.kind = *kind;
  letter.is_truncated =
      letter.header(letter_header::omitted_bytes) ||
      (kind == LetterKind::reply && !letter.header(letter_header::reply)) ||
      std::ranges::any_of(letter.record.headers, [](const auto& one) { return one.first == cut_header; });
  const auto entity = letter.header(letter_header::entity_id);
  letter.entity = entity ? std::string(*entity) : letter.record.key.value_or("");
  letter.shard = static_cast<std::uint32_t>(letter.number(letter_header::shard).value_or(0));
  letter.message = letter.header(letter_header::message).value_or("");
  letter.reason = letter.header(letter_header::reason).value_or("");
  letter.error = letter.header(letter_header::error).value_or("");
  return letter;
}

std::optional<LetterId> letter_id_of(const kafka::RecordCopy& record) {
  return parse_letter_id(host_header_of(record, letter_header::id).value_or(""));
}

LetterId derive_letter_id(std::string_view unique) {
  const XXH128_hash_t hash = XXH3_128bits(unique.data(), unique.size());
  return {hash.high64 << 1U, hash.low64 >> 32U};
}

std::string text_of(const LetterId& id) { return fmt::format("{:016x}-{}", id.series, id.number); }

std::string text_of(const LetterOrder& order) { return fmt::format("{}-{}", order.step, order.index); }

std::optional<LetterId> parse_letter_id(std::string_view text) {
  return parse_number_pair<LetterId>(text, 16);
}

}  // namespace shoal::engine
