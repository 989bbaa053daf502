#pragma once
// Assigns a ValueReader's events to each supported C++ type. This code is compiled once per type.

#include <charconv>
#include <cmath>
#include <cstdint>
#include <limits>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <utility>

#include "shoal/detail/value_kinds.hpp"
#include "shoal/detail/value_reader.hpp"
#include "shoal/errors.hpp"

namespace shoal::detail {

// Accepts values such as 1400.0 as integers. Values beyond 2^53 are rejected, because a double cannot
// distinguish neighbouring integers there.
inline bool exact_integer(double real) {
  constexpr double exact_max = 9007199254740992.0;
  return std::trunc(real) == real && std::fabs(real) <= exact_max;
}

template <class T>
bool accept_integer(ValueReader& reader, T& value, const Event& event) {
  constexpr std::string_view range = "the integer is out of the field's range";
  if (event.kind == EventKind::integer || (event.kind == EventKind::real && exact_integer(event.real))) {
    const std::int64_t integer =
        event.kind == EventKind::integer ? event.integer : static_cast<std::int64_t>(event.real);
    if (!std::in_range<T>(integer)) return reader.fail(range);
    value = static_cast<T>(integer);
    return true;
  }
  if (event.kind != EventKind::natural) return reader.mismatch("an integer", event);
  if (!std::in_range<T>(event.natural)) return reader.fail(range);
  value = static_cast<T>(event.natural);
  return true;
}

template <class T>
bool accept_real(ValueReader& reader, T& value, const Event& event) {
  // The largest float is written as 3.4028235e38, which is slightly larger, and must be read back.
  constexpr double max = std::is_same_v<T, float> ? 3.4028235e38 : std::numeric_limits<double>::max();
  switch (event.kind) {
    case EventKind::integer:
      value = static_cast<T>(event.integer);
      return true;
    case EventKind::natural:
      value = static_cast<T>(event.natural);
      return true;
    case EventKind::real:
      if (std::isfinite(event.real) && std::fabs(event.real) > max) {
        return reader.fail("the number is out of the field's range");
      }
      value = static_cast<T>(event.real);
      return true;
    default:
      return reader.mismatch("a number", event);
  }
}

// Stored data may still contain numbers, written before the enum had SHOAL_ENUM.
template <class T>
bool accept_enum(ValueReader& reader, T& value, const Event& event) {
  typename NumberOf<T>::type number{};
  if constexpr (NamedEnum<T>) {
    static constexpr auto known = enumerators<T>();
    const bool is_number = event.kind != EventKind::text;
    if (is_number && !reader.is_stored()) return reader.mismatch("a string", event);
    if (is_number && !accept_integer(reader, number, event)) return false;
    for (const Enumerator<T>& enumerator : known) {
      if (is_number ? static_cast<decltype(number)>(enumerator.value) != number
                    : enumerator.name != event.text)
        continue;
      value = enumerator.value;
      return true;
    }
    std::string names;
    for (const Enumerator<T>& enumerator : known)
      names.append(names.empty() ? "" : ", ").append(enumerator.name);
    return reader.fail("expected one of: " + names);
  } else {
    if (!accept_integer(reader, number, event)) return false;
    value = static_cast<T>(number);
    return true;
  }
}

// Reads a map key as a number if it is a decimal integer, and as text otherwise.
inline Event event_of_key(std::string_view key) {
  Event event{.kind = key.starts_with('-') ? EventKind::integer : EventKind::natural};
  const char* const end = key.data() + key.size();
  const auto parsed = event.kind == EventKind::integer ? std::from_chars(key.data(), end, event.integer)
                                                       : std::from_chars(key.data(), end, event.natural);
  return parsed.ec == std::errc{} && parsed.ptr == end ? event : Event{.kind = EventKind::text, .text = key};
}

template <class Key>
bool accept_key(ValueReader& reader, Key& key, std::string_view text) {
  if constexpr (NamedEnum<Key>) {
    for (const Enumerator<Key>& enumerator : enumerators<Key>()) {
      if (enumerator.name != text) continue;
      key = enumerator.value;
      return true;
    }
    return accept_enum(
        reader, key, reader.is_stored() ? event_of_key(text) : Event{.kind = EventKind::text, .text = text});
  } else {
    const Event event = event_of_key(text);
    if (event.kind == EventKind::text) return reader.fail("the key is not an integer");
    const ValueSlot slot = ValueSlot::of(key);
    return slot.accept(reader, slot.value, event);
  }
}

// Maps the keys of an object to a struct's fields, and checks for missing fields at its end.
template <class T>
struct ObjectFrame : ValidFields<T> {
  static ValueSlot child(ValueReader& reader, Frame& frame, std::string_view key) {
    T& object = *static_cast<T*>(frame.value);
    ValueSlot slot;
    std::uint64_t bit = 1;
    const auto take = [&](const auto& field) {
      if (field.name == key) {
        frame.key = field.name;
        if ((frame.seen & bit) != 0) reader.fail("duplicate field");
        frame.seen |= bit;
        slot = ValueSlot::of(object.*field.pointer);
        return true;
      }
      bit <<= 1;
      return false;
    };
    const bool known = std::apply([&](const auto&... field) { return (take(field) || ...); }, fields<T>());
    if (!known) {
      frame.key = {};
      if (!reader.skips_unknown() && !is_removed<T>(key)) reader.unknown_field(key);
    }
    return slot;
  }

