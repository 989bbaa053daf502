#pragma once
// shoal::msgpack converts between MessagePack and structs with SHOAL_FIELDS, without building a document
// tree. It runs on msgpack-cxx, which the CMake target shoal::msgpack provides.
//
// A struct is written as a map, and all map keys as strings. Decoding follows the rules of shoal::json, and
// also accepts what other programs write (sdk/turns.md has the list). Declared sizes are checked against the
// remaining input before anything is allocated, and trailing data is rejected.

#include <string_view>

#include "shoal/codec.hpp"
#include "shoal/detail/standard_library.hpp"

// shoal_add_module compiles both functions once per project, so a module's sources do not include
// msgpack-cxx.
#ifdef SHOAL_COMPILED_CODEC_MSGPACK
namespace shoal::detail {

template <class Library>
void encode_msgpack(const ValueView& value, Buffer& out);
template <class Library>
void decode_msgpack(std::string_view bytes, const ValueSlot& value, const ReadOptions& options);

}  // namespace shoal::detail
#else
#include "shoal/detail/msgpack_codec.hpp"
#endif

namespace shoal {

inline constexpr Codec msgpack{SHOAL_CODEC_MSGPACK, "msgpack",
                               &detail::encode_msgpack<detail::StandardLibrary>,
                               &detail::decode_msgpack<detail::StandardLibrary>};

}  // namespace shoal
