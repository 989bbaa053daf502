#include "cluster/sharding/protocol/deployment.hpp"

namespace shoal::sharding {

Result<void> Deployment::check() const {
  const auto is_name = [](const std::string& name) { return !name.empty() && name.size() <= name_bytes_max; };
  if (is_name(version.module) && version.number > 0 && version.number <= deployment_number_max &&
      contents.size() <= deployment_bytes_max && types.size() <= types_max &&
      std::ranges::all_of(types, is_name))
    return success();
  return error(ErrorCode::invalid_argument,
               "the deployment of module {} is invalid: it must have a nonzero version number, at most {} "
               "bytes, at most {} types, and no name longer than {} bytes",
               version.module, deployment_bytes_max, types_max, name_bytes_max);
}

std::size_t Deployment::bytes() const {
  std::size_t sum = 20 + version.module.size() + contents.size();
  for (const std::string& type : types) sum += 4 + type.size();
  return sum;
}

}  // namespace shoal::sharding
