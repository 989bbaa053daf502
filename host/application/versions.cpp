#include "host/application/versions.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <string>
#include <utility>

#include "host/application/defaults.hpp"

namespace shoal::application {
namespace {

Result<const MemberStatus*> status_of(const deployment::Member& member, const Statuses& statuses) {
  if (!member.is_reachable) {
    return error(ErrorCode::refused,
                 "member {0} is unreachable: start it, or remove it with `shoal cluster down {0}`",
                 member.name);
  }
  const auto found =
      std::ranges::find(statuses, member.uid, [](const StatusOf& one) { return one.member.uid; });
  if (found == statuses.end() || !found->status)
    return error(ErrorCode::unavailable, "member {} does not answer: see `shoal why`", member.name);
  return &*found->status;
}

Result<void> check_member(const deployment::Member& member, const Statuses& statuses, const Revision& newest,
                          cluster::Version version) {
  SHOAL_TRY(known, status_of(member, statuses));
  const MemberStatus& status = *known;
  if (!status.build.supports(version)) {
    return error(ErrorCode::refused,
                 "member {} runs Shoal {}, which supports at most version {}: upgrade it first", member.name,
                 status.build.release, status.build.version_max);
  }
  if (newest.required_version >= version && status.head != head_of(newest))
    return error(ErrorCode::unavailable, "member {} lacks revision {}: see `shoal app show`", member.name,
                 newest.number);
  return success();
}

}  // namespace

Result<Draft> draft_raise(const Basis& basis, const Change& change,
                          const std::vector<deployment::Member>& members, const Statuses& statuses,
                          std::int64_t unix_ms) {
  if (basis.history.empty())
    return error(ErrorCode::refused,
                 "the cluster has no version to raise: it gets one with its first application");
  const Revision& newest = basis.newest();
  const cluster::Version version = *change.cluster_version;
  if (version < newest.required_version) {
    return error(
        ErrorCode::refused,
        "the cluster version is {}, and cannot be lowered: to go back, restore an export from before "
        "it was raised",
        newest.required_version);
  }
  if (version == newest.cluster_version) return Draft{newest, {}};
  const bool activates = version == newest.required_version;
  std::vector<std::string> obstacles;
  ErrorCode code = ErrorCode::unavailable;
  for (const deployment::Member& member : members) {
    const Result<void> checked = check_member(member, statuses, newest, version);
    if (checked) continue;
    obstacles.push_back(checked.error().message);
    if (!activates && checked.error().code == ErrorCode::refused) code = ErrorCode::refused;
  }
  if (!obstacles.empty()) {
    return error(code, "cluster version {} {}: {}", version,
                 activates ? "is committed, but not active yet" : "cannot be activated",
                 fmt::join(obstacles, "; "));
  }
  Revision next = newest;
  ++next.number;
  next.unix_ms = unix_ms;
  next.author = change.author;
  next.note = fmt::format("cluster version {} is {}", version, activates ? "active" : "required");
  next.consents.clear();
  if (activates) next.document = with_former_defaults(basis, newest, version);
  (activates ? next.cluster_version : next.required_version) = version;
  return Draft{std::move(next), {}};
}

Result<void> check_migration(const Revision& newest, const cluster::Build& build, const Statuses& statuses) {
  if (newest.required_version >= build.version_min) return success();
  Result<void> checked = success();
  if (!statuses.front().member.is_up)
    checked = error(ErrorCode::unavailable, "this host has not joined yet: start the other hosts");
  for (const StatusOf& one : statuses) {
    const Result<const MemberStatus*> status = status_of(one.member, statuses);
    if (!status) {
      checked = error(ErrorCode::unavailable, status.error().message);
    } else if (const cluster::Build& other = status.value()->build; other.supports(newest.required_version)) {
      return error(
          ErrorCode::bad_config,
          "member {} runs Shoal {} at cluster version {}, but this release runs only at version {} or later: "
          "go through {}, until all hosts and modules have that release and you have run `shoal cluster "
          "raise-version {}`; or back up the journal, stop all hosts, and start them with this release, "
          "which migrates it irreversibly",
          one.member.name, other.release, newest.cluster_version, build.version_min,
          cluster::releases_between(newest.cluster_version, build.version_min), build.version_min);
    }
  }
  return checked;
}

cluster::Version next_version(const History& history, const cluster::Build& build, const Statuses& statuses,
                              std::optional<cluster::Version> first) {
  if (!history.empty()) return history.back().cluster_version;
  cluster::Version common = build.version_max;
  for (const StatusOf& one : statuses) {
    if (one.status) common = std::clamp(one.status->build.version_max, build.version_min, common);
  }
  return std::max(first.value_or(common), build.version_min);
}

Result<void> fit_to_version(Revision& next, const cluster::Build& build, const Statuses& statuses,
                            std::optional<cluster::Version> first) {
  if (next.number == 1)
    next.cluster_version = next.required_version = next_version({}, build, statuses, first);
  constexpr std::array tables{"modules.", "types.", "sources.", "sinks."};
  for (const config::Document::Element& element : next.document.elements) {
    for (const auto& [key, value] : element.keys) {
      const auto needed = build.new_keys.find(tables.at(static_cast<std::size_t>(element.kind)) + key);
      if (needed == build.new_keys.end() || needed->second <= next.cluster_version) continue;
      return error(
          ErrorCode::refused,
          "the key {0} of {1} needs cluster version {2}, but version {3} is active: remove the key until "
          "you have upgraded all hosts and run `shoal cluster raise-version {2}`",
          key, element.name, needed->second, next.cluster_version);
    }
  }
  return success();
}

}  // namespace shoal::application
