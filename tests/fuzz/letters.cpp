// Dead letters from another member: whatever is accepted survives being encoded again, and can be replayed.
#include "host/engine/turns/replayed_letter.hpp"
#include "host/features/dead_letters/lane/letter_wire.hpp"
#include "target.hpp"

namespace shoal::fuzz {

void run(std::string_view input) {
  if (const auto outcomes = engine::decode_letter_outcomes(input))
    require(engine::encode_letter_outcomes(*outcomes) == input, "outcomes have one form");
  const auto request = engine::decode_letter_request(input);
  if (!request) return;
  std::string again = engine::begin_letter_request(request->action);
  for (const engine::Letter& letter : request->letters) {
    engine::put_letter(again, request->action, letter);
    require(engine::parse_letter_id(engine::text_of(letter.id)) == letter.id, "an id survives its text");
    if (request->action != engine::LetterAction::replay || letter.entity.size() > SHOAL_ENTITY_ID_BYTES_MAX)
      continue;
    const engine::ReplayedLetter replayed(letter, {});
    require(letter.kind != engine::LetterKind::record || replayed.record() != nullptr,
            "a record is restored");
  }
  require(again == input, "a request has one form");
}

}  // namespace shoal::fuzz
