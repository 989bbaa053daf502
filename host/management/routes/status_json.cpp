#include "host/management/routes/status_json.hpp"

#include "host/management/api/json.hpp"

namespace shoal::management {
namespace {

Json limit_or_null(std::uint64_t limit) { return limit == 0 ? Json(nullptr) : Json(limit); }

Json json_of(const ModuleInfo& module) {
  return {{"id", module.id},
          {"version", module.version},
          {"built_with", module.built_with},
          {"sha256", module.sha256},
          {"path", module.path},
          {"generation", module.generation},
          {"types", module.types},
          {"strategies", module.strategies}};
}

}  // namespace

std::string type_json(const std::string& type, const TypeChange& change) {
  return line_of({{"type", type}, {"active_entities_max", limit_or_null(change.active_entities_max)}});
}

std::string modules_json(const std::vector<ModuleInfo>& modules) {
  Json document = Json::object();
  document["modules"] = array_of(modules, json_of);
  return line_of(document);
}

}  // namespace shoal::management
