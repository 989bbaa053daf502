#pragma once
// Traverses a value and reports its content to a codec. The traversal is compiled once per type, and each
// codec only once.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include "shoal/detail/flat_writer.hpp"
#include "shoal/detail/iso_time.hpp"
#include "shoal/detail/value_kinds.hpp"
#include "shoal/errors.hpp"

namespace shoal::detail {

// The interface that a codec's encoder implements. Any call may throw EncodeError.
class ValueWriter {
 public:
  virtual void null() = 0;
  virtual void boolean(bool value) = 0;
  virtual void integer(std::int64_t value) = 0;
  virtual void natural(std::uint64_t value) = 0;
  virtual void real(double value) = 0;
  virtual void real(float value) = 0;
  virtual void text(std::string_view value) = 0;
  // Writes a complete value that is already encoded with this codec.
  virtual void encoded(std::string_view bytes) = 0;
  virtual void any(const AnyValue& value) = 0;
  // Writes a Flat struct with `append`, which calls write_flat. Returns false if that has declined.
  using WriteFlat = bool (*)(shoal_codec codec, const void* value, Buffer& out);
  virtual bool flat(const void* value, WriteFlat append) = 0;
  virtual void begin_array(std::size_t count) = 0;
  virtual void end_array() = 0;
  virtual void begin_object(std::size_t count) = 0;
  virtual void key(std::string_view name) = 0;
  virtual void end_object() = 0;
  // Writes a map key. Map keys are user data, so they never appear in error messages.
  virtual void entry(std::string_view name) { key(name); }

