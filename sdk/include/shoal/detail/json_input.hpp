#pragma once
// Declares the JSON decoder, with which every module reads descriptions, whatever its codecs are.

#include <concepts>
#include <string_view>

#include "shoal/detail/standard_library.hpp"
#include "shoal/detail/value_slots.hpp"
#include "shoal/detail/value_writer.hpp"

// shoal_add_module compiles the decoder once per project.
#ifndef SHOAL_COMPILED_CODEC_JSON
#include "shoal/detail/json_decoder.hpp"
#endif

namespace shoal::detail {

#ifdef SHOAL_COMPILED_CODEC_JSON
template <class Library>
void decode_json(std::string_view text, const ValueSlot& value, const ReadOptions& options);
template <class Library>
void decode_edited_json(std::string_view text, const ValueSlot& value, const ValueView& former);
#endif

// Reads what `describe` or `describe_row` writes. By default, unknown fields are errors. Throws DecodeError.
inline void read_description(std::string_view json, const ValueSlot& value, Input input = Input::settings) {
  decode_json<StandardLibrary>(json, value, {.input = input, .is_description = true});
}

// Reads an operator's new value, and calls its `validate` if it has one. An Any whose text is unchanged keeps
// the bytes that it has in `former`, which may be null.
template <class T>
void read_validated(std::string_view json, T& value, const T* former) {
  decode_edited_json<StandardLibrary>(json, ValueSlot::of(value), {former, ValueView::of(value).write});
  if constexpr (requires {
                  { value.validate() } -> std::same_as<void>;
                })
    value.validate();
}

}  // namespace shoal::detail
