#include "host/features/event_time/lane/watermark_run.hpp"

#include <algorithm>
#include <span>
#include <utility>

#include "host/engine/inputs/kept_windows.hpp"
#include "host/engine/partitions/partition_time.hpp"
#include "host/features/event_time/lane/partition_times.hpp"

namespace shoal::engine {

namespace {

constexpr std::int64_t sweep_pause_ns = 5 * ns_per_ms;
// The pause after a sweep that has logged something. It limits the log's growth, and each stage's latency.
constexpr std::int64_t logging_sweep_pause_ns = 25 * ns_per_ms;
// An advance that nobody waits for is logged at this interval, unless it is large.
constexpr std::int64_t unawaited_interval_ns = 3'000 * ns_per_ms;
constexpr std::int64_t large_advance_ms = 10'000;
// The intervals of a host's reports grow with the cluster, so that its number of messages does not.
constexpr std::int64_t report_interval_per_peer_ns = 5 * ns_per_ms;
constexpr std::int64_t repeated_peers_max = 8;
// While memory is full and a stash may hold the pipeline, partitions may lead it by this much event time.
constexpr std::int64_t stash_lead_first_ms = 1'000;
constexpr std::int64_t stash_doubling_ns = 250 * ns_per_ms;
constexpr std::int64_t stash_doublings_max = 32;

// Reads the board's table for one epoch. Values from other epochs promise nothing.
class EpochTable {
 public:
  EpochTable(const WatermarkBoard::Table& table, std::uint64_t epoch) : table_(table), epoch_(epoch) {}

  Watermarks at(TypeNumber type, ShardId shard) const {
    const auto found = table_.find(type);
    if (found == table_.end() || shard.value >= found->second.size()) return {};
    const Watermarks& known = found->second[shard.value];
    return known.epoch == epoch_ ? known : Watermarks{};
  }

  InputBound least_output(const Catalogue& catalogue, std::span<const TypeNumber> types) const {
    InputBound least{InputBound::Kind::upstream, INT64_MAX};
    for (const TypeNumber type : types) {
      const Catalogue::Entry* entry = catalogue.find(type);
      if (entry == nullptr) return {least.kind, no_watermark, type};
      for (ShardId shard{0}; shard.value < entry->placement->shard_count(); ++shard.value) {
        const std::int64_t time_ms = at(type, shard).output_ms;
        if (time_ms < least.time_ms) least = {least.kind, time_ms, type, shard};
      }
    }
    return least;
  }

  // Only the shards that read partitions count.
  InputBound least_partitions(TypeNumber type, std::span<const std::uint32_t> partition_counts) const {
    InputBound least;
    for (ShardId shard{0}; shard.value < partition_counts.size(); ++shard.value) {
      if (partition_counts[shard.value] == 0) continue;
      const std::int64_t time_ms = at(type, shard).partitions_ms;
      if (least.kind == InputBound::Kind::sources || time_ms < least.time_ms)
        least = {InputBound::Kind::partitions, time_ms, type, shard};
    }
    return least;
  }

