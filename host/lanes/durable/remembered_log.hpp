#pragma once
// RememberedLog: keeps a shard's remembered entities in sync with its log. A record with an entity's events
// or state implies that the entity is running; other starts, and all stops, get records of their own.
//
// Owned by the shard's journal and used only on its lane.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "host/lanes/durable/log_appender.hpp"
#include "host/lanes/ledgers/remembered.hpp"
#include "journal/record.hpp"

namespace shoal::lanes {

// An upper bound on the overhead of an id in a record.
inline constexpr std::size_t id_bytes_beside = 8;

class RememberedLog {
 public:
  // `log` outlives this.
  explicit RememberedLog(LogAppender& log) : log_(log) {}

  Remembered& entities() { return remembered_; }

  // Called when an entity's first turn has succeeded. The start is `implied` if that turn's record has its
  // id.
  enum class Start : std::uint8_t { implied, unrecorded };
  void started(std::string_view id, Start start);
  // Returns false if the entity was not remembered.
  bool stopped(std::string_view id);
  bool has_starts() const { return !started_.empty(); }
  // Appends the starts and stops of the batch. Requires: its other records have been appended.
  void append_changes();

  void replay(const journal::RecordBody& body);
  void clear();

 private:
  using Ids = std::set<std::string, std::less<>>;

  template <class Body>
  void append_ids(const Ids& ids);

  LogAppender& log_;
  Remembered remembered_;
  // The changes that the log does not have yet. No entity is in both.
  Ids started_;
  Ids stopped_;
  std::vector<std::string_view> id_views_;  // reused for each record
};

}  // namespace shoal::lanes
