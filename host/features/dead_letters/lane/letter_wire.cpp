#include "host/features/dead_letters/lane/letter_wire.hpp"

#include <utility>

#include "host/engine/messages/stored_message.hpp"

namespace shoal::engine {
namespace {

void put_optional_text(FieldAppender& fields, const std::optional<std::string>& text) {
  fields.put(text ? text->size() + 1 : 0);
  if (text) fields.put_bytes(*text);
}

std::optional<std::string> take_optional_text(journal::FieldReader& fields) {
  const std::uint64_t size = fields.number();
  return size == 0 ? std::nullopt : std::optional<std::string>(fields.bytes(size - 1));
}

std::optional<Letter> take_letter(journal::FieldReader& fields, LetterAction action) {
  if (action != LetterAction::replay) return Letter{{}, {fields.number(), fields.number()}};
  kafka::RecordCopy record{take_optional_text(fields), take_optional_text(fields), {}, -1};
  for (std::size_t left = fields.count(); left > 0 && fields.ok(); --left) {
    const std::string_view name = fields.text();
    record.headers.emplace_back(name, take_optional_text(fields));
  }
  return read_letter(std::move(record));
}

}  // namespace

std::string begin_letter_request(LetterAction action) { return {static_cast<char>(action)}; }

void put_letter(std::string& request, LetterAction action, const Letter& letter) {
  FieldAppender fields(request);
  if (action != LetterAction::replay) {
    fields.put(letter.id.series);
    return fields.put(letter.id.number);
  }
  put_optional_text(fields, letter.record.key);
  put_optional_text(fields, letter.record.value);
  fields.put(letter.record.headers.size());
  for (const auto& [name, value] : letter.record.headers) {
    journal::put_text(fields, name);
    put_optional_text(fields, value);
  }
}

std::optional<LetterRequest> decode_letter_request(std::string_view bytes) {
  journal::FieldReader fields(bytes);
  LetterRequest request{LetterAction{fields.number_of<std::uint8_t>()}, {}};
  while (!fields.at_end()) {
    std::optional<Letter> letter = take_letter(fields, request.action);
    if (!letter || request.letters.size() == letters_in_request_max) return std::nullopt;
    request.letters.push_back(std::move(*letter));
  }
  if (!fields.ok() || request.action > LetterAction::confirm) return std::nullopt;
  return request;
}

std::string encode_letter_outcomes(std::span<const LetterOutcome> outcomes) {
  std::string bytes;
  for (const LetterOutcome outcome : outcomes) bytes.push_back(static_cast<char>(outcome));
  return bytes;
}

std::optional<std::vector<LetterOutcome>> decode_letter_outcomes(std::string_view bytes) {
  std::vector<LetterOutcome> outcomes;
  for (const char byte : bytes) {
    outcomes.push_back(LetterOutcome{static_cast<std::uint8_t>(byte)});
    if (outcomes.back() > LetterOutcome::refused) return std::nullopt;
  }
  return outcomes;
}

}  // namespace shoal::engine
