#include "host/management/routes/parked_json.hpp"

#include <algorithm>
#include <utility>

#include "host/management/api/json.hpp"
#include "host/management/api/percent.hpp"

namespace shoal::management {
std::string parked_json(const std::string& type, const std::vector<ParkedEntity>& entities,
                        std::size_t count_max) {
  Json shown = Json::array();
  for (std::size_t index = 0; index < std::min(entities.size(), count_max); ++index) {
    const ParkedEntity& entity = entities[index];
    shown.push_back({{"id", percent_encode(entity.id)},
                     {"since_ms", entity.since_ms},
                     {"failures", entity.failures},
                     {"reason", entity.reason}});
  }
  const Json document = {
      {"type", type}, {"parked", std::move(shown)}, {"truncated", entities.size() > count_max}};
  return line_of(document);
}

}  // namespace shoal::management
