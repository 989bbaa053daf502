#pragma once
// MovedAsks gives new ids to the open asks from and to resharded types, and to the outcomes that deduplicate
// them (see README.md).

#include <cstdint>
#include <map>
#include <string>
#include <tuple>
#include <utility>

#include "host/features/backup/reshard/layout.hpp"
#include "host/features/backup/reshard/shard_ledgers.hpp"

namespace shoal::backup {

class MovedAsks {
 public:
  // An outcome that owns its texts.
  struct Answer {
    journal::AskAnswer view() const {
      journal::AskAnswer answer = fields;
      answer.request = key;
      answer.body = body;
      return answer;
    }

    journal::AskAnswer fields;
    std::string key;
    std::string body;
    bool is_needed = true;  // false if it belongs to an ask that has ended, or whose asker has no log
  };

  // `layouts` must outlive this object.
  explicit MovedAsks(const Layouts& layouts) : layouts_(layouts) {}

  // Adds the moved asks of one log to `additions`. `seed` identifies the import. Fails with `refused` if an
  // ask cannot be moved.
  Result<void> move(const ShardLedgers& asker, std::string_view seed, Additions& additions);
  // Requires: all logs have been moved.
  Answer translate(const journal::AskAnswer& answer) const;

 private:
  struct Asker {
    std::string identity;
    std::uint64_t last_number = 0;
    std::map<std::pair<TypeNumber, ShardId>, std::uint32_t> slots{};  // how many are in use, by receiver
  };
  using Id = std::tuple<std::uint64_t, std::uint32_t, std::uint64_t>;  // the session, the slot and the number

  const Layouts& layouts_;
  std::map<journal::LogShard, Asker> askers_;  // by the imported log
  std::map<Id, engine::AskId> ids_;            // the new id of each open ask
};

}  // namespace shoal::backup
