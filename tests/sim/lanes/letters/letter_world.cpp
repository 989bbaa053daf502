#include "tests/sim/lanes/letters/letter_world.hpp"

#include <fmt/core.h>
#include <spdlog/spdlog.h>

#include <algorithm>

namespace shoal::sim::letters {
namespace {

using lanes::ns_per_ms;

std::uint32_t shard_of(shoal_bytes id, std::uint32_t shards) { return id.data[id.size - 1] % shards; }
LetterWorld& world_at(void* state) { return *static_cast<LetterWorld*>(state); }
std::string& notes_at(void* slot) { return *static_cast<std::string*>(slot); }

shoal_message message_to(std::string_view id, std::string_view body) {
  return {sizeof(shoal_message), 0, to_bytes("book"), to_bytes(id), to_bytes("do"),
          SHOAL_CODEC_BYTES,     0, to_bytes(body),   null_bytes};
}

}  // namespace

shoal_entity_type LetterWorld::make_table(const char* name) {
  static constexpr shoal_message_type message{sizeof message, 0, "do", SHOAL_CODEC_BYTES, 0};
  static constexpr shoal_event_type event{sizeof event, 1, "noted", SHOAL_CODEC_BYTES, 0};
  shoal_entity_type table{};
  table.name = name;
  table.slot_size = sizeof(std::string);
  table.slot_alignment = alignof(std::string);
  table.state_version = table.message_count = table.event_count = 1;
  table.messages = &message;
  table.events = &event;
  table.construct = [](void*, void* slot, const shoal_turn*) -> shoal_status {
    new (slot) std::string;
    return SHOAL_STATUS_OK;
  };
  table.destroy = [](void*, void* slot) { std::destroy_at(&notes_at(slot)); };
  table.receive = [](void* state, void* slot, const shoal_turn* turn, std::uint32_t, shoal_bytes body) {
    return world_at(state).receive(notes_at(slot), turn, to_view(body));
  };
  table.on_reply = [](void* state, void* slot, const shoal_turn* turn, const shoal_reply* reply, auto) {
    return world_at(state).take_note(notes_at(slot), turn, to_view(reply->body));
  };
  table.apply = [](void*, void* slot, std::uint32_t, std::uint32_t, shoal_bytes note) -> shoal_status {
    notes_at(slot) += to_view(note);
    return SHOAL_STATUS_OK;
  };
  table.save = [](void*, const void* slot, const shoal_writer* to) {
    return to->write(to->state, to_bytes(*static_cast<const std::string*>(slot)));
  };
  table.load = [](void*, void* slot, std::uint32_t, const shoal_reader* from) {
    shoal_bytes state{};
    const shoal_status status = from->read(from->state, 1'000'000, &state);
    notes_at(slot) = to_view(state);
    return status;
  };
  return table;
}

shoal_status LetterWorld::receive(std::string& notes, const shoal_turn* turn, std::string_view body) {
  active_ns_ = now_ns_;
  if (turn->expects_reply != 0) {
    const shoal_reply reply{sizeof reply, SHOAL_STATUS_OK, SHOAL_CODEC_BYTES, 0,
                            to_bytes(body.empty() ? std::string_view(notes) : body)};
    return turn->effects->reply(turn, &reply);
  }
  shoal_message message = message_to("told1", body.substr(body.find(' ') + 1));
  if (body.starts_with("tell ")) return turn->effects->tell(turn, &message);
  message.timeout_ms = 3'600'000;
  const shoal_continuation continuation{};
  if (body.starts_with("ask ")) return turn->effects->ask(turn, &message, &continuation);
  return take_note(notes, turn, body.substr(0, body.find(' ')));
}

shoal_status LetterWorld::take_note(std::string& notes, const shoal_turn* turn, std::string_view note) {
  active_ns_ = now_ns_;
  if (is_flaky && chance_.once_in(4)) return SHOAL_STATUS_RETRY;
  if (is_broken && (turn->phase == SHOAL_PHASE_REPLY || chance_.once_in(2))) return SHOAL_STATUS_FAILED;
  // An event may push the record's position into a later log record than its letter.
  if (is_broken && chance_.once_in(2)) turn->effects->persist(turn, 0, to_bytes(""));
  if (is_broken) return turn->effects->dead_letter(turn, to_bytes("broken"));
  if (turn->record != nullptr && to_view(turn->record->topic) == "relay") {
    const shoal_message message = message_to(to_view(turn->entity_id), note);
    return turn->effects->tell(turn, &message);
  }
  const std::string noted = fmt::format("{}@{} ", note, turn->event_time_ms);
  if (options_.seed % 2 == 1) return turn->effects->persist(turn, 0, to_bytes(noted));
  notes += noted;
  return SHOAL_STATUS_OK;
}

LetterWorld::LetterWorld(const Options& options) : options_(options) {
  spdlog::set_level(spdlog::level::off);
  journal_.record_bytes_max = 16 * 1024;
  topics_.on_sunk = [this](const SunkRecord& record) {
    active_ns_ = now_ns_;
    if (is_dead_) return;
    if (auto letter = lanes::read_letter(record.whole)) return topic_.push_back(std::move(*letter));
    emitted.push_back(record.whole);
  };
  start_host();
}

LetterWorld::~LetterWorld() { end_host(); }

void LetterWorld::start_host() {
  for (auto& [shard, log] : journal_.logs) {
    journal_.forget_before_last_end(shard);
    for (std::string& record : log.records) plant_bug(record);
  }
  active_ns_ = now_ns_;
  is_dead_ = false;
  sender_.emplace(
      MemorySender::Options{&topics_, &chance_, false,
                            [this](std::span<const kafka::DeliveryReport> reports) { lane_->put(reports); }});
  lanes::Lane::Options options;
  options.outputs = {{"out", {}}, {"letters", {}}};
  options.sinks = {"out"};
  if (!options_.retains_letters) options.dead_letter_routes.defaults[journal::type_number("book")] = 1;
  options.producer = &*sender_;
  options.make_reader = [this](const lanes::SourcePlan&) -> Result<std::unique_ptr<kafka::PartitionReader>> {
    return std::unique_ptr<kafka::PartitionReader>(std::make_unique<MemoryReader>(topics_, chance_));
  };
  options.on_issue = [](const lanes::PartitionEvent&) {};
  options.host_number = ++process_;
  options.lease = std::chrono::milliseconds(5);
  options.checkpoint_bytes = 2'048;
  options.clock.context = this;
  options.clock.wall = options.clock.steady = [](void* state) { return world_at(state).now_ns_; };
  options.clock.wait = [](void* state, std::chrono::milliseconds) {
    LetterWorld& world = world_at(state);
    world.now_ns_ += (world.now_ns_ - world.active_ns_ < 10 * ns_per_ms ? 1 : 50) * ns_per_ms;
    world.sender_->go_on();
  };
  lane_ = std::make_unique<lanes::Lane>(std::move(options));
  lane_->use_log(std::make_unique<lanes::MemoryLog>(journal_, [] {}));
  lane_->connect({lane_.get()});
  open(book_, options_.seed % 2 == 1 ? lanes::Durability::events : lanes::Durability::state);
  open(relay_, lanes::Durability::none);
}

// The relay reads its topic again while it is broken, which makes copies of its letters.
void LetterWorld::open(const shoal_entity_type& table, lanes::Durability durability) {
  const bool is_durable = durability != lanes::Durability::none;
  lanes::TypePlan type;
  type.placement = std::make_shared<lanes::Placement>(2, shard_of);
  type.type = std::make_shared<modules::EntityType>(nullptr, table, this);
  type.policy.durability = durability;
  type.policy.failure.backoff_min_ms = 1;
  type.policy.failure.backoff_max_ms = 5;
  types_[table.name] = {type.type, type.placement, is_durable, true};
  lane_->open_type(std::move(type));
  if (!is_durable && !is_broken) return;
  lanes::SourcePlan source;
  source.source = lanes::SourceIndex{is_durable ? 0U : 1U};
  source.type = journal::type_number(table.name);
  source.message = modules::message_number("do");
  source.commits = false;
  source.misplaced = config::MisplacedRecords::refuse;
  for (const std::int32_t partition : {0, 1}) {
    source.partitions.push_back({table.name, Partition{partition}, Offset{0}, lanes::OutputIndex{1},
                                 std::make_shared<lanes::PartitionCounters>()});
  }
  SHOAL_ASSERT(lane_->open_source(source).has_value());
}

void LetterWorld::end_host() {
  journal_.fails_next = false;
  lane_->drain();
  while (lane_->run_once()) continue;
  lane_.reset();
}

// Each log keeps a random prefix of its uncommitted records.
void LetterWorld::kill() {
  Logs committed = journal_.logs;
  journal_.holds = true;
  run_rounds(chance_.below(4));
  Logs kept = journal_.logs;
  for (auto& [shard, log] : kept) {
    const std::size_t sure =
        std::max<std::size_t>(committed[shard].records.size(), log.epochs.back().first.value - 1);
    log.records.resize(sure + chance_.below(log.records.size() - sure + 1));
  }
  is_dead_ = true;
  journal_.holds = false;
  move(std::move(kept));
}

void LetterWorld::move(std::optional<Logs> backup) {
  end_host();
  if (backup) journal_.logs = std::move(*backup);
  start_host();
}

void LetterWorld::inject_fault() {
  if (chance_.once_in(2)) return kill();
  if (chance_.once_in(2)) return move();
  journal_.fails_next = true;
}

void LetterWorld::plant_bug(std::string& record) const {
  if (options_.bug == LetterBug::none || record.empty()) return;
  journal::RecordDecoder decoder;
  journal::Record decoded = *decoder.decode(record).value();
  std::span<const journal::LetterMark>* marks = nullptr;
  if (options_.bug == LetterBug::checkpoints_omit_settlements) {
    if (auto* part = std::get_if<journal::CheckpointPart>(&decoded.body)) marks = &part->letters;
  } else if (auto* turn = std::get_if<journal::TurnRecord>(&decoded.body)) {
    marks = &turn->effects.letters;
  }
  if (marks == nullptr) return;
  std::vector<journal::LetterMark> rest(marks->begin(), marks->end());
  std::erase_if(rest, [](const auto& mark) { return mark.event == journal::LetterEvent::settled; });
  *marks = rest;
  std::string bytes(journal::encoded_bytes(decoded.body), '\0');
  journal::encode(decoded.header, decoded.body, bytes.data());
  journal::sum_up(bytes, bytes.size(), 0);
  record = std::move(bytes);
}

void LetterWorld::produce(const std::string& topic, std::int32_t partition, const SourceRecord& record) {
  topics_.partition(topic, partition).records.push_back(record);
}

void LetterWorld::run_rounds(std::uint64_t rounds) {
  for (; rounds > 0; --rounds) {
    now_ns_ += static_cast<std::int64_t>(1 + chance_.below(400)) * 1'000;
    lane_->run_once();
  }
}

void LetterWorld::settle() {
  journal_.fails_next = false;
  active_ns_ = now_ns_;
  while (now_ns_ - active_ns_ < 5'000 * ns_per_ms) run_rounds(1);
}

bool LetterWorld::put(lanes::Message& message) {
  auto batch = std::make_unique<lanes::MessageBatch>();
  add(*batch, message);
  return lane_->put(batch);
}

lanes::Clock::time_point LetterWorld::deadline() const {
  return lanes::Clock::time_point(std::chrono::nanoseconds(now_ns_ + 10'000 * ns_per_ms));
}

std::string LetterWorld::notes_of(const std::string& id) {
  std::optional<std::string> answer;
  lanes::Message message;
  message.type = journal::type_number("book");
  message.shard = ShardId{shard_of(to_bytes(id), 2)};
  message.id = id;
  message.message = modules::message_number("do");
  message.body = "";
  message.deadline = deadline();
  message.on_reply = [&](Result<lanes::Reply> reply) {
    answer = reply ? reply.value().body : reply.error().message;
  };
  SHOAL_ASSERT(put(message));
  while (!answer) run_rounds(1);
  return *answer;
}

std::vector<lanes::Letter> LetterWorld::letters() const {
  std::vector<lanes::Letter> all = topic_;
  for (const std::uint32_t number : {0U, 1U}) {
    const lanes::Shard* shard = lane_->find_shard(journal::type_number("book"), ShardId{number});
    for (const auto& [id, retained] : shard->journal()->emits().retained_letters())
      all.push_back(lanes::read_letter(retained.record).value());
  }
  std::ranges::stable_sort(all, {}, &lanes::Letter::order);
  return all;
}

void LetterWorld::submit(lanes::LetterAction action, std::vector<lanes::Letter> letters,
                         std::optional<Outcomes>& outcomes) {
  outcomes.reset();
  lanes::deliver_letters({action, std::make_shared<const std::vector<lanes::Letter>>(std::move(letters)),
                          deadline(),
                          [this](const std::string& type) -> Result<lanes::Catalogue::Entry> {
                            if (!types_.contains(type)) return error(ErrorCode::not_found, "no such type");
                            return types_.at(type);
                          },
                          [this](const lanes::Placement&, lanes::Message& message) { return put(message); },
                          [this, &outcomes](const std::vector<lanes::LetterResult>& results) {
                            outcomes.emplace();
                            for (const lanes::LetterResult& result : results)
                              outcomes->push_back(is_dead_ ? lanes::LetterOutcome::retry : result.outcome);
                          }});
}

LetterWorld::Outcomes LetterWorld::apply(lanes::LetterAction action, std::vector<lanes::Letter> letters) {
  std::optional<Outcomes> outcomes;
  submit(action, std::move(letters), outcomes);
  while (!outcomes) run_rounds(1);
  return *outcomes;
}

}  // namespace shoal::sim::letters
