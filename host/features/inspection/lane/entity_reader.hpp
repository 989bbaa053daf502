#pragma once
// EntityReader describes one entity at a time, wherever its state is, without activating it. [lane]

#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "host/api/listing.hpp"
#include "host/engine/entities/shard.hpp"
#include "journal/state_store.hpp"

namespace shoal::engine {

// The outcome of a bounded piece of work. After `waits`, another thread or the lane's tick lets it continue.
enum class ScanStep : std::uint8_t { worked, waits, ended };

class EntityReader {
 public:
  using Position = management::ListingPosition;

  // With `stored_states`, a durable entity is skipped unless it has a state in the log.
  enum class Wants : std::uint8_t { ids, states, stored_states };
  // An entity, or one of its rows.
  struct Line {
    enum class Kind : std::uint8_t { bare, described, failed };

    Position at;
    Kind kind = Kind::bare;
    std::string text{};  // the module's description, which is not validated; or why there is none
    std::uint32_t state_version = 0;
  };

  explicit EntityReader(Wants wants) : wants_(wants) {}

  // Repeat the call until it returns `ended`. `line` is then set unless the entity does not exist, or only
  // the store has its state and `stored` is empty. Requires: the shard is open.
  ScanStep visit(Shard& shard, const Turn& turn, const Position& at,
                 const std::optional<journal::ReadState>& stored, std::optional<Line>& line);
  // Like `visit`, but waits for the store if necessary. Only `check_store` reveals a failed read.
  ScanStep read(Shard& shard, const Turn& turn, const Position& at, std::optional<Line>& line);
  // Abandons an unfinished visit.
  void cancel() { *this = EntityReader(wants_); }

 private:
  ScanStep find(Shard& shard, const Turn& turn, const Position& at,
                const std::optional<journal::ReadState>& stored, std::optional<Line>& line);
  ScanStep wait(const Turn& turn, Line failure, std::optional<Line>& line);

  Wants wants_;
  std::optional<std::int64_t> waits_since_ns_;
  // Receives a description from the pool of a blocking type. Null unless one has been requested.
  std::shared_ptr<std::optional<Result<std::string>>> from_pool_;
};

// Turns a described line into a failed one unless its text is JSON. Returns whether it is described.
bool check_description(EntityReader::Line& line);

}  // namespace shoal::engine
