#include "tests/sim/lanes/forwarding/forward_world.hpp"

#include <fmt/core.h>

#include <algorithm>

#include "host/features/repair/lane/skip_run.hpp"

namespace shoal::sim::forwarding {
namespace {

using engine::ns_per_ms;

engine::TypeNumber book() { return journal::type_number("book"); }
std::uint32_t shard_of(shoal_bytes id, std::uint32_t shards) {
  return static_cast<std::uint32_t>(std::stoul(std::string(to_view(id))) % shards);
}
ForwardWorld& world_at(void* state) { return *static_cast<ForwardWorld*>(state); }

shoal_status tell(const shoal_turn* turn, std::string_view type, std::string_view note) {
  const shoal_message message{sizeof message,    0, to_bytes(type), to_bytes("1"), to_bytes("do"),
                              SHOAL_CODEC_BYTES, 0, to_bytes(note), null_bytes};
  return turn->effects->tell(turn, &message);
}

std::string show(const shoal_turn* turn) {
  shoal_emit emit{};
  emit.size = sizeof emit;
  emit.sink = emit.value = to_bytes("out");
  turn->effects->emit(turn, &emit);
  const shoal_record& record = *turn->record;
  shoal_header header{};
  record.header(&record, 0, &header);
  return fmt::format("{}/{}/{}@{}:{}", to_view(record.topic), record.partition, record.offset,
                     turn->event_time_ms, to_view(header.name));
}

void drop_tells(std::string& record) {
  if (record.empty()) return;
  journal::RecordDecoder decoder;
  journal::Record decoded = *decoder.decode(record).value();
  if (auto* states = std::get_if<journal::States>(&decoded.body)) states->effects.tells = {};
  std::string bytes(journal::encoded_bytes(decoded.body), '\0');
  journal::encode(decoded.header, decoded.body, bytes.data());
  journal::sum_up(bytes, bytes.size(), 0);
  record = std::move(bytes);
}

}  // namespace

shoal_entity_type ForwardWorld::make_table(const char* name) const {
  shoal_entity_type table = notes_table(name, message_);
  table.receive = [](void* state, void* slot, const shoal_turn* turn, std::uint32_t, shoal_bytes body) {
    return world_at(state).receive(notes_at(slot), turn, is_null(body) ? "null" : to_view(body));
  };
  return table;
}

shoal_status ForwardWorld::receive(std::string& notes, const shoal_turn* turn, std::string_view body) {
  if (turn->expects_reply != 0) {
    const shoal_reply reply{sizeof reply, SHOAL_STATUS_OK, SHOAL_CODEC_BYTES, 0, to_bytes(notes)};
    return turn->effects->reply(turn, &reply);
  }
  const std::string_view note = body.substr(0, body.find(' '));
  if ((is_flaky && chance_.once_in(6)) || (is_broken && note == "retry")) return SHOAL_STATUS_RETRY;
  const std::string id(to_view(turn->entity_id));
  if (is_broken && note == "stash" && !unstashed_.contains(id)) {
    ++stashes;
    return turn->effects->stash(turn);
  }
  active_ns_ = now_ns_;
  if (is_broken && note == "fail") return SHOAL_STATUS_FAILED;
  if (is_broken && note == "refuse") return turn->effects->dead_letter(turn, to_bytes("broken"));
  if (note == "unstash") {
    unstashed_.insert(id);
    return turn->effects->unstash(turn);
  }
  if (note == "huge") return take_note(notes, turn, std::string(journal_.record_bytes_max, 'x'));
  if (note == "show") return take_note(notes, turn, show(turn));
  if (note == "tell") tell(turn, "relay", "relay");
  return note == "tell" || note == "relay" ? tell(turn, "book", "told") : take_note(notes, turn, note);
}

shoal_status ForwardWorld::take_note(std::string& notes, const shoal_turn* turn,
                                     std::string_view note) const {
  const std::string noted = std::string(note) + ' ';
  if (options_.seed % 2 == 1) return turn->effects->persist(turn, 0, to_bytes(noted));
  notes += noted;
  return SHOAL_STATUS_OK;
}

ForwardWorld::ForwardWorld(const Options& options) : HostSuccession(options.seed), options_(options) {
  journal_.record_bytes_max = log_record_bytes;
  topics_.on_sunk = [this](const SunkRecord& record) {
    active_ns_ = now_ns_;
    if (auto letter = engine::read_letter(record.whole)) return letters.push_back(std::move(*letter));
    emitted.push_back(record.whole);
  };
  start_host();
}

ForwardWorld::~ForwardWorld() { end_host(); }

engine::Lane::Options ForwardWorld::lane_options() {
  engine::Lane::Options options;
  const std::string letter_topic = options_.seed % 2 == 1 ? "in.dead-letters" : "letters";
  options.outputs = {{"out", {}}};
  options.sinks = {"out"};
  if (has_letter_topic) {
    options.outputs.push_back({letter_topic, {}});
    options.sinks.add_dead_letters(letter_topic);
  }
  options.on_issue = [this](const engine::PartitionEvent& event) {
    if (event.kind == engine::PartitionEvent::Kind::blocked) issue = event.reason;
  };
  if (options_.traces_crashes) options.crashes = &crashes.emplace("host");
  options.progress_warning = std::chrono::seconds(2);
  options.checkpoint_bytes = 1'024;
  options.turn_limit.bytes_max = log_record_bytes;
  return options;
}

void ForwardWorld::start_host() {
  for (auto& [shard, log] : journal_.logs) {
    journal_.forget_before_last_end(shard);
    if (options_.bug == ForwardBug::position_without_tell) std::ranges::for_each(log.records, drop_tells);
  }
  message_.name = message_name;
  plans_ = {};
  recovered_.clear();
  make_lane(lane_options());
  for (const shoal_entity_type* table : {&relay_, &book_}) {
    engine::TypePlan type;
    type.placement = std::make_shared<engine::Placement>(book_shards, shard_of);
    type.type = std::make_shared<modules::EntityType>(nullptr, *table, this);
    type.policy.durability = options_.seed % 2 == 1 ? engine::Durability::events : engine::Durability::state;
    type.policy.joins_by_timestamp = options_.bug != ForwardBug::no_merge;
    type.policy.orders_topics_apart = options_.orders_topics_apart;
    type.policy.failure.backoff_min_ms = 1;
    type.policy.failure.backoff_max_ms = 5;
    type.policy.source_count = !has_source ? 0 : options_.other_partitions > 0 ? 2 : 1;
    book_entry_ = {type.type, type.placement, true, true};
    lane_->open_type(std::move(type));
  }
  run_rounds(chance_.below(30));  // the shards may open, and retransmit, before the source does
  if (!has_source) return;
  const engine::SourcePlan other = options_.other_partitions > 0
                                       ? outline(engine::SourceIndex{1}, options_.other_partitions)
                                       : engine::SourcePlan();
  grow(partition_count);
  if (!other.partitions.empty()) SHOAL_ASSERT(lane_->open_source(other).has_value());
}

// Returns the plan of the partitions that are new.
engine::SourcePlan ForwardWorld::outline(engine::SourceIndex index, std::int32_t count) {
  engine::SourcePlan source;
  source.source = index;
  source.name = index.value == 0 ? "in" : "other";
  source.type = book();
  source.message = modules::message_number(message_name);
  source.misplaced = config::MisplacedRecords::forward;
  source.waiting_bytes_max = options_.window_bytes;
  const auto output = has_letter_topic ? std::optional<engine::OutputIndex>(1) : std::nullopt;
  std::vector<engine::PartitionPlan>& plans = plans_.at(index.value);
  for (auto number = static_cast<std::int32_t>(plans.size()); number < count; ++number) {
    plans.push_back(
        {source.name, Partition{number}, Offset{0}, output, std::make_shared<engine::PartitionCounters>()});
    source.partitions.push_back(plans.back());
  }
  lane_->outline_source({.source = index,
                         .type = book(),
                         .name = source.name,
                         .partition_counts = {{source.name, static_cast<std::uint32_t>(count)}},
                         .partitions = std::make_shared<std::vector<engine::PartitionPlan>>(plans),
                         .expects_misplaced = options_.expects_misplaced,
                         .misplaced = config::MisplacedRecords::forward});
  return source;
}

void ForwardWorld::grow(std::int32_t count) {
  partition_count = count;
  SHOAL_ASSERT(lane_->open_source(outline(engine::SourceIndex{0}, count)).has_value());
}

std::function<void()> ForwardWorld::close(ShardId shard) {
  journal_.fails_next = false;
  std::optional<engine::ClosedShard> closed;
  lane_->close_shard(book(), shard, std::chrono::milliseconds(5),
                     [&closed](engine::ClosedShard result) { closed = std::move(result); });
  while (!closed) run_rounds(1);
  return [this, shard, sources = std::move(closed->sources)] {
    run_rounds(chance_.below(20));
    lane_->open_shard(book(), shard);
    run_rounds(chance_.below(20));
    for (const engine::SourcePlan& source : sources) SHOAL_ASSERT(lane_->open_source(source).has_value());
  };
}

void ForwardWorld::inject_fault() {
  if (chance_.once_in(2)) return kill();
  if (chance_.once_in(3)) return restart();
  if (chance_.once_in(2)) return close(ShardId{static_cast<std::uint32_t>(chance_.below(book_shards))})();
  journal_.fails_next = true;
}

void ForwardWorld::spoil_stream_times() {
  lane_->for_each_shard(book(), [this](const engine::Shard& shard) {
    if (!shard.is_open()) return;
    if (!recovered_.insert(shard.id()).second && options_.bug == ForwardBug::stream_time_forgotten) return;
    engine::TellWindows& windows = shard.tells().windows();
    for (const auto& [target, window] : windows.all())
      windows.window_of(window.type, window.shard, 0).newest_ms = engine::no_event_time;
  });
}

void ForwardWorld::spoil_frontiers() {
  for (const engine::FrontierBoard::Entry& entry : lane_->frontiers().entries_of(book())) {
    engine::Frontier frontier = *entry.frontier;
    if (options_.bug == ForwardBug::backlog_ignored) frontier.until_ms = engine::admits_all;
    if (options_.bug == ForwardBug::in_flight_ignored) frontier.sent.clear();
    lane_->frontiers().post({&frontier, 1}, entry.received_ns);
  }
}

// Random kills may convict a traced turn, which holds its type until the control thread gives a verdict.
void ForwardWorld::void_crashes() {
  const auto known = crashes->list();
  for (engine::Crash crash : known->all()) {
    if (std::exchange(crash.verdict, engine::CrashVerdict::rolled_back) == engine::CrashVerdict::pending)
      crashes->merge(crash);
  }
}

void ForwardWorld::run_rounds(std::uint64_t rounds) {
  for (; rounds > 0; --rounds) {
    now_ns_ += static_cast<std::int64_t>(1 + chance_.below(4'000)) * 1'000;
    run_round();
    if (crashes && crashes->version() > 0) void_crashes();
    if (options_.bug == ForwardBug::backlog_ignored || options_.bug == ForwardBug::in_flight_ignored)
      spoil_frontiers();
    if (options_.bug >= ForwardBug::gate_on_next_timestamp) spoil_stream_times();
  }
}

// A retransmission, or the claim of a log, may be backing off.
void ForwardWorld::settle() {
  journal_.fails_next = false;
  active_ns_ = now_ns_;
  while (now_ns_ - active_ns_ < (lane_->counters().waiting.tells > 0 ? 35'000 : 3'000) * ns_per_ms) {
    run_rounds(1);
    if (lane_->counters().shards_closed > 0) active_ns_ = now_ns_;
  }
}

engine::Message ForwardWorld::message_to(const std::string& id, const std::string& body) const {
  engine::Message message;
  message.type = book();
  message.shard = ShardId{shard_of(to_bytes(id), book_shards)};
  message.id = id;
  message.message = modules::message_number(message_name);
  message.body = body;
  return message;
}

void ForwardWorld::send(const std::string& id, const std::string& value) {
  engine::Message message = message_to(id, value);
  SHOAL_ASSERT(put(message));
  run_rounds(2);
}

std::string ForwardWorld::notes_of(const std::string& id) { return ask(message_to(id, "")); }

void ForwardWorld::replay_letters() {
  engine::deliver_letters(
      {engine::LetterAction::replay, std::make_shared<const std::vector<engine::Letter>>(letters), deadline(),
       [this](const std::string&) -> Result<engine::Catalogue::Entry> { return book_entry_; },
       [this](const engine::Placement&, engine::Message& message) { return put(message); },
       [](const std::vector<engine::LetterResult>&) {}});
  settle();
}

void ForwardWorld::skip_blockages() {
  for (const engine::Blockage& one : lane_->part<engine::SkipRun>().find(book(), engine::BlockageSearch::all))
    lane_->part<engine::SkipRun>().skip(book(), one.name, [](const auto&) {});
  settle();
}

}  // namespace shoal::sim::forwarding
