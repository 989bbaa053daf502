#pragma once
// A reader is a host that reads ahead in the log of a shard that another host runs. It is either one of the
// shard's standbys, or the destination of a planned move that is warming up.

#include <array>
#include <cstdint>
#include <string>

#include "cluster/sharding/protocol/home.hpp"

namespace shoal::sharding {

enum class ReaderState : std::uint8_t {
  starting,  // the end of the log is not known yet, so the lag is meaningless
  catching_up,
  caught_up,
  blocked,  // the reader has failed, and retries by itself
};

// The names are indexed by ReaderState.
inline constexpr std::array reader_state_names{"starting", "catching_up", "caught_up", "blocked"};

// A reader as its host reports it to the coordinator.
struct LocalReader {
  ShardKey key;
  ReaderState state = ReaderState::starting;
  std::uint64_t lag_bytes = 0;  // how much of the committed log has not been applied
  std::uint64_t lag_ms = 0;     // how long ago the log ended at the position that has been applied
  friend bool operator==(const LocalReader&, const LocalReader&) = default;
};

// A reader as operators see it.
struct ReaderStatus {
  std::string host;
  ReaderState state = ReaderState::starting;
  std::uint64_t lag_bytes = 0;
  std::uint64_t lag_ms = 0;
  std::string problem{};  // why the reader is blocked, if that is known
};

}  // namespace shoal::sharding
