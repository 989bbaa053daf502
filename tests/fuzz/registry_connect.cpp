// Records of Kafka Connect, one on each line, which share a converter and its cache of schemas.
#include "plugins/registry/connect_converter.hpp"
#include "schema_laws.hpp"

namespace shoal::fuzz {

void run(std::string_view input) {
  registry::ConnectConverter converter;
  registry::Workspace workspace;
  workspace.bytes_max = converted_bytes_max;
  while (!input.empty()) {
    const std::string_view record = take_line(input);
    for (const shoal_codec codec : {SHOAL_CODEC_JSON, SHOAL_CODEC_MSGPACK}) {
      Buffer value, shape;
      try {
        converter.decode({record, codec}, workspace, value);
      } catch (const DecodeError&) {
        continue;
      }
      require(value.size() <= converted_bytes_max, "the result is bounded");
      // JSON is copied without interpreting it, so it may have a number that overflows.
      if (codec == SHOAL_CODEC_MSGPACK) workspace.document.parse(value.view(), {.codec = codec});
      const char* const end = value.view().data() + value.size();
      require(codec != SHOAL_CODEC_JSON || detail::JsonGrammar(end).value(value.view().data(), 32).end == end,
              "the value is JSON");
      converter.describe({record}, shape);
      require(is_json(shape.view()), "its shape is JSON");
    }
  }
}

}  // namespace shoal::fuzz
