#pragma once
// A StoredShape says how an entity type stores its state, or the rows of one of its collections. A
// StoredValue is one version of anything stored that the type can read. The factory `shoal.stored-shapes/1`
// lists both, and the messages that the module receives and sends (sdk/ABI.md).

#include <cstdint>
#include <initializer_list>
#include <span>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

#include "shoal/detail/collection_fields.hpp"
#include "shoal/detail/storage_fault.hpp"
#include "shoal/detail/value_shape.hpp"
#include "shoal/entity.hpp"

namespace shoal::detail {

struct StoredShape {
  std::string_view type;
  std::string_view name;  // empty for the state
  std::string_view kind;
  std::span<const Shape* const> key;
  const Shape* value;
};

struct StoredValue {
  std::string_view type;
  std::string_view role;
  std::string_view name;
  std::string_view codec;
  std::uint32_t version = 1;
  const Shape* shape = nullptr;
  bool is_written = true;
  std::string fault{};  // why the current version is unsafe to store
};

// Shapes are passed one by one, because a container of them would slow down every module's compilation.
class StoredShapeSink {
 public:
  virtual void add(const StoredShape& shape) = 0;
  virtual void add_value(const StoredValue& value) = 0;

  // Adds `value` with each of the `shapes`, which are newest first. The first `revert_count` of the older
  // versions can also be written.
  [[gnu::noinline]] void add_versions(StoredValue value, std::initializer_list<ShapeOf> shapes,
                                      std::uint32_t revert_count = 0) {
    const auto current = static_cast<std::uint32_t>(shapes.size());
    value.version = current;
    if (value.fault.empty()) value.fault = storage_fault((*shapes.begin())());
    for (const ShapeOf shape : shapes) {
      value.shape = &shape();
      value.is_written = value.version + revert_count >= current;
      add_value(value);
      value.fault.clear();
      --value.version;
    }
  }

 protected:
  ~StoredShapeSink() = default;
};

// Throws std::logic_error for the first value that has a fault.
class FaultCheck final : public StoredShapeSink {
 public:
  void add(const StoredShape&) override {}
  void add_value(const StoredValue& value) override {
    if (!value.fault.empty())
      throw std::logic_error("type '" + std::string(value.type) + "': " + value.fault);
  }
};

// In a key, a time point is stored as its ticks.
template <class Part>
void add_key_shapes(const Part*, std::vector<const Shape*>& shapes) {
  if constexpr (Tuple<Part>) {
    Parts<Part>::apply(
        [&]<class... Inner>() { (add_key_shapes(static_cast<const Inner*>(nullptr), shapes), ...); });
  } else if constexpr (requires { typename Part::clock; }) {
    shapes.push_back(&shape_of<typename Part::duration>());
  } else {
    shapes.push_back(&shape_of<Part>());
  }
}

// `Current` has the `migrate` and `revert` functions.
template <class Current, class... Older>
void add_revertible(const StoredValue& value, Types<Older...>, StoredShapeSink& sink) {
  sink.add_versions(value, {&shape_of<Current>, &shape_of<Older>...},
                    revertible_count<Current>(Types<Older...>{}));
}

template <class... Structs>
void add_event(std::string_view type, const EventEntry& event, EventStructs<Structs...>,
               StoredShapeSink& sink) {
  sink.add_versions({type, "event", event.name, event.codec->name}, {&shape_of<Structs>...});
}

template <class... Events>
void add_events([[maybe_unused]] std::string_view type, [[maybe_unused]] const EventEntry* next,
                Types<Events...>, [[maybe_unused]] StoredShapeSink& sink) {
  (add_event(type, *next++, Events{}, sink), ...);
}

template <class Collection>
void add_stored_shape(std::string_view type, const Collection& collection, StoredShapeSink& sink) {
  using Value = typename Collection::stored_type;
  std::vector<const Shape*> key;
  add_key_shapes(static_cast<const typename Collection::stored_key*>(nullptr), key);
  sink.add({type, collection.name(), collection.stored_kind(), key, &shape_of<Value>()});
  StoredValue rows{type, "rows", collection.name(), "msgpack"};
  for (const Shape* part : key) {
    if (rows.fault.empty()) rows.fault = storage_fault(*part);
  }
  add_revertible<Value>(rows, typename Collection::older_types{}, sink);
}

[[gnu::cold, gnu::noinline]] inline void add_continuations(StoredValue value,
                                                           std::span<const ReminderEntry> entries,
                                                           Hooks hooks, StoredShapeSink& sink) {
  for (const ReminderEntry& entry : entries) {
    std::string name = entry.kind == Wakeup::timer   ? "timer_"
                       : entry.kind == Wakeup::reply ? "reply_"
                       : entry.name.empty()          ? ""
                                                     : "named_";
    name += entry.name.empty() ? std::to_string(entry.id) : std::string(entry.name);
    value.name = name;
    sink.add_versions(value, {entry.payload});
    if (entry.kind == Wakeup::reply && entry.name.empty()) hooks.on_reply = true;
  }
  // The ABI's table has these functions, but they would fail for what an ask or a reminder by name has left.
  if (!hooks.on_reply && has_named_handler(entries, Wakeup::reply))
    sink.add_value({value.type, "named-only", "on_reply", "", 1, &shape_of<void>()});
  if (!hooks.on_reminder && has_named_handler(entries, Wakeup::reminder))
    sink.add_value({value.type, "named-only", "on_reminder", "", 1, &shape_of<void>()});
}

[[gnu::cold, gnu::noinline]] inline void add_messages(std::span<const DeclaredType> types,
                                                      StoredShapeSink& sink) {
  for (const DeclaredType& type : types) {
    for (const MessageEntry& message : type.messages) {
      sink.add_value({type.name, "receives", message.name, message.codec->name, 1, &message.body()});
      sink.add_value({type.name, "replies", message.name, message.codec->name, 1, &message.reply()});
    }
  }
  for (const SentMessage* sent = sent_messages; sent != nullptr; sent = sent->next) {
    sink.add_value({sent->type, "sends", sent->name, sent->codec->name, 1, &sent->body()});
    if (sent->reply().kind != Shape::Kind::none)
      sink.add_value({sent->type, "expects", sent->name, sent->codec->name, 1, &sent->reply()});
  }
}

// Adds all that a type stores. `Functions` are its EntityFunctions.
template <class Functions>
[[gnu::cold]] void add_type_shapes(StoredShapeSink& shapes) {
  using Entity = typename Functions::Entity;
  using Behaviour = typename Entity::Behaviour;
  constexpr const Entity& entity = Functions::entity;
  if constexpr (Functions::has_state) {
    shapes.add(
        {entity.name, "", "version " + std::to_string(Functions::state_version), {}, &shape_of<Behaviour>()});
    add_revertible<Behaviour>({entity.name, "state", "", Functions::state_codec->name},
                              typename Entity::OlderStates{}, shapes);
  }
  add_events(entity.name, entity.events.data(), typename Entity::Events{}, shapes);
  add_continuations({entity.name, "reminder", "", Functions::send_codec->name}, entity.reminders,
                    {.on_reply = OnReply<Behaviour>, .on_reminder = OnReminder<Behaviour>}, shapes);
  if constexpr (collection_count<Behaviour>() > 0) RowFunctions<Behaviour>::add_shapes(entity.name, shapes);
}

}  // namespace shoal::detail
