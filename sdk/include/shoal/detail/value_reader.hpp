#pragma once
// ValueReader pulls tokens from a codec's parser, and assigns them as the value's Target directs, without
// building a tree. It recurses once per level of nesting. It throws its errors as DecodeErrors, except
// for those that it stores in ReadOptions::first_error.
//
// A Parser derives from ReadCursor, and has these functions:
//   Token next()                    consumes a scalar, or the start of an array or object
//   bool has_element(size, index)   false at the end of the array whose token had that size
//   bool has_member(size, index)    the same for an object; if it is true, `key` is called next
//   std::string_view key()          valid until the parser's next call
//   std::string_view key_among(f)   like `key`, but may first skip members whose filter_bit is not in f
//   std::string_view skip()         validates and consumes a whole value, and returns its bytes
//   AnyValue keep()                 like `skip`, but returns a copy of the value
//   void finish()                   rejects trailing bytes

#include <algorithm>
#include <bit>
#include <charconv>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>

#include "shoal/detail/byte_escapes.hpp"
#include "shoal/detail/number_reader.hpp"
#include "shoal/detail/preserved_fields.hpp"
#include "shoal/detail/printable.hpp"
#include "shoal/detail/read_cursor.hpp"
#include "shoal/detail/time_spellings.hpp"
#include "shoal/detail/value_slots.hpp"
#include "shoal/detail/words.hpp"

namespace shoal::detail {

template <class Parser>
class ValueReader {
 public:
  ValueReader(std::string_view input, const ReadOptions& options) : in_(input), options_(options) {}

  void read_all(ValueSlot slot) {
    read(slot);
    in_.finish();
  }

 private:
  using Kind = Target::Kind;
  using Step = ReadCursor::Step;

  static constexpr std::size_t name_bytes_max = 64;  // the limit for an unknown field's name in an error

  [[gnu::noinline]] void read(ValueSlot slot) {
    const char* const start = in_.position();
    assign(slot, in_.next(), start);
  }

  // `start` is the position of the token.
  [[gnu::always_inline]] void assign(ValueSlot slot, const Token& token, const char* start) {
    for (; slot.target->kind == Kind::optional; slot = slot.target->child(slot.value, 0)) {
      if (token.kind == Token::Kind::null) return slot.target->clear(slot.value);
    }
    switch (slot.target->kind) {
      case Kind::boolean:
        if (token.kind != Token::Kind::boolean) return mismatch(Token::Kind::boolean, token);
        *static_cast<bool*>(slot.value) = token.number != 0;
        return;
      case Kind::integer:
        return slot.target->assign_integer(slot.value, numbers().integer(token, *slot.target));
      case Kind::real32:
      case Kind::real64:
        return slot.target->assign_real(slot.value, numbers().real(token, *slot.target));
      case Kind::text:
        if (token.kind != Token::Kind::text && token.kind != Token::Kind::bytes)
          return mismatch(Token::Kind::text, token);
        return assign_text(slot, token.text);
      case Kind::enumeration:
        return assign_enumerator(slot, token);
      case Kind::time:
        return assign_time(slot, token);
      case Kind::list:
      case Kind::set:
      case Kind::tuple:
        if (token.kind == Token::Kind::bytes && slot.target->holds_bytes)
          return assign_bytes(slot, token.text);
        if (token.kind != Token::Kind::array) return mismatch(Token::Kind::array, token);
        return read_array(slot, token.number);
      case Kind::variant:
        if (token.kind != Token::Kind::object) return assign_bare_alternative(slot, token, start);
        return read_variant(slot, token.number);
      case Kind::dictionary:
        if (token.kind != Token::Kind::object) return mismatch(Token::Kind::object, token);
        return read_dictionary(slot, token.number);
      case Kind::object:
        if constexpr (Parser::has_positional_structs) {
          if (token.kind == Token::Kind::array && options_.input == Input::message)
            return read_positional_struct(slot, token.number);
        }
        if (token.kind != Token::Kind::object) return mismatch(Token::Kind::object, token);
        return read_struct(slot, token.number);
      case Kind::any:
        return read_any(slot, start);
      case Kind::optional:
        return;
    }
  }

  [[gnu::noinline]] void read_any(ValueSlot slot, const char* start) {
    in_.rewind(start);
    AnyValue& any = *static_cast<AnyValue*>(slot.value) = in_.keep();
    const auto shown = std::partition_point(options_.shown.begin(), options_.shown.end(),
                                            [&any](const ShownAny& one) { return one.json < any.bytes; });
    if (shown != options_.shown.end() && shown->json == any.bytes) any = shown->value;
  }

