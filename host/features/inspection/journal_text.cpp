#include "host/features/inspection/journal_text.hpp"

#include <algorithm>
#include <iterator>
#include <map>
#include <optional>
#include <span>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "host/api/body_codec.hpp"
#include "host/api/percent.hpp"
#include "host/engine/turns/letter.hpp"
#include "host/engine/turns/turn_trace.hpp"

namespace shoal::control {
namespace {

using Json = nlohmann::ordered_json;

const char* name_of(journal::RecordKind kind) {
  switch (kind) {
    case journal::RecordKind::turn:
      return "turn";
    case journal::RecordKind::state:
      return "state";
    case journal::RecordKind::snapshot:
      return "snapshot";
    case journal::RecordKind::checkpoint_begin:
      return "checkpoint_begin";
    case journal::RecordKind::checkpoint_part:
      return "checkpoint_part";
    case journal::RecordKind::checkpoint_end:
      return "checkpoint_end";
    case journal::RecordKind::renew:
      return "renew";
    case journal::RecordKind::closed:
      return "closed";
    case journal::RecordKind::entity_started:
      return "entity_started";
    case journal::RecordKind::entity_stopped:
      return "entity_stopped";
    case journal::RecordKind::crashes:
      return "crashes";
    case journal::RecordKind::producer:
      return "producer";
    case journal::RecordKind::change_times:
      return "change_times";
    case journal::RecordKind::watermarks:
      return "watermarks";
    case journal::RecordKind::fragment:
      return "fragment";
    case journal::RecordKind::light_begin:
      return "light_begin";
    case journal::RecordKind::light_end:
      return "light_end";
    case journal::RecordKind::annotation:
      return "annotation";
  }
  return "unknown";
}

Json json_of_bytes(std::string_view bytes) {
  if (management::is_shown_as_string(bytes)) return bytes;
  return Json::parse(management::to_json(bytes, SHOAL_CODEC_BYTES).value());
}

Json json_of_bytes(const std::optional<std::string_view>& bytes) {
  return bytes ? json_of_bytes(*bytes) : Json(nullptr);
}

// Adds the items as a JSON array, converting each with `json_of_each`. An empty list is omitted.
template <class List, class Function>
void add_list(Json& object, const char* member, const List& items, Function json_of_each) {
  if (items.empty()) return;
  Json list = Json::array();
  for (const auto& item : items) list.push_back(json_of_each(item));
  object[member] = std::move(list);
}

Json json_of_id(const journal::EmitId& id) { return {{"sequence", id.sequence.value}, {"index", id.index}}; }

Json json_of_source(const journal::SourcePosition& source) {
  Json object = {{"source", source.source},
                 {"partition", source.partition},
                 {"offset", source.offset},
                 {"finished_below", source.finished_below},
                 {"timestamp_ms", source.timestamp_ms}};
  if (source.before > 0) object["before"] = source.before;
  return object;
}

Json json_of_event(const journal::Event& event) {
  return {{"event", event.number}, {"version", event.version}, {"bytes", json_of_bytes(event.bytes)}};
}

// Replaces the source's number with the topic's name, if the name is known.
Json named(Json object, const RecordNames& names) {
  const auto topic = names.topics.find(object["source"].get<std::uint32_t>());
  if (topic == names.topics.end()) return object;
  Json shown = {{"topic", topic->second}};
  object.erase("source");
  shown.update(object);
  return shown;
}

Json json_of_emit(const journal::Emit& emit) {
  Json object = {{"sink", json_of_bytes(emit.sink)},
                 {"key", json_of_bytes(emit.key)},
                 {"value", json_of_bytes(emit.value)}};
  add_list(object, "headers", emit.headers, [](const journal::Header& header) {
    return Json{{"name", json_of_bytes(header.name)}, {"value", json_of_bytes(header.value)}};
  });
  if (emit.timestamp_ms >= 0) object["timestamp_ms"] = emit.timestamp_ms;
  return object;
}

Json json_of_tells(const journal::TellBlock& block) {
  Json tells = Json::array();
  journal::for_each_tell(block, [&tells](const journal::StoredTell& tell, std::uint64_t number) {
    Json object = {{"number", number},
                   {"entity", management::percent_encode(tell.id)},
                   {"message", json_of_bytes(tell.message)},
                   {"body", json_of_bytes(tell.body)},
                   {"sender", management::percent_encode(tell.sender_id)}};
    if (!tell.traceparent.empty()) object["traceparent"] = json_of_bytes(tell.traceparent);
    if (!tell.request_id.empty()) object["request_id"] = json_of_bytes(tell.request_id);
    if (tell.event_time_ms >= 0) object["event_time_ms"] = tell.event_time_ms;
    tells.push_back(std::move(object));
  });
  return {{"type", json_of_bytes(block.type)},
          {"shard", block.shard.value},
          {"began_ms", block.began_ms},
          {"tells", std::move(tells)}};
}

Json json_of_reminder(const journal::Reminder& reminder) {
  Json object = {{"entity", management::percent_encode(reminder.entity)},
                 {"name", json_of_bytes(reminder.name)}};
  if (reminder.due_ms == journal::reminder_cancelled) {
    object["cancelled"] = true;
    return object;
  }
  object["due_ms"] = reminder.due_ms;
  object["payload"] = json_of_bytes(reminder.payload);
  return object;
}

Json json_of_row(const journal::Reminder& row) {
  Json object = {{"entity", management::percent_encode(row.entity)}, {"key", json_of_bytes(row.name)}};
  if (row.due_ms == journal::row_erased) {
    object["erased"] = true;
  } else {
    object["value"] = json_of_bytes(row.payload);
  }
  if (row.is_expiring_row()) object["expires_ms"] = row.expires_ms();
  return object;
}

Json json_of_request_item(const journal::Reminder& item) {
  return {{"entity", management::percent_encode(item.entity)},
          {"key", json_of_bytes(item.name)},
          {item.due_ms == journal::request_key ? "outcome" : "reply", json_of_bytes(item.payload)}};
}

// With `only`, it adds the changes of that entity, without its id and its idempotency keys.
void add_rows_and_reminders(Json& object, std::span<const journal::Reminder> changes,
                            std::optional<std::string_view> only = std::nullopt) {
  for (const journal::Reminder& change : changes) {
    if (change.is_of_request() && !only) object["request_keys"].push_back(json_of_request_item(change));
    if (change.is_of_request() || (only && change.entity != *only)) continue;
    Json each = change.is_row() ? json_of_row(change) : json_of_reminder(change);
    if (only) each.erase("entity");
    object[change.is_row() ? "rows" : "reminders"].push_back(std::move(each));
  }
}

Json json_of_answer(const journal::AskAnswer& answer) {
  return {{"request", json_of_bytes(answer.request)},
          {"retention_ms", answer.retention_ms},
          {"state", answer.state},
          {"status", answer.status},
          {"codec", answer.codec},
          {"body", json_of_bytes(answer.body)}};
}

Json json_of_ask(const journal::OpenAsk& ask) {
  return {{"number", ask.number}, {"timeout_ms", ask.timeout_ms}, {"content", json_of_bytes(ask.content)}};
}

void add_state(Json& object, const journal::StoredState& state) {
  object["entity"] = management::percent_encode(state.entity);
  object["revision"] = state.revision;
  object["state_version"] = state.version;
  object["state"] = json_of_bytes(state.bytes);
}

Json json_of_letters(const journal::LetterMark& mark) {
  if (mark.event == journal::LetterEvent::reset) return {{"event", "reset"}};
  return {{"event", mark.event == journal::LetterEvent::issued ? "issued" : "settled"},
          {"first", engine::text_of(engine::LetterId{mark.series, mark.first})},
          {"last", engine::text_of(engine::LetterId{mark.series, mark.last})}};
}

void add_effects(Json& object, const journal::Effects& effects) {
  object["now_ms"] = effects.now_ms;
  object["module_version"] = json_of_bytes(effects.module_version);
  add_list(object, "sources", effects.sources, json_of_source);
  add_list(object, "emits", effects.emits, json_of_emit);
  add_list(object, "tell_blocks", effects.tells, json_of_tells);
  add_rows_and_reminders(object, effects.reminders);
  if (effects.emits_done) object["emits_done"] = json_of_id(*effects.emits_done);
  add_list(object, "answers", effects.answers, json_of_answer);
  add_list(object, "asks", effects.asks, json_of_ask);
  add_list(object, "dead_letters", effects.letters, json_of_letters);
  add_list(object, "erased", effects.erased,
           [](std::string_view id) { return management::percent_encode(id); });
}

// Adds the fields of a body to the record's object.
struct AddBody {
  Json& object;

