#include "host/modules/module_interface.hpp"

#include "host/modules/generation.hpp"
#include "host/modules/handshake.hpp"
#include "host/modules/temporary_directory.hpp"

namespace shoal::modules {

Result<management::CallInterface> read_module_interface(const std::filesystem::path& path,
                                                        const InterfaceOptions& options) {
  SHOAL_TRY(file, read_module_file(path));
  SHOAL_TRY(copies, TemporaryDirectory::make());
  SHOAL_TRY(generation, Generation::open(file, {GenerationNumber{1}, copies.path(), options.host_version,
                                                options.log, "TMPDIR"}));
  SHOAL_TRYV(generation->init(options.module_config));
  SHOAL_TRY(strategies, generation->strategies());
  if (!strategies.empty())
    return error(ErrorCode::failed, "{}it has only strategies, which cannot be called",
                 about_file(file.source));
  SHOAL_TRY(tables, generation->entity_types());
  management::CallInterface api{generation->id(), generation->version(), {}, generation->schemas()};
  for (const shoal_entity_type* table : tables) {
    management::TypeMessages& type = api.types.emplace_back();
    type.type = table->name;
    for (std::uint32_t index = 0; index < table->message_count; ++index) {
      const shoal_message_type& message = *table_element(table->messages, index);
      type.messages.push_back({message.name, message.codec, message.flags});
    }
  }
  return api;
}

}  // namespace shoal::modules
