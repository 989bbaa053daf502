#pragma once
// Catalogue: the entity types that are known, with or without their module on this host. It has all that a
// sender needs: names, messages, and where the shards are. The host's stands in its TypeDirectory; each lane
// has a copy, which it reads without a lock.

#include <memory>
#include <string_view>
#include <utility>

#include "host/lanes/messages/entity_ref.hpp"
#include "host/lanes/turns/placement.hpp"
#include "host/modules/entity_type.hpp"
#include "shoal/base/assert.hpp"

namespace shoal::lanes {

class Catalogue {
 public:
  struct Entry {
    // The type has the message, with that codec.
    bool takes(MessageNumber message, shoal_codec codec) const {
      const modules::MessageType* found = type->find_message(message);
      return found != nullptr && found->codec == codec;
    }

    std::shared_ptr<const modules::KnownType> type;
    std::shared_ptr<Placement> placement;
    bool is_durable = false;
    const modules::EntityType* loaded = nullptr;  // the same type; null: its module is not on this host
  };

  // Replaces what was known of the type, unless its module is here. Requires: no module comes twice.
  void add(const Entry& entry) {
    if (Entry* known = entries_.find(entry.type->number)) {
      SHOAL_ASSERT(known->loaded == nullptr || entry.loaded == nullptr);
      if (known->loaded == nullptr) *known = entry;
    } else {
      entries_.add(entry.type->number, entry);
    }
  }

  // Null where no type of this name is known. There are few types, so looking through all is the fastest.
  const Entry* find(std::string_view name) const {
    for (const Entry& entry : entries_.values()) {
      if (entry.type->name == name) return &entry;
    }
    return nullptr;
  }
  const Entry* find(TypeNumber type) const { return entries_.find(type); }
  // Requires: it is known.
  const Entry& at(TypeNumber type) const {
    const Entry* entry = find(type);
    SHOAL_ASSERT(entry != nullptr);
    return *entry;
  }

 private:
  modules::NumberMap<TypeNumber, Entry> entries_;
};

}  // namespace shoal::lanes
