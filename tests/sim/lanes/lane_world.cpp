#include "tests/sim/lanes/lane_world.hpp"

#include <algorithm>
#include <array>
#include <functional>
#include <utility>

#include "tests/sim/lanes/lane_host.hpp"

namespace shoal::sim {

namespace {

constexpr std::int64_t us = 1'000;
constexpr std::uint64_t waiting_max = 24;
constexpr std::uint64_t told_from = 1'000'000;  // numbers that entities tell each other
constexpr std::uint64_t reminded_from = 2 * told_from;
constexpr std::string_view refused = "refused_by_turn: ";

std::string entity_of(std::uint32_t type, const std::string& id) {
  return std::string(lane_types[type]) + "/" + id;
}

}  // namespace

LaneWorld::LaneWorld(const LanePlan& plan, const LaneTypes& types, Chance& chance, std::uint64_t seed)
    : plan_(plan), types_(types), chance_(chance), ids_(seed), disk_(std::make_unique<MemoryDisk>()) {
  disk_->set_hook([this](const DiskCall& call) { return called(call); });
  topics_.on_sunk = [this](const SunkRecord& record) {
    note(record.id);
    trace(0, "the sink has " + record.id + ": " + record.value.substr(0, 2'000));
    if (pipelines_) return pipelines_->oracle().sunk(record);
    if (record.reason) return oracle_.refused(record);
    oracle_.sunk(record);
  };
  if (plan.has_refusals && !plan.is_exactly_once) oracle_.let_emits_overtake();
  if (plan.loses_markers) transactions_.lose_markers();
  if (plan.has_junk) oracle_.expect_all_tells();
  if (plan.has_skips) begin_skips();
  if (plan.has_pipelines) begin_pipelines();
  if (plan.replaces_module) replacements_.emplace(types, chance, plan.build_bug);
}

LaneWorld::~LaneWorld() {
  kill_all();
  kill_standbys();
}

void LaneWorld::trace(std::uint32_t host, const std::string& what) const {
  if (plan_.trace != nullptr) *plan_.trace << now_ns_ / us << " " << host << " " << what << "\n";
}

void LaneWorld::note(std::string_view text) {
  for (const char letter : text) note(static_cast<std::uint64_t>(letter));
}

std::vector<LaneWorld::Host*> LaneWorld::hosts() const {
  std::vector<Host*> all;
  for (const auto& host : hosts_) all.push_back(host.get());
  return all;
}

std::vector<LaneWorld::Host*> LaneWorld::hosts_and_standbys() const {
  std::vector<Host*> all = hosts();
  for (const auto& host : standbys_) all.push_back(host.get());
  return all;
}

// The log side of a host is stopped where others can see what it does next, and now and then where it reads.
Fault LaneWorld::called(const DiskCall& call) {
  if (running_ == nullptr || running_->is_dead()) return Fault::none;
  note(call.process);
  note(static_cast<std::uint64_t>(call.call));
  note(call.path);
  if (changes(call.call) || call.call == Call::exists || chance_.once_in(4)) running_->stop_log();
  // Who takes over has some shards for a while, and others not yet.
  if (plan_.bug == LaneBug::tells_before_counting && call.call == Call::create && !is_quiet_ &&
      running_ != nullptr && chance_.once_in(2)) {
    running_->pause(Host::Pause::log, now_ns_ + draw_pause_ns());
  }
  if (!plan_.has_disk_errors || is_quiet_ || running_ == nullptr || !chance_.once_in(500)) return Fault::none;
  is_disk_sound_ = false;
  trace(call.process, "the disk fails: " + call.path);
  return chance_.once_in(2) ? Fault::input_output : Fault::disk_full;
}

// Mostly it is a moment, now and then as long as a part of a lease.
void LaneWorld::pass_time() {
  const std::uint64_t kind = chance_.below(40);
  const std::uint64_t most = kind < 30 ? 50 : kind < 38 ? 1'000 : 20'000;
  now_ns_ += static_cast<std::int64_t>(1 + chance_.below(most)) * us;
}

std::int64_t LaneWorld::draw_pause_ns() {
  const std::uint64_t lease_us = static_cast<std::uint64_t>(plan_.lease_ms) * 1'000;
  return static_cast<std::int64_t>(chance_.below(chance_.once_in(3) ? 4 * lease_us : lease_us / 8)) * us;
}

void LaneWorld::resume(Host& host, bool is_lane) {
  note(host.number() * 2 + (is_lane ? 1 : 0));
  if (is_lane) return host.run_lane();
  running_ = &host;
  host.run_log();
  running_ = nullptr;
}

void LaneWorld::run_somebody() {
  std::vector<std::pair<Host*, bool>> able;
  for (Host* host : hosts_and_standbys()) {
    if (host->has_lane() && !host->is_lane_paused()) able.emplace_back(host, true);
    if (host->has_log() && !host->is_log_paused()) able.emplace_back(host, false);
  }
  if (able.empty()) return;
  const auto [host, is_lane] = able[chance_.below(able.size())];
  for (std::uint64_t more = 1 + chance_.below(8); more > 0; --more) {
    if (is_lane ? !host->has_lane() || host->is_lane_paused() : !host->has_log()) return;
    resume(*host, is_lane);
  }
}

void LaneWorld::step() {
  pass_time();
  run_somebody();
  if (chance_.once_in(4) && !hosts_.empty()) hosts_[chance_.below(hosts_.size())]->sender().go_on();
  step_transactions();
  if (pipelines_) {
    step_pipelines();
  } else {
    if (!plan_.only_tells && chance_.once_in(6)) ask_somebody();
    if (chance_.once_in(16) && records_ < plan_.records_max) add_record();
  }
  if (plan_.has_erasures) step_erasures();
  if (replacements_) step_replacements();
  if (plan_.standbys > 0) step_standbys();
  meddle();
  remove_ended();
}

void LaneWorld::step_transactions() {
  if (!plan_.is_exactly_once) return;
  transactions_.go_on();
  for (const auto& host : hosts_) {
    if (is_quiet_ || chance_.once_in(4)) host->run_transactions();
  }
}

void LaneWorld::meddle() {
  if (plan_.has_skips) step_skips();
  if (hosts_.size() < plan_.hosts && next_host_ <= plan_.starts_max &&
      chance_.once_in(hosts_.empty() ? 8 : 120 * plan_.calm))
    return start_host();
  if (hosts_.empty()) return;
  Host& host = *hosts_[chance_.below(hosts_.size())];
  if (chance_.once_in(120 * plan_.calm)) {
    const auto kinds = plan_.has_frozen_clocks ? 4U : 3U;
    const std::int64_t until_ns = now_ns_ + draw_pause_ns();
    return host.pause(static_cast<Host::Pause>(chance_.below(kinds)), until_ns);
  }
  if (chance_.once_in(plan_.steps_a_drain * plan_.calm) && !host.is_draining() && host.has_lane())
    return host.drain();
  if (plan_.closes_shards && chance_.once_in(40) && host.has_lane()) {
    const auto shard = static_cast<std::uint32_t>(chance_.below(lane_shards));
    return host.close_or_open(static_cast<std::uint32_t>(chance_.below(types_.size())), shard);
  }
  if (plan_.has_crashes && chance_.once_in(250 * plan_.calm)) return host.kill();
  if (plan_.has_power_failures && chance_.once_in(700 * plan_.calm)) return power_failure();
  if (plan_.remakes_topics && chance_.once_in(500)) recreate_topic();
  if (plan_.has_refusals && chance_.once_in(200)) topics_.refuses = !topics_.refuses;
}

void LaneWorld::step_standbys() {
  std::erase_if(standbys_, [this](const auto& host) {
    if (host->has_ended()) disk_->kill(host->number());
    return host->has_ended();
  });
  if (standbys_.size() < plan_.standbys) {
    if (!chance_.once_in(20)) return;
    standbys_.push_back(make_host());
    return standbys_.back()->stand_by();
  }
  Host& host = *standbys_[chance_.below(standbys_.size())];
  if (chance_.once_in(300))
    return host.pause(static_cast<Host::Pause>(chance_.below(3)), now_ns_ + 2 * draw_pause_ns());
  if (chance_.once_in(1'500) && host.has_lane()) return host.drain();
  if (plan_.has_crashes && chance_.once_in(1'000)) host.kill();
}

std::unique_ptr<LaneWorld::Host> LaneWorld::make_host() {
  trace(next_host_, "starts");
  std::size_t directory = 0;
  const auto is_taken = [&](const Host* host) { return host->directory() == directory; };
  while (std::ranges::any_of(hosts_and_standbys(), is_taken)) ++directory;
  if (directory == stores_.size()) {
    const auto fails = [this](std::uint64_t rarity) {
      return (plan_.has_disk_errors || plan_.has_store_errors) && !is_quiet_ && chance_.once_in(40 * rarity);
    };
    stores_.push_back(std::make_unique<MachineStates>(MachineStates::Options{hash_, fails, plan_.bug}));
  }
  // The best chance for a stale read: the former owner is suspended for as long as the takeover lasts.
  if (plan_.has_frozen_clocks && !is_quiet_ && !hosts_.empty() && chance_.once_in(2))
    hosts_.back()->pause(Host::Pause::clock_too, now_ns_ + 6 * plan_.lease_ms * 1'000 * us);
  return std::make_unique<Host>(*this, next_host_++, directory);
}

void LaneWorld::start_host() {
  if (hosts_.empty()) skipped_earlier_ = skipped_;
  const auto standby = std::ranges::find_if(standbys_, [this](const auto& host) {
    // A log that has met a disk error accepts no writes.
    return host->has_lane() && !host->is_draining() && (is_disk_sound_ || !is_quiet_);
  });
  if (standby == standbys_.end()) return hosts_.push_back(make_host());
  hosts_.push_back(std::move(*standby));
  standbys_.erase(standby);
  hosts_.back()->take_shards();
}

void LaneWorld::remove_ended() {
  std::erase_if(hosts_, [this](const auto& host) {
    if (host->has_ended()) {
      host->sender().flush();
      if (pipelines_ && host->has_closing_letters()) pipelines_->oracle().host_abandoned_asks();
      trace(host->number(), "has ended");
      disk_->kill(host->number());
    }
    return host->has_ended();
  });
}

void LaneWorld::kill_all() {
  for (const auto& host : hosts_) host->kill();
  hosts_.clear();
}

void LaneWorld::kill_standbys() {
  for (const auto& host : standbys_) host->kill();
  standbys_.clear();
}

void LaneWorld::power_failure() {
  trace(0, "the power fails");
  kill_all();
  kill_standbys();
  auto left = std::make_unique<MemoryDisk>(disk_->after_power_failure(
      MemoryDisk::Unsynced::is_drawn, [this](std::uint64_t below) { return chance_.below(below); }));
  disk_ = std::move(left);
  for (const auto& store : stores_) store->power_failure();
  disk_->set_hook([this](const DiskCall& call) { return called(call); });
}

// Nobody reads it meanwhile. It is as long as any before it was, or shorter, and grows.
void LaneWorld::recreate_topic() {
  kill_all();
  const auto type = static_cast<std::uint32_t>(chance_.below(lane_types.size()));
  const auto shard = static_cast<std::uint32_t>(chance_.below(lane_shards));
  const MemoryTopics::PartitionKey key{topic_of(type), static_cast<std::int32_t>(shard)};
  trace(0, "topic " + key.first + "/" + std::to_string(shard) + " is recreated");
  std::size_t& longest = longest_[key];
  longest = std::max(longest, topics_.partition(key.first, key.second).records.size());
  topics_.recreate(key.first, key.second);
  oracle_.topic_recreated(key);
  const std::size_t records = longest > 0 && chance_.once_in(2) ? chance_.below(longest) : longest;
  for (std::size_t i = 0; i < records; ++i) add_record(type, draw_id_of(shard));
}

std::string LaneWorld::draw_id_of(std::uint32_t shard) {
  std::string id;
  do {
    id = lane_ids[chance_.below(lane_ids.size())];
  } while (shard_of_id(id) != shard);
  return id;
}

// What an entity is told: to note the number, and perhaps more.
std::string LaneWorld::draw_commands(LaneOracle::Note& note, std::uint64_t number) {
  std::string commands = "note " + std::to_string(number);
  if (!plan_.only_tells && chance_.once_in(3)) {
    note.is_emitted = true;
    commands += plan_.is_exactly_once ? ";emit;emit" : ";emit";
  }
  if (plan_.only_tells || chance_.once_in(6)) {
    const auto type = static_cast<std::uint32_t>(chance_.below(lane_types.size()));
    const std::string id = lane_ids[chance_.below(lane_ids.size())];
    const std::uint64_t told = told_from + number;
    const std::string receiver = entity_of(type, id);
    commands += plan_.has_retried_turns ? ";send " + receiver + " flaky" : "";
    commands += ";tell " + receiver + " " + std::to_string(told);
    LaneOracle::Note told_note;
    told_note.entity = entity_of(type, id);
    told_note.told_by = number;
    oracle_.will_note(told, std::move(told_note));
  }
  if (plan_.is_large && chance_.once_in(4)) {
    commands += ";remind " + std::to_string(reminded_from + number);
    oracle_.will_note(reminded_from + number,
                      {.entity = note.entity, .is_reminder = true, .told_by = number});
  }
  if (!plan_.has_retried_turns || chance_.once_in(2)) return commands;
  if (plan_.bug == LaneBug::overtakes_retries) return "overtaken;" + commands;
  return chance_.once_in(2) ? "flaky;" + commands : commands + ";flaky";
}

void LaneWorld::ask_somebody() {
  std::vector<Host*> able = hosts();
  std::erase_if(able, [](const Host* host) { return !host->has_lane(); });
  if (able.empty() || waiting_ >= waiting_max) return;
  Host& host = chance_.once_in(2) ? *able.back() : *able[chance_.below(able.size())];
  const auto type = static_cast<std::uint32_t>(chance_.below(lane_types.size()));
  const std::string id = lane_ids[chance_.below(lane_ids.size())];
  // Who was overtaken learns of it when it writes.
  const bool only_reads = &host == able.back() ? chance_.once_in(2) : !chance_.once_in(6);
  if (only_reads) return ask(host, type, id, std::nullopt, chance_.once_in(3) ? "refuse" : "");
  const std::uint64_t number = next_number_++;
  LaneOracle::Note note;
  note.entity = entity_of(type, id);
  std::string commands = draw_commands(note, number);
  if (chance_.once_in(12)) commands += plan_.has_last_words ? ";bye" : ";stop";
  if (plan_.has_failing_turns && chance_.once_in(8)) {
    note.fails = true;
    commands += ";fail";
  }
  oracle_.will_note(number, std::move(note));
  ask(host, type, id, number, commands);
}

void LaneWorld::ask(Host& host, std::uint32_t type, const std::string& id,
                    std::optional<std::uint64_t> number, const std::string& commands) {
  const LaneOracle::Question question = oracle_.ask(entity_of(type, id), number);
  trace(host.number(), "is asked: " + entity_of(type, id) + " " + commands);
  ++waiting_;
  const bool is_put =
      host.ask(type, id, commands, [this, question, from = &host](Result<engine::Reply> reply) {
        --waiting_;
        if (from->is_dead()) return;
        const std::string text = reply ? reply.value().body : reply.error().message;
        note(text);
        trace(from->number(), "answers " + question.entity + ": " + text);
        const bool is_refused = text.starts_with(refused);
        if (reply || is_refused) oracle_.answered(question, text.substr(is_refused ? refused.size() : 0));
      });
  if (!is_put) --waiting_;
}

void LaneWorld::add_record() {
  const auto type = static_cast<std::uint32_t>(chance_.below(lane_types.size()));
  const std::string id = lane_ids[chance_.below(lane_ids.size())];
  if (plan_.has_early_records && chance_.once_in(3)) add_early_record(type, id);
  if (plan_.has_junk && chance_.once_in(4)) add_junk(type, shard_of_id(id));
  add_record(type, id);
}

// Adds a run of records that fail, or one record that sends a run of tells that fail. Each must become a dead
// letter.
void LaneWorld::add_junk(std::uint32_t type, std::uint32_t shard) {
  const bool are_tells = chance_.once_in(3);
  const std::uint32_t other_shard = (shard + 1) % lane_shards;
  std::string tells;
  for (std::uint64_t left = 2 + chance_.below(5); left > 0; --left) {
    const std::string id = draw_id_of(are_tells ? other_shard : shard);
    const std::uint64_t number = next_number_++;
    oracle_.will_note(number, {.entity = entity_of(type, id), .fails = true, .is_refused = true});
    const std::string commands = "fail refuse " + std::to_string(number);
    if (are_tells) {
      tells += "send " + entity_of(type, id) + " " + commands + ";";
    } else {
      append_record(type, id, commands);
    }
  }
  if (are_tells) append_record(type, draw_id_of(shard), tells);
}

// It has its turn before the next record's. Once more after that it would note a number, which nobody may
// see.
void LaneWorld::add_early_record(std::uint32_t type, const std::string& id) {
  const std::uint64_t number = next_number_++;
  LaneOracle::Note note;
  note.entity = entity_of(type, id);
  note.fails = true;
  oracle_.will_note(number, std::move(note));
  const std::string verb = chance_.once_in(2) ? "need " : "when ";
  append_record(type, id, verb + std::to_string(next_number_) + " " + std::to_string(number));
}

void LaneWorld::add_record(std::uint32_t type, const std::string& id) {
  const MemoryTopics::PartitionKey key{topic_of(type), static_cast<std::int32_t>(shard_of_id(id))};
  const std::uint64_t number = next_number_++;
  LaneOracle::Note note;
  note.entity = entity_of(type, id);
  note.record = {key, oracle_.generation_of(key)};
  std::string commands;
  if (plan_.has_late_records && chance_.once_in(6)) {
    LaneOracle::Note late = note;
    late.is_late = true;
    commands = "later " + std::to_string(number) + " " + std::to_string(next_number_);
    oracle_.will_note(next_number_++, std::move(late));
  } else {
    commands = draw_commands(note, number);
    if (plan_.has_dead_letters && chance_.once_in(3)) refuse(note, commands, number);
  }
  oracle_.will_note(number, std::move(note));
  append_record(type, id, commands);
}

// The record's turn refuses it: after what it was told, or without anything that the entity would keep.
void LaneWorld::refuse(LaneOracle::Note& note, std::string& commands, std::uint64_t number) {
  if (chance_.once_in(2)) {
    const std::string entity = note.entity;
    note = {};
    note.entity = entity;
    note.fails = true;
    commands.clear();
  }
  if (chance_.once_in(4)) commands += ";bye";
  note.is_refused = true;
  commands += ";refuse " + std::to_string(number);
}

void LaneWorld::append_record(std::uint32_t type, const std::string& id, const std::string& commands) {
  const auto partition = static_cast<std::int32_t>(shard_of_id(id));
  auto& log = topics_.partition(topic_of(type), partition).records;
  trace(0, "topic " + topic_of(type) + "/" + std::to_string(partition) + " at " + std::to_string(log.size()) +
               ": " + id + " " + commands);
  log.push_back({id, commands, now_ns_ / (1'000 * us)});
  ++records_;
}

LaneRun LaneWorld::run() {
  start_host();
  for (std::uint64_t i = 0; i < plan_.steps && oracle_.breaches().empty(); ++i) step();
  if (oracle_.breaches().empty()) end_in_quiet();
  kill_all();
  const std::uint64_t answers = pipelines_ ? pipelines_->answers() : oracle_.answers();
  for (const auto& store : stores_) resumes_.coverage.row_hits += store->row_hits();
  return {oracle_.breaches(),
          hash_,
          answers,
          oracle_.emits(),
          records_,
          next_host_ - 1,
          was_blocked_,
          replacements_ ? replacements_->ended() : 0,
          erasures_.erased_notes(),
          read_ahead_.continued,
          skips_,
          stalls_,
          type_counters_->breaker_trips,
          fragmented_.torn,
          resumes_.coverage,
          transactions_.lost()};
}

}  // namespace shoal::sim
