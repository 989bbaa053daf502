#pragma once
// Lets the tests of Avro and Protobuf call a Schema with strings and structs.

#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "plugins/registry/codecs/schema.hpp"
#include "shoal/json.hpp"
#include "shoal/msgpack.hpp"
#include "tests/unit/sdk/allocations.hpp"

namespace shoal::registry {

// Returns the result of `function`, or the message of its Error.
template <class Error, class Function>
std::string result_or(Function function) {
  try {
    return function();
  } catch (const Error& error) {
    return error.what();
  }
}

inline std::string repeated(std::string_view text, std::size_t count) {
  std::string result;
  while (count-- > 0) result += text;
  return result;
}

struct Conversions {
  explicit Conversions(std::shared_ptr<const Schema> compiled) : schema(std::move(compiled)) {}

  // Both return the message of an error in place of the result, and check that the schema only appends.
  std::string read(std::string_view bytes, const Codec& codec = json) {
    return convert<DecodeError>([&] {
      type_name = schema->decode({bytes, codec.id, indexes}, workspace, out);
    });
  }
  std::string write(std::string_view bytes, const Codec& codec = json) {
    return convert<EncodeError>([&] { schema->encode({bytes, codec.id, indexes}, workspace, out); });
  }
  std::string round_trip(std::string_view text) { return read(write(text)); }

  std::size_t allocations_of_second_round_trip(std::string_view bytes, const Codec& codec) {
    const std::string binary = write(bytes, codec);
    read(binary, codec);
    tests::reset_allocations();
    out.clear();
    schema->encode({bytes, codec.id}, workspace, out);
    out.clear();
    schema->decode({binary, codec.id}, workspace, out);
    return tests::allocations().count;
  }

  template <class Error, class Function>
  std::string convert(Function function) {
    return result_or<Error>([&] {
      out.clear();
      out.append("frame");
      function();
      return std::string(out.view().starts_with("frame") ? out.view().substr(5) : "the frame is damaged");
    });
  }

  std::shared_ptr<const Schema> schema;
  std::vector<int> indexes;
  std::string_view type_name;
  Workspace workspace;
  Buffer out;
};

}  // namespace shoal::registry
