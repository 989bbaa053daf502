#pragma once
// JsonOutput and MsgpackOutput receive what a reader decodes. They write values as the SDK's writers do, but
// take prepared keys, and need the size of an array or object only at its end.

#include <array>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <string>
#include <string_view>

#include "base64.hpp"
#include "shoal/buffer.hpp"
#include "shoal/detail/json_writer.hpp"
#include "shoal/detail/msgpack_writer.hpp"
#include "wire_cursor.hpp"
#include "workspace.hpp"

namespace shoal::registry::codecs {

// Bytes that are padded, so that the usual ones are copied as a single block.
class PaddedBytes {
 public:
  PaddedBytes() = default;
  explicit PaddedBytes(std::string_view bytes) : size_(bytes.size()), bytes_(bytes) {
    bytes_.append(block_size, '\0');
  }

  [[gnu::always_inline]] void append_to(Buffer& out) const {
    const std::size_t size = size_;
    if (size > block_size) [[unlikely]]
      return out.append({bytes_.data(), size});
    char* const to = out.prepare(block_size);
    std::memcpy(to, bytes_.data(), block_size);
    out.commit(to + size);
  }

 private:
  static constexpr std::size_t block_size = 32;
  std::size_t size_ = 0;
  std::string bytes_;
};

// A field's name, and its key in each codec. Requires: `name` outlives this object.
struct FieldName {
  explicit FieldName(std::string_view name) : text(name) {
    Buffer out;
    detail::JsonWriter(out, detail::Unwritable::replace).key(name);
    json = PaddedBytes(out.view());
    out.clear();
    detail::MsgpackWriter(out).key(name);
    msgpack = PaddedBytes(out.view());
  }

  std::string_view text;
  PaddedBytes json;
  PaddedBytes msgpack;
};

inline char* data_of(Buffer& buffer) { return buffer.prepare(0) - buffer.size(); }

class BoundedOutput {
 public:
  // Errors get their path from `in`.
  BoundedOutput(Buffer& out, const detail::ReadCursor& in, const Workspace& workspace)
      : out_(out), in_(in), size_max_(out.size() + workspace.bytes_max) {}

  // Fails unless the output is within its limit with `size` more bytes. Requires: size <= 2^63.
  void require_capacity(std::uint64_t size = 0) const {
    // The additional byte is for the comma that follows a JSON value.
    if (out_.size() + size > size_max_ + 1) in_.fail(too_large);
  }
  void finish() const { require_capacity(1); }

 protected:
  Buffer& out_;
  const detail::ReadCursor& in_;

 private:
  std::size_t size_max_;
};

// Writes a comma after every value, and removes the last one when a container ends.
class JsonOutput : public BoundedOutput {
 public:
  using BoundedOutput::BoundedOutput;

  // Requires: `json` is one valid value.
  [[gnu::always_inline]] void encoded(std::string_view json) {
    require_capacity(json.size());
    out_.append(json);
    out_.append(',');
  }
  void null() { out_.append("null,"); }
  void boolean(bool value) { out_.append(value ? "true," : "false,"); }

  // Small numbers take no branch on their sign or length, which are rarely predictable.
  [[gnu::always_inline]] void integer(std::int64_t value) {
    if (value <= -10'000 || value >= 10'000) return write(&detail::JsonWriter::integer, value);
    const auto magnitude = static_cast<std::uint32_t>(value < 0 ? -value : value);
    const std::uint32_t pairs = magnitude / 100 | magnitude % 100 << 16;
    const std::uint32_t tens = (pairs * 103 >> 10) & 0x000F000F;
    const std::uint32_t digits = tens | (pairs - tens * 10) << 8;
    const int zeros = std::countr_zero(digits | 1U << 24) / 8;
    const std::uint64_t word = (digits | std::uint64_t{','} << 32 | 0x30303030) >> (8 * zeros);
    char* to = out_.prepare(1 + sizeof(word));
    *to = '-';
    to += value < 0 ? 1 : 0;
    std::memcpy(to, &word, sizeof(word));
    out_.commit(to + 5 - zeros);
  }
  void natural(std::uint64_t value) { write(&detail::JsonWriter::natural, value); }

