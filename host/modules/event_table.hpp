#pragma once
// EventTable: maps an event in a log to its index in the type's event table. A log identifies an event by the
// number of its name (shoal/event_number.hpp) and a version, so a module may declare its events in any order.
//
// It is immutable and created with its type. [any-thread]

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

  // Returns the index of the event with that name and the lowest version that is not older; nullopt if there
  // is none.
  std::optional<std::uint32_t> find(const Identity& event) const {
    const auto row = std::ranges::lower_bound(rows_, key_of(event), {}, &Row::key);
    if (row == rows_.end() || row->key >> 32 != event.number) return std::nullopt;
    return row->index;
  }

  // For messages: "event NAME version V", or "event 0x1234abcd version V" for an unknown number.
  std::string name(const Identity& event) const;
  // The highest version of the event with this number; nullopt for an unknown number.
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
  std::vector<Identity> identities_;  // by index
  std::vector<Row> rows_;             // by key
};

}  // namespace shoal::modules
