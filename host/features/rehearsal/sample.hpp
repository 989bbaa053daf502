#pragma once
// A Sample is everything that the child process of a rehearsal needs: copies of entities and their records,
// and what their turns can see of the host. It is a plain value. `fields` lists what is encoded.

#include <cstdint>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include "shoal/abi/base.h"

namespace shoal::rehearsal {

using KeysAndValues = std::vector<std::pair<std::string, std::string>>;

struct SampledRecord {
  auto fields() { return std::tie(message, codec, bytes, has_time_in_message); }

  std::string message;
  shoal_codec codec = SHOAL_CODEC_BYTES;
  std::string bytes;  // see engine::StoredRecord
  bool has_time_in_message = false;
};

struct SampledEntity {
  auto fields() {
    return std::tie(type, id, shard, has_state, state_version, state, rows, records, alarm_ms);
  }

  std::string type;
  std::string id;  // empty for the records without a key
  std::uint32_t shard = 0;
  bool has_state = false;
  std::uint32_t state_version = 0;
  std::string state{};
  KeysAndValues rows{};
  std::vector<SampledRecord> records{};  // oldest first
  std::int64_t alarm_ms = -1;            // negative if it has no alarm
};

// A type of any module, to which a turn may send.
struct SampledType {
  auto fields() {
    return std::tie(name, shards, partitioner, is_durable, has_events, codecs, reads, starts_workers,
                    change_message, is_timed);
  }

  std::string name;
  std::uint32_t shards = 1;
  std::string partitioner{};
  bool is_durable = false;
  bool has_events = false;
  std::vector<std::pair<std::string, shoal_codec>> codecs{};  // of its messages
  std::vector<std::string> reads{};
  bool starts_workers = false;  // it has local workers, which run before the comparison
  std::string change_message{};
  bool is_timed = false;
};

struct Sample {
  auto fields() {
    return std::tie(old_copy, new_copy, new_label, settings, ignored, unix_ms, load_timeout_ms, sinks, types,
                    replicas, entities, format_modules, emit_bytes_max);
  }

  std::string old_copy;  // the paths of the host's copies of both files
  std::string new_copy;
  std::string new_label;
  std::string settings;  // see control::trial_settings
  std::vector<std::string> ignored;
  std::int64_t unix_ms = 0;
  std::int64_t load_timeout_ms = 0;  // for each version
  std::vector<std::string> sinks{};
  std::vector<SampledType> types{};
  std::vector<std::pair<std::string, KeysAndValues>> replicas{};  // by type, then by id
  std::vector<SampledEntity> entities{};
  KeysAndValues format_modules{};  // the path of each one's copy, and its settings
  std::size_t emit_bytes_max = 0;
};

// The encoding is private to one executable.
std::string encode(const Sample& sample);
// Requires: `bytes` is a result of `encode`.
Sample decode_sample(std::string_view bytes);

}  // namespace shoal::rehearsal
