// shoal::json and the schema writer, compiled once for all modules of a project: see shoal_add_module.cmake.

#include "shoal/detail/json_decoder.hpp"
#include "shoal/detail/schema_writer.hpp"
#include "shoal/detail/standard_library.hpp"

namespace shoal::detail {

template void decode_json<StandardLibrary>(std::string_view, const ValueSlot&, const ReadOptions&);
template void write_schemas<StandardLibrary>(std::span<const DeclaredType>, Buffer&);

}  // namespace shoal::detail