  static bool finish(ValueReader& reader, Frame& frame) {
    std::uint64_t bit = 1;
    const auto present = [&]<class F>(const F& field) {
      const bool seen = (frame.seen & bit) != 0;
      bit <<= 1;
      if (seen || is_optional<typename F::member_type> || is_defaulted<T>(field)) return true;
      frame.key = field.name;
      return reader.missing_field();
    };
    return std::apply([&](const auto&... field) { return (present(field) && ...); }, fields<T>());
  }
};

template <class T>
struct DictionaryFrame {
  static ValueSlot child(ValueReader& reader, Frame& frame, std::string_view key) {
    T& map = *static_cast<T*>(frame.value);
    if constexpr (Text<typename T::key_type>) {
      const auto [place, added] = map.try_emplace(std::string(key));
      if (reader.refuse_unknown()) {
        frame.key = place->first;
      } else {
        ++frame.index;
      }
      if (!added) reader.fail("duplicate key");
      return ValueSlot::of(place->second);
    } else {
      ++frame.index;
      typename T::key_type parsed{};
      if (!accept_key(reader, parsed, key)) return {};
      const auto [place, added] = map.try_emplace(parsed);
      if (!added) reader.fail("duplicate key");
      return ValueSlot::of(place->second);
    }
  }
};

template <class T>
struct ListFrame {
  static ValueSlot child(ValueReader&, Frame& frame, std::string_view) {
    T& list = *static_cast<T*>(frame.value);
    ++frame.index;
    return ValueSlot::of(list.emplace_back());
  }
};

// An element can be inserted only when it is complete: when the next one starts, or when the array ends.
template <class T>
struct SetFrame final : Scratch {
  explicit SetFrame(T& target) : set(target) {}

  static bool open(ValueReader& reader, T& target) {
    auto scratch = std::make_unique<SetFrame>(target);
    const Frame frame{.value = scratch.get(), .child = &child, .finish = &finish, .is_array = true};
    reader.push_scratch(std::move(scratch));
    return reader.push(frame);
  }
  static ValueSlot child(ValueReader&, Frame& frame, std::string_view) {
    SetFrame& self = *static_cast<SetFrame*>(frame.value);
    self.insert_element();
    ++frame.index;
    return ValueSlot::of(self.element.emplace());
  }
  static bool finish(ValueReader& reader, Frame& frame) {
    static_cast<SetFrame*>(frame.value)->insert_element();
    reader.pop_scratch();
    return true;
  }
  void insert_element() {
    if (element) set.insert(set.end(), std::move(*element));
  }

  T& set;
  std::optional<typename T::value_type> element;
};

template <class T>
bool accept_value(ValueReader& reader, T& value, const Event& event) {
  if constexpr (Optional<T>) {
    if (event.kind == EventKind::null) {
      value.reset();
      return true;
    }
    return accept_value(reader, value.emplace(), event);
  } else if constexpr (Boolean<T>) {
    if (event.kind != EventKind::boolean) return reader.mismatch("a boolean", event);
    value = event.boolean;
    return true;
  } else if constexpr (Integer<T>) {
    return accept_integer(reader, value, event);
  } else if constexpr (Enum<T>) {
    return accept_enum(reader, value, event);
  } else if constexpr (Real<T>) {
    return accept_real(reader, value, event);
  } else if constexpr (std::is_same_v<T, std::string>) {
    if (event.kind != EventKind::text && event.kind != EventKind::bytes)
      return reader.mismatch("a string", event);
    value = event.text;
    return true;
  } else if constexpr (List<T>) {
    if (event.kind != EventKind::array) return reader.mismatch("an array", event);
    value.clear();
    return reader.push({.value = &value, .child = &ListFrame<T>::child, .is_array = true});
  } else if constexpr (Set<T>) {
    if (event.kind != EventKind::array) return reader.mismatch("an array", event);
    value.clear();
    return SetFrame<T>::open(reader, value);
  } else if constexpr (Dictionary<T>) {
    if (event.kind != EventKind::object) return reader.mismatch("an object", event);
    value.clear();
    return reader.push({.value = &value, .child = &DictionaryFrame<T>::child});
  } else if constexpr (Described<T>) {
    if (event.kind != EventKind::object) return reader.mismatch("an object", event);
    return reader.push({.value = &value, .child = &ObjectFrame<T>::child, .finish = &ObjectFrame<T>::finish});
  } else {
    [[maybe_unused]] const UnsupportedFieldType<T> unsupported;
    return false;
  }
}

// Treats a missing body as an empty object, so required fields are reported as missing.
inline void read_no_body(const ValueSlot& value) {
  ValueReader reader(value, {});
  if (!reader.value({.kind = EventKind::object}) || !reader.end())
    throw DecodeError("no body: " + reader.error());
}

template <class T>
ValueSlot ValueSlot::of(T& value) {
  return {&value, [](ValueReader& reader, void* object, const Event& event) {
            return accept_value(reader, *static_cast<T*>(object), event);
          }};
}

}  // namespace shoal::detail
