#pragma once
// Validates a module's entry point and tables as a host does, and initializes the module. The destructor
// shuts it down.

#include <bit>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <map>
#include <set>
#include <span>
#include <string>
#include <string_view>

#include "shoal/abi/entity.h"
#include "shoal/abi/module.h"
#include "shoal/detail/names.hpp"
#include "shoal/event_number.hpp"
#include "shoal/testkit/fake_host.hpp"
#include "shoal/testkit/misuse.hpp"
#include "shoal/testkit/table.hpp"

namespace shoal::testkit {

// Collects a module's output, up to a size limit.
class StringWriter {
 public:
  explicit StringWriter(std::size_t bytes_max)
      : bytes_max_(bytes_max), abi_{sizeof(shoal_writer), 0, this, &write} {}
  StringWriter(const StringWriter&) = delete;
  StringWriter& operator=(const StringWriter&) = delete;

  const shoal_writer* abi() const { return &abi_; }
  const std::string& text() const { return text_; }

 private:
  static shoal_status write(void* state, shoal_bytes chunk) {
    auto& writer = *static_cast<StringWriter*>(state);
    if (chunk.size > writer.bytes_max_ - writer.text_.size()) return SHOAL_STATUS_TOO_LARGE;
    writer.text_ += detail::to_view(chunk);
    return SHOAL_STATUS_OK;
  }

  std::size_t bytes_max_;
  std::string text_;
  shoal_writer abi_;
};

namespace rules {

inline std::string_view text(const char* text, const std::string& what) {
  require(text != nullptr, what + " is NULL");
  return text;
}

inline void type_name(const char* name, const std::string& what) {
  const std::string_view view = text(name, what);
  require(shoal::detail::is_type_name(view),
          what + " '" + std::string(view) + "' is not [a-z][a-z0-9_-]{0,63}");
}

inline void message_name(std::string_view name, const std::string& what) {
  require(shoal::detail::is_message_name(name),
          what + " '" + std::string(name) + "' is not [A-Za-z][A-Za-z0-9_.-]{0,63}");
}

// Detects CRC32C collisions among names of one kind.
class Numbered {
 public:
  void add(std::string_view name, const std::string& what) {
    const std::string_view same = by_number_.emplace(event_number(name), name).first->second;
    require(same == name,
            what + " '" + std::string(same) + "' and '" + std::string(name) +
                "' have names with the same CRC32C, which identifies them in journals and between hosts");
  }