  // Appending is about twice as fast as assigning, which allows for overlap.
  void assign_text(ValueSlot slot, std::string_view text) const {
    std::string& value = *static_cast<std::string*>(slot.value);
    value.clear();
    value.append(text.data(), text.size());
    if (options_.is_description) [[unlikely]]
      unescape_bytes(value);
  }

  // Stored data may still contain numbers, written before the enum had SHOAL_ENUM.
  [[gnu::noinline]] void assign_enumerator(ValueSlot slot, Token token) const {
    const Target& target = *slot.target;
    std::size_t index = 0;
    if (token.kind == Token::Kind::text || options_.input != Input::stored) {
      if (token.kind != Token::Kind::text) return mismatch(Token::Kind::text, token);
      index = index_of(token.text, target.names);
    } else {
      const std::uint64_t number = numbers().integer(token, target);
      while (index < target.names.size() && target.enumerators[index] != number) ++index;
    }
    if (index == target.names.size()) fail_with_names("expected one of: ", target);
    target.assign_integer(slot.value, target.enumerators[index]);
  }

  [[gnu::noinline]] void assign_time(ValueSlot slot, Token token) {
    const Target& target = *slot.target;
    if (token.kind != Token::Kind::array)
      return target.assign_integer(slot.value, numbers().time(token, target));
    const char* const problem = "expected a time as [year, month, day, hour, minute, second, nanosecond]";
    target.assign_integer(slot.value, numbers().ticks(time_of_array(token.number), target, problem));
  }

  // The array may end after the day, the minute or the second.
  std::optional<Instant> time_of_array(std::uint64_t size) {
    TimeParts parts{};
    std::size_t count = 0;
    bool is_valid = true;
    for (; is_valid && in_.has_element(size, count); ++count) {
      const Token part = in_.next();
      is_valid = count < parts.size() && part.kind == Token::Kind::natural &&
                 std::cmp_less_equal(part.number, time_parts_max[count]);
      if (is_valid) parts[count] = static_cast<std::int64_t>(part.number);
    }
    return is_valid && count != 4 ? instant_of_parts(parts) : std::nullopt;
  }

  [[gnu::noinline]] void assign_bytes(ValueSlot slot, std::string_view bytes) const {
    const Target& target = *slot.target;
    if (target.kind == Kind::list) {
      target.clear(slot.value);
    } else if (bytes.size() != target.size) {
      in_.fail("expected binary data of length " + std::to_string(target.size));
    }
    for (std::size_t i = 0; i < bytes.size(); ++i)
      *static_cast<std::uint8_t*>(target.child(slot.value, i).value) = static_cast<std::uint8_t>(bytes[i]);
  }

  [[gnu::noinline]] void read_array(ValueSlot slot, std::uint64_t size) {
    const Target& target = *slot.target;
    const bool is_tuple = target.kind == Kind::tuple;
    if (!is_tuple) target.clear(slot.value);
    Step& step = in_.enter();
    std::size_t index = 0;
    for (; in_.has_element(size, index); ++index) {
      if (is_tuple && index == target.size) fail_tuple(target);
      step.ordinal = index + 1;
      if (target.kind == Kind::set) {
        insert(slot, [this](ValueSlot element) { read(element); });
      } else {
        read(target.child(slot.value, index));
      }
    }
    if (is_tuple && index != target.size) fail_tuple(target);
    in_.leave();
  }

  [[gnu::noinline]] void read_variant(ValueSlot slot, std::uint64_t size) {
    const Target& target = *slot.target;
    Step& step = in_.enter();
    const std::size_t index = in_.has_member(size, 0) ? index_of(key(), target.names) : target.names.size();
    if (index < target.names.size()) {
      step.name = &target.names[index];
      read(target.child(slot.value, index));
    }
    in_.leave();
    if (index == target.names.size() || in_.has_member(size, 1))
      fail_with_names("expected an object with exactly one of these fields: ", target);
  }

  // In a message, a scalar or an array selects its alternative by itself, as the value of an Avro union must.
  [[gnu::noinline, gnu::cold]] void assign_bare_alternative(ValueSlot slot, Token token, const char* start) {
    using enum Token::Kind;
    constexpr std::pair<Token::Kind, std::string_view> choices[] = {
        {boolean, "boolean"}, {natural, "integer"}, {negative, "integer"}, {natural, "number"},
        {negative, "number"}, {real, "number"},     {text, "string"},      {bytes, "string"},
        {text, "time"},       {text, "number"},     {array, "array"},      {bytes, "array"},
        {extension, "time"},  {text, "integer"},    {natural, "time"},     {negative, "time"},
        {real, "time"},       {array, "time"}};
    for (const auto& [kind, name] : choices) {
      if (kind != token.kind || options_.input != Input::message) continue;
      const std::size_t index = index_of(name, slot.target->names);
      if (index < slot.target->names.size())
        return assign(slot.target->child(slot.value, index), token, start);
    }
    mismatch(object, token);
  }

