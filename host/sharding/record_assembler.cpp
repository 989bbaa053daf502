#include "host/sharding/record_assembler.hpp"

#include <optional>
#include <variant>

namespace shoal::host_sharding {

Result<void> RecordAssembler::add(std::string_view bytes) {
  while (const std::optional<std::string_view> next = journal::take_record(bytes)) {
    SHOAL_TRY(record, decoder_.decode(*next));
    take(record->body);
  }
  return success();
}

void RecordAssembler::take(const journal::RecordBody& body) {
  if (const auto* states = std::get_if<journal::States>(&body)) {
    for (const journal::StoredState& piece : states->entities) take_piece(piece, records_);
  }
  if (std::holds_alternative<journal::CheckpointBegin>(body)) checkpoint_.clear();
  if (const auto* snapshot = std::get_if<journal::Snapshot>(&body)) take_piece(snapshot->state, checkpoint_);
  if (std::holds_alternative<journal::CheckpointEnd>(body)) records_ = std::exchange(checkpoint_, {});
}

void RecordAssembler::take_piece(const journal::StoredState& piece, std::vector<std::string>& records) {
  if (piece.revision == 1) pieces_.clear();
  pieces_ += piece.bytes;
  if (piece.revision == piece.version) records.push_back(std::exchange(pieces_, {}));
}

}  // namespace shoal::host_sharding
