#pragma once
// EventTable maps an event in a shard's log to the event's index in the entity type's table of events. A log
// identifies an event by a hash of its name (see shoal/event_number.hpp) and a version, so a module may
// declare its events in any order.
//
// The table is immutable, and is created with its type. [any-thread]

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "shoal/abi/entity.h"

namespace shoal::modules {

class EventTable {
 public:
  struct Identity {
    std::uint32_t number;
    std::uint32_t version;
  };

  // Requires: the type has been validated and outlives the table.
  explicit EventTable(const shoal_entity_type& type);

  // Requires: `index` is in range.
  const Identity& operator[](std::uint32_t index) const { return identities_[index]; }

  // Returns the index of the declared event that has the same name as `event`, and the lowest version that is
  // not older than `event.version`. Returns nullopt if there is no such event.
  std::optional<std::uint32_t> find(const Identity& event) const {
    const auto row = std::ranges::lower_bound(rows_, key_of(event), {}, &Row::key);
    if (row == rows_.end() || row->key >> 32 != event.number) return std::nullopt;
    return row->index;
  }

  // Returns a text for error messages: "event NAME version V", or "event 0x1234abcd version V" for an unknown
  // number.
  std::string name(const Identity& event) const;
  // Returns the declared name. Requires: `index` is in range.
  const char* name_at(std::uint32_t index) const;
  // Returns the highest version of the event with this number, or nullopt for an unknown number.
  std::optional<std::uint32_t> newest_version(std::uint32_t number) const;

 private:
  struct Row {
    std::uint64_t key;
    std::uint32_t index;
  };
  static std::uint64_t key_of(const Identity& event) {
    return std::uint64_t{event.number} << 32 | event.version;
  }
  std::vector<Row>::const_iterator behind(std::uint32_t number) const;

  const shoal_entity_type* type_;
  std::vector<Identity> identities_;  // indexed like the type's table of events
  std::vector<Row> rows_;             // sorted by key
};

}  // namespace shoal::modules
