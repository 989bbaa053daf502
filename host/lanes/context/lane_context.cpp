#include "host/lanes/context/lane_context.hpp"

#include <utility>

namespace shoal::lanes {

namespace {

SinkNames names_in_logs(const LaneOptions& options) {
  SinkNames names = options.sinks;
  for (std::size_t i = names.size(); i < options.outputs.size(); ++i)
    names.push_back(std::string(dead_letters_prefix) + options.outputs[i].topic);
  return names;
}

}  // namespace

LaneContext::LaneContext(LaneOptions given)
    : options(std::move(given)),
      output_names(names_in_logs(options)),
      counters(options.outputs.size()),
      turn({&options.sinks, &outbox(), &outgoing(), &catalogue, options.record_bytes_max, options.random_seed,
            options.host_number, options.hosts.get()}),
      wall_clock_ahead_ns(options.clock.wall_ns() - steady_ns()) {
  shared_state.turn_watch.set_turn(turn);
  shared_state.tell_times = options.tell_times;
  shared_state.crashes = options.crashes;
}

}  // namespace shoal::lanes