 protected:
  ~ValueWriter() = default;
};

// `depth` is the number of enclosing arrays and objects. Throws EncodeError for nesting that decoders would
// reject.
template <class T>
void write_value(const T& value, ValueWriter& writer, unsigned depth = 0);

inline unsigned enter(unsigned depth) {
  if (depth == depth_max) throw EncodeError("arrays and objects nest deeper than 32 levels");
  return depth + 1;
}

template <NamedEnum T>
std::string_view name_of(T value) {
  static constexpr auto known = enumerators<T>();
  for (const Enumerator<T>& enumerator : known) {
    if (enumerator.value == value) return enumerator.name;
  }
  throw EncodeError("an enum has a value that its SHOAL_ENUM does not list");
}

template <class Key>
void write_key(const Key& key, ValueWriter& writer) {
  if constexpr (Text<Key>) {
    writer.entry(key);
  } else if constexpr (NamedEnum<Key>) {
    writer.entry(detail::name_of(key));
  } else {
    writer.entry(std::to_string(static_cast<typename NumberOf<Key>::type>(key)));
  }
}

// Structs share this function, which keeps their own code short.
template <class T>
[[gnu::noinline]] void write_field(std::string_view name, const T& value, ValueWriter& writer,
                                   unsigned depth) {
  writer.key(name);
  write_value(value, writer, depth);
}

template <class T>
void write_object(const T& object, ValueWriter& writer, unsigned depth) {
  [[maybe_unused]] const ValidFields<T> valid;
  writer.begin_object(field_count<T>);
  field_list<T>.apply([&](const auto&... field) {
    (detail::write_field(field.name, object.*field.pointer, writer, depth), ...);
  });
  writer.end_object();
}

// Only the elements of containers are numerous enough to repay the compilation of two flat writers.
template <class T>
void write_element(const T& element, ValueWriter& writer, unsigned depth) {
  if constexpr (Flat<T>) {
    const auto append = [](shoal_codec codec, const void* value, Buffer& out) {
      const T& own = *static_cast<const T*>(value);
      return codec == SHOAL_CODEC_JSON ? write_flat<SHOAL_CODEC_JSON>(own, out)
                                       : write_flat<SHOAL_CODEC_MSGPACK>(own, out);
    };
    if (depth < depth_max && writer.flat(&element, append)) return;
  }
  write_value(element, writer, depth);
}

// Visits a hash table in the order of its keys, so that equal values have equal bytes.
template <class T, class Visit>
void for_each_in_order(const T& container, Visit visit) {
  if constexpr (Unordered<T>) {
    std::vector<const typename T::value_type*> sorted;
    sorted.reserve(container.size());
    for (const auto& element : container) sorted.push_back(&element);
    std::sort(sorted.begin(), sorted.end(), [](const auto* one, const auto* other) {
      if constexpr (Dictionary<T>) {
        return one->first < other->first;
      } else {
        return *one < *other;
      }
    });
    for (const auto* element : sorted) visit(*element);
  } else {
    for (const auto& element : container) visit(element);
  }
}

template <class T, std::size_t... each>
void write_variant(const T& variant, ValueWriter& writer, unsigned depth, std::index_sequence<each...>) {
  [[maybe_unused]] const ValidAlternatives<T> valid;
  if (variant.valueless_by_exception()) throw EncodeError("a std::variant has no value");
  writer.begin_object(1);
  writer.key(alternative_names<T>[variant.index()]);
  ((variant.index() == each ? write_value(get<each>(variant), writer, depth) : void()), ...);
  writer.end_object();
}

// Text keeps its meaning if the field's unit changes. Years without four digits, as in `max()`, have none.
inline void write_time(std::int64_t ticks, TickLength tick, ValueWriter& writer) {
  const IsoTimeText text(ticks, tick);
  if (text.view().empty()) return writer.integer(ticks);
  writer.text(text.view());
}

template <class T>
void write_value(const T& value, ValueWriter& writer, unsigned depth) {
  if constexpr (Boolean<T>) {
    writer.boolean(value);
  } else if constexpr (Integer<T> && std::is_signed_v<T>) {
    writer.integer(value);
  } else if constexpr (Integer<T>) {
    writer.natural(value);
  } else if constexpr (Real<T>) {
    writer.real(value);
  } else if constexpr (NamedEnum<T>) {
    writer.text(detail::name_of(value));
  } else if constexpr (Enum<T>) {
    write_value(static_cast<typename NumberOf<T>::type>(value), writer, depth);
  } else if constexpr (Text<T>) {
    writer.text(value);
  } else if constexpr (Opaque<T>) {
    const AnyValue& any = value;
    for (unsigned level = 0; level < any.levels; ++level) depth = enter(depth);
    any.bytes.empty() ? writer.null() : writer.any(any);
  } else if constexpr (Optional<T>) {
    if (value) {
      write_value(*value, writer, depth);
    } else {
      writer.null();
    }
  } else if constexpr (List<T> || Set<T> || Array<T>) {
    const unsigned inside = enter(depth);
    writer.begin_array(value.size());
    for_each_in_order(value, [&](const auto& element) { detail::write_element(element, writer, inside); });
    writer.end_array();
  } else if constexpr (Tuple<T>) {
    const unsigned inside = enter(depth);
    writer.begin_array(Parts<T>::count);
    std::apply([&](const auto&... part) { (write_value(part, writer, inside), ...); }, value);
    writer.end_array();
  } else if constexpr (Variant<T>) {
    write_variant(value, writer, enter(depth), std::make_index_sequence<Parts<T>::count>{});
  } else if constexpr (Duration<T>) {
    write_value(value.count(), writer, depth);
  } else if constexpr (TimePoint<T>) {
    write_time(value.time_since_epoch().count(), {T::period::num, T::period::den}, writer);
  } else if constexpr (Dictionary<T>) {
    const unsigned inside = enter(depth);
    writer.begin_object(value.size());
    for_each_in_order(value, [&](const auto& entry) {
      detail::write_key(entry.first, writer);
      detail::write_element(entry.second, writer, inside);
    });
    writer.end_object();
  } else if constexpr (Described<T>) {
    write_object(value, writer, enter(depth));
  } else {
    [[maybe_unused]] const UnsupportedFieldType<T> unsupported;
  }
}

// A type-erased, borrowed reference to a value that can be encoded.
struct ValueView {
  const void* value;
  void (*write)(const void* value, ValueWriter& writer);

  template <class T>
  static ValueView of(const T& value) {
    return {&value, [](const void* object, ValueWriter& writer) {
              write_value(*static_cast<const T*>(object), writer);
            }};
  }
};

}  // namespace shoal::detail
