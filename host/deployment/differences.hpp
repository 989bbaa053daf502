#pragma once
// These functions compare two generations (loaded versions) of a module, and determine what replacing one
// with the other would lose. They do no I/O.

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "host/deployment/deployment.hpp"

namespace shoal::deployment {

// The types and messages that a generation provides.
struct Signature {
  struct Type {
    bool may_block = false;
    // Whether the type can serialize an entity's state, which is needed to carry it to another generation.
    bool keeps_state = true;
    std::uint32_t state_version = 1;
    std::uint32_t state_version_min = 1;            // the oldest state version that the type can write
    std::map<std::string, std::uint32_t> codecs{};  // keyed by message name
    // The handlers, such as "on_timer", for which an earlier turn may have left something pending.
    std::set<std::string> handlers{};
    bool has_rows = false;
    std::set<std::string> sinks{};  // that the type declares
    bool has_state = true;          // see modules::has_state
    bool has_events = false;
  };

  bool is_of_entities() const { return !has_strategies && formats.empty(); }

  std::map<std::string, Type> types;
  bool has_strategies = false;
  std::set<std::string> formats{};
  std::string stored_shapes{};  // see StoredShapes; empty if the generation declares none
};

// Each string describes the first entity type with that problem, and is empty if no type has the problem.
struct Differences {
  static constexpr std::size_t messages_max = 256;  // the limit for each list of messages

  bool operator==(const Differences&) const = default;

  // A change that is impossible at run time: a message's codec, whether handlers may block, or whether the
  // module provides shard allocation strategies.
  std::string incompatible;  // --allow cannot override this
  // The new generation cannot write the old state version, so a rollback would be impossible.
  std::string one_way;
  // One of the generations cannot serialize the state, so the entities would start empty.
  std::string cannot_save;
  // The new generation lacks the type, so the type's shards would close.
  std::string dropped_type;
  // The new generation lacks a handler, so the timers, reminders or replies that are pending would be lost.
  std::string dropped_handler;
  std::vector<MessageName> dropped_messages;
  std::vector<MessageName> added_messages;
};

Differences compare(const Signature& old_one, const Signature& new_one);

// Returns each loss that a replacement would cause, with its reason.
std::vector<std::pair<Loss, std::string>> losses_of(const Differences& differences, std::uint32_t share);

// Fails with `refused` if the generations are incompatible, or if a replacement would cause losses that are
// not in `allowed`. `share` is the percentage of entities that would move to the new generation. The error
// message lists all such losses.
Result<void> check_losses(const Differences& differences, std::uint32_t share, Losses allowed);

}  // namespace shoal::deployment
