#pragma once
// Any is a field that holds a value of any shape, such as the payload of a CloudEvent.
//
//   struct Event {
//     std::string type;
//     shoal::Any data;
//     SHOAL_FIELDS(Event, type, data)
//   };
//
//   if (event.type == "order") total += event.data.as<Order>().amount;
//   ctx.emit("archive", ctx.id(), event);
//
// The codec that has read the value writes it unchanged, except for JSON's white space. Another codec
// converts it, as sdk/turns.md describes. It is a plain value, and is null by default.

#include <string>
#include <string_view>

#include "shoal/detail/any_value.hpp"
#include "shoal/json.hpp"

namespace shoal {

class Any : public detail::AnyValue {
 public:
  // `value` has any type that a field can have. Throws EncodeError.
  template <class T>
  static Any of(const T& value) {
    return decode<Any>(shoal::json, encode(shoal::json, value));
  }

  // Decodes the value like a message. Throws DecodeError if it does not fit T.
  template <class T>
  T as() const {
    T value{};
    if (write_as_json == nullptr && !bytes.empty()) {
      decode_into(shoal::json, bytes, value);
    } else {
      Buffer text;
      detail::write_json(detail::ValueView::of(*this), text, detail::Unwritable::escape);
      detail::read_description(text.view(), detail::ValueSlot::of(value), detail::Input::message);
    }
    return value;
  }

  bool is_null() const { return bytes.empty() || bytes == (write_as_json == nullptr ? "null" : "\xC0"); }

 private:
  using AnyValue::bytes;
  using AnyValue::levels;
  using AnyValue::write_as_json;
};

}  // namespace shoal
