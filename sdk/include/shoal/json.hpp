#pragma once
// shoal::json: JSON text (RFC 8259) straight into structs with SHOAL_FIELDS and back, without a tree in
// between. Needs nlohmann_json; the CMake target is shoal::json.
//
// Reading: fields that a struct does not have are skipped, whatever JSON they hold; numbers are checked
// against the field's range; 1400.0 is taken for a whole number; text must be UTF-8; a field twice, a missing
// field and what follows the value are errors. Writing: an empty std::optional is null; whole numbers have no
// fraction (1400, never 1400.0); text that is not UTF-8 and numbers that are not finite are errors.

#include <string_view>

#include "shoal/codec.hpp"
#include "shoal/detail/json_writer.hpp"
#include "shoal/detail/standard_library.hpp"

// shoal_add_module compiles the decoder once a project.
#ifndef SHOAL_COMPILED_CODEC_JSON
#include "shoal/detail/json_decoder.hpp"
#endif

namespace shoal {
namespace detail {

#ifdef SHOAL_COMPILED_CODEC_JSON
template <class Library>
void decode_json(std::string_view text, const ValueSlot& value, const ReadOptions& options);
#endif

inline void encode_json(const ValueView& value, Buffer& out) { write_json(value, out, Unwritable::refuse); }

}  // namespace detail

inline constexpr Codec json{SHOAL_CODEC_JSON, "json", &detail::encode_json,
                            &detail::decode_json<detail::StandardLibrary>};

}  // namespace shoal
