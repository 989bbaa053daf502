#pragma once
// The encoder of shoal::msgpack, on msgpack-cxx. Its output is stored, so it must be the same with every
// version of the library.

#include <bit>
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "shoal/buffer.hpp"
#include "shoal/detail/any_conversion.hpp"
#include "shoal/detail/msgpack_library.hpp"
#include "shoal/detail/value_writer.hpp"

namespace shoal::detail {

// Chooses the shortest format of each value. As in JSON, a real without a fraction becomes an integer.
class MsgpackWriter final : public ValueWriter {
 public:
  explicit MsgpackWriter(Buffer& out) : out_(out) {}

  void null() override { packer().pack_nil(); }
  void boolean(bool value) override { value ? packer().pack_true() : packer().pack_false(); }
  void integer(std::int64_t value) override { packer().pack_int64(value); }
  void natural(std::uint64_t value) override { packer().pack_uint64(value); }

  void real(double value) override {
    if (is_integral(value)) return integer(static_cast<std::int64_t>(value));
    float64(value);
  }
  void real(float value) override {
    if (is_integral(value)) return integer(static_cast<std::int64_t>(value));
    put_real('\xCA', std::bit_cast<std::uint32_t>(value));
  }
  // Writes a real even if the value has no fraction.
  void float64(double value) { put_real('\xCB', std::bit_cast<std::uint64_t>(value)); }

  void text(std::string_view value) override {
    packer().pack_str(checked_size(value.size()));
    out_.append(value);
  }

  void extension(char type, std::string_view data) {
    packer().pack_ext(checked_size(data.size()), static_cast<std::int8_t>(type));
    out_.append(data);
  }

  void encoded(std::string_view bytes) override { out_.append(bytes); }
  void any(const AnyValue& value) override {
    if (value.write_as_json != nullptr) return encoded(value.bytes);
    write_json_as_msgpack(value.bytes, *this, write_json_scalar<MsgpackWriter>);
  }
  bool flat(const void* value, WriteFlat append) override { return append(SHOAL_CODEC_MSGPACK, value, out_); }
  void begin_array(std::size_t count) override { packer().pack_array(checked_size(count)); }
  void end_array() override {}
  void begin_object(std::size_t count) override { packer().pack_map(checked_size(count)); }
  void key(std::string_view name) override { text(name); }
  void end_object() override {}

  // Makes this class a stream for the library.
  void write(const char* data, std::size_t size) { out_.append({data, size}); }

 private:
  ::msgpack::packer<MsgpackWriter> packer() { return {*this}; }

  // Some versions of the library pack reals with a magnitude of up to 2^64 as integers, and others do not.
  template <class Bits>
  void put_real(char type, Bits bits) {
    char* to = out_.prepare(1 + sizeof(bits));
    *to++ = type;
    for (unsigned left = sizeof(bits); left > 0; --left) *to++ = static_cast<char>(bits >> (8 * (left - 1)));
    out_.commit(to);
  }

  static std::uint32_t checked_size(std::size_t size) {
    if (size > UINT32_MAX) throw EncodeError("MessagePack supports at most 4,294,967,295 elements or bytes");
    return static_cast<std::uint32_t>(size);
  }

  Buffer& out_;
};

}  // namespace shoal::detail
