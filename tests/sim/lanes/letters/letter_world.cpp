#include "tests/sim/lanes/letters/letter_world.hpp"

#include <fmt/core.h>

#include <algorithm>

namespace shoal::sim::letters {
namespace {

using engine::ns_per_ms;

std::uint32_t shard_of(shoal_bytes id, std::uint32_t shards) { return id.data[id.size - 1] % shards; }
LetterWorld& world_at(void* state) { return *static_cast<LetterWorld*>(state); }

shoal_message message_to(std::string_view id, std::string_view body) {
  return {sizeof(shoal_message), 0, to_bytes("book"), to_bytes(id), to_bytes("do"),
          SHOAL_CODEC_BYTES,     0, to_bytes(body),   null_bytes};
}

}  // namespace

shoal_entity_type LetterWorld::make_table(const char* name) {
  static constexpr shoal_message_type message{sizeof message, 0, "do", SHOAL_CODEC_BYTES, 0};
  shoal_entity_type table = notes_table(name, message);
  table.receive = [](void* state, void* slot, const shoal_turn* turn, std::uint32_t, shoal_bytes body) {
    return world_at(state).receive(notes_at(slot), turn, to_view(body));
  };
  table.on_reply = [](void* state, void* slot, const shoal_turn* turn, const shoal_reply* reply, auto) {
    return world_at(state).take_note(notes_at(slot), turn, to_view(reply->body));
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

LetterWorld::LetterWorld(const Options& options) : HostSuccession(options.seed), options_(options) {
  journal_.record_bytes_max = 16 * 1024;
  topics_.on_sunk = [this](const SunkRecord& record) {
    active_ns_ = now_ns_;
    if (is_dead_) return;
    if (auto letter = engine::read_letter(record.whole)) return topic_.push_back(std::move(*letter));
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
  engine::Lane::Options options;
  options.outputs = {{"out", {}}, {"letters", {}}};
  options.sinks = {"out"};
  if (!options_.retains_letters) options.dead_letter_routes.defaults[journal::type_number("book")] = 1;
  options.on_issue = [](const engine::PartitionEvent&) {};
  options.checkpoint_bytes = 2'048;
  // The largest letters then exceed the limit for a turn. With the other seeds, they are logged in fragments.
  if (options_.seed % 4 < 2) options.turn_limit.bytes_max = journal_.record_bytes_max;
  make_lane(std::move(options));
  open(book_, options_.seed % 2 == 1 ? engine::Durability::events : engine::Durability::state);
  open(relay_, engine::Durability::none);
}

// The relay reads its topic again while it is broken, which makes copies of its letters.
void LetterWorld::open(const shoal_entity_type& table, engine::Durability durability) {
  const bool is_durable = durability != engine::Durability::none;
  engine::TypePlan type;
  type.placement = std::make_shared<engine::Placement>(2, shard_of);
  type.type = std::make_shared<modules::EntityType>(nullptr, table, this);
  type.policy.durability = durability;
  type.policy.failure.backoff_min_ms = 1;
  type.policy.failure.backoff_max_ms = 5;
  types_[table.name] = {type.type, type.placement, is_durable, true};
  lane_->open_type(std::move(type));
  if (!is_durable && !is_broken) return;
  engine::SourcePlan source;
  source.source = engine::SourceIndex{is_durable ? 0U : 1U};
  source.type = journal::type_number(table.name);
  source.message = modules::message_number("do");
  source.commits = false;
  source.misplaced = config::MisplacedRecords::refuse;
  for (const std::int32_t partition : {0, 1}) {
    source.partitions.push_back({table.name, Partition{partition}, Offset{0}, engine::OutputIndex{1},
                                 std::make_shared<engine::PartitionCounters>()});
  }
  SHOAL_ASSERT(lane_->open_source(source).has_value());
}

void LetterWorld::inject_fault() {
  if (chance_.once_in(2)) return kill();
  if (chance_.once_in(2)) return restart();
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
    run_round();
  }
}

void LetterWorld::settle() {
  journal_.fails_next = false;
  active_ns_ = now_ns_;
  while (now_ns_ - active_ns_ < 5'000 * ns_per_ms) run_rounds(1);
}

std::string LetterWorld::notes_of(const std::string& id) {
  engine::Message message;
  message.type = journal::type_number("book");
  message.shard = ShardId{shard_of(to_bytes(id), 2)};
  message.id = id;
  message.message = modules::message_number("do");
  message.body = "";
  return ask(std::move(message));
}

std::vector<engine::Letter> LetterWorld::letters() const {
  std::vector<engine::Letter> all = topic_;
  for (const std::uint32_t number : {0U, 1U}) {
    const engine::Shard* shard = lane_->find_shard(journal::type_number("book"), ShardId{number});
    for (const auto& [id, retained] : shard->journal()->emits().retained_letters())
      all.push_back(engine::read_letter(retained.record).value());
  }
  std::ranges::stable_sort(all, {}, &engine::Letter::order);
  return all;
}

void LetterWorld::submit(engine::LetterAction action, std::vector<engine::Letter> letters,
                         std::optional<Outcomes>& outcomes) {
  outcomes.reset();
  engine::deliver_letters(
      {action, std::make_shared<const std::vector<engine::Letter>>(std::move(letters)), deadline(),
       [this](const std::string& type) -> Result<engine::Catalogue::Entry> {
         if (!types_.contains(type)) return error(ErrorCode::not_found, "no such type");
         return types_.at(type);
       },
       [this](const engine::Placement&, engine::Message& message) { return put(message); },
       [this, &outcomes](const std::vector<engine::LetterResult>& results) {
         outcomes.emplace();
         for (const engine::LetterResult& result : results)
           outcomes->push_back(is_dead_ ? engine::LetterOutcome::retry : result.outcome);
       }});
}

LetterWorld::Outcomes LetterWorld::apply(engine::LetterAction action, std::vector<engine::Letter> letters) {
  std::optional<Outcomes> outcomes;
  submit(action, std::move(letters), outcomes);
  while (!outcomes) run_rounds(1);
  return *outcomes;
}

}  // namespace shoal::sim::letters
