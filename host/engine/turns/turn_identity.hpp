#pragma once
// These functions say what a turn runs, in terms that are the same on every host. They are async-signal-safe.

#include <optional>
#include <string_view>

#include "host/engine/counters/turn_watch.hpp"
#include "host/engine/turns/crash.hpp"
#include "host/engine/turns/turn.hpp"

namespace shoal::engine {

TurnIdentity identify(const shoal_record& record);
TurnIdentity identify(const Turn& turn);
// Requires: the input is for a durable entity.
TurnIdentity identify(const Input& input);

// The label of the type's generation, or an empty text if it has none.
std::string_view module_file_of(const modules::EntityType& type);

// Describes the entity code that the calling thread is running, without the process, the time and the member.
std::optional<CrashView> running_code(const TurnWatch& watch);

}  // namespace shoal::engine
