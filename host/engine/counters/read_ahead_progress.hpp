#pragma once
// ReadAheadProgress says how far a host has read the log of a shard that another host runs.

#include <cstdint>
#include <string>

namespace shoal::engine {

struct ReadAheadProgress {
  enum class State : std::uint8_t {
    starting,  // the end of the log is not known yet, so the lag is meaningless
    reading,
    blocked,  // `problem` says why; the lane retries by itself
  };

  State state = State::starting;
  // How much of the committed log has not been applied yet. For the Kafka log, this is an estimate.
  std::uint64_t lag_bytes = 0;
  // How long ago the log ended at the position that has been applied. It keeps growing while the lane hangs
  // or the log is unreachable, even if `lag_bytes` is 0.
  std::uint64_t lag_ms = 0;
  std::string problem{};
};

}  // namespace shoal::engine
