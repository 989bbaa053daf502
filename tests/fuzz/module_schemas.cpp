// The document of a module's factory `shoal.schema/1`, which a member without the module gets from another.
#include <nlohmann/json.hpp>
#include <string>

#include "host/http/call_openapi.hpp"
#include "target.hpp"

namespace shoal::fuzz {
namespace {

void require_local_references(const nlohmann::json& value, const nlohmann::json& document) {
  if (!value.is_structured()) return;
  if (const auto found = value.find("$ref"); found != value.end() && found->is_string()) {
    const auto target = found->get<std::string>();
    require(target.starts_with("#/components/") &&
                document.contains(nlohmann::json::json_pointer(target.substr(1))),
            "a reference names a component of the document");
  }
  for (const nlohmann::json& child : value) require_local_references(child, document);
}

}  // namespace

void run(std::string_view input) {
  const management::TypeMessages type{"t", {{"m", SHOAL_CODEC_JSON}, {"b", SHOAL_CODEC_BYTES}}};
  const auto text = management::call_openapi_document({"t", "1", {type}, std::string(input)});
  if (!text) return require(!text.error().message.empty(), "what is refused is refused with a reason");
  const auto document = nlohmann::json::parse(text.value());
  require(document.at("paths").size() == 2, "each message has an operation");
  require_local_references(document, document);
}

}  // namespace shoal::fuzz
