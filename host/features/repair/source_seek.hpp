#pragma once
// SourceSeek moves this host's partitions of a paused source to other offsets, or only reports what that
// would do. It checks all of them before it changes any. If the state is to be reset, it first erases the
// entities that they feed, unless their type is timed. A seek that has failed halfway can simply be repeated,
// because the source stays paused.
//
// It blocks while it waits for Kafka, the state store and the lanes. [a thread of its own]

#include <atomic>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "host/api/sources.hpp"
#include "host/config/current_config.hpp"
#include "host/config/pipelines.hpp"
#include "host/engine/group/lane_group.hpp"
#include "host/engine/group/type_directory.hpp"
#include "host/features/repair/lane/source_commands.hpp"
#include "host/sources/seek_targets.hpp"
#include "host/sources/source_controller.hpp"
#include "journal/state_store.hpp"

namespace shoal::control {

management::PartitionPosition position_of(const engine::PartitionState& partition);

class SourceSeek {
 public:
  struct Parts {
    const config::CurrentConfig* config = nullptr;
    engine::LaneGroup* lanes = nullptr;
    const engine::TypeDirectory* types = nullptr;
    sources::SourceController* sources = nullptr;  // null without Kafka
    journal::StateStore* store = nullptr;          // null if states stay in memory
  };
  struct Source {
    engine::SourceIndex index;
    std::shared_ptr<const config::Source> settings;
  };

  // All waits end once `is_stopping` is true. The arguments must outlive this object.
  SourceSeek(const Parts& parts, const Source& source, const management::Seek& request,
             const std::atomic<bool>& is_stopping)
      : parts_(parts),
        index_(source.index),
        settings_(source.settings),
        request_(request),
        is_stopping_(is_stopping) {}

  management::SourceOnHost run();

 private:
  struct Move {
    engine::PartitionState partition;
    Offset to;
  };

  const config::Source& source() const { return *settings_; }
  Result<std::vector<engine::PartitionState>> inspect() const;
  Result<void> check_source() const;
  Result<void> check_timed(const sources::SeekTargets& targets, const sources::FindOffsets& find) const;
  Result<void> plan(management::SourceOnHost& outcome);
  Result<void> plan_reset(const sources::SeekTargets& targets, management::SourceOnHost& outcome) const;
  Result<void> apply(const std::vector<std::uint32_t>& reset_shards) const;
  Result<void> await_commits() const;

  const Parts& parts_;
  const std::shared_ptr<const config::Config> config_ = parts_.config->get();
  const engine::SourceIndex index_;
  const std::shared_ptr<const config::Source> settings_;
  const config::Pipeline pipeline_ = pipeline_of(*config_, settings_->type);
  const management::Seek& request_;
  const std::atomic<bool>& is_stopping_;
  sources::SeekTargets targets_;
  std::vector<Move> moves_;
};

}  // namespace shoal::control