 private:
  std::map<std::uint32_t, std::string_view> by_number_;
};

inline void entity_type(const shoal_entity_type& type) {
  type_name(type.name, "an entity type's name");
  const std::string name = "entity type '" + std::string(type.name) + "': ";
  require(type.size == sizeof(shoal_entity_type), name + "size is not sizeof(shoal_entity_type)");
  require(type.execution <= SHOAL_EXECUTION_BLOCKING, name + "unknown execution");
  require(type.slot_size >= 1 && type.slot_size <= 1024 * 1024, name + "slot_size is not 1 byte..1 MiB");
  require(std::has_single_bit(type.slot_alignment) && type.slot_alignment <= 4096,
          name + "slot_alignment is not a power of two up to 4096");
  require(type.message_count >= 1 && type.message_count <= 4096, name + "message_count is not 1..4096");
  require(type.messages != nullptr, name + "messages is NULL");
  std::set<std::string_view> messages;
  Numbered numbered_messages;
  for (std::uint32_t i = 0; i < type.message_count; ++i) {
    const shoal_message_type& message = type.messages[i];
    require(message.size == sizeof(shoal_message_type),
            name + "a message's size is not sizeof(shoal_message_type)");
    message_name(text(message.name, name + "a message's name"), name + "a message's name");
    require(message.codec <= SHOAL_CODEC_MSGPACK, name + "a message has an unknown codec");
    require(messages.insert(message.name).second, name + "message '" + message.name + "' is declared twice");
    numbered_messages.add(message.name, name + "messages");
  }
  require((type.batch_limits == nullptr) == (type.receive_batch == nullptr),
          name + "batch_limits and receive_batch disagree");
  require((type.event_count == 0) == (type.events == nullptr), name + "events and event_count disagree");
  require(type.event_count == 0 || type.apply != nullptr, name + "events without apply");
  std::set<std::string_view> events;
  Numbered numbered_events;
  for (std::uint32_t i = 0; i < type.event_count; ++i) {
    const shoal_event_type& event = type.events[i];
    require(event.size == sizeof(shoal_event_type), name + "an event's size is not sizeof(shoal_event_type)");
    require(events.insert(text(event.name, name + "an event's name")).second,
            name + "event '" + event.name + "' is declared twice");
    numbered_events.add(event.name, name + "events");
  }
  require(type.construct != nullptr && type.destroy != nullptr && type.receive != nullptr,
          name + "construct, destroy or receive is NULL");
  require((type.save == nullptr) == (type.load == nullptr),
          name + "save and load must both be set or both be NULL");
  require((type.save == nullptr) == (type.state_version == 0), name + "save and state_version disagree");
  require((type.save_as == nullptr) == (type.state_version_min == 0),
          name + "save_as and state_version_min disagree");
  require(type.save_as == nullptr || type.state_version_min < type.state_version,
          name + "state_version_min is not below state_version");
}

inline void handshake(const shoal_module* module) {
  require(module != nullptr, "shoal_module_entry() returned NULL");
  require(module->magic == SHOAL_MODULE_MAGIC, "the module's magic is wrong");
  require(module->abi == SHOAL_ABI, "the module was built with another revision of the ABI");
  require(module->size == sizeof(shoal_module), "the module's size is not sizeof(shoal_module)");
  type_name(module->id, "the module's id");
  require(text(module->version, "the module's version").size() <= 64,
          "the module's version is over 64 bytes");
  text(module->built_with, "the module's built_with");
  require(module->init != nullptr && module->quiesce != nullptr && module->deinit != nullptr &&
              module->get_factory != nullptr,
          "init, quiesce, deinit or get_factory of the module is NULL");
}

}  // namespace rules

// Not movable.
// Requires: the arguments outlive this object.
class ModuleUnderTest {
 public:
  ModuleUnderTest(const shoal_module* module, FakeHost& host, const TableView& config)
      : module_(module), host_(host) {
    rules::handshake(module);
    StringWriter error(error_bytes_max);
    const shoal_status status = module->init(host.abi(), &config.abi(), error.abi(), &instance_);
    require(status == SHOAL_STATUS_OK,
            "init of module '" + std::string(module->id) + "' failed: " + error.text());
  }
  ModuleUnderTest(const ModuleUnderTest&) = delete;
  ModuleUnderTest& operator=(const ModuleUnderTest&) = delete;
  // Aborts the program if the module leaked memory from the host's allocator, since a destructor cannot
  // throw.
  ~ModuleUnderTest() {
    module_->quiesce(instance_);
    module_->deinit(instance_);
    if (host_.allocated_bytes() == 0) return;
    std::fprintf(stderr, "module '%s' leaked %llu bytes of the host's memory\n", module_->id,
                 static_cast<unsigned long long>(host_.allocated_bytes()));
    std::abort();
  }

  void* instance() const { return instance_; }

  // Throws Misuse if the module has no factory with that id.
  template <class Factory>
  const Factory& factory(const std::string& id) const {
    const auto* found = static_cast<const Factory*>(module_->get_factory(instance_, id.c_str()));
    require(found != nullptr, "the module has no factory " + id);
    require(found->size == sizeof(Factory), "the size of factory " + id + " is not that of its struct");
    return *found;
  }

  // Validates and returns all entity types.
  std::span<const shoal_entity_type> types() const {
    const auto& entities = factory<shoal_entity_factory>(SHOAL_ENTITY_FACTORY_ID);
    const std::span<const shoal_entity_type> all(entities.types, entities.type_count);
    for (const shoal_entity_type& one : all) rules::entity_type(one);
    return all;
  }

  // Throws Misuse, listing the module's types, if none has that name.
  const shoal_entity_type& type(std::string_view name) const {
    std::string names;
    for (const shoal_entity_type& one : types()) {
      if (one.name == name) return one;
      names += std::string(names.empty() ? "" : ", ") + one.name;
    }
    throw Misuse("the module has no entity type '" + std::string(name) + "'; it has: " + names);
  }

 private:
  static constexpr std::size_t error_bytes_max = 4096;

  const shoal_module* module_;
  const FakeHost& host_;
  void* instance_ = nullptr;
};

}  // namespace shoal::testkit
