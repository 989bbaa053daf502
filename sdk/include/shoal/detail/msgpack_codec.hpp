#pragma once
// The encoder and decoder of shoal::msgpack, built on msgpack-c.

#include <cstddef>
#include <cstdint>
#include <msgpack/null_visitor.hpp>
#include <msgpack/pack.hpp>
#include <msgpack/unpack.hpp>
#include <string>
#include <string_view>

#include "shoal/codec.hpp"
#include "shoal/detail/value_reader.hpp"
#include "shoal/detail/value_writer.hpp"

namespace shoal::detail {

// Passes the parser's events to a ValueReader. The parser dictates the function names.
class MsgpackEvents : public ::msgpack::null_visitor {
 public:
  MsgpackEvents(ValueReader& reader, std::string_view bytes)
      : reader_(reader), bytes_(bytes), unclaimed_bytes_(bytes.empty() ? 0 : bytes.size() - 1) {}

  bool visit_nil() { return event({.kind = EventKind::null}); }
  bool visit_boolean(bool value) { return event({.kind = EventKind::boolean, .boolean = value}); }
  bool visit_positive_integer(std::uint64_t value) {
    return event({.kind = EventKind::natural, .natural = value});
  }
  // The parser reports all signed integer formats here, even for positive values.
  bool visit_negative_integer(std::int64_t value) {
    return event({.kind = EventKind::integer, .integer = value});
  }
  bool visit_float32(float value) { return event({.kind = EventKind::real, .real = value}); }
  bool visit_float64(double value) { return event({.kind = EventKind::real, .real = value}); }
  bool visit_str(const char* data, std::uint32_t size) {
    if (!claim(size)) return false;
    if (in_key_) return key({data, size});
    return event({.kind = EventKind::text, .text = {data, size}});
  }
  bool visit_bin(const char* data, std::uint32_t size) {
    return claim(size) && event({.kind = EventKind::bytes, .text = {data, size}});
  }
  bool visit_ext(const char*, std::uint32_t size) {
    return claim(size) && event({.kind = EventKind::extension});
  }

  bool start_array(std::uint32_t count) { return claim(count) && event({.kind = EventKind::array}); }
  bool end_array() { return reader_.end(); }
  bool start_map(std::uint32_t count) {
    return claim(std::uint64_t{count} * 2) && event({.kind = EventKind::object});
  }
  bool end_map() { return reader_.end(); }
  bool start_map_key() {
    in_key_ = true;
    return true;
  }
  bool end_map_key() {
    in_key_ = false;
    return true;
  }

  void parse_error(std::size_t, std::size_t) { syntax_error_ = "not MessagePack: invalid type byte"; }
  void insufficient_bytes(std::size_t, std::size_t) { syntax_error_ = "unexpected end of input"; }

  std::string error() const { return reader_.failed() ? reader_.error() : std::string(syntax_error_); }

 private:
  // Every element occupies at least one byte, plus its content if it is a string. So the sum of all declared
  // sizes cannot exceed the size of valid input.
  bool claim(std::uint64_t bytes) {
    if (bytes > unclaimed_bytes_) return reader_.fail("a declared size exceeds the remaining input");
    unclaimed_bytes_ -= static_cast<std::size_t>(bytes);
    return true;
  }

  // The parser does not report positions, but a non-empty name points into the input, and its value follows
  // it.
  bool key(std::string_view name) {
    if (!reader_.key(name)) return false;
    if (!reader_.preserves_value()) return true;
    const std::string_view rest =
        bytes_.substr(static_cast<std::size_t>(name.data() - bytes_.data()) + name.size());
    ::msgpack::null_visitor skip;
    std::size_t size = 0;
    return reader_.preserve(::msgpack::parse(rest.data(), rest.size(), size, skip) ? rest.substr(0, size)
                                                                                   : "");
  }

  bool event(const Event& found) {
    if (in_key_) return reader_.fail("a map key is not a string");
    return reader_.value(found);
  }

  ValueReader& reader_;
  std::string_view bytes_;
  std::size_t unclaimed_bytes_;
  bool in_key_ = false;
  const char* syntax_error_ = "not MessagePack";
};

template <class Library>
void decode_msgpack(std::string_view bytes, const ValueSlot& value, const ReadOptions& options) {
  ValueReader reader(value, options);
  MsgpackEvents events(reader, bytes);
  std::size_t offset = 0;
  const bool parsed = ::msgpack::parse(bytes.data(), bytes.size(), offset, events);
  if (parsed && offset == bytes.size()) return;
  const std::string reason = parsed ? "trailing bytes after the value" : events.error();
  throw DecodeError(reason + " (at byte " + std::to_string(offset) + " of " + std::to_string(bytes.size()) +
                    ")");
}

class MsgpackWriter final : public ValueWriter {
 public:
  explicit MsgpackWriter(Buffer& out) : out_(out), packer_(out) {}

  void null() override { packer_.pack_nil(); }
  void boolean(bool value) override { value ? packer_.pack_true() : packer_.pack_false(); }
  void integer(std::int64_t value) override { packer_.pack_int64(value); }
  void natural(std::uint64_t value) override { packer_.pack_uint64(value); }
  void real(double value) override { packer_.pack_double(value); }
  void real(float value) override { packer_.pack_float(value); }
  void text(std::string_view value) override { string(value); }
  void encoded(std::string_view bytes) override { out_.append(bytes); }
  void begin_array(std::size_t count) override { packer_.pack_array(length(count)); }
  void end_array() override {}
  void begin_object(std::size_t count) override { packer_.pack_map(length(count)); }
  void key(std::string_view name) override { string(name); }
  void end_object() override {}

 private:
  void string(std::string_view value) {
    packer_.pack_str(length(value.size()));
    packer_.pack_str_body(value.data(), length(value.size()));
  }

  static std::uint32_t length(std::size_t size) {
    if (size > UINT32_MAX) throw EncodeError("MessagePack supports at most 4,294,967,295 elements or bytes");
    return static_cast<std::uint32_t>(size);
  }

  Buffer& out_;
  ::msgpack::packer<Buffer> packer_;
};

template <class Library>
void encode_msgpack(const ValueView& value, Buffer& out) {
  MsgpackWriter writer(out);
  value.write(value.value, writer);
}

}  // namespace shoal::detail
