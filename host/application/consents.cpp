#include "host/application/consents.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <vector>

namespace shoal::application {
namespace {

using management::ApplicationChange;
using management::ApplicationPlan;

// A removed type that needs a consent is durable, and a new type may be the same one under another name.
std::string rename_advice(const ApplicationPlan& plan, const ApplicationChange& removed) {
  std::vector<std::string_view> added;
  for (const ApplicationChange& change : plan.changes) {
    if (change.kind == "type" && change.action == "add") added.push_back(change.name);
  }
  if (added.empty()) return "";
  const auto former = std::ranges::find(removed.keys, "renamed_from", &ApplicationChange::Key::key);
  return fmt::format(" If type {} was renamed, set types.{}.renamed_from = {} to keep its states.",
                     removed.name, added.size() == 1 ? added.front() : "NAME",
                     former != removed.keys.end() ? former->from : '"' + removed.name + '"');
}

}  // namespace

std::string find_missing_consents(const Change& change, ApplicationPlan& plan) {
  std::vector<std::string> losses;
  plan.missing_consents.clear();
  for (ApplicationChange& one : plan.changes) {
    for (std::size_t index = 0; index < one.consents.size(); ++index) {
      const std::string& consent = one.consents[index];
      if (std::ranges::count(change.consents, consent) > 0) continue;
      if (std::ranges::count(plan.missing_consents, consent) == 0) plan.missing_consents.push_back(consent);
      if (one.kind == "type" && consent == "remove=" + one.name && index < one.losses.size()) {
        const std::string advice = rename_advice(plan, one);
        if (!one.losses[index].ends_with(advice)) one.losses[index] += advice;
      }
      std::string& loss = losses.emplace_back(index < one.losses.size() ? one.losses[index] : one.name);
      if (!change.file_version) loss += ": accept that with --allow " + consent;
      if (change.file_version && !loss.ends_with('.')) loss += '.';
    }
  }
  if (!change.file_version || losses.empty()) return fmt::format("{}", fmt::join(losses, "; "));
  std::vector<std::string> all = change.consents;
  all.insert(all.end(), plan.missing_consents.begin(), plan.missing_consents.end());
  return fmt::format("the host's file needs consents. {} To consent, set application.allow = [\"{}\"]",
                     fmt::join(losses, " "), fmt::join(all, "\", \""));
}

}  // namespace shoal::application
