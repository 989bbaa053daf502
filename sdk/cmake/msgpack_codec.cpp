// shoal::msgpack, compiled once for all modules of a project: see shoal_add_module.cmake.

#include "shoal/detail/msgpack_codec.hpp"
#include "shoal/detail/standard_library.hpp"

namespace shoal::detail {

template void encode_msgpack<StandardLibrary>(const ValueView&, Buffer&);
template void decode_msgpack<StandardLibrary>(std::string_view, const ValueSlot&, const ReadOptions&);

}  // namespace shoal::detail
