#pragma once
// ShardLedgers is what a recovery would know of one exported log, apart from its entities and its request
// outcomes. It uses the host's own tables, so it has their bounds.

#include <map>
#include <memory>
#include <span>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "host/engine/shard_log/open_asks.hpp"
#include "host/engine/shard_log/pending_emits.hpp"
#include "host/engine/shard_log/positions.hpp"
#include "host/engine/shard_tables/annotations.hpp"
#include "host/engine/shard_tables/letter_ledger.hpp"
#include "host/engine/shard_tables/tell_windows.hpp"
#include "host/engine/turns/crash_list.hpp"
#include "host/features/backup/manifest.hpp"
#include "journal/record_codec.hpp"

namespace shoal::backup {

// Returns null unless the record is that of turns.
inline const journal::Effects* effects_of(const journal::RecordBody& body) {
  if (const auto* turn = std::get_if<journal::TurnRecord>(&body)) return &turn->effects;
  const auto* states = std::get_if<journal::States>(&body);
  return states == nullptr ? nullptr : &states->effects;
}

struct ShardLedgers {
  explicit ShardLedgers(ExportedLog exported) : file(std::move(exported)) {}

  void replay(const journal::Record& record);
  // Called after the last record.
  void recovered();

  const ExportedLog file;
  const engine::LogOwnership no_ownership{{}};
  engine::Positions positions{no_ownership};
  engine::TellWindows tells{file.type, positions.logged(), {}};
  engine::PendingEmits emits{file.type, file.shard, nullptr};
  engine::OpenAsks asks;
  engine::LetterLedger letters;
  engine::CrashList crashes;
  engine::Annotations annotations;
  journal::Watermarks watermarks;
  journal::Sequence last_reset;   // the first record that has the present number of resets
  bool is_transactional = false;  // its emits are exactly-once output
};

using AllLedgers = std::map<journal::LogShard, std::unique_ptr<ShardLedgers>>;

// The records that follow the entities in the imported logs.
class Additions {
 public:
  // Copies the record.
  void add(journal::LogShard shard, const journal::RecordBody& body) {
    std::string& bytes = records_[shard].emplace_back(journal::encoded_bytes(body), '\0');
    journal::encode({shard, journal::Epoch{1}, journal::Sequence{1}, journal::kind_of(body)}, body,
                    bytes.data());
  }
  // Returns the encoded records of the log, in order.
  std::span<const std::string> of(journal::LogShard shard) const {
    const auto found = records_.find(shard);
    return found == records_.end() ? std::span<const std::string>() : found->second;
  }

 private:
  std::map<journal::LogShard, std::vector<std::string>> records_;
};

}  // namespace shoal::backup
