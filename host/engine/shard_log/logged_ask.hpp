#pragma once
// These functions define how a logged ask is identified at its asker and at its receiver (see requests.md).
// They do no I/O. [any-thread]

#include <cstdint>
#include <string_view>

#include "host/engine/shard_log/open_asks.hpp"
#include "host/engine/shard_tables/request_window.hpp"

namespace shoal::engine {

// The views point into `content`. An ask whose message cannot be read has none, and so ends in doubt.
OpenAsks::Recovered read_open_ask(std::string_view content);

// The session in which a shard with this identity asks another.
std::uint64_t ask_session(std::string_view identity, TypeNumber type, ShardId shard);

// The hop count is part of the key, so that a request that is forwarded back to an entity is not a duplicate.
inline RequestKey ask_key(const AskId& id, std::uint8_t hops) {
  return {id.session, std::uint64_t{id.slot} << 9 | std::uint64_t{hops} << 1 | 1};
}
inline bool is_ask_key(const RequestKey& key) { return key.low % 2 == 1; }
inline std::uint32_t slot_in(const RequestKey& key) { return static_cast<std::uint32_t>(key.low >> 9); }
inline std::uint8_t hops_in(const RequestKey& key) { return static_cast<std::uint8_t>(key.low >> 1); }

}  // namespace shoal::engine
