// Runs the conversions for test_differential.py. Each line of input is "COMMAND VARIANT :BASE64", and is
// answered by a line with the result in base64, or with "!" and an error.
#include <iostream>

#include "plugins/registry/codecs/base64.hpp"
#include "plugins/registry/codecs/schema.hpp"

int main() {
  using namespace shoal::registry;
  std::shared_ptr<const Schema> schema;
  Workspace workspace;
  for (std::string command, variant, text, bytes; std::cin >> command >> variant >> text;) {
    if (!codecs::parse_base64(text.substr(1), bytes)) return 1;
    const Payload payload{bytes, variant == "json" ? SHOAL_CODEC_JSON : SHOAL_CODEC_MSGPACK};
    shoal::Buffer result, line;
    try {
      if (command == "compile") schema = (variant == "avro" ? compile_avro : compile_protobuf)(bytes, {});
      if (command == "decode") schema->decode(payload, workspace, result);
      if (command == "describe") schema->describe(payload, result);
      if (command == "encode") schema->encode(payload, workspace, result);
      codecs::append_base64(result.view(), line);
      std::cout << line.view() << std::endl;
    } catch (const std::exception& error) {
      std::cout << '!' << error.what() << std::endl;
    }
  }
}
