#include "journal/record_codec.hpp"

#include <string>
#include <utility>

#include "journal/fields.hpp"
#include "shoal/base/assert.hpp"

namespace shoal::journal {
namespace {

// --- Writing --------------------------------------------------------------------------------------

// Serializes a record body into a sink, which either counts the bytes or writes them.
template <class Sink>
class BodyWriter {
 public:
  explicit BodyWriter(Sink& sink) : sink_(sink) {}
  void put_body(const RecordBody& body) {
    std::visit([this](const auto& kind) { this->put(kind); }, body);
  }

 private:
  void put_optional(const std::optional<std::string_view>& text) {
    sink_.put(text ? text->size() + 1 : 0);
    if (text) sink_.put_bytes(*text);
  }

  void put(const Event& event) {
    sink_.put(event.number);
    sink_.put(event.version);
    put_text(sink_, event.bytes);
  }

  void put(const SourcePosition& position) {
    sink_.put(position.source);
    put_signed(sink_, position.partition);
    put_signed(sink_, position.offset);
    put_signed(sink_, position.finished_below);
    put_signed(sink_, position.timestamp_ms);
    sink_.put(position.crc);
    sink_.put(position.before);
  }

  void put(const OffsetRange& range) {
    put_signed(sink_, range.first);
    put_signed(sink_, range.end);
  }

  void put(const Header& header) {
    put_text(sink_, header.name);
    put_optional(header.value);
  }

  void put(const std::string_view& text) { put_text(sink_, text); }

  void put(const EmitId& id) {
    sink_.put(id.sequence.value);
    sink_.put(id.index);
  }

  void put(const std::optional<EmitId>& id) {
    sink_.put(id ? 1 : 0);
    if (id) put(*id);
  }

  void put(const Reminder& reminder) {
    put_text(sink_, reminder.entity);
    put_text(sink_, reminder.name);
    put_signed(sink_, reminder.due_ms);
    put_text(sink_, reminder.payload);
  }

  void put(const AskAnswer& answer) {
    SHOAL_ASSERT(answer.body.size() <= answer_bytes_max);
    put_text(sink_, answer.request);
    sink_.put(answer.check);
    put_signed(sink_, answer.retention_ms);
    sink_.put(answer.state);
    sink_.put(answer.status);
    sink_.put(answer.codec);
    put_text(sink_, answer.body);
  }

  void put(const OpenAsk& ask) {
    sink_.put(ask.number);
    put_signed(sink_, ask.timeout_ms);
    put_text(sink_, ask.content);
  }

  void put(const StoredState& state) {
    put_text(sink_, state.entity);
    sink_.put(state.revision);
    sink_.put(state.version);
    put_text(sink_, state.bytes);
  }

  template <class Element>
  void put_all(std::span<const Element> elements) {
    sink_.put(elements.size());
    for (const Element& element : elements) put(element);
  }

  void put(const LetterMark& mark) {
    sink_.put(static_cast<std::uint64_t>(mark.event));
    sink_.put(mark.series);
    sink_.put(mark.first);
    sink_.put(mark.last);
  }

  // Empty lists at the end of a record are omitted.
  void put_tail() {}
  template <class First, class... Rest>
  void put_tail(First first, Rest... rest) {
    if ((first.empty() && ... && rest.empty())) return;
    put_all(first);
    put_tail(rest...);
  }

  // Answers and asks are only omitted together.
  template <class... Tail>
  void put_requests(std::span<const AskAnswer> answers, std::span<const OpenAsk> asks, Tail... tail) {
    if (answers.empty() && asks.empty() && (tail.empty() && ...)) [[likely]]
      return;
    put_all(answers);
    put_all(asks);
    put_tail(tail...);
  }

  void put(const SourceProgress& progress) {
    put(progress.last);
    put_all(progress.finished_above);
  }

  void put(const Emit& emit) {
    SHOAL_ASSERT(!emit.sink.empty());
    put_text(sink_, emit.sink);
    put_optional(emit.key);
    put_optional(emit.value);
    put_all(emit.headers);
    put_signed(sink_, emit.timestamp_ms);
  }

  void put(const PendingEmit& pending) {
    SHOAL_ASSERT(pending.id.sequence.value != 0);
    put(pending.id);
    put(pending.emit);
  }

