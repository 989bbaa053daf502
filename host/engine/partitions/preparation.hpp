#pragma once
// Preparation has the settings by which a source derives a record's message and entity id from its bytes.
// RecordPreparer applies them.

#include <cstdint>
#include <functional>
#include <map>
#include <string>

#include "host/engine/messages/entity_ref.hpp"
#include "host/kafka/key_format.hpp"

namespace shoal::engine {

struct Preparation {
  enum class IdFrom : std::uint8_t { key, json_key, message };

  // False if the records run as they are.
  bool is_needed() const { return !format.empty() || !message_header.empty() || derives_id() || reads_time; }
  // False if a record's key is its entity's id.
  bool derives_id() const { return id != IdFrom::key || key_format != kafka::KeyFormat::string; }

  std::string format{};                                          // converts the values; may be empty
  std::map<std::string, MessageNumber, std::less<>> messages{};  // by the name of a record's type
  IdFrom id = IdFrom::key;
  kafka::KeyFormat key_format = kafka::KeyFormat::string;  // for IdFrom::key
  std::string key_module_format{};  // for IdFrom::json_key; empty if the keys are JSON already
  bool reads_time = false;          // a record's time is its message's `event_time()`
  std::string message_header{};     // names a record's type, in place of the format; may be empty
};

}  // namespace shoal::engine
