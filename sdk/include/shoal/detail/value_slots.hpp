#pragma once
// A Target tells a decoder how to assign to a C++ type. It consists of constants and a few small functions,
// so a module compiles little code for each of its types, and the decoders are compiled only once.

#include <array>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <span>
#include <string>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <utility>

#include "shoal/detail/iso_time.hpp"
#include "shoal/detail/known_keys.hpp"
#include "shoal/detail/preserved_fields.hpp"
#include "shoal/detail/value_kinds.hpp"
#include "shoal/errors.hpp"

namespace shoal::detail {

// A set of the first `size` fields of a struct, by their indexes.
template <std::size_t size = field_count_max>
struct FieldSet {
  constexpr bool contains(std::size_t field) const { return (words[word_of(field)] >> field % 64 & 1) != 0; }
  constexpr void insert(std::size_t field) { words[word_of(field)] |= std::uint64_t{1} << field % 64; }
  // Returns field_count_max if this set has all of the others.
  constexpr std::size_t first_missing_of(const FieldSet<>& others) const {
    for (std::size_t word = 0; word < size / 64; ++word) {
      if (const std::uint64_t missing = others.words[word] & ~words[word])
        return 64 * word + static_cast<std::size_t>(std::countr_zero(missing));
    }
    return field_count_max;
  }
  static constexpr std::size_t word_of(std::size_t field) { return size == 64 ? 0 : field / 64; }

  std::uint64_t words[size / 64] = {};
};

// The kind of input, which determines how unknown fields are treated.
enum class Input : std::uint8_t {
  message,   // they are skipped
  settings,  // they are errors
  stored,    // a state or an event: they are preserved if possible, and are errors otherwise
};

struct ReadOptions {
  Input input = Input::message;
  PreservedFields* preserved = nullptr;  // receives the unknown fields of stored input; may be null
  bool is_description = false;           // the input is JSON that was written with Unwritable::escape
  std::span<const ShownAny> shown = {};  // what an Any with the same text becomes; sorted by text
  // May receive the first error instead of a DecodeError, and then takes precedence over one that is thrown.
  std::string* first_error = nullptr;
};

struct Target;

// A type-erased, borrowed reference to a value that can be decoded.
struct ValueSlot {
  void* value;
  const Target* target;

  template <class T>
  static ValueSlot of(T& value);
};

// Decodes the key of a map or the element of a set, which must be complete before it is inserted.
struct KeyReader {
  void* context;
  void (*read)(void* context, ValueSlot key);
};

struct Target {
  enum class Kind : std::uint8_t {
    boolean,
    integer,
    real32,
    real64,
    text,
    enumeration,
    time,
    optional,
    list,
    set,
    tuple,
    variant,
    dictionary,
    object,
    any
  };

  Kind kind = Kind::boolean;
  // Of a struct's fields, a variant's alternatives or an enum's enumerators.
  std::span<const std::string_view> names = {};

  // A struct.
  FieldSet<> required = {};
  std::uint64_t name_filter = 0;  // the union of each name's `filter_bit`
  void (*field_slots)(void* value, ValueSlot* slots) = nullptr;
  bool (*is_removed)(std::string_view name) = nullptr;
  KnownKeys* known_keys = nullptr;
  bool is_closed = false;  // an unknown field is an error even in a message

  // Anything that is represented by a number. Integers are passed in two's complement.
  std::int64_t min = 0;
  std::uint64_t max = 0;
  void (*assign_integer)(void* value, std::uint64_t number) = nullptr;
  void (*assign_real)(void* value, double number) = nullptr;
  const std::uint64_t* enumerators = nullptr;  // one for each name
  TickLength tick = {};
  bool is_duration = false;  // a number that counts `tick`s

