// shoal::json, compiled once for all modules of a project: see shoal_add_module.cmake.

#include "shoal/detail/json_decoder.hpp"
#include "shoal/detail/standard_library.hpp"

namespace shoal::detail {

template void decode_json<StandardLibrary>(std::string_view, const ValueSlot&, const ReadOptions&);

}  // namespace shoal::detail
