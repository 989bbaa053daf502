#pragma once
// Lets a type with msgpack-cxx's MSGPACK_DEFINE or MSGPACK_DEFINE_MAP be a message, a reply or an emit with
// the codec shoal::msgpack. It cannot be a state, an event, a row or a field, which need SHOAL_FIELDS.
//
//   struct Reading {
//     std::string sensor;
//     double value = 0;
//     MSGPACK_DEFINE(sensor, value)
//   };
//
// The library converts the type, by its own rules and several times more slowly than the SDK: it builds a
// tree first. Missing fields keep their initial values, errors do not name the field, and the OpenAPI schema
// allows any value. The tree is freed after decoding, so a member must not be a msgpack::object.

#include <cstddef>
#include <msgpack.hpp>
#include <string>
#include <string_view>

#include "shoal/detail/msgpack_parser.hpp"
#include "shoal/detail/msgpack_writer.hpp"
#include "shoal/msgpack.hpp"

namespace shoal::detail {

template <MsgpackDefined T>
struct MsgpackConversion<T> {
  static constexpr char wrong_codec[] = "a type with MSGPACK_DEFINE needs the codec shoal::msgpack";

  static void encode(const Codec& codec, const T& value, Buffer& out) {
    if (codec.id != SHOAL_CODEC_MSGPACK) throw EncodeError(wrong_codec);
    MsgpackWriter writer(out);
    ::msgpack::pack(writer, value);
  }

  static void decode(const Codec& codec, std::string_view bytes, T& value) {
    if (codec.id != SHOAL_CODEC_MSGPACK) throw DecodeError(wrong_codec);
    // The library allocates whatever size the input declares, and has no default limit on the depth.
    MsgpackParser parser(bytes);
    parser.skip();
    parser.finish();
    // A std::string_view member then refers to the input instead of the tree.
    const auto refers_to_input = [](::msgpack::type::object_type, std::size_t, void*) { return true; };
    try {
      ::msgpack::unpack(bytes.data(), bytes.size(), +refers_to_input)->convert(value);
    } catch (const ::msgpack::type_error&) {
      throw DecodeError("the value does not match the MSGPACK_DEFINE of " + std::string(type_name<T>()));
    }
  }
};

}  // namespace shoal::detail
