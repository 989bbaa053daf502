#pragma once
// ShapeWriter writes the JSON Schema of converted values. Each named type becomes a definition, so recursive
// types are finite. `Named` is the class of such types; it has a member `name`.

#include <cstddef>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "shoal/buffer.hpp"
#include "shoal/detail/json_writer.hpp"

namespace shoal::registry::codecs {

inline std::string_view short_name(std::string_view name) { return name.substr(name.rfind('.') + 1); }

template <class Named>
class ShapeWriter {
 public:
  explicit ShapeWriter(Buffer& out) : json_(out, detail::Unwritable::replace) {}

  // `root()` and `define(const Named&)` write keywords, as do the other callbacks.
  template <class Root, class Define>
  void document(Root root, Define define) {
    object([&] {
      root();
      member("$defs", [&] {
        // Writing a definition may append further ones.
        for (std::size_t next = 0; next < definitions_.size();) {
          const Named& named = *definitions_[next++];
          member(named.name, [&] {
            put("title", short_name(named.name));
            define(named);
          });
        }
      });
    });
  }

  void refer_to(const Named& named) {
    if (names_.insert(named.name).second) definitions_.push_back(&named);
    put("$ref", "#/$defs/" + named.name);
  }

  void type(std::string_view name, std::string_view format = {}) {
    put("type", name);
    if (!format.empty()) put("format", format);
  }

  template <class Content>
  void object(Content content) {
    json_.begin_object(0);
    content();
    json_.end_object();
  }
  template <class Content>
  void member(std::string_view key, Content content) {
    json_.entry(key);
    object(content);
  }
  template <class Range, class Element>
  void array(std::string_view key, const Range& range, Element element) {
    json_.entry(key);
    json_.begin_array(0);
    for (const auto& each : range) element(each);
    json_.end_array();
  }
  void text(std::string_view value) { json_.text(value); }

 private:
  void put(std::string_view key, std::string_view value) {
    json_.entry(key);
    json_.text(value);
  }

  detail::JsonWriter json_;
  std::vector<const Named*> definitions_;
  std::set<std::string_view> names_;
};

}  // namespace shoal::registry::codecs
