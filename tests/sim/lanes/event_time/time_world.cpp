#include "tests/sim/lanes/event_time/time_world.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>

#include "host/engine/turns/letter.hpp"
#include "tests/sim/hosts/sections.hpp"
#include "tests/sim/lanes/event_time/time_host.hpp"
#include "tests/sim/lanes/event_time/time_reset.hpp"

namespace shoal::sim::event_time {
namespace {

constexpr std::int64_t stuck_after_ms = 15'000;

// Watermarks, reliable tells and their acknowledgements are lost, repeated and reordered. The lanes rely on
// the transport for everything else, which is only delayed.
class LossyLink final : public engine::HostLink {
 public:
  explicit LossyLink(TimeRun& run) : run_(run) {}

  bool is_open() const override { return true; }
  bool send(std::string_view section) override {
    due_ms_ = std::max(due_ms_, run_.now_ms + draw_ms(run_.chance, run_.strikes(100) ? 500 : 5));
    for (const hosts::Entry& entry : hosts::entries_of(section)) {
      const bool may_fail =
          entry.is_report || entry.is_reliable || entry.is(engine::EnvelopeKind::acknowledgement);
      if (!may_fail || !run_.strikes(16)) in_flight.emplace(due_ms_, entry.section);
      if (may_fail && run_.strikes(8)) in_flight.emplace(due_ms_ + draw_ms(run_.chance, 600), entry.section);
    }
    return true;
  }

  std::multimap<std::int64_t, std::string> in_flight;  // by the time of arrival

 private:
  TimeRun& run_;
  std::int64_t due_ms_ = 0;
};

// Plays the coordinator, the network and the producers, and checks the outputs.
class TimeWorld {
 public:
  explicit TimeWorld(const TimeOptions& options);
  TimeOutcome run();

 private:
  struct Assignment {
    std::size_t stage = 0;
    engine::ShardKey key;
    std::uint64_t host = 0;  // 0 while the shard closes on `former`
    std::uint64_t former = 0;
    std::uint64_t decision = 0;
    bool has_opened = false;
  };

  void run_until(std::int64_t time_ms);
  void reset();
  void step();
  void produce();
  void inject_fault();
  void replace(std::unique_ptr<TimeHost>& host);
  void assign(Assignment& shard, std::uint64_t host);
  void inform(TimeHost& host);
  void check_recovery(Assignment& shard);
  void check_output(const SunkRecord& record);
  void settle();
  std::string unfinished();
  std::unique_ptr<TimeHost>& any_host() { return hosts_[run_.chance.below(hosts_.size())]; }
  TimeHost* find_host(std::uint64_t uid) const;
  engine::Shard* find_open(const Assignment& shard) const;

