#include "host/lanes/intake/record_preparer.hpp"

#include <utility>

#include "shoal/base/bytes.hpp"

namespace shoal::lanes {

namespace {

modules::Conversion decode_part(std::optional<modules::FormatConverter>& converter,
                                const shoal_record& record, shoal_record_part part, shoal_codec codec) {
  if (!converter)
    return {modules::Conversion::Outcome::wait, "no module of this host reads it: load the one that does"};
  const shoal_bytes bytes = part == SHOAL_RECORD_KEY ? record.key : record.value;
  return converter->decode({to_view(record.topic), to_view(bytes), part, codec, &record});
}

bool is_from_generation(const std::optional<modules::FormatConverter>& converter, std::string_view label) {
  return converter && converter->format()->generation && converter->format()->generation->label() == label;
}

}  // namespace

RecordPreparer::RecordPreparer(Preparation settings, MessageNumber message,
                               const modules::FormatTable* formats)
    : settings_(std::move(settings)), message_(message), formats_(formats) {
  follow_formats();
}

void RecordPreparer::follow_formats() {
  if (formats_ == nullptr || formats_->version() == formats_version_) return;
  formats_version_ = formats_->version();
  follow_format(values_, settings_.format);
}

void RecordPreparer::follow_format(Converter& converter, const std::string& name) const {
  auto format = formats_->find(name);
  if (converter && converter->format() == format) return;
  converter.reset();
  if (format && format->reads()) converter.emplace(std::move(format));
}

bool RecordPreparer::uses(std::string_view label) const { return is_from_generation(values_, label); }

Prepared RecordPreparer::prepare(shoal_record& record, const modules::EntityType& type) {
  return convert_value(record, type);
}

// The record's type is only known after a conversion, which is repeated if it selects another codec.
Prepared RecordPreparer::convert_value(shoal_record& record, const modules::EntityType& type) {
  if (settings_.format.empty() || is_null(record.value)) return {};
  constexpr Prepared unknown{DeadLetterReason::unknown_message, false,
                             "the type has no such message in this host's module"};
  const modules::MessageType* usual = type.find_message(message_);
  if (usual == nullptr) return unknown;
  modules::Conversion value = decode_part(values_, record, SHOAL_RECORD_VALUE, usual->codec);
  if (const auto named = settings_.messages.find(value.type_name); named != settings_.messages.end()) {
    const modules::MessageType* selected = type.find_message(named->second);
    if (selected == nullptr) return unknown;
    record.message = selected->number.value;
    if (selected->codec != usual->codec)
      value = decode_part(values_, record, SHOAL_RECORD_VALUE, selected->codec);
  }
  if (!value.is_ok()) return failure(settings_.format, value);
  record.body = to_bytes(value.bytes);
  return {};
}

Prepared RecordPreparer::failure(const std::string& format, const modules::Conversion& conversion) {
  why_ = fmt::format("format {}: {}", format, conversion.reason);
  if (conversion.outcome == modules::Conversion::Outcome::wait) return {.must_wait = true, .why = why_};
  return {.reason = DeadLetterReason::undecodable, .why = why_};
}

}  // namespace shoal::lanes
