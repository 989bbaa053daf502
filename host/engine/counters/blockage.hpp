#pragma once
// A Blockage is work that may never succeed, and that holds up other work until an operator skips it.
// ../skipping.md has the rules.

#include <cstdint>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "shoal/base/ids.hpp"

namespace shoal::engine {

// Names existing work in a shard of a given type. Work that arrives later never has the same name.
struct BlockageName {
  enum class Kind : std::uint8_t {
    emits,    // the rejected emits of the log records up to `number`, or of a partition's records up to it
    letters,  // the rejected dead letters, which no log has, of a partition's records up to offset `number`
    record,   // a partition's misplaced record at offset `number`
    turn,     // an entity's retried input with the stamp `number` (see OwnedInput::stamp)
    stash,    // an entity's stashed input with stamps up to `number`
    ask,      // the retrying ask `number`
    asks,     // the failing ones among the retrying asks up to `number`
    tells,    // the reliable tells to a type that were found to be undeliverable by the time `number`
    format,   // a partition's record at offset `number`, for which its format waits
  };

  Kind kind = Kind::emits;
  ShardId shard{};
  std::uint64_t number = 0;
  std::string subject{};  // the partition as TOPIC/NUMBER, the entity's id, or the receiving type
  friend bool operator==(const BlockageName&, const BlockageName&) = default;
};

// The text form is KIND:SHARD:NUMBER[:SUBJECT]. It contains the subject's bytes as they are.
std::string text_of(const BlockageName& name);
std::optional<BlockageName> parse_blockage_name(std::string_view text);

struct Blockage {
  BlockageName name;
  std::string cause;                // never contains a body
  std::int64_t tells_since_ms = 0;  // for a stash with reliable tells: when it began, in Unix time
};

// The state of named work after a request to skip it.
struct SkipProgress {
  std::uint64_t skipped = 0;    // by this request
  std::uint64_t remaining = 0;  // what has yet to succeed, or to become a committed dead letter
  std::string cause{};
  std::string obstacle{};  // why the rest cannot be skipped, or empty
};

// Holds the blockages that a lane has last found, for any thread to read.
class ShownBlockages {
 public:
  void show(std::vector<Blockage> all) {
    const std::lock_guard lock(mutex_);
    all_ = std::move(all);
  }
  std::vector<Blockage> all() const {
    const std::lock_guard lock(mutex_);
    return all_;
  }

 private:
  mutable std::mutex mutex_;
  std::vector<Blockage> all_;
};

}  // namespace shoal::engine
