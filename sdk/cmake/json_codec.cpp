// shoal::json, compiled once for all modules of a project: see shoal_add_module.cmake.

#include "shoal/json.hpp"

namespace shoal::detail {

template void decode_json<StandardLibrary>(std::string_view, const ValueSlot&, const ReadOptions&);

}  // namespace shoal::detail
