#include "host/features/dead_letters/letter_preparation.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include "host/engine/turns/replayed_letter.hpp"
#include "host/sources/blocking_preparer.hpp"
#include "host/sources/source_message.hpp"

namespace shoal::control {
namespace {

namespace letter_header = engine::letter_header;

bool lacks_derived_id(const config::Source& source, const engine::Letter& letter) {
  return letter.kind == engine::LetterKind::record &&
         (source.has_id_in_message() || source.key_format != "string") &&
         letter.header(letter_header::entity_id).value_or("").empty();
}

// Returns the unaddressed letters' outcomes at the shards of their keys, which may have issued or settled
// them.
Result<std::map<engine::LetterId, engine::LetterOutcome>> check_unaddressed(
    const LetterAccess& access, const std::vector<engine::Letter>& letters) {
  const auto asked = std::make_shared<std::vector<engine::Letter>>();
  std::ranges::copy_if(letters, std::back_inserter(*asked),
                       [&](const engine::Letter& letter) { return is_unaddressed(access.config(), letter); });
  SHOAL_TRY(results, access.deliver(engine::LetterAction::check, asked));
  std::map<engine::LetterId, engine::LetterOutcome> outcomes;
  for (std::size_t i = 0; i < results.size(); ++i) {
    if (results[i].outcome == engine::LetterOutcome::retry) return access.unanswered((*asked)[i]);
    outcomes.emplace((*asked)[i].id, results[i].outcome);
  }
  return outcomes;
}

Result<void> prepare_letter(const LetterParts& parts, const config::Source& source,
                            sources::BlockingPreparer& preparer, engine::Letter& letter) {
  engine::Letter copy = letter;
  copy.entity = "_";  // a ReplayedLetter needs a valid id
  const engine::ReplayedLetter original(std::move(copy), {});
  shoal_record record = *original.record();
  record.entity_id = null_bytes;
  const auto reason = preparer.prepare(record, [&parts] { return parts.is_stopping->load(); });
  if (!reason) {
    return error(ErrorCode::unavailable,
                 "{}; try again later, or select other dead letters with --id or --cause",
                 reason.error().message);
  }
  const modules::MessageType* message = preparer.message_of(record);
  if (message != nullptr) letter.set_header(letter_header::message, message->name);
  letter.set_header(letter_header::format, source.format);
  // An unsigned letter must not choose another message or entity than its record does.
  const bool is_confirmed = reason.value() == engine::DeadLetterReason::none && message != nullptr &&
                            (is_null(record.entity_id) || lacks_derived_id(source, letter) ||
                             to_view(record.entity_id) == letter.entity);
  if (reason.value() == engine::DeadLetterReason::crashed || (letter.is_unsigned && !is_confirmed)) {
    letter.entity.clear();
  } else if (lacks_derived_id(source, letter)) {
    letter.entity = to_view(record.entity_id);
    letter.set_header(letter_header::entity_id, letter.entity);
    // The receiver's log has not issued the letter, and would take a logged id for obsolete.
    const engine::LetterId id = engine::derive_letter_id(text_of(letter.id) + "/addressed");
    letter.set_header(letter_header::id, text_of(id));
  }
  return success();
}

}  // namespace

bool is_unaddressed(const config::Config& config, const engine::Letter& letter) {
  const config::Source* source = source_of_letter(config, letter);
  return source != nullptr && lacks_derived_id(*source, letter);
}

Result<void> prepare_letters(const LetterParts& parts, const LetterAccess& access,
                             std::vector<engine::Letter>& letters) {
  using enum engine::LetterOutcome;
  SHOAL_TRY(outcomes, check_unaddressed(access, letters));
  std::map<const config::Source*, sources::BlockingPreparer> preparers;
  for (engine::Letter& letter : letters) {
    const config::Source* source = source_of_letter(access.config(), letter);
    if (source == nullptr || letter.is_truncated) continue;
    if (!sources::preparation_of(*source).is_needed() && !letter.header(letter_header::format)) continue;
    const auto known = outcomes.find(letter.id);
    if (known != outcomes.end() && (known->second == settled || known->second == obsolete)) continue;
    const auto open = parts.types->find(letter.type);
    const auto type = open == nullptr ? nullptr : open->rollout->current()->old_type;
    if (type == nullptr) {
      return error(
          ErrorCode::refused,
          "the dead letters of source '{}' need conversion: send the command to a host that runs type {}",
          source->name, letter.type);
    }
    const auto preparer = preparers.try_emplace(source, *source, type, *parts.lanes).first;
    SHOAL_TRYV(prepare_letter(parts, *source, preparer->second, letter));
  }
  return success();
}

}  // namespace shoal::control