  // A container.
  std::size_t size = 0;      // of a tuple
  bool holds_bytes = false;  // a list or a tuple of std::uint8_t, which accepts binary data
  void (*clear)(void* value) = nullptr;
  // Returns an element of a tuple, or creates the child of an optional, a list or a variant.
  ValueSlot (*child)(void* value, std::size_t index) = nullptr;
  // Adds a key to a set or a map. For a map, returns the key's value, which is null if the key is a
  // duplicate.
  ValueSlot (*insert)(void* value, KeyReader reader) = nullptr;
};

// A one-bit Bloom filter, with which a decoder recognizes most unknown fields without comparing names.
[[gnu::always_inline]] constexpr std::uint64_t filter_bit(std::string_view name) {
  if (name.empty()) return 1;
  const auto first = static_cast<unsigned char>(name.front());
  const auto last = static_cast<unsigned char>(name.back());
  return std::uint64_t{1} << ((name.size() * 9 + first + std::size_t{last} * 4) % 64);
}

// The functions of T's Target. Only those that suit T are instantiated.
template <class T>
struct TargetFunctions {
  static T& of(void* value) { return *static_cast<T*>(value); }

  template <class Number>
  static void assign(void* value, Number number) {
    const auto own = static_cast<typename NumberOf<T>::type>(number);
    if constexpr (TimePoint<T>) {
      of(value) = T(typename T::duration(own));
    } else {
      of(value) = static_cast<T>(own);
    }
  }

  static void field_slots(void* value, ValueSlot* slots) {
    [[maybe_unused]] const ValidFields<T> valid;
    field_list<T>.apply(
        [&](const auto&... field) { ((*slots++ = ValueSlot::of(of(value).*field.pointer)), ...); });
  }

  static constinit inline KnownKeys known_keys;

  // A static_assert that failed during the evaluation of the Target would cause further errors.
  static void reject(void*) { [[maybe_unused]] const UnsupportedFieldType<T> unsupported; }

  static void clear(void* value) {
    if constexpr (Optional<T>) {
      of(value).reset();
    } else {
      of(value).clear();
    }
  }

  static ValueSlot child(void* value, [[maybe_unused]] std::size_t index) {
    if constexpr (Optional<T>) {
      return ValueSlot::of(of(value).emplace());
    } else if constexpr (List<T>) {
      return ValueSlot::of(of(value).emplace_back());
    } else if constexpr (Array<T>) {
      return ValueSlot::of(of(value)[index]);
    } else {
      return child_among(of(value), index, std::make_index_sequence<Parts<T>::count>{});
    }
  }

  template <std::size_t... each>
  static ValueSlot child_among([[maybe_unused]] T& value, [[maybe_unused]] std::size_t index,
                               std::index_sequence<each...>) {
    ValueSlot slot{};
    if constexpr (Variant<T>) {
      [[maybe_unused]] const ValidAlternatives<T> valid;
      ((index == each ? void(slot = ValueSlot::of(value.template emplace<each>())) : void()), ...);
    } else {
      ((index == each ? void(slot = ValueSlot::of(std::get<each>(value))) : void()), ...);
    }
    return slot;
  }

  static ValueSlot insert(void* value, KeyReader reader) {
    T& container = of(value);
    typename T::key_type key{};
    reader.read(reader.context, ValueSlot::of(key));
    if constexpr (Set<T>) {
      container.insert(container.end(), std::move(key));
      return {};
    } else {
      // The hint makes sorted input, such as a saved state, take linear time.
      const std::size_t size = container.size();
      const auto place = container.try_emplace(container.end(), std::move(key));
      return container.size() == size ? ValueSlot{} : ValueSlot::of(place->second);
    }
  }
};

template <class T>
struct EnumeratorTable {
  constexpr EnumeratorTable() {
    std::size_t index = 0;
    for (const Enumerator<T>& enumerator : enumerators<T>()) {
      names[index] = enumerator.name;
      numbers[index++] =
          static_cast<std::uint64_t>(static_cast<typename NumberOf<T>::type>(enumerator.value));
    }
  }

