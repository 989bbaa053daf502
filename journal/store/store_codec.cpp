#include "journal/store/store_codec.hpp"

#include <cstdint>

#include "journal/crc32c.hpp"
#include "journal/fields.hpp"
#include "journal/state_store.hpp"

namespace shoal::journal {

namespace {

constexpr char format_prefix = 'f';
constexpr char mark_prefix = 'm';
constexpr char row_prefix = 'r';
constexpr char state_prefix = 's';
constexpr std::size_t shard_bytes = 8;
constexpr std::size_t tag_bytes = 4;
constexpr std::size_t crc_bytes = sizeof(std::uint32_t);
constexpr std::uint64_t store_version = 3;

// Numbers in keys are big-endian, so that keys sort in numeric order.
void put_ordered(std::string& key, std::uint32_t number) {
  for (int shift = 24; shift >= 0; shift -= 8) key.push_back(static_cast<char>(number >> shift & 0xff));
}

std::uint32_t ordered_at(std::string_view key, std::size_t at) {
  std::uint32_t number = 0;
  for (const char byte : key.substr(at, sizeof number))
    number = number << 8 | static_cast<unsigned char>(byte);
  return number;
}

std::string key_of(char kind, LogShard shard) {
  std::string key(1, kind);
  put_ordered(key, shard.type.value);
  put_ordered(key, shard.shard.value);
  return key;
}

// `put(sink)` writes the fields.
template <class Put>
std::string value_of(std::string_view key, Put&& put) {
  FieldSize size;
  put(size);
  std::string value(crc_bytes + size.bytes(), '\0');
  FieldWriter writer(value.data() + crc_bytes);
  put(writer);
  store<std::uint32_t>(value.data(), crc32c(std::string_view(value).substr(crc_bytes), crc32c(key)));
  return value;
}

std::optional<FieldReader> fields_of(std::string_view key, std::string_view value) {
  if (value.size() < crc_bytes) return std::nullopt;
  const std::string_view fields = value.substr(crc_bytes);
  if (load<std::uint32_t>(value.data()) != crc32c(fields, crc32c(key))) return std::nullopt;
  return FieldReader(fields);
}

template <class Sink>
void put_resume_point(Sink& sink, const ResumePoint& point) {
  sink.put(point.begin.value);
  sink.put(point.settings);
  put_text(sink, point.bookmark);
  sink.put(point.log.checkpoint_bytes);
  sink.put(point.log.earlier_bytes);
  sink.put(point.log.new_bytes);
  sink.put(point.log.repeated_bytes);
  sink.put(point.log.state_version);
  sink.put(point.log.earlier_state_version);
  const bool has_erasures = point.log.erased_ms != 0 || point.log.earlier_erased_ms != 0;
  sink.put((point.log.is_checkpointing ? 1U : 0U) | (has_erasures ? 4U : point.is_set() ? 2U : 0U));
  if (!has_erasures) return;
  put_signed(sink, point.log.erased_ms);
  put_signed(sink, point.log.earlier_erased_ms);
}

ResumePoint read_resume_point(FieldReader& fields) {
  ResumePoint point;
  point.begin = Sequence(fields.number());
  point.settings = fields.number();
  point.bookmark = fields.text();
  point.log.checkpoint_bytes = fields.number();
  point.log.earlier_bytes = fields.number();
  point.log.new_bytes = fields.number();
  point.log.repeated_bytes = fields.number();
  point.log.state_version = fields.number_of<std::uint32_t>();
  point.log.earlier_state_version = fields.number_of<std::uint32_t>();
  const std::uint64_t flags = fields.number();
  point.log.is_checkpointing = (flags & 1) != 0;
  if ((flags & 4) != 0) {
    point.log.erased_ms = fields.signed_number();
    point.log.earlier_erased_ms = fields.signed_number();
  } else if ((flags & 2) == 0 && point.is_set()) {
    point.log.erased_ms = 1;  // release 0.3.0 does not say, so an erasure may be of any age
  }
  return point;
}

}  // namespace

std::string version_key() { return {format_prefix}; }
std::string mark_key(LogShard shard) { return key_of(mark_prefix, shard); }
std::string states_begin(LogShard shard) { return key_of(state_prefix, shard); }
std::string rows_begin(LogShard shard) { return key_of(row_prefix, shard); }

std::string_view row_prefix_of(std::string_view key) {
  constexpr std::size_t bytes = 1 + shard_bytes + row_prefix_bytes;
  return key.size() >= bytes && key.front() == row_prefix ? key.substr(0, bytes) : std::string_view();
}

std::optional<LogShard> shard_of_mark(std::string_view key) {
  if (key.size() != 1 + shard_bytes || key.front() != mark_prefix) return std::nullopt;
  return LogShard{TypeNumber(ordered_at(key, 1)), ShardId(ordered_at(key, 1 + shard_bytes / 2))};
}

// Increments the prefix with carry. The kind byte absorbs the last carry.
std::string end_of(std::string prefix) {
  for (auto at = prefix.rbegin(); at != prefix.rend(); ++at) {
    *at = static_cast<char>(static_cast<unsigned char>(*at) + 1);
    if (*at != '\0') break;
  }
  return prefix;
}

std::string states_from(LogShard shard, std::uint32_t tag) {
  std::string key = states_begin(shard);
  put_ordered(key, tag);
  return key;
}

std::string state_key(LogShard shard, std::string_view entity) {
  return states_from(shard, tag_of(entity)).append(entity);
}

std::string_view entity_of(std::string_view state_key) {
  return state_key.substr(1 + shard_bytes + tag_bytes);
}

std::string version_value() {
  return value_of(version_key(), [](auto& sink) { sink.put(store_version); });
}

std::string mark_value(LogShard shard, const StoreMark& mark) {
  return value_of(mark_key(shard), [&](auto& sink) {
    sink.put(mark.epoch.value);
    sink.put(mark.owner.value);
    sink.put(mark.committed.value);
    sink.put(mark.checkpoint_begin.value);
    sink.put(mark.checkpoint_end.value);
    put_resume_point(sink, mark.resume);
    sink.put(mark.state_count);
    sink.put(mark.row_counts.size());
    for (const RowCount& rows : mark.row_counts) {
      sink.put(static_cast<std::uint8_t>(rows.table));
      sink.put(rows.collection ? 1U : 0U);
      if (rows.collection) put_text(sink, *rows.collection);
      sink.put(rows.count);
    }
    if (mark.index.definition == 0) return;
    sink.put(mark.index.definition);
    sink.put(mark.index.through.value);
  });
}

std::string state_value(std::string_view key, const StoredState& state) {
  return value_of(key, [&](auto& sink) {
    sink.put(state.revision);
    sink.put(state.version);
    sink.put(state.as_of.value);
    sink.put_bytes(state.bytes);
  });
}

std::string row_value(std::string_view key, std::string_view bytes) {
  return value_of(key, [&](auto& sink) { sink.put_bytes(bytes); });
}

bool is_version(std::string_view value) {
  auto fields = fields_of(version_key(), value);
  return fields && fields->number() == store_version && fields->ok() && fields->at_end();
}

std::optional<StoreMark> mark_of(LogShard shard, std::string_view value) {
  auto fields = fields_of(mark_key(shard), value);
  if (!fields) return std::nullopt;
  StoreMark mark;
  mark.epoch = Epoch(fields->number());
  mark.owner = OwnerId(fields->number());
  mark.committed = Sequence(fields->number());
  mark.checkpoint_begin = Sequence(fields->number());
  mark.checkpoint_end = Sequence(fields->number());
  mark.resume = read_resume_point(*fields);
  mark.state_count = fields->number();
  mark.row_counts.resize(fields->count());
  for (RowCount& rows : mark.row_counts) {
    rows.table = static_cast<char>(fields->number_of<std::uint8_t>());
    if (fields->number() != 0) rows.collection = fields->text();
    rows.count = fields->number();
  }
  if (!fields->at_end()) {
    mark.index = {fields->number(), Sequence(fields->number())};
    if (mark.index.definition == 0) return std::nullopt;
  }
  if (!fields->ok() || !fields->at_end()) return std::nullopt;
  return mark;
}

std::optional<StoredState> state_of(std::string_view key, std::string_view value) {
  auto fields = fields_of(key, value);
  if (!fields) return std::nullopt;
  StoredState state;
  state.entity = entity_of(key);
  state.revision = fields->number();
  state.version = fields->number_of<std::uint32_t>();
  state.as_of = Sequence(fields->number());
  if (!fields->ok()) return std::nullopt;
  state.bytes = fields->rest();
  return state;
}

std::optional<std::string_view> row_of(std::string_view key, std::string_view value) {
  const auto fields = fields_of(key, value);
  return fields ? std::optional(fields->rest()) : std::nullopt;
}

}  // namespace shoal::journal
