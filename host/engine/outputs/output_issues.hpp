#pragma once
// These functions describe outputs that Kafka rejects, and the operator's next step. [lane]

#include <cstddef>
#include <string>
#include <string_view>

#include "host/engine/context/lane_context.hpp"
#include "host/engine/shard_tables/refused_emits.hpp"

namespace shoal::engine {

inline constexpr std::string_view why_held =
    "its retention would delete the record at once, because the event time is older: give the sink either "
    R"(timestamp = "now" for the present time, or timestamp = "event" to accept that; or raise the topic's )"
    "retention.ms";

// Describes the first of the lane's durable shards whose outputs need attention, and counts the others.
// Returns an empty string if there is none.
std::string describe_stuck_shards(LaneContext& ctx);
// `letter` is the first of `count` outputs that are waiting. Requires: its output is known.
std::string describe_stuck_letters(const LaneContext& ctx, const RefusedEmits::Refused& letter,
                                   std::size_t count);

struct RejectedOutput {
  std::string_view topic;
  std::string_view reason;
};
// Says why the output blocks the partition of the record that has caused it.
std::string describe_blocking_output(const RejectedOutput& output);
void log_rejected_replay(const RejectedOutput& output);
void log_lost_output(const RejectedOutput& output);
void log_given_up_hold(std::string_view topic);

}  // namespace shoal::engine