  // A leading zero distinguishes a tell block from an emit.
  template <class AnyEmit>
  void put_outputs(std::span<const AnyEmit> emits, std::span<const TellBlock> tells) {
    sink_.put(emits.size() + tells.size());
    for (const AnyEmit& emit : emits) put(emit);
    for (const TellBlock& block : tells) {
      sink_.put(0);
      put_tell_block(sink_, block);
    }
  }

  void put(const Effects& effects) {
    put_signed(sink_, effects.now_ms);
    put_text(sink_, effects.module_version);
    put_all(effects.sources);
    put_outputs(effects.emits, effects.tells);
    put_all(effects.reminders);
    put(effects.emits_done);
    put_requests(effects.answers, effects.asks, effects.erased, effects.letters);
  }

  void put(const TurnRecord& turn) {
    put_text(sink_, turn.entity);
    sink_.put(turn.revision);
    sink_.put(turn.state_version);
    put_all(turn.events);
    put(turn.effects);
  }

  void put(const States& states) {
    put_all(states.entities);
    put(states.effects);
  }

  void put(const Snapshot& snapshot) {
    put(snapshot.state);
    put_text(sink_, snapshot.module_version);
  }

  void put(const CheckpointPart& part) {
    put_all(part.sources);
    put_outputs(part.emits, part.tells);
    put_all(part.reminders);
    put_requests(part.answers, part.asks, part.letters);
  }

  void put(const CheckpointEnd& end) { sink_.put(end.begin.value); }

  void put(const Renew& renew) { put(renew.emits_done); }

  void put(const EntitiesStarted& started) { put_all(started.entities); }

  void put(const EntitiesStopped& stopped) { put_all(stopped.entities); }
  void put(const Crashes& record) {
    put(record.crashes);
    put(record.trace);
  }

  void put(const Producer& producer) {
    put(producer.transactional_id);
    sink_.put(producer.mark_max.value);
    sink_.put(producer.mark_min.value);
    put(producer.journal);
  }

  void put(const ChangeTime& time) {
    put_text(sink_, time.entity);
    put_signed(sink_, time.changed_ms);
  }
  void put(const ChangeTimes& times) { put_all(times.entities); }

  void put(const Watermarks& marks) {
    sink_.put(marks.epoch);
    for (const std::int64_t time_ms : {marks.partitions_ms, marks.input_ms, marks.output_ms})
      put_signed(sink_, time_ms);
  }

  void put(const Fragment& fragment) {
    sink_.put(fragment.offset);
    put_text(sink_, fragment.bytes);
  }

  void put(const LightBegin& begin) { sink_.put(begin.settings); }
  void put(const LightEnd& end) { sink_.put(end.begin.value); }

  void put(const Annotation& annotation) {
    sink_.put(static_cast<std::uint64_t>(annotation.kind));
    put(annotation.name);
    sink_.put(annotation.value);
  }

  void put(const CheckpointBegin&) {}
  void put(const Closed&) {}