  void operator()(const journal::TurnRecord& turn) const {
    object["entity"] = management::percent_encode(turn.entity);
    object["revision"] = turn.revision;
    object["state_version"] = turn.state_version;
    add_list(object, "events", turn.events, json_of_event);
    add_effects(object, turn.effects);
  }
  void operator()(const journal::States& states) const {
    add_list(object, "states", states.entities, [](const journal::StoredState& state) {
      Json each;
      add_state(each, state);
      return each;
    });
    add_effects(object, states.effects);
  }
  void operator()(const journal::Snapshot& snapshot) const {
    add_state(object, snapshot.state);
    object["module_version"] = json_of_bytes(snapshot.module_version);
  }
  void operator()(const journal::CheckpointBegin&) const {}
  void operator()(const journal::CheckpointPart& part) const {
    add_list(object, "sources", part.sources, [](const journal::SourceProgress& progress) {
      Json each = json_of_source(progress.last);
      add_list(each, "finished_above", progress.finished_above, [](const journal::OffsetRange& range) {
        return Json{{"first", range.first}, {"end", range.end}};
      });
      return each;
    });
    add_list(object, "emits", part.emits, [](const journal::PendingEmit& pending) {
      Json each = {{"id", json_of_id(pending.id)}};
      each.update(json_of_emit(pending.emit));
      return each;
    });
    add_list(object, "tell_blocks", part.tells, json_of_tells);
    add_rows_and_reminders(object, part.reminders);
    add_list(object, "answers", part.answers, json_of_answer);
    add_list(object, "asks", part.asks, json_of_ask);
    add_list(object, "dead_letters", part.letters, json_of_letters);
  }
  void operator()(const journal::CheckpointEnd& end) const { object["begin"] = end.begin.value; }
  void operator()(const journal::LightBegin& begin) const { object["settings"] = begin.settings; }
  void operator()(const journal::LightEnd& end) const { object["begin"] = end.begin.value; }
  void operator()(const journal::Annotation& annotation) const {
    constexpr std::array kinds{"parked", "dropping_rows", "reordered", "receiver", "lost_timer",
                               "resets", "horizon",       "published", "remains"};
    static_assert(kinds.size() == static_cast<std::size_t>(journal::AnnotationKind::remains) + 1);
    object[kinds.at(static_cast<std::size_t>(annotation.kind))] = {
        {"name", management::percent_encode(annotation.name)}, {"value", annotation.value}};
  }
  void operator()(const journal::Renew& renew) const {
    if (renew.emits_done) object["emits_done"] = json_of_id(*renew.emits_done);
  }
  void operator()(const journal::Closed&) const {}
  void operator()(const journal::EntitiesStarted& started) const { add_entities(started.entities); }
  void operator()(const journal::EntitiesStopped& stopped) const { add_entities(stopped.entities); }
  void operator()(const journal::Producer& producer) const {
    object["transactional_id"] = management::percent_encode(producer.transactional_id);
    if (producer.mark_min.value != 0) object["mark_min"] = producer.mark_min.value;
    if (producer.mark_max.value != 0) object["mark_max"] = producer.mark_max.value;
  }
  void operator()(const journal::ChangeTimes& times) const {
    add_list(object, "change_times", times.entities, [](const journal::ChangeTime& time) {
      return Json{{"entity", management::percent_encode(time.entity)}, {"changed_ms", time.changed_ms}};
    });
  }
  void operator()(const journal::Watermarks& marks) const {
    object["watermarks"] = {{"epoch", marks.epoch},
                            {"partitions_ms", marks.partitions_ms},
                            {"input_ms", marks.input_ms},
                            {"output_ms", marks.output_ms}};
  }
  void operator()(const journal::Fragment& fragment) const {
    object["offset"] = fragment.offset;
    object["bytes"] = fragment.bytes.size();
  }
  void operator()(const journal::Crashes& record) const {
    engine::CrashList crashes;
    crashes.merge_encoded(record.crashes);
    for (const engine::Crash& crash : crashes.all())
      object["crashed"].push_back(management::percent_encode(crash.entity));
    const auto note = engine::TraceNote::decode(record.trace);
    if (note) object["watched"] = note->is_watched;
    if (note && note->turn) object["announced"] = management::percent_encode(note->turn->entity);
  }

