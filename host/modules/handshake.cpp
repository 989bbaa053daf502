#include "host/modules/handshake.hpp"

#include <fmt/core.h>
#include <cstring>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "cluster/sharding/protocol/policy.hpp"
#include "shoal/detail/names.hpp"
#include "shoal/event_number.hpp"

namespace shoal::modules {

namespace {

constexpr std::size_t version_bytes_max = 64;
constexpr std::size_t built_with_bytes_max = 256;
constexpr std::size_t entity_type_bytes_min = offsetof(shoal_entity_type, batch_limits);

Error bad_table(std::string reason) { return error(ErrorCode::failed, std::move(reason)); }

// Returns the string at `text`, or nullopt if it is null or longer than `bytes_max`.
std::optional<std::string_view> bounded_string(const char* text, std::size_t bytes_max) {
  if (text == nullptr) {
    return std::nullopt;
  }
  const std::size_t length = ::strnlen(text, bytes_max + 1);
  if (length > bytes_max) {
    return std::nullopt;
  }
  return std::string_view{text, length};
}

// The stride of a table is the size that its first element declares. It must be large enough for the fields
// of the oldest accepted ABI revision, and keep them aligned.
bool is_stride(std::uint32_t stride, std::size_t known_size) {
  constexpr std::uint32_t stride_max = 65'536;
  return stride >= known_size && stride <= stride_max && stride % 8 == 0;
}

template <class Factory>
Result<void> check_factory_size(const Factory& factory, const std::string& id) {
  if (factory.size >= sizeof(Factory)) return success();
  return bad_table(
      fmt::format("its factory {} has {} bytes, {} are needed: rebuild the module with this host's SDK", id,
                  factory.size, sizeof(Factory)));
}

// Checks that names of one kind have distinct numbers, because journals and other hosts identify them by
// number.
class Numbered {
 public:
  // `kind` describes the names, and `of` is the prefix of the error message.
  Result<void> add(std::string_view name, std::string_view kind, const std::string& of) {
    const auto same = by_number_.emplace(event_number(name), name).first;
    if (same->second == name) return success();
    return bad_table(
        fmt::format("{}the names of its {} {} and {} have the same CRC32C, which identifies them in the "
                    "journal and between hosts: rename one",
                    of, kind, same->second, name));
  }