 private:
  const WatermarkBoard::Table& table_;
  std::uint64_t epoch_;
};

// Returns the epoch that the last complete reset of any of these types has begun.
std::uint64_t newest_epoch_of(const WatermarkBoard::Table& table, std::span<const TypeNumber> types) {
  std::uint64_t epoch = 0;
  for (const auto& [type, shards] : table) {
    if (std::ranges::count(types, type) == 0) continue;
    for (const Watermarks& known : shards) {
      if (!known.is_resetting()) epoch = std::max(epoch, known.epoch);
    }
  }
  return epoch;
}

// The search ends at a hold that keeps the output watermark where it is, since tells and asks may be many.
OutputHold output_hold_of(const Catalogue& catalogue, ShardJournal& journal, std::int64_t input_ms) {
  using enum OutputHold::Kind;
  const std::int64_t output_ms = journal.watermarks().logged().output_ms;
  OutputHold hold{input, input_ms};
  if (const auto first = journal.reminders().earliest_alarm(); first && first->time_ms < hold.time_ms)
    hold = {.kind = alarm, .time_ms = first->time_ms, .entity = std::string(first->entity)};
  for (const auto& [target, window] : journal.tells().windows().all()) {
    if (hold.time_ms <= output_ms) break;
    if (window.forwards()) continue;  // those hold the watermarks of their partitions
    if (window.queue.empty() || holds_kept_tells(catalogue, window)) continue;  // no such receiver is timed
    if (const std::int64_t time_ms = window.queue.earliest_ms(); time_ms < hold.time_ms)
      hold = {tell, time_ms, journal::type_number(window.type), window.shard, "", window.first};
  }
  if (hold.time_ms <= output_ms) return hold;
  const auto open = journal.asks().earliest();
  const std::int64_t ask_ms = open ? open->behind.watermark_ms(open->event_time_ms) : INT64_MAX;
  if (ask_ms < hold.time_ms) hold = {.kind = ask, .time_ms = ask_ms, .entity = std::string(open->asker_id)};
  return hold;
}

// Input that runs far ahead of the watermark would be evicted, and read again for each of its alarms.
bool lacks_memory(ShardJournal& journal, const RowBudget& budget, const journal::LaneStore* store) {
  if (store == nullptr) return budget.is_full();
  return journal.reminders().write_back().has_holes() && journal.reminders().earliest_alarm() &&
         budget.bytes_used.load(std::memory_order_relaxed) >= budget.bytes_max / 2;
}

}  // namespace

// What is the same for all shards of a type.
struct WatermarkRun::TypeView {
  struct OwnPartitions {
    std::uint32_t count = 0;
    std::int64_t time_ms = INT64_MAX;
    bool nears_alignment = false;  // one of them pauses soon, unless the pipeline advances
  };

  // Whether a watermark's advance has to be logged now.
  bool logs(std::int64_t from_ms, std::int64_t to_ms) const {
    if (to_ms <= from_ms) return false;
    const auto next = std::ranges::lower_bound(awaited_ms, from_ms);
    return logs_any || to_ms - large_advance_ms >= from_ms || (next != awaited_ms.end() && *next < to_ms);
  }

