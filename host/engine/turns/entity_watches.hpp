#pragma once
// EntityWatches holds the entities of one lane that operators are watching, each with its latest turns.
// watches.md has the design and the bounds. [lane]

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string_view>
#include <vector>

#include "host/engine/counters/dead_letter_log.hpp"
#include "host/engine/messages/envelope.hpp"
#include "shoal/base/result.hpp"

namespace shoal::management {
struct CapturedTurns;
struct TurnCursor;
}  // namespace shoal::management

namespace shoal::engine {

class TurnCapture;

class EntityWatches {
 public:
  static constexpr std::size_t watches_max = 16;
  static constexpr std::int64_t lease_ns = 10'000'000'000;

  using SenderOf = std::function<std::optional<DeadLetterEntry::Sender>(const Envelope& message)>;

  EntityWatches();
  ~EntityWatches();

  void find_senders_with(SenderOf sender_of) { sender_of_ = std::move(sender_of); }

  // Starts or renews the entity's watch, and returns its turns after the cursor. All times are on the steady
  // clock. Fails with overloaded if the lane has `watches_max` other watches.
  Result<management::CapturedTurns> poll(const modules::NamedType& type, ShardId shard, std::string_view id,
                                         const management::TurnCursor& cursor, std::int64_t now_ns);
  // Ends the watches that nobody has polled for `lease_ns`, and those whose shards have left the lane.
  void expire(std::int64_t now_ns, const std::function<bool(TypeNumber, ShardId)>& has_shard);

  bool empty() const { return filter_ == 0; }
  // False for nearly all entities that are not watched. `hash` is the hash_of the id.
  bool may_have(std::uint64_t hash) const { return (filter_ & bit_of(hash)) != 0; }
  // Returns null if the entity is not watched, or if its turn is dropped. Otherwise the caller fills in the
  // capture, and passes it to `end`. `message` is the turn's tell or ask, or null.
  std::shared_ptr<TurnCapture> begin(std::string_view type, std::string_view id, const Envelope* message,
                                     std::int64_t now_ns);
  void end(TurnCapture& capture);

 private:
  struct Watch;

  static std::uint64_t bit_of(std::uint64_t hash) { return std::uint64_t{1} << hash % 64; }
  Watch* find(std::string_view type, std::string_view id);

  std::uint64_t filter_ = 0;  // a Bloom filter of the watched ids
  std::vector<Watch> watches_;
  SenderOf sender_of_;
};

}  // namespace shoal::engine
