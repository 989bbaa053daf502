#include "host/application/automatic_raise.hpp"

#include <fmt/core.h>

#include <utility>

#include "host/application/versions.hpp"

namespace shoal::application {
namespace {

constexpr std::int64_t raise_retry_ms = 1'000;

}  // namespace

AutomaticRaise::AutomaticRaise(Options options) : options_(std::move(options)) {}

void AutomaticRaise::poll(std::int64_t now_ms) {
  now_ms_ = now_ms;
  const Keeper& keeper = *options_.keeper;
  if (!keeper.is_current() || refusal_ || !due_ms_ || now_ms < *due_ms_) return;
  const Revision& newest = keeper.newest();
  if (newest.required_version < keeper.build().version_min) {
    if (options_.has_claim && !options_.has_claim()) return;
    due_ms_.reset();
    gather_statuses(*options_.peers, [this](const Statuses& statuses) { migrate(statuses); });
  } else if (newest.cluster_version < newest.required_version && options_.peers->is_coordinator()) {
    raise_to(newest.required_version);
  }
}

void AutomaticRaise::migrate(const Statuses& statuses) {
  const Keeper& keeper = *options_.keeper;
  const Result<void> checked = check_migration(keeper.newest(), keeper.build(), statuses);
  if (!checked && checked.error().code == ErrorCode::bad_config) refusal_ = checked.error();
  if (!checked || !options_.peers->is_coordinator())
    return end_attempt(checked ? "" : checked.error().message);
  options_.inform(fmt::format("migrating from cluster version {} to {}, which older releases cannot open",
                              keeper.newest().cluster_version, keeper.build().version_min));
  raise_to(keeper.build().version_min);
}

void AutomaticRaise::raise_to(cluster::Version version) {
  due_ms_.reset();
  options_.applies->add(
      {.author = automatic_author, .cluster_version = version},
      [this](const Result<Applies::Outcome>& raised) { end_attempt(raised ? "" : raised.error().message); });
}

void AutomaticRaise::end_attempt(std::string setback) {
  setback_ = std::move(setback);
  due_ms_ = now_ms_ + raise_retry_ms;
}

}  // namespace shoal::application
