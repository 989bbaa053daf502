// shoal::json and the schema writers, compiled once for all modules of a project: see shoal_add_module.cmake.

#include "shoal/detail/json_decoder.hpp"
#include "shoal/detail/schema_writer.hpp"
#include "shoal/detail/standard_library.hpp"
#include "shoal/detail/stored_shape_writer.hpp"

namespace shoal::detail {

template void decode_json<StandardLibrary>(std::string_view, const ValueSlot&, const ReadOptions&);
template void decode_edited_json<StandardLibrary>(std::string_view, const ValueSlot&, const ValueView&);
template void write_schemas<StandardLibrary>(std::span<const DeclaredType>, Buffer&);
template void write_stored_shapes<StandardLibrary>(void (*)(StoredShapeSink&), Buffer&);

}  // namespace shoal::detail