  std::array<std::string_view, enumerators<T>().size()> names{};
  std::array<std::uint64_t, enumerators<T>().size()> numbers{};
};
template <class T>
inline constexpr EnumeratorTable<T> enumerator_table{};

template <class T>
constexpr Target make_number_target() {
  using Number = typename NumberOf<T>::type;
  Target target;
  if constexpr (Real<Number>) {
    target.kind = std::is_same_v<Number, float> ? Target::Kind::real32 : Target::Kind::real64;
    target.assign_real = &TargetFunctions<T>::template assign<double>;
  } else {
    target.kind = Target::Kind::integer;
    target.min = std::int64_t{std::numeric_limits<Number>::min()};
    target.max = std::numeric_limits<Number>::max();
    target.assign_integer = &TargetFunctions<T>::template assign<std::uint64_t>;
  }
  if constexpr (NamedEnum<T>) {
    target.kind = Target::Kind::enumeration;
    target.names = enumerator_table<T>.names;
    target.enumerators = enumerator_table<T>.numbers.data();
  } else if constexpr (TimePoint<T>) {
    target.kind = Target::Kind::time;
    target.tick = {T::period::num, T::period::den};
  } else if constexpr (Duration<T>) {
    target.tick = {T::period::num, T::period::den};
    target.is_duration = T::period::den == 1 || (T::period::num == 1 && ns_per_second % T::period::den == 0);
  }
  return target;
}

template <class T>
concept Closed = requires { typename T::shoal_closed; };

template <class T>
constexpr Target make_struct_target() {
  Target target{.kind = Target::Kind::object,
                .names = field_names<T>,
                .field_slots = &TargetFunctions<T>::field_slots,
                .is_removed = &is_removed<T>,
                .known_keys = &TargetFunctions<T>::known_keys,
                .is_closed = Closed<T>};
  const auto add = [&]<class... F>(const F&... field) {
    const bool may_be_missing[] = {(is_optional<typename F::member_type> || is_defaulted<T>(field))..., true};
    for (std::size_t index = 0; index < sizeof...(F); ++index) {
      if (!may_be_missing[index]) target.required.insert(index);
    }
  };
  field_list<T>.apply(add);
  for (const std::string_view name : field_names<T>) target.name_filter |= filter_bit(name);
  return target;
}

template <class T>
constexpr Target make_target() {
  using Kind = Target::Kind;
  using Functions = TargetFunctions<T>;
  if constexpr (Boolean<T>) {
    return {.kind = Kind::boolean};
  } else if constexpr (Integer<T> || Real<T> || Enum<T> || Duration<T> || TimePoint<T>) {
    return make_number_target<T>();
  } else if constexpr (std::is_same_v<T, std::string>) {
    return {.kind = Kind::text};
  } else if constexpr (Opaque<T>) {
    static_assert(std::is_standard_layout_v<T>, "derive no class with data members from shoal::Any");
    return {.kind = Kind::any};
  } else if constexpr (Described<T>) {
    return make_struct_target<T>();
  } else if constexpr (Optional<T> || List<T>) {
    return {.kind = Optional<T> ? Kind::optional : Kind::list,
            .holds_bytes = HoldsBytes<T>,
            .clear = &Functions::clear,
            .child = &Functions::child};
  } else if constexpr (Set<T> || Dictionary<T>) {
    return {.kind = Set<T> ? Kind::set : Kind::dictionary,
            .clear = &Functions::clear,
            .insert = &Functions::insert};
  } else if constexpr (Array<T> || Tuple<T>) {
    return {.kind = Kind::tuple,
            .size = std::tuple_size_v<T>,
            .holds_bytes = HoldsBytes<T>,
            .child = &Functions::child};
  } else if constexpr (Variant<T>) {
    return {.kind = Kind::variant, .names = alternative_names<T>, .child = &Functions::child};
  } else {
    return {.clear = &Functions::reject};
  }
}

template <class T>
ValueSlot ValueSlot::of(T& value) {
  static constexpr Target own = make_target<T>();
  return {&value, &own};
}

// Treats a missing body as an empty object, so required fields are reported as missing. Requires: `message`
// is a struct.
inline void read_no_body(const ValueSlot& message) {
  const Target& target = *message.target;
  const std::size_t missing = FieldSet<>{}.first_missing_of(target.required);
  if (missing == field_count_max) return;
  std::string text = "no body: field '";
  text.append(target.names[missing]);
  throw DecodeError(text.append("': the field is missing"));
}

}  // namespace shoal::detail