  const TypePolicy& policy;
  std::uint64_t epoch = 0;
  InputBound upstream{};
  std::int64_t pipeline_ms = no_watermark;
  std::optional<InputBound> all_partitions{};     // nullopt if the type has no source
  std::vector<std::uint32_t> partition_counts{};  // see LaneSources::partition_counts
  std::vector<OwnPartitions> own{};               // what this lane reads, by shard
  std::vector<std::int64_t> awaited_ms{};         // by the pipeline's shards, in ascending order
  bool logs_any = false;
};

bool WatermarkRun::advance() {
  const std::int64_t now_ns = ctx_.steady_ns();
  publish(now_ns);
  broadcast(now_ns);
  if (ctx_.watermarks->version() != version_) is_stale_ = true;
  if (!is_stale_ || now_ns < sweep_due_ns_) return false;
  is_stale_ = false;
  const std::uint64_t version = ctx_.watermarks->version();
  const bool has_news = std::exchange(version_, version) != version;
  if (has_news) table_ = ctx_.watermarks->table();
  const bool has_logged = !ctx_.is_draining() && ctx_.log->has_capacity() && sweep(now_ns);
  if (has_logged) ctx_.pacer.submit_due();
  if (has_logged && now_ns >= unawaited_due_ns_) unawaited_due_ns_ = now_ns + unawaited_interval_ns;
  publish(now_ns);
  sweep_due_ns_ = now_ns + (has_logged ? logging_sweep_pause_ns : sweep_pause_ns);
  return has_logged || has_news;
}

// Returns true if anything was logged.
bool WatermarkRun::sweep(std::int64_t now_ns) {
  bool has_logged = false;
  for (const LaneType& type : ctx_.shards.types()) {
    if (!type.plan.policy.is_timed) continue;
    TypeView view = view_of(type);
    const ShardWatermarks::Pipeline pipeline = alignment_of(type.name->number, view, now_ns);
    view.awaited_ms = ctx_.watermarks->awaited_ms(view.policy.pipeline);
    view.logs_any = view.policy.intervals.latency_ns == 0 || now_ns >= unawaited_due_ns_ ||
                    pipeline.is_memory_full ||
                    std::ranges::binary_search(view.awaited_ms, awaits_any_advance);
    type.for_each_shard([&](Shard& shard) {
      if (!shard.may<Work::upkeep>()) return;
      has_logged |= sweep(view, shard);
      ShardWatermarks& own = shard.journal()->watermarks();
      own.set_pipeline(own.epoch() == view.epoch ? pipeline : ShardWatermarks::Pipeline{});
    });
  }
  return has_logged;
}

// Stashed input holds the watermark, so alignment could pause the very record that unstashes it. If memory is
// full, the limit rises gradually, so that the partitions that are least ahead resume first.
ShardWatermarks::Pipeline WatermarkRun::alignment_of(TypeNumber type, const TypeView& view,
                                                     std::int64_t now_ns) {
  const bool is_full = ctx_.watermarks->is_memory_full(now_ns);
  const bool has_stash = ctx_.watermarks->has_stash(view.policy.pipeline, now_ns);
  if (!has_stash || !is_full) {
    stalls_.erase(type);
    return {has_stash ? INT64_MAX : view.pipeline_ms, is_full};
  }
  Stall& stall = stalls_[type];
  if (stall.pipeline_ms != view.pipeline_ms) stall = {view.pipeline_ms, now_ns};
  const std::int64_t doublings = std::min((now_ns - stall.since_ns) / stash_doubling_ns, stash_doublings_max);
  return {view.pipeline_ms + (stash_lead_first_ms << doublings), is_full};
}

bool WatermarkRun::sweep(const TypeView& view, Shard& shard) {
  ShardJournal& journal = *shard.journal();
  if (shard.flags().is_leaving || journal.committed() < journal.watermarks().sequence()) return false;
  const Watermarks logged = journal.watermarks().logged();
  const ShardTimeStatus status = status_of(view, shard);
  const Watermarks& next = status.watermarks;
  // No other shard depends on the input watermark, so it is logged for its own sake only to fire an alarm.
  const auto alarm = journal.reminders().earliest_alarm();
  const bool fires = next.input_ms > logged.input_ms && alarm && alarm->time_ms < next.input_ms;
  const bool logs = fires || next.epoch != logged.epoch ||
                    view.logs(logged.partitions_ms, next.partitions_ms) ||
                    view.logs(logged.output_ms, next.output_ms);
  if (logs) {
    journal.append_watermarks(next);
    ctx_.pacer.add(journal, CommitWait::outputs);
  }
  std::int64_t awaited_ms = alarm ? std::max<std::int64_t>(alarm->time_ms, 0) : awaits_no_advance;
  if (!view.own.empty() && view.own[status.shard.value].nears_alignment) awaited_ms = awaits_any_advance;
  const bool has_news = logs || awaited_ms != journal.watermarks().awaited_ms();
  journal.watermarks().set_awaited_ms(awaited_ms);
  if (fires) shard.wakeups().set_watermark(next.input_ms);
  // The board also lacks the values of a shard that has just recovered, or has been reset.
  if (has_news || EpochTable(table_, logged.epoch).at(status.type, status.shard) != logged)
    unpublished_.emplace_back(status.type, status.shard);
  return logs;
}

WatermarkRun::TypeView WatermarkRun::view_of(const LaneType& type) {
  const TypePolicy& policy = type.plan.policy;
  TypeView view{policy, newest_epoch_of(table_, policy.pipeline)};
  const EpochTable table(table_, view.epoch);
  view.upstream = table.least_output(ctx_.catalogue, policy.upstream);
  view.pipeline_ms = table.least_output(ctx_.catalogue, policy.pipeline).time_ms;
  if (policy.source_count == 0 && policy.partial_sources.empty() && !policy.upstream.empty()) return view;
  view.partition_counts = sources_.partition_counts(type);
  view.all_partitions = table.least_partitions(type.name->number, view.partition_counts);
  view.own.resize(type.shards.size());
  for (const auto& reader : sources_.readers()) {
    if (reader->plan().type != type.name->number) continue;
    for (const auto& partition : reader->partitions()) {
      TypeView::OwnPartitions& own = view.own[partition->shard().id().value];
      const PartitionTime* time = partition->time();
      own = {own.count + 1, std::min(own.time_ms, partition->watermark_ms()),
             own.nears_alignment || (time != nullptr && time->alignment().recent_ms() > view.pipeline_ms)};
    }
  }
  await_counts(type, view);
  return view;
}

// Lowers the watermarks of the view's partitions to those that no unknown partition can be behind.
void WatermarkRun::await_counts(const LaneType& type, TypeView& view) {
  std::vector<SourceIndex> sources;
  std::int64_t counted_ns = INT64_MAX;
  for (const auto& [source, outline] : sources_.outlines()) {
    if (outline.type != type.name->number) continue;
    sources.push_back(source);
    counted_ns = std::min(counted_ns, outline.counted_ns);
  }
  std::vector<std::int64_t> times_ms(view.own.size() + 1, view.all_partitions->time_ms);
  for (std::size_t i = 0; i < view.own.size(); ++i)
    times_ms[i] = view.own[i].count == 0 ? no_watermark : view.own[i].time_ms;
  if (guards_[type.name->number].limit(times_ms, {ctx_.steady_ns(), counted_ns})) {
    for (const SourceIndex source : sources)
      ctx_.options.on_issue({PartitionEvent::Kind::count_wanted, source, "", {}, {}, ""});
  }
  for (std::size_t i = 0; i < view.own.size(); ++i) view.own[i].time_ms = times_ms[i];
  view.all_partitions->time_ms = times_ms.back();
}

// Returns the watermarks that the shard may log now, and what limits them.
ShardTimeStatus WatermarkRun::status_of(const TypeView& view, const Shard& shard) const {
  ShardTimeStatus status{shard.type_number(), shard.id(), shard.journal()->watermarks().logged()};
  Watermarks& next = status.watermarks;
  if (next.is_resetting() || next.epoch > view.epoch) {
    status.bound.kind = InputBound::Kind::reset;
    return status;
  }
  next.epoch = view.epoch;  // the type may have joined its pipeline after a reset
  status.bound = view.upstream;
  if (view.all_partitions) {
    InputBound records = *view.all_partitions;
    if (const std::uint32_t count = view.partition_counts[shard.id().value]; count > 0) {
      const TypeView::OwnPartitions& own = view.own[shard.id().value];
      if (own.count >= count) next.partitions_ms = std::max(next.partitions_ms, own.time_ms);
      if (!view.policy.may_forward || next.partitions_ms <= records.time_ms)
        records = {InputBound::Kind::partitions, next.partitions_ms, status.type, status.shard};
    }
    if (records.time_ms <= status.bound.time_ms) status.bound = records;
  }
  next.input_ms = std::max(next.input_ms, status.bound.time_ms);
  status.hold = output_hold_of(ctx_.catalogue, *shard.journal(), next.input_ms);
  next.output_ms = std::max(next.output_ms, status.hold.time_ms);
  return status;
}

WatermarkReport WatermarkRun::report_of(const Shard& shard) const {
  if (!shard.is_durable()) return {};
  const ShardWatermarks& own = shard.journal()->watermarks();
  const auto& budget = ctx_.shards.find(shard.type_number())->plan.policy.row_budget;
  const bool is_memory_full = budget != nullptr && lacks_memory(*shard.journal(), *budget, ctx_.store.get());
  const bool awaits_unstash = !shard.input_skips().waiting.stashes().empty();
  return {shard.type_number(), shard.id(), own.logged(), is_memory_full, awaits_unstash, own.awaited_ms()};
}

// A replaced owner lacks its successor's alarms and tells. It cannot commit, and so publishes nothing new.
void WatermarkRun::publish(std::int64_t now_ns) {
  reports_.clear();
  std::erase_if(unpublished_, [this](const ShardKey& key) {
    const Shard* shard = ctx_.shards.find(key.first, key.second);
    if (shard == nullptr || !shard->is_durable() || !shard->is_open()) return true;
    if (shard->journal()->committed() < shard->journal()->watermarks().sequence()) return false;
    reports_.push_back(report_of(*shard));
    return true;
  });
  if (reports_.empty()) return;
  if (outflow_.messages().remote() != nullptr) {
    ctx_.watermarks->post(reports_);
    has_posted_ = true;
  }
  if (!ctx_.watermarks->merge(reports_, now_ns)) return;
  is_stale_ = true;
  for (Inbox* inbox : outflow_.messages().router().inboxes()) {
    if (inbox != &ctx_.inbox) inbox->put(std::span<const kafka::DeliveryReport>{});
  }
}

void WatermarkRun::broadcast(std::int64_t now_ns) {
  if (!has_posted_ || now_ns < ctx_.watermarks->send_due_ns()) return;
  has_posted_ = false;
  RemoteRouter& remote = *outflow_.messages().remote();
  const std::int64_t interval_ns = remote.peer_count() * report_interval_per_peer_ns;
  remote.broadcast(ctx_.watermarks->take_posted(now_ns + std::min(interval_ns, watermark_repeat_ns / 2)));
}

std::optional<std::int64_t> WatermarkRun::next_due_ns() const {
  if (!is_on_ || (!is_stale_ && !has_posted_)) return std::nullopt;
  return std::min(is_stale_ ? sweep_due_ns_ : INT64_MAX,
                  has_posted_ ? ctx_.watermarks->send_due_ns() : INT64_MAX);
}

// Lanes repeat their reports together. A flag expires unless it is repeated every time.
bool WatermarkRun::is_repeat_due() {
  const std::int64_t round = ctx_.steady_ns() / watermark_repeat_ns;
  if (std::exchange(repeat_round_, round) == round) return false;
  const RemoteRouter* remote = outflow_.messages().remote();
  const std::int64_t rounds = remote == nullptr ? 1 : 1 + (remote->peer_count() - 1) / repeated_peers_max;
  bool has_flag = false;
  ctx_.shards.for_each_awake([&](const Shard& shard) {
    const WatermarkReport report = report_of(shard);
    has_flag = has_flag || report.is_memory_full || report.has_stash;
  });
  return round % rounds == 0 || has_flag;
}

void WatermarkRun::tick() {
  const auto is_timed = [](const LaneType& type) { return type.plan.policy.is_timed; };
  const bool was_on = std::exchange(is_on_, std::ranges::any_of(ctx_.shards.types(), is_timed));
  if (!is_on_ && !was_on) return;
  tick_partition_times(ctx_, sources_, table_);
  is_stale_ = true;
  const bool repeats = is_repeat_due();
  if (repeats) unpublished_.clear();
  std::vector<ShardTimeStatus> statuses;
  for (const LaneType& type : ctx_.shards.types()) {
    if (!is_timed(type)) continue;
    const TypeView view = view_of(type);
    type.for_each_shard([&](const Shard& shard) {
      if (!shard.is_open()) return;
      statuses.push_back(status_of(view, shard));
      if (repeats) unpublished_.emplace_back(shard.type_number(), shard.id());
    });
  }
  ctx_.watermarks->show(ctx_.options.index, std::move(statuses));
}

}  // namespace shoal::engine