  // Error messages may quote the keys of settings, but not those of other input, such as a Kafka record.
  [[gnu::noinline]] void read_dictionary(ValueSlot slot, std::uint64_t size) {
    slot.target->clear(slot.value);
    Step& step = in_.enter();
    std::string setting;
    std::string_view shown;
    for (std::uint64_t index = 0; in_.has_member(size, index); ++index) {
      const std::string_view text = key();
      step.ordinal = index + 1;
      const ValueSlot value = insert(slot, [&](ValueSlot parsed) {
        if (parsed.target->kind != Kind::text) return assign_number_key(parsed, text);
        assign_text(parsed, text);
        if (options_.input != Input::settings) return;
        shown = setting.assign(text);
        step.name = &shown;
      });
      if (value.value == nullptr) in_.fail("duplicate key");
      read(value);
    }
    in_.leave();
  }

  void assign_number_key(ValueSlot slot, std::string_view text) const {
    const Target& target = *slot.target;
    const char* const end = text.data() + text.size();
    std::int64_t negative = 0;
    Token token{.kind = Token::Kind::natural};
    const auto parsed = text.starts_with('-') ? std::from_chars(text.data(), end, negative)
                                              : std::from_chars(text.data(), end, token.number);
    if (negative < 0) token = {.kind = Token::Kind::negative, .number = static_cast<std::uint64_t>(negative)};
    const bool is_integer = parsed.ec == std::errc{} && parsed.ptr == end;
    if (target.kind == Kind::enumeration) {
      const bool is_number = is_integer && options_.input == Input::stored &&
                             index_of(text, target.names) == target.names.size();
      return assign_enumerator(slot, is_number ? token : Token{.kind = Token::Kind::text, .text = text});
    }
    if (!is_integer) in_.fail("the key is not an integer");
    target.assign_integer(slot.value, numbers().integer(token, target));
  }

  // Most structs need only one word for the set of their fields, and a quarter of the stack.
  template <std::size_t fields_max = 64>
  [[gnu::noinline]] void read_struct(ValueSlot slot, std::uint64_t size) {
    const Target& target = *slot.target;
    if (target.names.size() > fields_max) return read_struct<field_count_max>(slot, size);
    ValueSlot slots[fields_max];
    target.field_slots(slot.value, slots);
    Step& step = in_.enter();
    step.is_struct = true;
    const bool skips_unknown = options_.input == Input::message && !target.is_closed;
    const std::uint64_t wanted = skips_unknown ? target.name_filter : UINT64_MAX;
    FieldSet<fields_max> seen;
    std::size_t expected = 0;
    std::uint64_t index = 0;
    if constexpr (Parser::predicts_keys) {
      if (skips_unknown) index = read_known_keys(target, slots, step, seen) ? 1 : 0;
    }
    for (; in_.has_member(size, index); ++index) {
      const std::string_view name = in_.key_among(wanted);
      const std::size_t field = find_field(target, name, expected);
      if (field == field_count_max) {
        if (skips_unknown) {
          in_.skip();
        } else {
          read_unknown(target, name);
        }
        continue;
      }
      begin_field(target, field, step, seen);
      expected = field + 1;
      read(slots[field]);
      step.name = nullptr;
    }
    leave_struct(target, seen);
  }

  // Reads members for as long as their keys are known or can be added. Returns false if it has read none.
  template <class Seen>
  [[gnu::always_inline]] bool read_known_keys(const Target& target, const ValueSlot* slots, Step& step,
                                              Seen& seen) {
    KnownKeys& known = *target.known_keys;
    KnownKeys::Link* place = &known.first();
    while (true) {
      const KnownKeys::Key* const key = in_.next_known_key(place);
      if (key == nullptr) {
        if (known.is_full() || !add_key(target, *place)) return place != &known.first();
      } else if (key->field == field_count_max) {
        in_.skip();
      } else {
        begin_field(target, key->field, step, seen);
        const char* const start = in_.position();
        assign(slots[key->field], in_.next(), start);
        step.name = nullptr;
      }
    }
  }

  [[gnu::noinline]] bool add_key(const Target& target, KnownKeys::Link& place) const {
    const auto [name, text] = in_.peek_key(&place == &target.known_keys->first());
    return !text.empty() && target.known_keys->add(place, text, find_field(target, name, 0)) != nullptr;
  }

  template <class Seen>
  [[gnu::always_inline]] void begin_field(const Target& target, std::size_t field, Step& step,
                                          Seen& seen) const {
    step.name = &target.names[field];
    if (seen.contains(field)) in_.fail("duplicate field");
    seen.insert(field);
  }

