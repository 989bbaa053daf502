#pragma once
// The two functions of shoal::msgpack.

#include <string_view>

#include "shoal/detail/msgpack_parser.hpp"
#include "shoal/detail/msgpack_writer.hpp"
#include "shoal/detail/value_reader.hpp"

namespace shoal::detail {

template <class Library>
void decode_msgpack(std::string_view bytes, const ValueSlot& value, const ReadOptions& options) {
  ValueReader<MsgpackParser>(bytes, options).read_all(value);
}

template <class Library>
void encode_msgpack(const ValueView& value, Buffer& out) {
  MsgpackWriter writer(out);
  value.write(value.value, writer);
}

}  // namespace shoal::detail
