#include "host/features/lane_parts.hpp"

#include <utility>

#include "host/features/applications/lane/rollout_run.hpp"
#include "host/features/dead_letters/lane/letter_run.hpp"
#include "host/features/diagnostics/lane/bottlenecks.hpp"
#include "host/features/event_time/lane/watermark_run.hpp"
#include "host/features/expiry/lane/expiry_run.hpp"
#include "host/features/inspection/lane/index_run.hpp"
#include "host/features/inspection/lane/scan_run.hpp"
#include "host/features/repair/lane/row_drops.hpp"
#include "host/features/repair/lane/skip_run.hpp"
#include "host/features/repair/lane/source_commands.hpp"
#include "host/features/replicas/lane/replica_homes.hpp"
#include "host/features/replicas/lane/replica_run.hpp"
#include "host/features/type_jobs/lane/erasure_deadlines.hpp"
#include "host/features/type_jobs/lane/state_publishing.hpp"

namespace shoal::engine {

std::unique_ptr<Lane> make_lane(LaneOptions options) {
  using Round = RoundStage;
  using Tick = TickStage;
  auto lane = std::make_unique<Lane>(std::move(options));
  const auto& [ctx, outflow, sources, messages, blocking, read_aheads, durable] = lane->core();
  lane->add_part<LetterRun>({Round::before_records, Tick::after_writes}, ctx, outflow, sources, messages);
  lane->add_part<ExpiryRun>({Round::after_records, Tick::before_writes}, ctx, outflow, sources);
  lane->add_part<WatermarkRun>({Round::after_round, Tick::before_writes}, ctx, outflow, sources);
  // The gauges would count the answers of its tick as a backlog.
  lane->add_part<ReplicaHomes>({Round::after_records, Tick::after_gauges}, ctx, outflow, messages);
  lane->add_part<ReplicaRun>({Round::after_records, Tick::gauges}, ctx, outflow, sources, messages);
  lane->add_part<RolloutRun>({Round::after_records, Tick::after_writes}, ctx, outflow, blocking, read_aheads);
  lane->add_part<IndexRun>({Round::after_turns, Tick::after_writes}, ctx);
  lane->add_part<ScanRun>({.round = Round::after_turns}, ctx, outflow, lane->part<IndexRun>());
  lane->add_part<RowDrops>({.round = Round::after_records}, ctx, outflow);
  lane->add_part<StatePublishing>({Round::after_records, Tick::before_writes}, ctx, outflow);
  lane->add_part<ErasureDeadlines>({.tick = Tick::before_writes}, ctx);
  lane->add_part<SkipRun>({.tick = Tick::gauges}, ctx, outflow, sources, messages.replies());
  lane->add_part<SourceCommands>({}, ctx, outflow, sources);
  lane->add_part<LaneGauges>({.tick = Tick::gauges}, ctx, outflow, sources, durable);
  return lane;
}

}  // namespace shoal::engine
