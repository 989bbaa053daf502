// The structs of `shoal new --from-topic`. The input is a JSON array of a schema and values.
#include <nlohmann/json.hpp>

#include <algorithm>
#include <string>

#include "host/command/scaffold/message_structs.hpp"
#include "target.hpp"

namespace shoal::fuzz {

void run(std::string_view input) {
  const auto documents = command::OrderedJson::parse(input.substr(0, 2048), nullptr, false);
  if (!documents.is_array() || documents.empty()) return;
  command::Shape shape;
  shape.add_schema(documents.front());
  for (std::size_t index = 1; index < documents.size(); ++index) shape.add_value(documents[index]);
  command::MessageStructs structs(command::cpp_language, {"a.id", "id"});
  require(command::OrderedJson::accept(structs.add("record", shape).example), "the example is JSON");
  const std::string code = structs.code();
  require(std::ranges::all_of(code, [](char c) { return c == '\n' || (c >= ' ' && c <= '~'); }),
          "the code is printable");
  require(code.find("\n#") == std::string::npos && code.find("\\\n") == std::string::npos,
          "no name begins a directive or continues a line");
  command::MessageStructs classes(command::python_language, {"a.id", "id"});
  require(command::OrderedJson::accept(classes.add("record", shape).example), "Python's example is JSON");
  require(std::ranges::all_of(classes.code(), [](unsigned char c) { return c == '\n' || c >= ' '; }),
          "Python's code has no control characters");
}

}  // namespace shoal::fuzz
