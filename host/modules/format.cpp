#include "host/modules/format.hpp"

#include <utility>

#include "host/modules/bounded_writer.hpp"
#include "host/modules/generation.hpp"
#include "shoal/base/bytes.hpp"

namespace shoal::modules {

namespace {

bool may_succeed_later(shoal_status status) {
  return status == SHOAL_STATUS_RETRY || status == SHOAL_STATUS_OUT_OF_MEMORY;
}

// Calls a format's function, and leaves the beginning of its error text in `reason`.
template <class Call>
shoal_status call_format(std::string& reason, const Call& call) {
  const auto append = [](void* state, shoal_bytes chunk) -> shoal_status {
    std::string& text = *static_cast<std::string*>(state);
    text += to_view(chunk).substr(0, error_bytes_max - text.size());
    return SHOAL_STATUS_OK;
  };
  const shoal_writer writer{sizeof(shoal_writer), 0, &reason, append};
  reason.clear();
  try {
    const shoal_status status = call(&writer);
    if (status != SHOAL_STATUS_OK && reason.empty()) reason = fmt::format("it returned status {}", status);
    return status;
  } catch (...) {
    reason = "it threw an exception, which a module must not do";
    return SHOAL_STATUS_FAILED;
  }
}

}  // namespace

Result<Formats> formats_of(const std::shared_ptr<const Generation>& generation) {
  SHOAL_TRY(tables, generation->formats());
  Formats formats;
  for (const shoal_format* table : tables)
    formats.push_back(
        std::make_shared<Format>(Format{table->name, *table, generation->instance(), generation}));
  return formats;
}

Result<std::shared_ptr<const FormatWriter>> FormatWriter::open(std::shared_ptr<const Format> format,
                                                               Options options) {
  if (!format->writes()) return error(ErrorCode::bad_config, "format {} cannot write records", format->name);
  const shoal_format_sink sink{sizeof sink,
                               options.part,
                               options.is_check_only ? SHOAL_SINK_CHECK_ONLY : 0,
                               0,
                               to_bytes(options.topic),
                               to_bytes(options.subject),
                               to_bytes(options.schema_name),
                               to_bytes(options.schema)};
  std::string reason;
  void* state = nullptr;
  const shoal_status status = call_format(reason, [&](const shoal_writer* why) {
    return format->abi.open_writer(format->instance, &sink, why, &state);
  });
  if (status != SHOAL_STATUS_OK)
    return error(may_succeed_later(status) ? ErrorCode::unavailable : ErrorCode::bad_config,
                 std::move(reason));
  return std::shared_ptr<const FormatWriter>(new FormatWriter(std::move(format), std::move(options), state));
}

FormatWriter::FormatWriter(std::shared_ptr<const Format> format, Options options, void* state)
    : format_(std::move(format)), options_(std::move(options)), state_(state) {}

FormatWriter::~FormatWriter() { format_->abi.close_writer(state_); }

FormatConverter::FormatConverter(std::shared_ptr<const Format> format) : format_(std::move(format)) {}

FormatConverter::~FormatConverter() {
  if (is_created_) format_->abi.destroy(state_);
}

template <class Call>
Conversion FormatConverter::convert(const Input& input, const Call& call) {
  using enum Conversion::Outcome;
  if (!is_created_) [[unlikely]] {
    const auto create = [this](const shoal_writer* why) {
      return format_->abi.create(format_->instance, why, &state_);
    };
    if (call_format(reason_, create) != SHOAL_STATUS_OK) return {wait, reason_};  // the input is not at fault
    is_created_ = true;
  }
  const shoal_codec codec = input.codec == SHOAL_CODEC_BYTES ? shoal_codec{SHOAL_CODEC_JSON} : input.codec;
  const shoal_format_input abi{
      sizeof abi, input.part, codec, 0, to_bytes(input.topic), to_bytes(input.bytes), input.record};
  shoal_format_output output{sizeof output, 0, null_bytes, null_bytes};
  const shoal_status status =
      call_format(reason_, [&](const shoal_writer* why) { return call(&abi, &output, why); });
  if (status != SHOAL_STATUS_OK) return {may_succeed_later(status) ? wait : invalid, reason_};
  if (output.bytes.size > SHOAL_FORMAT_BYTES_MAX) return {invalid, "it exceeds 16 MiB once converted"};
  return {ok, {}, to_view(output.bytes), to_view(output.type_name)};
}

Conversion FormatConverter::decode(const Input& input) {
  return convert(input, [this](auto... arguments) { return format_->abi.decode(state_, arguments...); });
}

Conversion FormatConverter::describe(const Input& input) {
  return convert(input, [this](auto... arguments) { return format_->abi.describe(state_, arguments...); });
}

Conversion FormatConverter::encode(const FormatWriter& writer, shoal_codec codec, std::string_view bytes) {
  return convert({writer.options_.topic, bytes, writer.options_.part, codec},
                 [&](auto... arguments) { return format_->abi.encode(state_, writer.state_, arguments...); });
}

}  // namespace shoal::modules
