#pragma once
// RememberedLog keeps a shard's set of remembered entities (as in Akka's "remember entities") in sync with
// the shard's log. A log record with an entity's events or state implies that the entity is running. All
// other starts of entities, and all stops, get log records of their own.
//
// An instance is owned by the shard's journal and used only on the shard's lane.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "host/engine/shard_log/log_appender.hpp"
#include "host/engine/shard_tables/checkpoint_writer.hpp"
#include "host/engine/shard_tables/remembered.hpp"
#include "journal/record.hpp"

namespace shoal::engine {

// An upper bound on the overhead of an entity id in a log record.
inline constexpr std::size_t id_bytes_beside = 8;

class RememberedLog {
 public:
  // `log` must outlive this object.
  explicit RememberedLog(LogAppender& log) : log_(log) {}

  Remembered& entities() { return remembered_; }

  // `started` is called when an entity has handled its first message successfully. The start is `implied` if
  // the log record for that message contains the entity's id.
  enum class Start : std::uint8_t { implied, unrecorded };
  void started(std::string_view id, Start start);
  // Returns false if the entity was not remembered.
  bool stopped(std::string_view id);
  bool has_starts() const { return !started_.empty(); }
  // Appends the starts and stops that happened in the current batch of messages.
  // Requires: the batch's other log records have been appended.
  void append_changes();

  void replay(const journal::RecordBody& body);

  // --- See LoggedTable
  bool has(std::string_view id) const;
  // An erasure's own log record implies the stop.
  void erase(std::string_view id);
  std::size_t bytes() const { return remembered_.bytes(); }
  void begin_checkpoint(const CheckpointWriter&) { remembered_.begin_walk(); }
  bool write_checkpoint(const CheckpointWriter& writer);
  void clear();

 private:
  using Ids = std::set<std::string, std::less<>>;

  template <class Body>
  void append_ids(const Ids& ids);

  LogAppender& log_;
  Remembered remembered_;
  // The starts and stops that are not in the log yet. No entity is in both sets.
  Ids started_;
  Ids stopped_;
  std::vector<std::string_view> id_views_;  // this buffer is reused for each log record
};

}  // namespace shoal::engine