  template <class Real>
  [[gnu::always_inline]] void real(Real value) {
    if (detail::is_integral(value)) return integer(static_cast<std::int64_t>(value));
    write<Real>(&detail::JsonWriter::real, value);
  }

  [[gnu::always_inline]] void text(std::string_view value) {
    char* to = out_.prepare(value.size() + 3);
    *to++ = '"';
    if (!detail::copy_text(value, to)) return special_text(value);
    to += value.size();
    *to++ = '"';
    *to++ = ',';
    out_.commit(to);
  }

  void bytes(std::string_view value) {
    require_capacity(value.size());
    out_.append('"');
    append_base64(value, out_);
    out_.append("\",");
  }

  [[gnu::always_inline]] void key(const FieldName& name) { name.json.append_to(out_); }
  void map_key(std::string_view name) {
    text(name);
    out_.prepare(0)[-1] = ':';
  }

  struct Container {
    char closing;
    std::uint32_t count = 0;  // the caller counts the children
  };
  Container begin_array() {
    out_.append('[');
    return {']'};
  }
  Container begin_object() {
    out_.append('{');
    return {'}'};
  }
  void end(Container container) {
    char* to = out_.prepare(2) - (container.count > 0 ? 1 : 0);
    *to++ = container.closing;
    *to++ = ',';
    out_.commit(to);
    require_capacity();
  }

  void finish() {
    out_.commit(out_.prepare(0) - 1);
    BoundedOutput::finish();
  }

 private:
  template <class Number>
  [[gnu::noinline]] void write(void (detail::JsonWriter::*function)(Number), Number value) {
    detail::JsonWriter writer(out_, detail::Unwritable::escape);
    (writer.*function)(value);
    out_.append(',');
  }

  [[gnu::noinline]] void special_text(std::string_view value) {
    require_capacity(value.size());
    try {
      detail::JsonWriter(out_, detail::Unwritable::refuse).text(value);
    } catch (const EncodeError& error) {
      in_.fail(error.what());
    }
    out_.append(',');
  }
};

class MsgpackOutput : public BoundedOutput {
 public:
  using BoundedOutput::BoundedOutput;

  void null() { writer().null(); }
  void boolean(bool value) { writer().boolean(value); }
  void integer(std::int64_t value) { writer().integer(value); }
  void natural(std::uint64_t value) { writer().natural(value); }
  template <class Real>
  void real(Real value) {
    writer().real(value);
  }
  void text(std::string_view value) { writer().text(value); }

  void bytes(std::string_view value) {
    require_capacity(value.size());
    Container header = begin('\xC6');
    header.count = static_cast<std::uint32_t>(value.size());
    out_.append(value);
    end(header);
  }

  [[gnu::always_inline]] void key(const FieldName& name) { name.msgpack.append_to(out_); }
  void map_key(std::string_view name) { text(name); }

  struct Container {
    std::size_t count_offset;
    std::uint32_t count = 0;  // the caller counts the children
  };
  Container begin_array() { return begin('\xDD'); }
  Container begin_object() { return begin('\xDF'); }
  void end(Container container) {
    const std::uint32_t count = __builtin_bswap32(container.count);
    std::memcpy(data_of(out_) + container.count_offset, &count, sizeof(count));
    require_capacity();
  }

 private:
  detail::MsgpackWriter writer() { return detail::MsgpackWriter(out_); }

  // `type` is that of a format with a 32-bit size.
  Container begin(char type) {
    const std::array<char, 5> header{type};
    out_.append({header.data(), header.size()});
    return {out_.size() - 4};
  }
};

}  // namespace shoal::registry::codecs
