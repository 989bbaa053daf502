// The framing of schema registries, and JSON Schema. The first line is a schema, and the rest a record.
#include "plugins/registry/framing.hpp"
#include "plugins/registry/json_schema.hpp"
#include "shoal/errors.hpp"
#include "target.hpp"

namespace shoal::fuzz {
namespace {

template <class Error, class Call>
bool succeeds(const Call& call) {
  try {
    call();
    return true;
  } catch (const Error&) {
    return false;
  }
}

}  // namespace

void run(std::string_view input) {
  const std::string_view text = take_line(input);
  succeeds<DecodeError>([&] {
    registry::Frame frame({input});
    require(std::stoll(frame.id().text()) <= INT32_MAX, "an id is not negative");
    for (const int index : frame.take_indexes()) require(index >= 0, "an index is not negative");
    require(input.ends_with(frame.payload()), "the payload ends the record");
  });
  std::shared_ptr<const registry::Schema> schema;
  if (!succeeds<registry::SchemaError>([&] { schema = registry::compile_json_schema(text); })) return;
  registry::Workspace workspace;
  for (const shoal_codec codec : {SHOAL_CODEC_JSON, SHOAL_CODEC_MSGPACK}) {
    Buffer out;
    if (succeeds<EncodeError>([&] { schema->encode({input, codec}, workspace, out); }))
      require(is_json(out.view()), "an emit becomes JSON");
    succeeds<DecodeError>([&] { schema->decode({input, codec}, workspace, out); });
  }
}

}  // namespace shoal::fuzz
