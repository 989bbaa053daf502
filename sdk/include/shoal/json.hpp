#pragma once
// shoal::json converts between JSON (RFC 8259) and structs with SHOAL_FIELDS, without building a document
// tree. It needs no other library; link the CMake target shoal::json.
//
// Decoding skips unknown fields, checks numbers against the range of the field, and accepts 1400.0 as an
// integer. It never rounds a number to an integer, and rounds to the nearest float or double. In a message,
// a number may also be a string, such as "1", "19.99", "NaN" or "-Infinity". It rejects invalid UTF-8,
// duplicate or missing fields, and trailing data.
//
// Encoding writes an empty std::optional as null, and integral numbers without a fraction (1400, never
// 1400.0). It rejects invalid UTF-8, NaN and infinity.

#include <exception>
#include <memory>
#include <string_view>

#include "shoal/abi/entity.h"
#include "shoal/codec.hpp"
#include "shoal/detail/abi_bytes.hpp"
#include "shoal/detail/json_input.hpp"
#include "shoal/detail/json_writer.hpp"
#include "shoal/detail/standard_library.hpp"

namespace shoal {
namespace detail {

inline void encode_json(const ValueView& value, Buffer& out) { write_json(value, out, Unwritable::refuse); }

}  // namespace detail

inline constexpr Codec json{SHOAL_CODEC_JSON, "json", &detail::encode_json,
                            &detail::decode_json<detail::StandardLibrary>};

namespace detail {

// The decoder for Context::read, whose context is the std::exception_ptr that receives a failure.
template <class T>
struct ReplicaDecoder {
  static shoal_status make(void* context, shoal_bytes text, void** object) noexcept {
    try {
      auto value = std::make_unique<T>();
      read_description(to_view(text), ValueSlot::of(*value), Input::message);
      *object = value.release();
      return SHOAL_STATUS_OK;
    } catch (...) {
      *static_cast<std::exception_ptr*>(context) = std::current_exception();
      return SHOAL_STATUS_UNDECODABLE;
    }
  }
  static void destroy(void* object) noexcept { std::default_delete<T>()(static_cast<T*>(object)); }

  static constexpr shoal_decoder abi{sizeof(shoal_decoder), 0, &make, &destroy};
};

}  // namespace detail
}  // namespace shoal
