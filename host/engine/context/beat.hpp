#pragma once
// These functions choose a type's beat on one lane: how long its sources' records may gather at the brokers.
// It is the type's `latency` while somebody waits for the type, or for one that it tells, and longer
// otherwise. See ../shard_log/pacing.md. [lane]

#include <chrono>
#include <cstdint>

#include "cluster/version.hpp"
#include "host/engine/context/lane_context.hpp"

namespace shoal::engine {

inline constexpr cluster::Version beat_version = 4;  // adds TellMark::unawaited_s
// A type stays awaited for at most this long after its last waiter.
inline constexpr std::uint8_t awaited_for_s = 10;

// Notes that somebody has waited for the type that many seconds ago. Requires: the lane has added the type.
void note_waiter(LaneContext& ctx, TypeNumber type, std::uint8_t ago_s = 0);
// Returns the age of the type's last waiter, up to `awaited_for_s`, or 0 if the type always counts as
// awaited. The age is rounded up, so that types which tell each other do not keep each other awaited.
std::uint8_t unawaited_s(const LaneContext& ctx, const LaneType& type);
std::chrono::milliseconds beat_of(const LaneContext& ctx, const LaneType& type);

}  // namespace shoal::engine
