#pragma once
// Catalogue: all known entity types, whether or not their module is loaded on this host. It has what a sender
// needs: names, messages and placement. The host's catalogue is in its TypeDirectory; each lane has a copy,
// which it reads without a lock.

#include <memory>
#include <string_view>
#include <utility>
#include <vector>

#include "host/lanes/messages/entity_ref.hpp"
#include "host/lanes/turns/placement.hpp"
#include "host/modules/entity_type.hpp"
#include "shoal/base/assert.hpp"

namespace shoal::lanes {

class Catalogue {
 public:
  struct Entry {
    // Whether the type has the message with that codec, or had it and removed it.
    bool takes(MessageNumber message, shoal_codec codec) const {
      const modules::MessageType* found = type->find_message(message);
      return found != nullptr ? found->codec == codec : type->find_any_message(message) != nullptr;
    }

    std::shared_ptr<const modules::KnownType> type;
    std::shared_ptr<Placement> placement;
    bool is_durable = false;
    bool is_loaded = false;  // its module is on this host
  };

  // Replaces the type's entry, unless that comes from a loaded module and `entry` does not. Messages that
  // `entry` lacks remain known as removed.
  void add(const Entry& entry) {
    if (Entry* known = entries_.find(entry.type->number)) {
      if (known->is_loaded && !entry.is_loaded) return;
      std::vector<modules::MessageType> former = known->type->all_messages();
      for (modules::MessageType& one : entry.type->all_messages()) former.push_back(std::move(one));
      *known = entry;
      known->type = std::make_shared<modules::KnownType>(entry.type->name, entry.type->messages(), former);
    } else {
      entries_.add(entry.type->number, entry);
    }
  }

  // Records that the type's module was unloaded. Requires: the type is known.
  void unload(TypeNumber type) { entries_.find(type)->is_loaded = false; }

  // Returns null for an unknown name. There are few types, so a linear search is fastest.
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
