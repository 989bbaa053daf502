#include "cluster/version.hpp"

#include <algorithm>
#include <array>
#include <atomic>

namespace shoal::cluster {
namespace {

constexpr Version supported_version_min = 3;  // the previous release's highest
constexpr Version supported_version_max = 4;

constexpr Version sink_timestamps_version = 4;
constexpr Version indexes_version = 4;
constexpr Version erasure_deadline_version = 4;

// The first release of each version from 1 on.
constexpr std::array first_releases{"0.1.0", "0.2.0", "0.3.0", "0.4.0"};
static_assert(first_releases.size() >= supported_version_min);

std::atomic<Version> version_in_effect{supported_version_min};

}  // namespace

Result<void> Build::check_can_open(Version version, std::string_view subject) const {
  if (version <= version_max) return success();
  return error(ErrorCode::bad_config,
               "{0} needs cluster version {1}, but Shoal {2} supports at most version {3}: install a release "
               "that supports version {1}",
               subject, version, release, version_max);
}

const Build& this_build() {
  static const Build build{SHOAL_VERSION,
                           supported_version_min,
                           supported_version_max,
                           {{"sinks.timestamp", sink_timestamps_version},
                            {"types.indexes", indexes_version},
                            {"types.erase_within", erasure_deadline_version}}};
  return build;
}

std::string releases_between(Version from, Version to) {
  std::string releases;
  for (Version version = from; version < to; ++version)
    releases.append(releases.empty() ? "" : ", then ").append(first_releases.at(version));
  return releases;
}

Version active_version() { return version_in_effect; }

void activate(Version version) { version_in_effect = std::max(active_version(), version); }

}  // namespace shoal::cluster