  // The elements are the fields in the order of SHOAL_FIELDS. Further ones are skipped, like unknown fields.
  [[gnu::noinline]] void read_positional_struct(ValueSlot slot, std::uint64_t size) {
    const Target& target = *slot.target;
    ValueSlot slots[field_count_max];
    target.field_slots(slot.value, slots);
    Step& step = in_.enter();
    FieldSet<> seen;
    for (std::size_t field = 0; in_.has_element(size, field); ++field) {
      if (field < target.names.size()) {
        step.name = &target.names[field];
        seen.insert(field);
        read(slots[field]);
      } else {
        step = {.name = nullptr, .ordinal = field + 1, .is_struct = false};
        in_.skip();
      }
    }
    leave_struct(target, seen);
  }

  template <std::size_t fields_max>
  [[gnu::always_inline]] void leave_struct(const Target& target, const FieldSet<fields_max>& seen) {
    in_.leave();
    if (const std::size_t missing = seen.first_missing_of(target.required); missing != field_count_max) {
      in_.misfit(
          options_.first_error,
          options_.input == Input::stored
              ? "the field is missing (list a new field in SHOAL_DEFAULTED, or make it a std::optional)"
              : "the field is missing",
          target.names[missing]);
    }
  }

  // Fields usually arrive in order, so the search starts at `expected`. Returns field_count_max if it fails.
  [[gnu::always_inline]] static std::size_t find_field(const Target& target, std::string_view name,
                                                       std::size_t expected) {
    if ((target.name_filter & filter_bit(name)) == 0) return field_count_max;
    const std::size_t count = target.names.size();
    for (std::size_t tried = 0; tried < count; ++tried, ++expected) {
      if (expected == count) expected = 0;
      if (same_text(target.names[expected], name)) return expected;
    }
    return field_count_max;
  }

  // Handles a field that the struct does not have, and that may not be skipped.
  [[gnu::noinline, gnu::cold]] void read_unknown(const Target& target, std::string_view name) {
    std::string* preserved = nullptr;
    if (!target.is_removed(name)) {
      if (options_.input == Input::message) fail_with_names("unknown field; expected one of: ", target);
      if (options_.input == Input::settings) in_.fail("there is no field '" + std::string(name) + "'");
      PreservedFields* owner = name.empty() ? nullptr : preserved_of_struct();
      if (owner == nullptr) fail_unpreserved(name);
      preserved = &owner->values.emplace_back(PreservedFields::Value{std::string(name), {}}).bytes;
    }
    const std::string_view bytes = in_.skip();
    if (preserved != nullptr) *preserved = bytes;
  }

  // Returns the destination for the current struct's unknown fields, or null inside a container.
  PreservedFields* preserved_of_struct() const {
    PreservedFields* owner = options_.preserved;
    for (const Step& step : in_.steps().first(in_.steps().size() - 1)) {
      if (owner == nullptr || !step.is_struct) return nullptr;
      PreservedFields* nested = find_nested(*owner, *step.name);
      owner = nested != nullptr ? nested : &owner->nested.emplace_back(PreservedFields{*step.name, {}, {}});
    }
    return owner;
  }

  [[gnu::noinline]] std::string_view key() { return in_.key(); }

  template <class ReadKey>
  static ValueSlot insert(ValueSlot container, ReadKey read_key) {
    const auto call = [](void* context, ValueSlot slot) { (*static_cast<ReadKey*>(context))(slot); };
    return container.target->insert(container.value, {&read_key, call});
  }

  // Returns names.size() if the name is not among them.
  static std::size_t index_of(std::string_view name, std::span<const std::string_view> names) {
    std::size_t index = 0;
    while (index < names.size() && names[index] != name) ++index;
    return index;
  }

  [[gnu::always_inline]] void mismatch(Token::Kind expected, const Token& token) const {
    in_.mismatch(to_string(expected), token.kind, options_.first_error);
  }

  [[gnu::always_inline]] NumberReader numbers() const { return {in_, options_}; }

  [[noreturn, gnu::cold]] void fail_with_names(std::string text, const Target& target) const {
    for (const std::string_view& name : target.names)
      text.append(&name == target.names.data() ? "" : ", ").append(name);
    in_.fail(text);
  }

  [[noreturn, gnu::cold]] void fail_tuple(const Target& target) {
    in_.leave();
    in_.fail("expected an array of length " + std::to_string(target.size));
  }

  [[noreturn, gnu::cold]] void fail_unpreserved(std::string_view name) const {
    in_.fail(
        "the struct has no such field, and it cannot be preserved here (list it in SHOAL_REMOVED to drop it)",
        printable(name, name_bytes_max));
  }

  Parser in_;
  const ReadOptions options_;
};

}  // namespace shoal::detail