  void add_entities(std::span<const std::string_view> entities) const {
    add_list(object, "entities", entities,
             [](std::string_view id) { return management::percent_encode(id); });
  }
};

// Returns the first and last offset of each partition in `sources`.
Json json_of_batch(std::span<const journal::SourcePosition> sources, const RecordNames& names) {
  std::map<std::pair<std::uint32_t, std::int32_t>, std::pair<std::int64_t, std::int64_t>> partitions;
  for (const journal::SourcePosition& source : sources) {
    if (source.offset < 0) continue;  // marks the start of a partition
    const std::int64_t first = source.offset - source.before;
    const auto [at, is_new] = partitions.try_emplace({source.source, source.partition}, first, source.offset);
    if (is_new) continue;
    at->second = {std::min(at->second.first, first), std::max(at->second.second, source.offset)};
  }
  Json list = Json::array();
  for (const auto& [partition, offsets] : partitions) {
    list.push_back(named({{"source", partition.first},
                          {"partition", partition.second},
                          {"first", offsets.first},
                          {"last", offsets.second}},
                         names));
  }
  return list;
}

// Adds the fields of a record body that concern one entity to the record's object.
struct AddHistory {
  Json& object;
  std::string_view entity;
  const RecordNames& names;

  void operator()(const journal::TurnRecord& turn) const {
    object["time_ms"] = turn.effects.now_ms;
    object["revision"] = turn.revision;
    object["module_version"] = json_of_bytes(turn.effects.module_version);
    add_list(object, "events", turn.events, [this](const journal::Event& event) {
      Json each = json_of_event(event);
      const auto name = names.events.find(event.number);
      if (name != names.events.end()) each["event"] = name->second;
      return each;
    });
    std::vector<journal::SourcePosition> taken;  // excludes partition start markers
    std::copy_if(turn.effects.sources.begin(), turn.effects.sources.end(), std::back_inserter(taken),
                 [](const journal::SourcePosition& source) { return source.offset >= 0; });
    add_list(object, "sources", taken,
             [this](const journal::SourcePosition& source) { return named(json_of_source(source), names); });
    add_list(object, "emits", turn.effects.emits, json_of_emit);
    add_list(object, "tell_blocks", turn.effects.tells, json_of_tells);
    add_rows_and_reminders(object, turn.effects.reminders, entity);
  }
  void operator()(const journal::States& states) const {
    object["time_ms"] = states.effects.now_ms;
    object["module_version"] = json_of_bytes(states.effects.module_version);
    for (const journal::StoredState& state : states.entities) {
      if (state.entity == entity) add_state(state);
    }
    if (!states.effects.sources.empty()) {
      object["batch_sources"] = json_of_batch(states.effects.sources, names);
    }
    add_rows_and_reminders(object, states.effects.reminders, entity);
  }
  void operator()(const journal::Snapshot& snapshot) const {
    object["module_version"] = json_of_bytes(snapshot.module_version);
    add_state(snapshot.state);
  }
  template <class Other>
  void operator()(const Other&) const {}

  void add_state(const journal::StoredState& state) const {
    object["revision"] = state.revision;
    object["state_version"] = state.version;
    object["state"] = json_of_bytes(state.bytes);
  }
};

}  // namespace

Json json_of(const std::string& type, const journal::Record& record) {
  Json object = {{"type", type},
                 {"shard", record.header.shard.shard.value},
                 {"epoch", record.header.epoch.value},
                 {"sequence", record.header.sequence.value},
                 {"kind", name_of(record.header.kind)}};
  std::visit(AddBody{object}, record.body);
  return object;
}

Json json_of_history(const journal::Record& record, std::string_view entity, const RecordNames& names) {
  Json object = {{"shard", record.header.shard.shard.value},
                 {"epoch", record.header.epoch.value},
                 {"sequence", record.header.sequence.value},
                 {"kind", name_of(record.header.kind)}};
  const auto erased = journal::erased_by(record.body);
  if (std::ranges::find(erased, entity) != erased.end()) object["erased"] = true;
  std::visit(AddHistory{object, entity, names}, record.body);
  return object;
}

std::string line_of(const Json& object) {
  return object.dump(-1, ' ', false, Json::error_handler_t::replace);
}

}  // namespace shoal::control