 private:
  std::map<std::uint32_t, std::string_view> by_number_;
};

Result<void> check_messages(const shoal_entity_type& type, const std::string& of) {
  if (type.message_count < 1 || type.message_count > messages_max || type.messages == nullptr) {
    return bad_table(fmt::format("{} has {} messages: 1 to 4096 are allowed", of, type.message_count));
  }
  std::set<std::string_view> names;
  Numbered numbered;
  for (std::uint32_t index = 0; index < type.message_count; ++index) {
    const std::string where = fmt::format("{}, message {}", of, index);
    const shoal_message_type& message = *table_element(type.messages, index);
    if (message.size != type.messages->size || !is_stride(message.size, sizeof(shoal_message_type))) {
      return bad_table(
          fmt::format("{}: its size field is wrong: rebuild the module with this host's SDK", where));
    }
    const auto name = bounded_string(message.name, 64);
    if (!name || !detail::is_message_name(*name)) {
      return bad_table(fmt::format("{}: its name must match [A-Za-z][A-Za-z0-9_.-]{{0,63}}", where));
    }
    if (message.codec > SHOAL_CODEC_MSGPACK) {
      return bad_table(fmt::format("{} ({}): codec {} is unknown", where, *name, message.codec));
    }
    if (!names.insert(*name).second) {
      return bad_table(fmt::format("{} has two messages named {}", of, *name));
    }
    SHOAL_TRYV(numbered.add(*name, "messages", of + ": "));
  }
  return success();
}

Result<void> check_events(const shoal_entity_type& type, const std::string& of) {
  constexpr std::uint32_t events_max = 4'096;
  if (type.event_count == 0) {
    return success();
  }
  if (type.event_count > events_max || type.events == nullptr) {
    return bad_table(fmt::format("{} has {} events: at most 4096 are allowed", of, type.event_count));
  }
  if (type.apply == nullptr) {
    return bad_table(fmt::format("{} has events but no function apply", of));
  }
  std::set<std::pair<std::string_view, std::uint32_t>> names;
  Numbered numbered;
  for (std::uint32_t index = 0; index < type.event_count; ++index) {
    const std::string where = fmt::format("{}, event {}", of, index);
    const shoal_event_type& event = *table_element(type.events, index);
    if (event.size != type.events->size || !is_stride(event.size, sizeof(shoal_event_type))) {
      return bad_table(
          fmt::format("{}: its size field is wrong: rebuild the module with this host's SDK", where));
    }
    const auto name = bounded_string(event.name, 64);
    if (!name || !detail::is_message_name(*name)) {
      return bad_table(fmt::format("{}: its name must match [A-Za-z][A-Za-z0-9_.-]{{0,63}}", where));
    }
    if (event.codec > SHOAL_CODEC_MSGPACK) {
      return bad_table(fmt::format("{} ({}): codec {} is unknown", where, *name, event.codec));
    }
    if (!names.insert({*name, event.version}).second) {
      return bad_table(fmt::format("{} has two events named {} with the same version", of, *name));
    }
    SHOAL_TRYV(numbered.add(*name, "events", of + ": "));
  }
  return success();
}

Result<void> check_slot(const shoal_entity_type& type, const std::string& of) {
  if (type.slot_size < 1 || type.slot_size > slot_bytes_max) {
    return bad_table(
        fmt::format("{} asks for slots of {} bytes: 1 to 1048576 are allowed", of, type.slot_size));
  }
  const std::uint64_t alignment = type.slot_alignment;
  if (alignment < 1 || alignment > slot_alignment_max || (alignment & (alignment - 1)) != 0) {
    return bad_table(fmt::format(
        "{} asks for slots aligned to {} bytes: a power of two from 1 to 4096 is allowed", of, alignment));
  }
  return success();
}

Result<void> check_functions(const shoal_entity_type& type, const std::string& of) {
  if (type.construct == nullptr) {
    return bad_table(fmt::format("{} has no function construct", of));
  }
  if (type.destroy == nullptr) {
    return bad_table(fmt::format("{} has no function destroy", of));
  }
  if (type.receive == nullptr) {
    return bad_table(fmt::format("{} has no function receive", of));
  }
  if ((type.save == nullptr) != (type.state_version == 0)) {
    return bad_table(fmt::format(
        "{} has state version {} and {} function save: the version must be 0 if and only if save is absent",
        of, type.state_version, type.save == nullptr ? "no" : "a"));
  }
  return success();
}

Result<void> check_older_versions(const shoal_entity_type& type, const std::string& of) {
  const std::string has = fmt::format("{} has state_version_min {}", of, type.state_version_min);
  if (type.save_as == nullptr) {
    if (type.state_version_min == 0) return success();
    return bad_table(fmt::format("{} and no function save_as: it must be 0 if save_as is absent", has));
  }
  if (type.state_version_min >= 1 && type.state_version_min < type.state_version) return success();
  return bad_table(
      fmt::format("{} and a function save_as: it must be at least 1, and below its state version {}", has,
                  type.state_version));
}

Result<void> check_batches(const shoal_entity_type& type, const std::string& of) {
  if (type.size <= offsetof(shoal_entity_type, receive_batch)) return success();
  if (type.receive_batch == nullptr && type.batch_limits == nullptr) return success();
  if (type.receive_batch == nullptr || type.batch_limits == nullptr ||
      type.execution != SHOAL_EXECUTION_BLOCKING) {
    return bad_table(fmt::format(
        "{} takes batches, so it needs batch_limits, receive_batch and SHOAL_EXECUTION_BLOCKING", of));
  }
  for (std::uint32_t index = 0; index < type.message_count; ++index) {
    const shoal_batch_limits& limits = type.batch_limits[index];
    if (limits.size_max <= SHOAL_BATCH_SIZE_MAX && limits.wait_ms <= SHOAL_BATCH_WAIT_MS_MAX) continue;
    return bad_table(fmt::format("{}, message {}: a batch can have at most {} inputs, and wait {} ms", of,
                                 table_element(type.messages, index)->name, SHOAL_BATCH_SIZE_MAX,
                                 SHOAL_BATCH_WAIT_MS_MAX));
  }
  return success();
}

// Requires: the element's size has been checked.
Result<void> check_entity_type(const shoal_entity_type& type, std::uint32_t index) {
  const auto name = bounded_string(type.name, 64);
  if (!name || !detail::is_type_name(*name)) {
    return bad_table(fmt::format("entity type {}: its name must match [a-z][a-z0-9_-]{{0,63}}", index));
  }
  const std::string of = fmt::format("entity type {}", *name);
  if (name->starts_with("shoal-"))
    return bad_table(
        fmt::format("{}: names that begin with shoal- are reserved for the host: rename it", of));
  if (type.execution > SHOAL_EXECUTION_BLOCKING) {
    return bad_table(fmt::format(
        "{} asks for execution {}: this host knows SHOAL_EXECUTION_LANE and SHOAL_EXECUTION_BLOCKING", of,
        type.execution));
  }
  SHOAL_TRYV(check_slot(type, of));
  SHOAL_TRYV(check_functions(type, of));
  SHOAL_TRYV(check_older_versions(type, of));
  SHOAL_TRYV(check_messages(type, of));
  SHOAL_TRYV(check_batches(type, of));
  return check_events(type, of);
}

}  // namespace

Result<void> check_module(const shoal_module* module) {
  if (module->magic != SHOAL_MODULE_MAGIC) {
    return bad_table("wrong magic number: it exports " SHOAL_MODULE_ENTRY_NAME " but is not a Shoal module");
  }
  if (module->abi > SHOAL_ABI) {
    return bad_table(
        fmt::format("built for ABI revision {}, this host has revision {}: rebuild the module with this "
                    "host's SDK, or upgrade Shoal on all hosts",
                    module->abi, SHOAL_ABI));
  }
  if (module->size < sizeof(shoal_module)) {
    return bad_table(
        fmt::format("its module table has {} bytes, {} are needed: rebuild the module with this host's SDK",
                    module->size, sizeof(shoal_module)));
  }
  const auto id = bounded_string(module->id, 64);
  if (!id || !detail::is_type_name(*id)) {
    return bad_table("its id must match [a-z][a-z0-9_-]{0,63}");
  }
  if (!bounded_string(module->version, version_bytes_max)) {
    return bad_table("its version is missing or longer than 64 bytes");
  }
  if (!bounded_string(module->built_with, built_with_bytes_max)) {
    return bad_table("its built_with is missing or longer than 256 bytes");
  }
  if (module->abi < abi_revision_min) {
    return bad_table(
        fmt::format("module {} was built for ABI revision {}, but this host needs revision {} or later: {}, "
                    "or restart the host if you have replaced the file at its path",
                    *id, module->abi, abi_revision_min, rebuild_advice(module->built_with)));
  }
  if (module->init == nullptr || module->quiesce == nullptr || module->deinit == nullptr ||
      module->get_factory == nullptr) {
    return bad_table("its module table lacks one of the functions init, quiesce, deinit, get_factory");
  }
  return success();
}

// "Python" is the `built_with` of sdk/python/native/stub.cpp.
std::string_view rebuild_advice(std::string_view built_with) {
  if (built_with == "Python") return "run `shoal pack` again with this release, and then `shoal apply`";
  return "rebuild it with this release's SDK, and then run `shoal apply`";
}

Result<std::vector<const shoal_entity_type*>> check_entity_factory(const shoal_entity_factory* factory) {
  if (factory == nullptr) {
    return bad_table("it has no factory " SHOAL_ENTITY_FACTORY_ID
                     " and no factory " SHOAL_ALLOCATION_FACTORY_ID ": it offers nothing this host can use");
  }
  SHOAL_TRYV(check_factory_size(*factory, SHOAL_ENTITY_FACTORY_ID));
  if (factory->type_count < 1 || factory->type_count > entity_types_max || factory->types == nullptr) {
    return bad_table(fmt::format("it has {} entity types: 1 to 256 are allowed", factory->type_count));
  }
  std::vector<const shoal_entity_type*> types;
  std::set<std::string_view> names;
  Numbered numbered;
  for (std::uint32_t index = 0; index < factory->type_count; ++index) {
    const shoal_entity_type* type = table_element(factory->types, index);
    if (type->size != factory->types->size || !is_stride(type->size, entity_type_bytes_min)) {
      return bad_table(fmt::format(
          "entity type {}: its size field is wrong: rebuild the module with this host's SDK", index));
    }
    SHOAL_TRYV(check_entity_type(*type, index));
    if (!names.insert(type->name).second) {
      return bad_table(fmt::format("it has two entity types named {}", type->name));
    }
    SHOAL_TRYV(numbered.add(type->name, "entity types", ""));
    types.push_back(type);
  }
  return types;
}

Result<std::vector<const shoal_strategy*>> check_allocation_factory(const shoal_allocation_factory* factory) {
  std::vector<const shoal_strategy*> strategies;
  if (factory == nullptr) return strategies;
  SHOAL_TRYV(check_factory_size(*factory, SHOAL_ALLOCATION_FACTORY_ID));
  const std::uint32_t count = factory->strategy_count;
  if (count < 1 || count > module_strategies_max || factory->strategies == nullptr) {
    return bad_table(fmt::format("it has {} strategies: 1 to 16 are allowed", count));
  }
  std::set<std::string_view> names;
  for (std::uint32_t index = 0; index < count; ++index) {
    const std::string where = fmt::format("strategy {}", index);
    const shoal_strategy* strategy = table_element(factory->strategies, index);
    if (strategy->size != factory->strategies->size || !is_stride(strategy->size, sizeof(shoal_strategy))) {
      return bad_table(
          fmt::format("{}: its size field is wrong: rebuild the module with this host's SDK", where));
    }
    const auto name = bounded_string(strategy->name, 64);
    if (!name || !detail::is_type_name(*name))
      return bad_table(fmt::format("{}: its name must match [a-z][a-z0-9_-]{{0,63}}", where));
    if (*name == sharding::least_shards_name)
      return bad_table(fmt::format("strategy {} is built in: give yours another name", *name));
    if (!names.insert(*name).second) return bad_table(fmt::format("it has two strategies named {}", *name));
    if (strategy->plan == nullptr) return bad_table(fmt::format("strategy {} has no function plan", *name));
    strategies.push_back(strategy);
  }
  return strategies;
}

Result<std::vector<const shoal_format*>> check_format_factory(const shoal_format_factory* factory) {
  std::vector<const shoal_format*> formats;
  if (factory == nullptr) return formats;
  SHOAL_TRYV(check_factory_size(*factory, SHOAL_FORMAT_FACTORY_ID));
  const std::uint32_t count = factory->format_count;
  if (count < 1 || count > module_formats_max || factory->formats == nullptr)
    return bad_table(fmt::format("it has {} formats: 1 to 16 are allowed", count));
  std::set<std::string_view> names;
  for (std::uint32_t index = 0; index < count; ++index) {
    const shoal_format* format = table_element(factory->formats, index);
    if (format->size != factory->formats->size || !is_stride(format->size, sizeof(shoal_format))) {
      return bad_table(
          fmt::format("format {}: its size field is wrong: rebuild the module with this host's SDK", index));
    }
    const auto name = bounded_string(format->name, 64);
    if (!name || !detail::is_type_name(*name))
      return bad_table(fmt::format("format {}: its name must match [a-z][a-z0-9_-]{{0,63}}", index));
    if (!names.insert(*name).second) return bad_table(fmt::format("it has two formats named {}", *name));
    const bool writes = format->encode != nullptr;
    if (format->create == nullptr || format->destroy == nullptr || (format->decode == nullptr && !writes))
      return bad_table(
          fmt::format("format {} needs the functions create, destroy, and decode or encode", *name));
    if (writes && (format->open_writer == nullptr || format->close_writer == nullptr))
      return bad_table(fmt::format("format {} has encode, but lacks open_writer or close_writer", *name));
    formats.push_back(format);
  }
  return formats;
}

Result<void> check_offsets_factory(const shoal_offsets_factory* factory) {
  if (factory == nullptr) return success();
  SHOAL_TRYV(check_factory_size(*factory, SHOAL_OFFSETS_FACTORY_ID));
  if (factory->start_offsets == nullptr || factory->released == nullptr) {
    return bad_table("its factory " SHOAL_OFFSETS_FACTORY_ID
                     " lacks one of the functions start_offsets, released");
  }
  return success();
}

Result<void> check_schema_factory(const shoal_schema_factory* factory) {
  if (factory == nullptr) return success();
  SHOAL_TRYV(check_factory_size(*factory, SHOAL_SCHEMA_FACTORY_ID));
  if (factory->write != nullptr) return success();
  return bad_table("its factory " SHOAL_SCHEMA_FACTORY_ID " lacks the function write");
}

}  // namespace shoal::modules
