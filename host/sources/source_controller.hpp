#pragma once
// SourceController starts each configured source and then monitors the source's topics. A source is a set of
// Kafka topics that feeds one entity type.
//
// The controller has its own thread, called [sources], because Kafka's admin requests block. That thread
// makes the decisions, and the lanes do the consuming. The controller owns the other classes of this folder,
// runs them in a loop, and is their interface to the rest of the host.

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <random>
#include <string>
#include <string_view>
#include <thread>
#include <vector>

#include "host/api/check.hpp"
#include "host/api/sources.hpp"
#include "host/api/status.hpp"
#include "host/base/alarm.hpp"
#include "host/sources/commit_note.hpp"
#include "host/sources/fed_types.hpp"
#include "host/sources/group_memberships.hpp"
#include "host/sources/module_offsets.hpp"
#include "host/sources/next_layouts.hpp"
#include "host/sources/output_watch.hpp"
#include "host/sources/shard_counts.hpp"
#include "host/sources/source.hpp"
#include "host/sources/source_context.hpp"
#include "host/sources/source_list.hpp"
#include "host/sources/source_opener.hpp"
#include "host/sources/source_report.hpp"
#include "host/sources/start_offsets.hpp"
#include "host/sources/topic_finder.hpp"
#include "host/sources/topic_watch.hpp"

namespace shoal::sources {

class SourceController {
 public:
  explicit SourceController(SourceContext ctx);
  ~SourceController();
  SourceController(const SourceController&) = delete;
  SourceController& operator=(const SourceController&) = delete;

  void start();
  // Adopts the current configuration and the reopened types. Call it periodically, and after either has
  // changed. [control]
  void follow();
  // True if every source of the current configuration either is running or knows why it is blocked, given the
  // types that are loaded now. [any-thread]
  bool has_tried() const { return list_.has_followed() && tried_changes_ == changes_; }
  // Names a source that has yet to start or to stop, or returns an empty string. [any-thread]
  std::string waits_for() const;
  // Asks the controller's thread to stop after its current Kafka request; poll `has_stopped` to learn when it
  // has. The lanes continue to consume the running sources.
  void begin_stop() { alarm_.stop(); }
  bool has_stopped() const { return has_stopped_.load(std::memory_order_acquire); }

  // Called when a generation (a loaded version of a module) is ready. If the generation implements offset
  // storage, sources that store their offsets in this module use that generation from now on. [control]
  void module_loaded(std::shared_ptr<const modules::Generation> module);
  // Passes the current offsets to the module, for the sources that store their offsets there, and then drops
  // the reference to the module. [control]
  void module_unloaded(const std::string& id);
  // Sets the rollout (the module versions that run an entity type) and the policy that a source will use when
  // it opens the type. Returns null, unless the type is already open: then the open type is returned, and the
  // caller must apply the changes to it. [control]
  std::shared_ptr<const engine::OpenType> type_loaded(const std::string& name, LoadedType type);
  // Called when a type has been reopened. [control]
  void type_changed(const std::string& name);
  // See NextLayouts::find.
  NextLayouts::Answer next_layout(const std::string& type, const LayoutQuestion& question) {
    return layouts_.find(type, question);
  }
  // Returns the current sources, in the order of `status`. A source gets a new index when its type is
  // reopened. [any-thread]
  std::vector<engine::SourceIndex> indexes() const;
  // Returns null once the source has been removed or replaced. [any-thread]
  std::shared_ptr<const config::Source> settings_of(engine::SourceIndex source) const;
  // Returns the topics that are known to feed the entity type. [any-thread]
  std::vector<std::string> topics_of(std::string_view type) const;
  // Returns the partitions that this or another host consumes, or none if the source waits or has ended.
  // [any-thread]
  std::vector<kafka::TopicPartition> partitions_of(engine::SourceIndex source) const;
  // Returns the plans of the same partitions, whose list only grows, from index `first` on.
  // [any-thread]
  std::vector<engine::PartitionPlan> plans_of(engine::SourceIndex source, std::size_t first) const;
  // Drops the issues of a partition that an operator has moved to another offset. [any-thread]
  void forget_issues(engine::SourceIndex source, const kafka::TopicPartition& partition);

  // Passes the final offsets of this host's partitions to the modules that store offsets or listen to
  // rebalances, and then leaves the consumer groups.
  // Requires: the controller's thread and the lanes have stopped. [control]
  void release_offsets();
  bool are_offsets_released() const { return module_offsets_.is_idle(); }
  bool has_left_groups() const { return groups_.have_left(); }

  // Reports that a partition is paused or keeps failing, or that it has moved to or from this host with its
  // shard. [lane]
  void report_issue(engine::PartitionEvent issue);

  // Returns the longest SourceProgress::silence of any source. [any-thread]
  std::int64_t silence_ms() const;
  std::vector<management::Check> checks() const;         // [any-thread]
  std::vector<management::SourceStatus> status() const;  // [any-thread]
  // Adds the issues that fail no check. [any-thread]
  void add_warnings(std::vector<management::HealthIssue>& issues) const;

 private:
  void note_change();
  void loop();
  bool has_ended(Source& source);
  bool awaits_reopen(const Source& source, const Sources& ending) const;
  void watch(Source& source);
  void confirm_counts(Source& source);
  Clock::time_point next_check(Clock::time_point now) const;
  void step(Source& source, const Sources& ending);
  bool has_a_type() const;
  void check_sinks();
  void check_progress(const Source& source) const;

  const SourceContext ctx_;
  std::mt19937_64 random_;  // used only by the [sources] thread
  const CommitNote note_;
  SourceList list_{ctx_, note_.run};
  Sources sources_;  // the current sources, as the [sources] thread sees them in this round
  base::Alarm alarm_;
  ModuleOffsets module_offsets_;  // its thread uses `alarm_`
  FedTypes types_{ctx_, sources_, alarm_};
  ShardCounts shards_{ctx_};
  TopicFinder finder_{ctx_, sources_, shards_};
  NextLayouts layouts_{sources_, types_, shards_, finder_, alarm_};
  StartOffsets starts_{ctx_, module_offsets_};
  OutputWatch outputs_{ctx_, alarm_};
  SourceOpener opener_{ctx_, {types_, shards_, finder_, starts_, outputs_}, note_};
  TopicWatch topic_watch_{ctx_, finder_, shards_};
  GroupMemberships groups_{ctx_, module_offsets_, text_of(note_)};
  SourceReport report_{ctx_, types_};
  std::atomic<bool> has_stopped_{true};  // true while the controller's thread is not running
  // Counts the changes of sources and types, and those that the last complete round has seen.
  std::atomic<std::uint64_t> changes_{0};
  std::atomic<std::uint64_t> tried_changes_{0};
  std::thread thread_;
};

}  // namespace shoal::sources