  Sink& sink_;
};

// --- Reading --------------------------------------------------------------------------------------

std::optional<std::string_view> read_optional(FieldReader& reader) {
  const std::uint64_t size_and_one = reader.number();
  if (size_and_one == 0) return std::nullopt;
  return reader.bytes(size_and_one - 1);
}

EmitId read_emit_id(FieldReader& reader) {
  EmitId id;
  id.sequence = Sequence(reader.number());
  id.index = reader.number_of<std::uint32_t>();
  return id;
}

std::optional<EmitId> read_optional_emit_id(FieldReader& reader) {
  switch (reader.number()) {
    case 0:
      return std::nullopt;
    case 1:
      return read_emit_id(reader);
    default:
      reader.fail();
      return std::nullopt;
  }
}

std::int32_t read_partition(FieldReader& reader) {
  const std::int64_t wide = reader.signed_number();
  if (wide != static_cast<std::int32_t>(wide)) reader.fail();
  return static_cast<std::int32_t>(wide);
}

SourcePosition read_position(FieldReader& reader) {
  SourcePosition position;
  position.source = reader.number_of<std::uint32_t>();
  position.partition = read_partition(reader);
  position.offset = reader.signed_number();
  position.finished_below = reader.signed_number();
  position.timestamp_ms = reader.signed_number();
  position.crc = reader.number_of<std::uint32_t>();
  position.before = reader.number_of<std::uint32_t>();
  if (position.before > 0 && position.before > position.offset) reader.fail();
  return position;
}

bool is_done(const FieldReader& reader) { return reader.ok() && reader.at_end(); }

// If the previous record was of the same kind, the fields keep its values.
template <class Kind>
Kind& made(RecordBody& body) {
  Kind* const before = std::get_if<Kind>(&body);
  return before != nullptr ? *before : body.emplace<Kind>();
}

StoredState read_state(FieldReader& reader) {
  StoredState state;
  state.entity = reader.text();
  state.revision = reader.number();
  state.version = reader.number_of<std::uint32_t>();
  state.bytes = reader.text();
  return state;
}

}  // namespace

// --- Sizes, sums and headers ----------------------------------------------------------------------

namespace {

Annotation read_annotation(FieldReader& reader) {
  const Annotation annotation{AnnotationKind{reader.number_of<std::uint8_t>()}, reader.text(),
                              reader.number()};
  if (annotation.kind > AnnotationKind::remains) reader.fail();
  return annotation;
}

}  // namespace

const std::uint32_t record_kind_max = std::variant_size_v<RecordBody>;

std::size_t encoded_bytes(const RecordBody& body) {
  FieldSize size;
  BodyWriter(size).put_body(body);
  return record_header_bytes + size.bytes();
}

std::size_t encoded_bytes_max(const RecordBody& body) {
  FieldSizeMax size;
  BodyWriter(size).put_body(body);
  return record_header_bytes + size.bytes();
}

// Flattened so that the writer's position stays in a register. In memory, any written byte could alias the
// position, which would force a reload after each write.
[[gnu::flatten]] std::size_t encode(const RecordHeader& header, const RecordBody& body, char* to) {
  SHOAL_ASSERT(header.kind == kind_of(body));
  FieldWriter writer(to + record_header_bytes);
  BodyWriter(writer).put_body(body);
  const auto bytes = static_cast<std::size_t>(writer.end() - to);
  store(to, static_cast<std::uint32_t>(bytes));
  store(to + record_sum_at, std::uint32_t{0});
  store(to + record_epoch_at, header.epoch.value);
  store(to + record_sequence_at, header.sequence.value);
  store(to + record_type_at, header.shard.type.value);
  store(to + record_shard_at, header.shard.shard.value);
  store(to + record_kind_at, static_cast<std::uint32_t>(header.kind));
  return bytes;
}

Error unknown_kind() {
  return error(
      ErrorCode::refused,
      "the journal has a record of a kind that this version does not know: run the version that wrote it");
}

void set_epoch(char* record, Epoch epoch) { store(record + record_epoch_at, epoch.value); }

// --- Decoding -------------------------------------------------------------------------------------

Emit RecordDecoder::read_emit(FieldReader& reader) {
  Emit emit;
  emit.sink = reader.text();
  emit.key = read_optional(reader);
  emit.value = read_optional(reader);
  for (std::size_t left = reader.count(); left > 0 && reader.ok(); --left) {
    Header header;
    header.name = reader.text();
    header.value = read_optional(reader);
    headers_.push_back(header);
  }
  headers_end_.push_back(headers_.size());
  emit.timestamp_ms = reader.signed_number();
  return emit;
}

// Reads the next output if it is a tell block. No emit follows a tell block.
bool RecordDecoder::read_tells(FieldReader& reader) {
  if (tells_.empty() && !reader.rest().starts_with('\0')) return false;
  if (reader.number() != 0) reader.fail();
  tells_.push_back(read_tell_block(reader));
  return true;
}

void RecordDecoder::read_reminders(FieldReader& reader) {
  for (std::size_t left = reader.count(); left > 0 && reader.ok(); --left) {
    Reminder reminder;
    reminder.entity = reader.text();
    reminder.name = reader.text();
    reminder.due_ms = reader.signed_number();
    reminder.payload = reader.text();
    if (reminder.entity.size() > UINT16_MAX || reminder.name.size() > UINT16_MAX) reader.fail();
    reminders_.push_back(reminder);
  }
}

void RecordDecoder::read_requests(FieldReader& reader) {
  answers_.clear();
  asks_.clear();
  if (reader.at_end()) [[likely]]
    return;
  for (std::size_t left = reader.count(); left > 0 && reader.ok(); --left) {
    AskAnswer& answer = answers_.emplace_back();
    answer.request = reader.text();
    answer.check = reader.number();
    answer.retention_ms = reader.signed_number();
    answer.state = reader.number_of<std::uint32_t>();
    answer.status = reader.number_of<std::uint32_t>();
    answer.codec = reader.number_of<std::uint32_t>();
    answer.body = reader.text();
    if (answer.body.size() > answer_bytes_max) reader.fail();
  }
  for (std::size_t left = reader.count(); left > 0 && reader.ok(); --left)
    asks_.push_back({reader.number(), reader.signed_number(), reader.text()});
  if (answers_.empty() && asks_.empty() && reader.at_end()) reader.fail();  // never written at the end
}

std::span<const LetterMark> RecordDecoder::read_letters(FieldReader& reader) {
  if (reader.at_end()) [[likely]]
    return {};
  letters_.clear();
  for (std::size_t left = reader.count(); left > 0 && reader.ok(); --left) {
    const LetterMark mark{LetterEvent{reader.number_of<std::uint8_t>()}, reader.number(), reader.number(),
                          reader.number()};
    if (mark.event > LetterEvent::settled || mark.first > mark.last) reader.fail();
    letters_.push_back(mark);
  }
  if (letters_.empty()) reader.fail();  // never written at the end
  return letters_;
}

void RecordDecoder::read_effects(FieldReader& reader, Effects& effects) {
  effects.now_ms = reader.signed_number();
  effects.module_version = reader.text();
  for (std::size_t left = reader.count(); left > 0 && reader.ok(); --left) {
    sources_.push_back(read_position(reader));
  }
  for (std::size_t left = reader.count(); left > 0 && reader.ok(); --left) {
    if (!read_tells(reader)) emits_.push_back(read_emit(reader));
  }
  effects.tells = tells_;
  read_reminders(reader);
  effects.emits_done = read_optional_emit_id(reader);
  read_requests(reader);
  effects.answers = answers_;
  effects.asks = asks_;
  if (!reader.at_end() && read_entities(reader).empty() && reader.at_end()) reader.fail();
  effects.erased = entities_;
  effects.letters = read_letters(reader);
  lay_headers();
  effects.sources = sources_;
  effects.emits = emits_;
  effects.reminders = reminders_;
}

// The spans into `headers_` are set only after all headers are read, because the vector may reallocate until
// then.
void RecordDecoder::lay_headers() {
  std::size_t first = 0;
  for (std::size_t i = 0; i < headers_end_.size(); ++i) {
    Emit& emit = pending_.empty() ? emits_[i] : pending_[i].emit;
    emit.headers = std::span(headers_).subspan(first, headers_end_[i] - first);
    first = headers_end_[i];
  }
}

// Flattened so that the reader's position stays in a register, because recovery calls this for every record
// of a log.
[[gnu::flatten, gnu::noinline]] bool RecordDecoder::read(std::string_view fields, TurnRecord& turn) {
  FieldReader reader(fields);
  turn.entity = reader.text();
  turn.revision = reader.number();
  turn.state_version = reader.number_of<std::uint32_t>();
  for (std::size_t left = reader.count(); left > 0 && reader.ok(); --left) {
    Event& event = events_.emplace_back();
    event.number = reader.number_of<std::uint32_t>();
    event.version = reader.number_of<std::uint32_t>();
    event.bytes = reader.text();
  }
  turn.events = events_;
  read_effects(reader, turn.effects);
  return is_done(reader);
}

[[gnu::flatten, gnu::noinline]] bool RecordDecoder::read(std::string_view fields, States& states) {
  FieldReader reader(fields);
  for (std::size_t left = reader.count(); left > 0 && reader.ok(); --left)
    states_.push_back(read_state(reader));
  states.entities = states_;
  read_effects(reader, states.effects);
  return is_done(reader);
}

bool RecordDecoder::read(std::string_view fields, CheckpointPart& part) {
  FieldReader reader(fields);
  for (std::size_t left = reader.count(); left > 0 && reader.ok(); --left) {
    progress_.push_back({read_position(reader), {}});
    for (std::size_t ranges = reader.count(); ranges > 0 && reader.ok(); --ranges) {
      OffsetRange range;
      range.first = reader.signed_number();
      range.end = reader.signed_number();
      ranges_.push_back(range);
    }
    ranges_end_.push_back(ranges_.size());
  }
  for (std::size_t left = reader.count(); left > 0 && reader.ok(); --left) {
    if (read_tells(reader)) continue;
    const EmitId id = read_emit_id(reader);
    pending_.push_back({id, read_emit(reader)});
    if (pending_.back().emit.sink.empty()) reader.fail();
  }
  read_reminders(reader);
  lay_headers();
  std::size_t first = 0;
  for (std::size_t i = 0; i < ranges_end_.size(); ++i) {
    progress_[i].finished_above = std::span(ranges_).subspan(first, ranges_end_[i] - first);
    first = ranges_end_[i];
  }
  read_requests(reader);
  part = {progress_, pending_, reminders_, answers_, asks_};
  part.tells = tells_;
  part.letters = read_letters(reader);
  return is_done(reader);
}

std::span<const std::string_view> RecordDecoder::read_entities(FieldReader& reader) {
  for (std::size_t left = reader.count(); left > 0 && reader.ok(); --left) entities_.push_back(reader.text());
  return entities_;
}

// Returns false if the fields do not match FORMAT.md.
bool RecordDecoder::read_body(std::string_view fields, RecordKind kind, RecordBody& body) {
  FieldReader reader(fields);
  switch (kind) {
    case RecordKind::turn:
      return read(fields, made<TurnRecord>(body));
    case RecordKind::state:
      return read(fields, made<States>(body));
    case RecordKind::checkpoint_part:
      return read(fields, made<CheckpointPart>(body));
    case RecordKind::snapshot: {
      auto& snapshot = made<Snapshot>(body);
      snapshot.state = read_state(reader);
      snapshot.module_version = reader.text();
      break;
    }
    case RecordKind::checkpoint_begin:
      body = CheckpointBegin{};
      break;
    case RecordKind::checkpoint_end:
      body = CheckpointEnd{Sequence(reader.number())};
      break;
    case RecordKind::renew:
      body = Renew{read_optional_emit_id(reader)};
      break;
    case RecordKind::closed:
      body = Closed{};
      break;
    case RecordKind::entity_started:
      body = EntitiesStarted{read_entities(reader)};
      break;
    case RecordKind::entity_stopped:
      body = EntitiesStopped{read_entities(reader)};
      break;
    case RecordKind::crashes:
      body = Crashes{reader.text(), reader.text()};
      break;
    case RecordKind::producer:
      body = Producer{reader.text(), Sequence(reader.number()), Sequence(reader.number()), reader.text()};
      break;
    case RecordKind::change_times:
      change_times_.clear();
      for (std::size_t left = reader.count(); left > 0 && reader.ok(); --left)
        change_times_.push_back({reader.text(), reader.signed_number()});
      body = ChangeTimes{change_times_};
      break;
    case RecordKind::watermarks:
      body =
          Watermarks{reader.number(), reader.signed_number(), reader.signed_number(), reader.signed_number()};
      break;
    case RecordKind::fragment:
      body = Fragment{reader.number(), reader.text()};
      break;
    case RecordKind::light_begin:
      body = LightBegin{reader.number()};
      break;
    case RecordKind::light_end:
      body = LightEnd{Sequence(reader.number())};
      break;
    case RecordKind::annotation:
      body = read_annotation(reader);
      break;
  }
  return is_done(reader);
}

void RecordDecoder::clear() {
  events_.clear();
  sources_.clear();
  emits_.clear();
  pending_.clear();
  tells_.clear();
  headers_.clear();
  headers_end_.clear();
  reminders_.clear();
  states_.clear();
  progress_.clear();
  ranges_.clear();
  ranges_end_.clear();
  entities_.clear();
}

Result<const Record*> RecordDecoder::decode(std::string_view record) {
  clear();
  const std::optional<RecordHeader> header = header_of(record);
  if (!header) return unknown_kind();
  record_.header = *header;
  if (!read_body(record.substr(record_header_bytes), header->kind, record_.body)) {
    return error(ErrorCode::refused, "the fields of journal record {} of epoch {} do not match its kind",
                 header->sequence.value, header->epoch.value);
  }
  return &record_;
}

}  // namespace shoal::journal
