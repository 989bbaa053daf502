#pragma once
// These functions encode the ask that takes dead letters to their shard, and its reply. ../remote/WIRE.md
// lists the fields. [any-thread]

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "cluster/version.hpp"
#include "host/engine/turns/letter.hpp"

namespace shoal::engine {

// `confirm` is a check that reports a letter which no log here has issued as obsolete, even if it is settled.
enum class LetterAction : std::uint8_t { check, replay, discard, confirm };
inline constexpr cluster::Version letter_confirmation_version = 4;  // adds `confirm`

// A letter is settled once it has been replayed or discarded.
enum class LetterOutcome : std::uint8_t {
  pending,       // a check has found that it is not settled
  done,          // this call has replayed or discarded it
  failed_again,  // this call has settled it, and has written a new dead letter
  settled,       // it was settled before
  obsolete,      // its shard's state was reset, or its log was recreated or restored from an earlier backup
  retry,         // it is queued at its receiver, or its outcome is unknown: submit it again
  truncated,     // with this and the following outcomes, it is skipped, and is not settled
  no_receiver,   // its key is not a valid entity id, or it is a cancelled ask
  unknown_type,  // no host has its type
  unknown_message,  // the type no longer has its message, or the application no longer has its sink
  refused,          // it is too large to send, its outcome could not be written, or the ledger is full
};

inline constexpr std::size_t letters_in_request_max = 4'096;

struct LetterRequest {
  LetterAction action = LetterAction::check;
  std::vector<Letter> letters;  // only a replay has more than their ids
};

// A request is the result of `begin_letter_request`, followed by what `put_letter` appends.
std::string begin_letter_request(LetterAction action);
void put_letter(std::string& request, LetterAction action, const Letter& letter);
std::optional<LetterRequest> decode_letter_request(std::string_view bytes);

std::string encode_letter_outcomes(std::span<const LetterOutcome> outcomes);
std::optional<std::vector<LetterOutcome>> decode_letter_outcomes(std::string_view bytes);

}  // namespace shoal::engine
