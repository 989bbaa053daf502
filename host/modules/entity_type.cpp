#include "host/modules/entity_type.hpp"

#include <fmt/core.h>
#include <utility>

#include "host/modules/bounded_writer.hpp"
#include "host/modules/config_view.hpp"
#include "host/modules/stored_shapes.hpp"

namespace shoal::modules {

namespace {

constexpr std::size_t build_hash_digits = 8;

Result<void*> call_configure(const Generation& generation, const shoal_entity_type& type,
                             const config::ModuleTable& table) {
  const std::string of = fmt::format("{}entity type {}", about_file(generation.source()), type.name);
  if (type.configure == nullptr) {
    return generation.instance();
  }
  auto view = ConfigView::parse(table);
  if (!view) {
    return error(view.error().code, of + ": " + view.error().message);
  }
  BoundedWriter reason{error_bytes_max};
  void* state = nullptr;
  shoal_status status = SHOAL_STATUS_FAILED;
  try {
    status = type.configure(generation.instance(), view.value()->abi(), reason.abi(), &state);
  } catch (...) {
    return error(ErrorCode::failed, "{}: configure threw an exception, which a module must not do", of);
  }
  if (status != SHOAL_STATUS_OK) {
    return error(ErrorCode::failed, "{}: configure failed with status {}: {}", of, status, reason.text());
  }
  return state;
}

std::vector<MessageType> messages_of(const Behaviour& behaviour) {
  std::vector<MessageType> messages;
  for (std::uint32_t index = 0; index < behaviour.message_count(); ++index) {
    const shoal_message_type& message = behaviour.message(index);
    messages.push_back({message.name, message.codec, message.flags, index});
  }
  return messages;
}

}  // namespace

Result<std::shared_ptr<const EntityType>> EntityType::configure(std::shared_ptr<const Generation> from,
                                                                const shoal_entity_type& type,
                                                                const config::ModuleTable& table,
                                                                const std::string& of_log) {
  SHOAL_TRY(type_state, call_configure(*from, type, table));
  return std::shared_ptr<const EntityType>{new EntityType(std::move(from), type, type_state, of_log)};
}

EntityType::EntityType(std::shared_ptr<const Generation> from, const shoal_entity_type& type,
                       void* type_state, const std::string& of_log)
    : KnownType(NamedType{type.name, of_log.empty() ? type.name : of_log},
                messages_of(Behaviour(type, type_state))),
      generation(std::move(from)),
      behaviour(type, type_state),

      events(type),
      module_id(generation ? generation->id() : ""),
      module_version(generation ? generation->version() : ""),
      build(generation ? module_version + "+" + generation->sha256().substr(0, build_hash_digits) : "") {}

EntityType::~EntityType() {
  decoded->destroy_all();
  behaviour.release();
}

const StoredValue* EntityType::state_shape() const {
  std::call_once(has_state_shape_, [this] {
    const auto declared = generation ? read_stored_shapes(generation->stored_shapes()) : std::nullopt;
    const TypeShapes own = declared ? declared->of(name) : TypeShapes{};
    const StoredValue* state = own.find({});
    if (state != nullptr && state->shapes[state->current().shape].kind == "object")
      state_shape_ = std::make_shared<const StoredValue>(*state);
  });
  return state_shape_.get();
}

}  // namespace shoal::modules
