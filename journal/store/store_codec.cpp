#include "journal/store/store_codec.hpp"

#include <cstdint>

#include "journal/crc32c.hpp"
#include "journal/fields.hpp"
#include "journal/state_store.hpp"

namespace shoal::journal {

namespace {

constexpr char format_prefix = 'f';
constexpr char mark_prefix = 'm';
constexpr char state_prefix = 's';
constexpr std::size_t shard_bytes = 8;
constexpr std::size_t tag_bytes = 4;
constexpr std::size_t crc_bytes = sizeof(std::uint32_t);
constexpr std::uint64_t store_version = 2;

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

}  // namespace

std::string version_key() { return {format_prefix}; }
std::string mark_key(LogShard shard) { return key_of(mark_prefix, shard); }
std::string states_begin(LogShard shard) { return key_of(state_prefix, shard); }

std::optional<LogShard> shard_of_mark(std::string_view key) {
  if (key.size() != 1 + shard_bytes || key.front() != mark_prefix) return std::nullopt;
  return LogShard{TypeNumber(ordered_at(key, 1)), ShardId(ordered_at(key, 1 + shard_bytes / 2))};
}

// Returns the first key after all keys with the shard's prefix, by incrementing the prefix with carry. The
// kind byte absorbs the last carry.
std::string states_end(LogShard shard) {
  std::string key = states_begin(shard);
  for (auto at = key.rbegin(); at != key.rend(); ++at) {
    *at = static_cast<char>(static_cast<unsigned char>(*at) + 1);
    if (*at != '\0') break;
  }
  return key;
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
  });
}

std::string state_value(std::string_view key, const StoredState& state) {
  return value_of(key, [&](auto& sink) {
    sink.put(state.revision);
    sink.put(state.version);
    sink.put_bytes(state.bytes);
  });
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
  if (!fields->ok()) return std::nullopt;
  state.bytes = fields->rest();
  return state;
}

}  // namespace shoal::journal
