#include "host/features/rehearsal/entity_run.hpp"

#include <algorithm>
#include <new>
#include <utility>

#include "host/api/body_codec.hpp"
#include "host/api/json_codec.hpp"
#include "host/api/json_text.hpp"
#include "host/engine/entities/blocking/blocking_turn.hpp"
#include "host/engine/messages/lane_clock.hpp"
#include "host/engine/turns/last_turn.hpp"
#include "host/engine/turns/stored_record.hpp"
#include "host/modules/bounded_writer.hpp"
#include "journal/fragments.hpp"

namespace shoal::rehearsal {

namespace {

using engine::DeadLetterReason;

Encoded as_text(std::string_view text) { return {std::string(text)}; }
Encoded as_json(auto value) { return {fmt::format("{}", value), SHOAL_CODEC_JSON}; }
Encoded as_body(shoal_bytes bytes, shoal_codec codec = unknown_codec) {
  return is_null(bytes) ? as_json("null") : Encoded{std::string(to_view(bytes)), codec};
}

std::optional<Encoded> describe_row(const modules::EntityType& type, std::string_view key,
                                    std::string_view value) {
  const modules::BoundedWriter json(engine::description_bytes_max);
  if (!type.behaviour.describes_rows() ||
      type.behaviour.describe_row({to_bytes(key), to_bytes(value)}, json.abi()) != SHOAL_STATUS_OK)
    return std::nullopt;
  return as_json(json.text());
}

// Returns an empty string if the type reads the row, or cannot tell.
std::string why_unreadable(const modules::EntityType& type, std::string_view key, std::string_view value) {
  if (!type.behaviour.describes_rows()) return "";
  const std::optional<Encoded> json = describe_row(type, key, value);
  if (!json) return "its `describe_row` has failed";
  const auto members = management::json_members(json->bytes);
  if (!members) return members.error().message;
  const auto found = std::ranges::find(members.value(), "error", &management::JsonMember::name);
  return found == members.value().end() ? "" : std::string(found->value);
}

Effect row_effect(const modules::EntityType& type, std::string_view key, std::string_view value) {
  if (std::optional<Encoded> json = describe_row(type, key, value)) return {{"", std::move(*json)}};
  return {{"stored_key", as_text(key)}, {"stored_value", as_body(to_bytes(value))}};
}

void observe_changes(const engine::EntityChanges& changes, Observation& seen) {
  for (const engine::TimerChange& timer : changes.timers) {
    seen["timer"].push_back({{"name", as_text(timer.name)},
                             {"cancelled", as_json(timer.cancels)},
                             {"delay_ms", as_json(timer.delay.count())},
                             {"interval_ms", as_json(timer.interval.count())},
                             {"continuation", as_json(timer.continuation_id)},
                             {"payload", {timer.payload, unknown_codec}}});
  }
  if (changes.receive_timeout)
    seen["receive_timeout_ms"].push_back({{"", as_json(changes.receive_timeout->count())}});
  for (const auto& [name, is_requested] :
       {std::pair{"stash", changes.stash},
        {"unstash", changes.unstash},
        {"erase", changes.erase},
        {"stop", changes.stop_reason == SHOAL_STOP_REASON_STOPPED},
        {"passivate", changes.stop_reason == SHOAL_STOP_REASON_PASSIVATED}}) {
    if (is_requested) seen[name].push_back({{"", as_json(true)}});
  }
}

// Nothing is delivered, so it matters only which ids a partitioner accepts.
std::shared_ptr<engine::Placement> placement_of(const SampledType& type) {
  auto placement = engine::Placement::of(type.shards, type.partitioner);
  return (placement ? std::move(placement) : engine::Placement::of(type.shards, "murmur2")).value();
}

}  // namespace

Version::Version(const Sample& of, modules::Registry::Types loaded) : sample(of), types(std::move(loaded)) {
  for (const auto& type : types) {
    const auto known = std::ranges::find(sample.types, type->name, &SampledType::name);
    const SampledType settings = known == sample.types.end() ? SampledType{type->name} : *known;
    catalogue.add({type, placement_of(settings), settings.is_durable, true});
  }
  for (const SampledType& type : sample.types) {
    if (find(type.name) != nullptr) continue;
    std::vector<modules::MessageType> messages;
    for (const auto& [name, codec] : type.codecs) messages.push_back({name, codec});
    catalogue.add(
        {std::make_shared<modules::KnownType>(type.name, messages), placement_of(type), type.is_durable});
  }
  std::vector<engine::OutputIndex> outputs;
  for (const std::string& sink : sample.sinks) outputs.push_back(sinks.add(sink));
  sinks.set_sinks(std::move(outputs));
  for (const auto& [name, entries] : sample.replicas) {
    engine::Replica& replica = replicas.emplace_back(engine::Replica{name, {}});
    for (const SampledType& type : sample.types) {
      if (std::ranges::count(type.reads, name) > 0)
        replica.readers.push_back(catalogue.find(type.name)->type->number);
    }
    std::vector<engine::ReplicaTable::Update> updates;
    for (const auto& [id, json] : entries)
      updates.push_back({std::make_shared<const engine::ReplicaEntry>(id, json, ShardId{})});
    replica.table = replica.table.with(std::move(updates));
  }
}

const modules::EntityType* Version::find(const std::string& type) const {
  const auto found = std::ranges::find_if(types, [&](const auto& one) { return one->name == type; });
  return found == types.end() ? nullptr : found->get();
}

EntityRun::EntityRun(const Version& version, const SampledEntity& entity)
    : version_(version),
      entity_(entity),
      type_(*version.find(entity.type)),
      settings_(*std::ranges::find(version.sample.types, entity.type, &SampledType::name)),
      slot_(
          ::operator new(type_.behaviour.slot_bytes(), std::align_val_t{type_.behaviour.slot_alignment()})) {}

EntityRun::~EntityRun() {
  destroy();
  ::operator delete(slot_, std::align_val_t{type_.behaviour.slot_alignment()});
}

void EntityRun::destroy() {
  if (std::exchange(is_active_, false)) type_.behaviour.destroy(slot_);
}

// The clock advances by 1 ms per turn.
void EntityRun::begin(std::size_t number, const shoal_record* record, std::int64_t alarm_ms) {
  outputs_ = {};
  outputs_.outgoing.set_ask_capacity(UINT32_MAX);
  durable_.begin({&reminders_, journal::joined_record_bytes_max});
  durable_.rows().begin(rows_, journal::joined_record_bytes_max);
  turn_.emplace(engine::Turn::Options{.sinks = &version_.sinks,
                                      .catalogue = &version_.catalogue,
                                      .record_bytes_max = version_.sample.emit_bytes_max,
                                      .random_seed = engine::hash_of(entity_.id) + number,
                                      .replicas = &version_.replicas});
  turn_->send_to(outputs_, settings_.is_durable ? &durable_ : nullptr);
  turn_->set_shard_count(settings_.shards);
  turn_->set_is_worker(settings_.partitioner == shoal::detail::worker_partitioner);
  turn_->begin_batch((version_.sample.unix_ms + static_cast<std::int64_t>(number)) * engine::ns_per_ms, 0);
  engine::Input input{entity_.id, engine::OwnCall{.event_time_ms = alarm_ms}};
  if (record != nullptr) input.content = engine::RecordView{record};
  turn_->begin(ShardId{entity_.shard}, input);
  if (settings_.is_timed)
    turn_->set_timing(turn_->abi()->event_time_ms >= 0 ? SHOAL_TIMING_TIMED : SHOAL_TIMING_UNTIMED);
  turn_->entity().type = &type_;
}

shoal_status EntityRun::activate() {
  turn_->enter(SHOAL_PHASE_CONSTRUCT);
  shoal_status status = type_.behaviour.construct(slot_, turn_->abi());
  is_active_ = status == SHOAL_STATUS_OK;
  if (!is_active_ || !saved_) return status;
  status = type_.behaviour.load(slot_, saved_->version, to_bytes(std::string_view(saved_->bytes)));
  if (status == SHOAL_STATUS_OK) return status;
  turn_->set_error(engine::why_not_loaded(type_, saved_->version));
  destroy();
  return status;
}

std::optional<journal::ReadState> EntityRun::save() const {
  std::vector<std::uint8_t> bytes;
  if (!type_.behaviour.keeps_state() || type_.behaviour.save(slot_, SIZE_MAX, bytes) != SHOAL_STATUS_OK)
    return std::nullopt;
  return journal::ReadState{entity_.id, 1, type_.behaviour.state_version(), {bytes.begin(), bytes.end()}};
}

Result<Observation> EntityRun::load(const modules::EntityType& running) {
  begin(0, nullptr);
  if (entity_.has_state) saved_ = {entity_.id, 1, entity_.state_version, entity_.state};
  if (saved_ && !(type_.behaviour.keeps_state() && engine::try_load(*turn_, type_, *saved_))) {
    SHOAL_TRY(converted, engine::convert_state(*turn_, running, type_, *saved_));
    saved_ = std::move(converted);
  }
  begin(0, nullptr);
  if (activate() != SHOAL_STATUS_OK)
    return error(ErrorCode::failed, "its constructor failed: {}", turn_->error());
  if (!settings_.is_durable) saved_.reset();
  Observation seen;
  observe_state(seen);
  observe_changes(turn_->changes(), seen);
  if (entity_.alarm_ms >= 0) reminders_.apply(entity_.id, {engine::alarm_name, entity_.alarm_ms, ""});
  for (const auto& [key, value] : entity_.rows) {
    if (const std::string why = why_unreadable(type_, key, value);
        !why.empty() && why_unreadable(running, key, value).empty())
      return error(ErrorCode::failed, "it cannot read a stored row: {}", why);
    rows_.put(entity_.id, key, value);
    seen["row"].push_back(row_effect(type_, key, value));
  }
  return seen;
}

std::string EntityRun::start_worker() {
  begin(0, nullptr);
  if (activate() != SHOAL_STATUS_OK) return turn_->error();
  std::string failure;
  const modules::MessageType* message = type_.find_message(settings_.change_message);
  for (const auto& [replica, entries] : version_.sample.replicas) {
    if (message == nullptr || std::ranges::count(settings_.reads, replica) == 0) continue;
    for (const auto& entry : entries) {
      const std::map<std::string, std::string> change{{"type", replica}, {"id", entry.first}};
      const std::string body =
          management::transcode(write_json(management::value_of(change)), message->codec).value();
      begin(0, nullptr);
      if (!is_active_ && activate() != SHOAL_STATUS_OK) return turn_->error();
      if (run_handler(to_bytes(std::string_view(body)), *message) == SHOAL_STATUS_OK) continue;
      failure = turn_->error();
      destroy();
    }
  }
  return failure;
}

Result<Observation> EntityRun::revert(const modules::EntityType& running) {
  Observation seen;
  for (const engine::Row* row = rows_.seek(entity_.id, {}, SHOAL_SEEK_AT_OR_AFTER); row != nullptr;
       row = rows_.seek(entity_.id, row->key(), SHOAL_SEEK_AFTER)) {
    const auto sampled =
        std::ranges::lower_bound(entity_.rows, row->key(), std::less<>(), &KeysAndValues::value_type::first);
    if (sampled != entity_.rows.end() && sampled->first == row->key() &&
        !why_unreadable(running, row->key(), row->value()).empty() &&
        why_unreadable(running, sampled->first, sampled->second).empty())
      return error(ErrorCode::failed, "the running version cannot read a row that was changed");
  }
  if (!running.behaviour.keeps_state() || !(is_active_ || saved_)) return seen;
  const std::optional<journal::ReadState> state = is_active_ ? save() : saved_;
  if (!state) return error(ErrorCode::failed, "its state could not be saved");
  begin(0, nullptr);
  SHOAL_TRY(reverted, engine::convert_state(*turn_, type_, running, *state));
  if (const Result<std::string> json = engine::describe_state(*turn_, running, reverted))
    seen["reverted"].push_back({{"", as_json(json.value())}});
  return seen;
}

DeadLetterReason EntityRun::admit(const shoal_record& record, const modules::MessageType* message) {
  const modules::BoundedWriter why(modules::error_bytes_max);
  if (type_.behaviour.can_admit() && type_.behaviour.admit(record, why.abi()) != SHOAL_STATUS_OK) {
    turn_->set_error(why.text());
    return DeadLetterReason::refused_by_admit;
  }
  if (entity_.id.empty()) return DeadLetterReason::key_missing;
  if (message == nullptr) return DeadLetterReason::unknown_message;
  const bool lacks_value = is_null(record.value) && (message->flags & SHOAL_MESSAGE_TYPE_ACCEPTS_NULL) == 0;
  return lacks_value ? DeadLetterReason::null_value : DeadLetterReason::none;
}

shoal_status EntityRun::run_handler(shoal_bytes body, const modules::MessageType& message) {
  if (settings_.has_events) durable_.accept_events(type_, slot_);
  turn_->enter(SHOAL_PHASE_RECEIVE);
  return save_after(type_.behaviour.receive(slot_, turn_->abi(), message.index, body));
}

shoal_status EntityRun::save_after(shoal_status status) {
  if (status != SHOAL_STATUS_OK || !settings_.is_durable) return status;
  std::optional<journal::ReadState> state = durable_.has_failed() ? std::nullopt : save();
  if (!state) {
    turn_->set_error("its `apply` or `save` failed");
    return SHOAL_STATUS_FAILED;
  }
  saved_ = std::move(state);
  return status;
}

// A rehearsal has no watermark, so no record is late.
void EntityRun::assign_time(shoal_record& record, const SampledRecord& sampled, Observation& seen) const {
  record.timing = SHOAL_TIMING_TIMED;
  record.event_time_ms = record.timestamp_ms;
  if (!sampled.has_time_in_message || is_null(record.value)) return;
  const modules::MessageType* message = type_.find_message(sampled.message);
  const modules::BoundedWriter why(modules::error_bytes_max);
  if (message == nullptr || !type_.behaviour.has_event_time(message->index) ||
      type_.behaviour.examine(message->index, engine::message_body_of(record), &record.event_time_ms, nullptr,
                              why.abi(), nullptr) != SHOAL_STATUS_OK)
    record.event_time_ms = engine::no_event_time;
  seen["event_time_ms"].push_back({{"", as_json(record.event_time_ms)}});
}

Observation EntityRun::receive(std::size_t index) {
  const engine::StoredRecord stored(entity_.records[index].bytes);
  shoal_record record = *stored.get();
  const modules::MessageType* message = type_.find_message(entity_.records[index].message);
  Observation seen;
  if (settings_.is_timed) assign_time(record, entity_.records[index], seen);
  begin(index + 1, &record);
  if (!is_null(record.entity_id) && !is_null(record.value) && message != nullptr &&
      type_.behaviour.names_entity(message->index)) {
    modules::BoundedWriter id_or_error(modules::error_bytes_max);
    type_.behaviour.examine(message->index, engine::message_body_of(record), nullptr, id_or_error.abi(),
                            id_or_error.abi(), nullptr);
    seen["entity_id"].push_back({{"", as_text(id_or_error.text())}});
  }
  DeadLetterReason reason = admit(record, message);
  if (reason == DeadLetterReason::none) {
    shoal_status status = is_active_ ? shoal_status{SHOAL_STATUS_OK} : activate();
    if (is_active_) status = run_handler(engine::message_body_of(record), *message);
    reason = settle(status, seen);
  }
  end_turn(reason, seen);
  return seen;
}

Observation EntityRun::fire_alarm(std::size_t index) {
  Observation seen;
  if (!has_alarm()) return seen;
  begin(index + 1, nullptr, reminders_.earliest_alarm().value().time_ms);
  reminders_.erase(entity_.id);
  shoal_status status = is_active_ ? shoal_status{SHOAL_STATUS_OK} : activate();
  if (is_active_) {
    if (settings_.has_events) durable_.accept_events(type_, slot_);
    turn_->enter(SHOAL_PHASE_ALARM);
    status = save_after(type_.behaviour.on_alarm(slot_, turn_->abi()));
  }
  end_turn(settle(status, seen), seen);
  return seen;
}

DeadLetterReason EntityRun::settle(shoal_status status, Observation& seen) {
  if (status == SHOAL_STATUS_UNDECODABLE) return DeadLetterReason::undecodable;
  DeadLetterReason reason = DeadLetterReason::none;
  if (status == SHOAL_STATUS_OK) {
    if (turn_->dead_lettered()) reason = DeadLetterReason::refused_by_turn;
    finish(seen);
  } else if (status == SHOAL_STATUS_RETRY) {
    seen[retry_effect].push_back({{"", as_text(turn_->error())}});
    if (settings_.is_durable) destroy();
  } else {
    reason = is_active_ ? DeadLetterReason::turn_failed : DeadLetterReason::construct_failed;
    destroy();
  }
  return reason;
}

void EntityRun::end_turn(DeadLetterReason reason, Observation& seen) {
  if (reason != DeadLetterReason::none)
    seen[dead_letter_effect].push_back(
        {{"reason", as_text(name_of(reason))}, {"text", as_text(turn_->error())}});
  turn_->roll_back();
}

void EntityRun::finish(Observation& seen) {
  const engine::EntityChanges& changes = turn_->changes();
  observe_state(seen);
  if (changes.stop_reason != 0 && !changes.erase) {
    engine::TurnWatch watch;
    engine::run_last_turn(type_, slot_, *turn_, changes.stop_reason, watch);
  }
  observe_changes(changes, seen);
  observe_outputs(seen);
  observe_log(seen);
  durable_.rows().keep();
  for (std::size_t index = 0; index < durable_.reminders(); ++index) {
    if (durable_.reminder(index).name == engine::alarm_name)
      reminders_.apply(entity_.id, durable_.reminder(index));
  }
  if (changes.stop_reason != 0 || changes.erase) destroy();
  if (!changes.erase) return;
  saved_.reset();
  rows_.erase(entity_.id);
  reminders_.erase(entity_.id);
}

void EntityRun::observe_state(Observation& seen) const {
  if (const Result<std::string> json = engine::describe_slot(type_, slot_)) {
    seen["state"].push_back({{"", as_json(json.value())}});
  } else if (std::optional<journal::ReadState> state = save()) {
    seen["state"].push_back({{"", {std::move(state->bytes), unknown_codec}}});
  }
}

void EntityRun::observe_outputs(Observation& seen) {
  for (; !outputs_.records.empty(); outputs_.records.pop()) {
    const engine::OutboxRecord record = outputs_.records.front();
    Effect emit{{"key", as_body(record.key, SHOAL_CODEC_BYTES)},
                {"value", as_body(record.value)},
                {"timestamp_ms", as_json(record.timestamp_ms)}};
    for (const shoal_header& header : record.headers) {
      if (to_view(header.name) != engine::emit_id_header)
        emit[fmt::format("header.{}", to_view(header.name))].bytes += to_view(header.value);
    }
    seen["emit." + version_.sinks[record.output]].push_back(std::move(emit));
  }
  outputs_.outgoing.take_all([&](const engine::Envelope& sent, const engine::AskStart* ask) {
    if (!sent.is_message()) return;
    Effect effect{{"id", as_text(sent.id())}, {"body", as_body(sent.body(), sent.codec())}};
    if (sent.has_request_id()) effect["request_id"] = as_text(sent.request_id());
    if (sent.only_if_active()) effect["only_if_active"] = as_json(true);
    if (ask != nullptr) {
      effect["timeout_ms"] = as_json(sent.deadline_ns() / engine::ns_per_ms);
      effect["continuation"] = as_json(ask->continuation_id);
      effect["payload"] = {std::string(ask->payload), unknown_codec};
    }
    const modules::KnownType& to = *version_.catalogue.at(sent.type()).type;
    seen[fmt::format("{}.{}.{}", ask == nullptr ? "tell" : "ask", to.name, to.message(sent.message()).name)]
        .push_back(std::move(effect));
  });
}

void EntityRun::observe_log(Observation& seen) const {
  for (const engine::DurableTurn::Event& event : durable_.events()) {
    const shoal_event_type& declared = type_.behaviour.event(event.index);
    seen[fmt::format("event.{}", declared.name)].push_back(
        {{"", {std::string(durable_.bytes_of(event)), declared.codec}}});
  }
  for (std::size_t index = 0; index < durable_.reminders(); ++index) {
    const engine::ReminderChange change = durable_.reminder(index);
    if (engine::is_stored_timer(change.name)) continue;  // `observe_changes` has seen it
    if (change.name == engine::alarm_name) {
      seen["alarm_ms"].push_back({{"", as_json(change.due_ms)}});
      continue;
    }
    const auto content = engine::read_content(change.content).value_or(engine::ReminderContent{});
    seen["reminder"].push_back({{"name", as_text(change.name)},
                                {"due_ms", as_json(change.due_ms)},
                                {"interval_ms", as_json(content.interval_ms)},
                                {"continuation", as_json(content.continuation_id)},
                                {"payload", {std::string(content.payload), unknown_codec}}});
  }
  // The order in which a turn changes its rows makes no difference.
  std::map<std::string_view, std::optional<std::string_view>> rows;
  for (std::size_t index = 0; index < durable_.rows().size(); ++index)
    rows[durable_.rows()[index].key] = durable_.rows()[index].value;
  for (const auto& [key, value] : rows)
    seen[value ? "row" : "erased_row"].push_back(value ? row_effect(type_, key, *value)
                                                       : Effect{{"", as_text(key)}});
}

}  // namespace shoal::rehearsal
