#pragma once
// The arguments of a format's functions (shoal/format.hpp). Their views are valid only during the call.

#include <cstddef>
#include <optional>
#include <string_view>

#include "shoal/abi/format.h"
#include "shoal/record.hpp"

namespace shoal {

// The host refuses a larger result. A format whose input can expand should stop at this size.
inline constexpr std::size_t format_bytes_max = SHOAL_FORMAT_BYTES_MAX;

enum class RecordPart : shoal_record_part { value = SHOAL_RECORD_VALUE, key = SHOAL_RECORD_KEY };

struct FormatInput {
  std::string_view bytes;
  // SHOAL_CODEC_JSON or SHOAL_CODEC_MSGPACK: what `decode` must produce, or what `encode` receives.
  shoal_codec codec = SHOAL_CODEC_JSON;
  std::string_view topic{};
  RecordPart part = RecordPart::value;
  std::optional<Record> record{};  // the consumed record, if there is one
};

// The settings of a sink, for its keys or for its values. A setting that is absent is empty.
struct FormatSink {
  std::string_view topic;
  RecordPart part = RecordPart::value;
  std::string_view subject{};
  std::string_view schema_name{};  // the name of the sink's schema file
  std::string_view schema{};       // the content of that file
  bool is_check_only = false;      // a plan is being checked: change nothing; the writer is never used
};

}  // namespace shoal