  TimeRun run_;
  hosts::SharedJournal journal_{hosts::Plan{}};
  std::multimap<std::int64_t, std::size_t> unwritten_;  // the indexes of inputs, by time
  std::set<std::string> missing_ = run_.plan.outputs;
  std::map<std::string, std::string> outputs_;  // by the id of the emit or dead letter
  std::int64_t progress_ms_ = 0;                // the time of the last new output
  std::vector<Assignment> shards_;
  std::uint64_t version_ = 0;  // of the assignments and members; also numbers decisions and hosts
  std::map<std::pair<std::uint64_t, std::uint64_t>, std::shared_ptr<LossyLink>>
      links_;                                           // by sender, receiver
  std::array<std::optional<MachineStates>, 3> stores_;  // of the machines on which `hosts_` run
  std::array<std::unique_ptr<TimeHost>, 3> hosts_;
};

TimeWorld::TimeWorld(const TimeOptions& options) : run_{options} {
  spdlog::set_level(options.traces ? spdlog::level::info : spdlog::level::off);
  run_.topics.on_sunk = std::bind_front(&TimeWorld::check_output, this);
  for (const Input& input : run_.plan.inputs) unwritten_.emplace(input.written_ms, unwritten_.size());
  if (run_.plan.has_kafka_log) journal_.kind = hosts::LogKind::kafka;
  journal_.record_bytes = 16 * 1024;
  journal_.partition_count = 0;
  for (std::size_t stage = 0; stage < stages.size(); ++stage) {
    journal_.kafka.first_partitions[stages[stage].name] = journal_.partition_count;
    journal_.partition_count += stages[stage].shard_count;
    for (ShardId shard{0}; shard.value < stages[stage].shard_count; ++shard.value)
      shards_.push_back({stage, {type_of(stage), shard}});
  }
  const LaneBug bug = run_.has(TimeBug::hides_stored_alarms)  ? LaneBug::hides_stored_alarms
                      : run_.has(TimeBug::keeps_fired_alarms) ? LaneBug::keeps_fired_alarms
                                                              : LaneBug::none;
  const auto fails = [this](std::uint64_t rarity) { return run_.strikes(200 * rarity); };
  for (auto& store : stores_) {
    if (run_.is_large()) store.emplace(MachineStates::Options{run_.chance.below(UINT32_MAX), fails, bug});
  }
  for (auto& host : hosts_) replace(host);
}

TimeOutcome TimeWorld::run() {
  if (run_.options.resets) reset();
  run_until(run_.faults_end_ms);
  for (const auto& host : hosts_) host->logs().heal();
  settle();
  for (auto& host : hosts_) replace(host);  // nothing may come back from the logs
  settle();
  for (const auto& store : stores_) run_.resumes.coverage.row_hits += store ? store->row_hits() : 0;
  return {run_.violation, run_.situations, run_.now_ms, run_.resumes.coverage};
}

void TimeWorld::run_until(std::int64_t time_ms) {
  while (run_.now_ms < time_ms && run_.violation.empty()) step();
}

void TimeWorld::reset() {
  run_until(run_.plan.growth_ms + draw_ms(run_.chance, 2'000));
  run_.faults_end_ms = run_.now_ms + 10'000;
  for (const Topic& topic : run_.plan.topics) run_.paused_sources.insert(topic.name);
  TimeReset steps(run_, shards_.size());
  while (!steps.has_ended() && run_.violation.empty()) {
    step();
    for (const Assignment& shard : shards_) {
      const engine::Shard* open = find_open(shard);
      if (open != nullptr && run_.chance.once_in(4))
        steps.visit(find_host(shard.host)->lane_of(*open), shard.key);
    }
    if (run_.now_ms > run_.faults_end_ms + stuck_after_ms)
      run_.breach("the reset is stuck: " + steps.obstacle());
  }
  missing_ = run_.plan.outputs;
  run_.paused_sources.clear();
  run_.faults_end_ms = run_.now_ms + 3'000;
}

void TimeWorld::step() {
  run_.now_ms += 1 + draw_ms(run_.chance, 12);
  produce();
  if (run_.strikes(run_.plan.steps_a_fault)) inject_fault();
  if (run_.chance.once_in(20)) journal_.land_a_stray(run_.chance);
  for (Assignment& shard : shards_) {
    if (!shard.has_opened) check_recovery(shard);
    if (shard.host != 0) continue;
    const TimeHost* former = find_host(shard.former);
    if (former == nullptr || !former->has(shard.key)) assign(shard, any_host()->uid());
  }
  for (const auto& host : hosts_) {
    inform(*host);
    host->step();
  }
  for (const auto& [ends, link] : links_) {
    while (!link->in_flight.empty() && link->in_flight.begin()->first <= run_.now_ms) {
      const auto arrived = link->in_flight.extract(link->in_flight.begin());
      if (TimeHost* to = find_host(ends.second)) to->receive(ends.first, arrived.mapped());
    }
  }
}

void TimeWorld::produce() {
  const bool is_down = run_.plan.is_broker_down(run_.now_ms);
  for (const auto& [key, log] : run_.topics.partitions()) {
    if (log.is_stalled ? !is_down && run_.chance.once_in(40) : is_down || run_.strikes(600))
      run_.topics.partition(key.first, key.second).is_stalled = !log.is_stalled;
  }
  while (!is_down && !unwritten_.empty() && unwritten_.begin()->first <= run_.now_ms) {
    const std::size_t index = unwritten_.extract(unwritten_.begin()).mapped();
    const Input& input = run_.plan.inputs[index];
    const std::string& topic = run_.plan.topics[input.topic].name;
    run_.trace("input {} is {}/{}/{}: key {}, timestamp {}, time {}, stashed until {}", index, topic,
               input.partition, input.offset, input.key, input.timestamp_ms, input.time_ms,
               input.stashed_until.value_or(index));
    MemoryTopics::PartitionLog& log = run_.topics.partition(topic, input.partition);
    log.fills_batches = run_.chance.once_in(8);
    log.records.push_back({std::to_string(input.key), std::to_string(index), input.timestamp_ms});
  }
}

void TimeWorld::inject_fault() {
  Assignment& shard = shards_[run_.chance.below(shards_.size())];
  std::unique_ptr<TimeHost>& host = any_host();
  const std::int64_t until_ms = run_.now_ms + draw_ms(run_.chance, 800);
  switch (run_.chance.below(8)) {
    case 0:
    case 1:
      return replace(host);
    case 2:
      return assign(shard, 0);
    case 3:
    case 4:
      if (TimeHost* owner = find_host(shard.host); owner != nullptr && owner != host.get()) {
        run_.situations.insert("replaced owner");
        owner->uninformed_until_ms = until_ms;
        if (run_.chance.once_in(2)) owner->logs_paused_until_ms = until_ms;  // so it is not fenced yet
      }
      return assign(shard, host->uid());
    case 5:
      host->paused_until_ms = until_ms;
      return;
    case 6:
      host->logs_paused_until_ms = until_ms;
      return;
    default:
      host->logs().fail_a_write();
  }
}

void TimeWorld::replace(std::unique_ptr<TimeHost>& host) {
  if (host) run_.trace("host {} dies", host->uid());
  for (Assignment& shard : shards_) {
    if (host && shard.host == host->uid()) assign(shard, 0);
  }
  host.reset();
  std::optional<MachineStates>& store = stores_[static_cast<std::size_t>(&host - hosts_.data())];
  if (store && run_.chance.once_in(4)) store->power_failure();
  host = std::make_unique<TimeHost>(run_, journal_, store ? &*store : nullptr, ++version_,
                                    [this](const engine::WatermarkReport& report) {
                                      for (const auto& each : hosts_) each->board().merge({&report, 1}, 0);
                                    });
}

void TimeWorld::assign(Assignment& shard, std::uint64_t host) {
  run_.trace("{} shard {} goes to host {}", stages[shard.stage].name, shard.key.second.value, host);
  shard = {shard.stage, shard.key, host, shard.host, ++version_};
}

void TimeWorld::inform(TimeHost& host) {
  if (host.version() == version_ || run_.now_ms < host.uninformed_until_ms) return;
  const auto homes = std::make_shared<engine::Homes>();
  homes->version = version_;
  for (const Assignment& shard : shards_)
    homes->types[shard.key.first].push_back({shard.host, shard.decision, shard.host != 0, ""});
  for (const auto& other : hosts_) {
    if (other.get() == &host) continue;
    std::shared_ptr<LossyLink>& link = links_[{host.uid(), other->uid()}];
    if (!link) link = std::make_shared<LossyLink>(run_);
    homes->members.push_back({other->uid(), std::to_string(other->uid()), true, link});
  }
  host.follow(homes);
}

void TimeWorld::check_recovery(Assignment& shard) {
  const engine::Shard* open = find_open(shard);
  if (open == nullptr) return;
  shard.has_opened = true;
  const journal::Watermarks& own = open->journal()->watermarks().logged();
  for (const auto& host : hosts_) {
    std::vector<journal::Watermarks> published = host->board().table()[shard.key.first];
    published.resize(stages[shard.stage].shard_count);
    const journal::Watermarks& known = published[shard.key.second.value];
    if (own.epoch > known.epoch) continue;
    if (own.epoch < known.epoch || own.partitions_ms < known.partitions_ms || own.input_ms < known.input_ms ||
        own.output_ms < known.output_ms)
      run_.breach("a recovery has lowered a published watermark");
    for (std::uint32_t key = 0; run_.options.expires && key < stages[shard.stage].key_count; ++key) {
      const engine::Row* row = open->journal()->rows().seek(std::to_string(key), {}, SHOAL_SEEK_AT_OR_AFTER);
      if (row != nullptr && row->expiry().time_ms < known.output_ms)
        run_.breach("an expired row has returned");
    }
  }
}

void TimeWorld::check_output(const SunkRecord& record) {
  const std::optional<engine::Letter> letter = engine::read_letter(record.whole);
  const std::string text =
      letter ? fmt::format("{} {}", letter->reason, std::stoull(record.value) % passed_input) : record.value;
  const auto [known, is_new] = outputs_.try_emplace(letter ? engine::text_of(letter->id) : record.id, text);
  run_.trace("output {}: {} {}", known->first, text, record.reason.value_or(""));
  if (!is_new && known->second == text) return;
  progress_ms_ = run_.now_ms;
  if (!is_new || missing_.erase(text) == 0)
    run_.breach((run_.plan.outputs.contains(text) ? "repeated output: " : "wrong output: ") + text);
}

void TimeWorld::settle() {
  progress_ms_ = run_.now_ms;
  while (run_.violation.empty()) {
    for (int steps = 0; steps < 30; ++steps) step();
    std::string left = unfinished();
    if (left.empty()) return;
    if (run_.now_ms - progress_ms_ < stuck_after_ms) continue;
    for (const auto& host : hosts_) left += host->text();
    run_.breach("stuck: " + left);
  }
}

std::string TimeWorld::unfinished() {
  if (!missing_.empty()) return "an output is missing: " + *missing_.begin();
  for (const Assignment& assignment : shards_) {
    engine::Shard* shard = find_open(assignment);
    if (shard == nullptr) return "a shard is not open";
    if (shard->entity_count() + shard->states().ledger().size() > 0) return "an entity is left";
    if (shard->tells().windows().size() > 0) return "a tell is left";
    if (shard->journal()->rows().size() > 0) return "a row is left";
    if (shard->journal()->reminders().size() > 0) return "an alarm is left";
  }
  return "";
}

TimeHost* TimeWorld::find_host(std::uint64_t uid) const {
  const auto found = std::ranges::find(hosts_, uid, &TimeHost::uid);
  return found == hosts_.end() ? nullptr : found->get();
}

engine::Shard* TimeWorld::find_open(const Assignment& shard) const {
  TimeHost* host = find_host(shard.host);
  return host == nullptr ? nullptr : host->find_open(shard.key, shard.decision);
}

}  // namespace

TimeOutcome run_time_world(const TimeOptions& options) { return TimeWorld(options).run(); }

}  // namespace shoal::sim::event_time
