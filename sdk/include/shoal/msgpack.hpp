#pragma once
// shoal::msgpack: MessagePack straight into structs with SHOAL_FIELDS and back, without a tree in between.
// Needs msgpack-c for C++; the CMake target is shoal::msgpack.
//
// A struct is a map with string keys. Reading follows the same rules as shoal::json; a std::string takes str
// and bin, whatever bytes they hold. A size that is declared is believed only where so many bytes are left,
// before anything is made for it; nothing may follow the value.

#include <string_view>

#include "shoal/codec.hpp"
#include "shoal/detail/standard_library.hpp"

// shoal_add_module compiles both functions once a project.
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
