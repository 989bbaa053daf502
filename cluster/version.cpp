#include "cluster/version.hpp"

#include <algorithm>
#include <atomic>

namespace shoal::cluster {
namespace {

constexpr Version supported_version_min = 1;
constexpr Version supported_version_max = 3;

std::atomic<Version> version_in_effect{supported_version_min};

}  // namespace

Result<void> Build::check(Version version, std::string_view subject) const {
  if (supports(version)) return success();
  if (version > version_max) {
    return error(
        ErrorCode::bad_config,
        "{0} needs cluster version {1}, but Shoal {2} supports at most version {3}: install a release "
        "that supports version {1}",
        subject, version, release, version_max);
  }
  return error(ErrorCode::bad_config,
               "{0} has cluster version {1}, but Shoal {2} needs at least version {3}: first upgrade to a "
               "release that supports both, and raise the version",
               subject, version, release, version_min);
}

const Build& this_build() {
  static const Build build{SHOAL_VERSION,
                           supported_version_min,
                           supported_version_max,
                           {{"types.latency", 2},
                            {"types.dead_letter_overflow", 2},
                            {"types.erase_by", 3},
                            {"sources.idle_partitions", 3}}};
  return build;
}

Version active_version() { return version_in_effect; }

void activate(Version version) { version_in_effect = std::max(active_version(), version); }

}  // namespace shoal::cluster
