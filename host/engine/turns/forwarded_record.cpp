#include "host/engine/turns/forwarded_record.hpp"

#include <fmt/core.h>
#include <zstd.h>

#include <memory>
#include <new>

#include "host/engine/counters/dead_letter.hpp"
#include "host/engine/messages/stored_message.hpp"
#include "shoal/abi/format.h"
#include "shoal/base/bytes.hpp"

namespace shoal::engine {

namespace {

constexpr std::uint64_t refuses_crashing_flag = 1;
constexpr std::uint64_t default_letter_topic_flag = 2;
constexpr std::uint64_t compressed_body_flag = 4;
constexpr std::uint64_t runs_if_late_flag = 8;
constexpr std::size_t decompressed_bytes_max = SHOAL_FORMAT_BYTES_MAX;
constexpr std::string_view default_letter_suffix = ".dead-letters";

// The value is the dictionary, since the converted body repeats its strings. Only allocations can fail.
std::string compress_converted_body(const shoal_record& record) {
  const std::unique_ptr<ZSTD_CCtx, decltype(&ZSTD_freeCCtx)> context(ZSTD_createCCtx(), ZSTD_freeCCtx);
  if (!context) throw std::bad_alloc();
  ZSTD_CCtx_refPrefix(context.get(), record.value.data, record.value.size);
  std::string frame(ZSTD_compressBound(record.body.size), '\0');
  const std::size_t size =
      ZSTD_compress2(context.get(), frame.data(), frame.size(), record.body.data, record.body.size);
  if (ZSTD_isError(size) != 0) throw std::bad_alloc();
  frame.resize(size);
  return frame;
}

std::string decompress_converted_body(const shoal_record& record) {
  const auto size = ZSTD_getFrameContentSize(record.body.data, record.body.size);
  if (size > decompressed_bytes_max) return "";  // includes the error codes
  const std::unique_ptr<ZSTD_DCtx, decltype(&ZSTD_freeDCtx)> context(ZSTD_createDCtx(), ZSTD_freeDCtx);
  if (!context || ZSTD_isError(ZSTD_DCtx_refPrefix(context.get(), record.value.data, record.value.size)) != 0)
    throw std::bad_alloc();
  std::string body(size, '\0');
  if (ZSTD_decompressDCtx(context.get(), body.data(), size, record.body.data, record.body.size) != size)
    return "";
  return body;
}

void put_forwarded_fields(std::string& body, const shoal_record& record, const ForwardSettings& settings,
                          std::uint64_t flags) {
  const bool is_default = settings.letter_topic.starts_with(to_view(record.topic)) &&
                          settings.letter_topic.substr(record.topic.size) == default_letter_suffix;
  body.clear();
  FieldAppender fields(body);
  fields.put(flags | (settings.refuses_crashing ? refuses_crashing_flag : 0) |
             (is_default ? default_letter_topic_flag : 0) | (settings.runs_if_late ? runs_if_late_flag : 0));
  fields.put(settings.source_number);
  journal::put_signed(fields, settings.watermark_ms);
  journal::put_text(fields, is_default ? std::string_view() : settings.letter_topic);
  put_stored_record(body, record);
}

}  // namespace

void encode_forwarded_record(std::string& body, const shoal_record& record, const ForwardSettings& settings) {
  put_forwarded_fields(body, record, settings, 0);
  if (body.size() <= settings.plain_bytes_max || record.body.size == 0 ||
      record.body.size > decompressed_bytes_max)
    return;
  const std::string frame = compress_converted_body(record);
  shoal_record compressed = record;
  compressed.body = to_bytes(frame);
  put_forwarded_fields(body, compressed, settings, compressed_body_flag);
}

std::size_t ForwardedRecord::decompress() {
  if ((flags_ & compressed_body_flag) == 0) return 0;
  flags_ &= ~compressed_body_flag;
  decompressed_ = decompress_converted_body(record());
  record_.set_body(to_bytes(decompressed_));
  return decompressed_.size();
}

bool ForwardedRecord::refuses_crashing() const { return (flags_ & refuses_crashing_flag) != 0; }

bool ForwardedRecord::runs_if_late() const { return (flags_ & runs_if_late_flag) != 0; }

std::optional<std::string> ForwardedRecord::letter_sink() const {
  if ((flags_ & default_letter_topic_flag) != 0)
    return fmt::format("{}{}{}", dead_letters_prefix, to_view(record().topic), default_letter_suffix);
  if (letter_topic_.empty()) return std::nullopt;
  return fmt::format("{}{}", dead_letters_prefix, letter_topic_);
}

}  // namespace shoal::engine
