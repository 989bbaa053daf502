#pragma once
// Catalogue lists all known entity types, whether or not their module is loaded on this host. It has what a
// sender needs: the names of types and messages, and the mapping from entity ids to shards. The host's
// catalogue is in its TypeDirectory. Each lane has a copy, which the lane reads without a lock.

#include <functional>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "host/engine/messages/entity_ref.hpp"
#include "host/engine/turns/placement.hpp"
#include "host/modules/entity_type.hpp"
#include "shoal/base/assert.hpp"

namespace shoal::engine {

class Catalogue {
 public:
  struct Entry {
    // Whether the type has this message with this codec, or had the message in an earlier module version.
    bool takes(MessageNumber message, shoal_codec codec) const {
      const modules::MessageType* found = type->find_message(message);
      if (found != nullptr) return found->codec == codec;
      return is_for_shard(message) || type->find_any_message(message) != nullptr;
    }

    std::shared_ptr<const modules::KnownType> type;
    std::shared_ptr<Placement> placement;
    bool is_durable = false;
    bool is_loaded = false;  // the type's module is loaded on this host
  };

  // Adds or replaces the type's entry. An entry that comes from a loaded module is never replaced by one that
  // does not. Messages that the new entry lacks remain known as removed messages.
  void add(const Entry& entry) {
    if (Entry* known = entries_.find(entry.type->number)) {
      if (known->is_loaded && !entry.is_loaded) return;
      std::vector<modules::MessageType> former = known->type->all_messages();
      for (modules::MessageType& one : entry.type->all_messages()) former.push_back(std::move(one));
      *known = entry;
      known->type = std::make_shared<modules::KnownType>(*entry.type, entry.type->messages(), former);
    } else {
      entries_.add(entry.type->number, entry);
    }
  }

  // Records that a type of this name is going to be added.
  void expect(std::string name) { expected_.insert(std::move(name)); }
  bool is_expected(std::string_view name) const { return expected_.contains(name); }

  // Records that the type's module was unloaded. Requires: the type is known.
  void unload(TypeNumber type) { entries_.find(type)->is_loaded = false; }

  // Returns null for an unknown name. There are few types, so a linear search is fastest.
  const Entry* find(std::string_view name) const {
    for (const Entry& entry : entries_.values()) {
      if (entry.type->name == name) return &entry;
    }
    return nullptr;
  }
  // Like `find`, but also knows a renamed type by its former name, which stored states and undelivered
  // messages may still contain.
  const Entry* find_receiver(std::string_view name) const {
    if (const Entry* entry = find(name)) [[likely]]
      return entry;
    for (const Entry& entry : entries_.values()) {
      if (entry.type->log_name == name) return &entry;
    }
    return nullptr;
  }
  const Entry* find(TypeNumber type) const { return entries_.find(type); }
  // Requires: the type is known.
  const Entry& at(TypeNumber type) const {
    const Entry* entry = find(type);
    SHOAL_ASSERT(entry != nullptr);
    return *entry;
  }

 private:
  modules::NumberMap<TypeNumber, Entry> entries_;
  std::set<std::string, std::less<>> expected_;
};

}  // namespace shoal::engine
