#include "host/lanes/turns/forwarded_record.hpp"

#include <fmt/core.h>

#include "host/lanes/messages/stored_message.hpp"
#include "host/lanes/telemetry/dead_letter.hpp"
#include "shoal/base/bytes.hpp"

namespace shoal::lanes {

namespace {

constexpr std::uint64_t refuses_crashing_flag = 1;
constexpr std::uint64_t default_letter_topic_flag = 2;
constexpr std::string_view default_letter_suffix = ".dead-letters";

}  // namespace

void encode_forwarded_record(std::string& body, const shoal_record& record, const ForwardSettings& settings) {
  const bool is_default = settings.letter_topic.starts_with(to_view(record.topic)) &&
                          settings.letter_topic.substr(record.topic.size) == default_letter_suffix;
  body.clear();
  FieldAppender fields(body);
  fields.put((settings.refuses_crashing ? refuses_crashing_flag : 0) |
             (is_default ? default_letter_topic_flag : 0));
  fields.put(settings.source_number);
  journal::put_text(fields, is_default ? std::string_view() : settings.letter_topic);
  put_stored_record(body, record);
}

bool ForwardedRecord::refuses_crashing() const { return (flags_ & refuses_crashing_flag) != 0; }

std::optional<std::string> ForwardedRecord::letter_sink() const {
  if ((flags_ & default_letter_topic_flag) != 0)
    return fmt::format("{}{}{}", dead_letters_prefix, to_view(record().topic), default_letter_suffix);
  if (letter_topic_.empty()) return std::nullopt;
  return fmt::format("{}{}", dead_letters_prefix, letter_topic_);
}

}  // namespace shoal::lanes
