#include "tests/sim/deployments/oracle.hpp"

#include <fmt/core.h>

#include <algorithm>

#include "host/application/elements.hpp"
#include "host/deployment/trial.hpp"
#include "tests/sim/deployments/host.hpp"

namespace shoal::sim::deployments {

void Oracle::require(bool holds, std::string_view violation) {
  if (!holds && outcome.violation.empty())
    outcome.violation = fmt::format("{} at {} ms", violation, cluster_.now_ms);
}

void Oracle::on_commit(const Revision& revision) {
  const bool is_new = announcements_.emplace(head_of(revision).announcement(), revision.author).second;
  authors_.insert(revision.author);
  require(!unchanged_.contains(revision.author), "a refused apply or a dry run is committed");
  outcome.revisions += is_new ? 1 : 0;
  outcome.automatic_rollbacks +=
      is_new && revision.author == automatic_author &&
              std::ranges::count(revision.targets, revision.number, &Target::since) > 0
          ? 1
          : 0;
  if (!cluster_.has_journal) return;
  const auto own = acknowledged_.lower_bound(revision.number);
  require(own == acknowledged_.end() || (own->first == revision.number && own->second == revision.author &&
                                         own == --acknowledged_.end()),
          "an acknowledged revision is lost");
  for (const Target& target : revision.targets) {
    require(!cluster_.uploads || cluster_.stored_files.contains(target.file.sha256),
            "a revision is committed before its files");
  }
  if (is_new && revision.note.starts_with("the host's file")) check_file(revision);
}

void Oracle::check_file(const Revision& revision) {
  const std::size_t image = image_in(revision.file->document);
  require(image != accepted_image_, "the accepted file is applied again");
  require(cluster_.images.at(image).version >= cluster_.images.at(accepted_image_).version,
          "a stale file wins");
  accepted_image_ = image;
  ++outcome.applied_files;
}

void Oracle::on_collection() {
  for (const Target& target : cluster_.stored_revisions.back().targets) {
    const Deployment followed = in_effect(cluster_.deployment(target.module), &target);
    for (const auto& file : {followed.old_file, followed.new_file}) {
      require(!cluster_.uploads || !file || cluster_.stored_files.contains(file->sha256),
              "a needed file is collected");
    }
  }
}

void Oracle::on_acknowledged(std::uint64_t number, const std::string& author) {
  require(announced_authors_.contains(author), "a revision is acknowledged before it is announced");
  if (!cluster_.has_journal) return;
  const auto stored = std::ranges::find(cluster_.stored_revisions, number, &Revision::number);
  require(stored != cluster_.stored_revisions.end() && stored->author == author,
          "an acknowledged revision is lost");
  acknowledged_[number] = author;
}

void Oracle::on_unchanged(const std::string& author) {
  unchanged_.insert(author);
  require(!authors_.contains(author), "a refused apply or a dry run is committed");
}

void Oracle::on_entry(const Entry& entry) {
  if (entry.module == revision_entry) {
    const auto committed = announcements_.find(entry.bytes);
    if (committed != announcements_.end()) announced_authors_.insert(committed->second);
    return require(committed != announcements_.end(), "a revision is announced before its commit");
  }
  const Result<Deployment> decoded = decode_deployment(entry.bytes);
  require(decoded.has_value(), "a deployment is invalid");
  if (!decoded || entry.module != bank) return;
  const Deployment before = cluster_.deployment(bank);
  const Deployment& next = decoded.value();
  const bool is_refused = next.cause == Deployment::Cause::refused;
  if (next.old_file) loaded_files_.insert(next.old_file->revision);
  if (next.step == Step::switching && !is_refused) loaded_files_.insert(next.new_file->revision);
  outcome.crash_rollbacks += next.crashed_ms > before.crashed_ms ? 1 : 0;
  outcome.refusals += before.step == Step::loading && is_refused ? 1 : 0;
  if (before.step == Step::switching && next.step == Step::steady && next.revision == before.revision)
    check_end(before, next);
  entered_ms_.emplace(next.number, cluster_.now_ms);
  if (next.number == before.number + 1 && next.revision == before.revision) check_trial(before, next);
}

void Oracle::on_turn(const File& file, int fee) {
  ++turns_[file.revision];
  if (fee == throwing_fee) throwing_files_.insert(file.revision);
}

void Oracle::on_kill(const Host& host) {
  if (const std::optional<File> file = host.deployer.deployment(bank).destination())
    ++deaths_[file->revision][host.links.self.name];
}

void Oracle::check_trial(const Deployment& before, const Deployment& next) {
  if (next.failed_ms > before.failed_ms) {
    ++outcome.failed_trials;
    require(before.cause != Deployment::Cause::rollback && before.share > 0, "a rollback is judged");
    const std::uint64_t file = before.destination()->revision;
    const bool is_deadly =
        std::ranges::any_of(deaths_[file], [](const auto& one) { return one.second >= 3; });
    require(throwing_files_.contains(file) || is_deadly, "a sound release is blamed");
    require(before.allowed.has(Loss::one_way) == (next.destination() == before.destination()),
            "a failed release is not rolled back, or a one-way release is");
  }
  if (!before.is_canary() || next.share <= before.share || next.crashed_ms != before.crashed_ms) return;
  ++outcome.promotions;
  require(before.failed_ms == 0, "a failed release is promoted");
  require(turns_[before.new_file->revision] >= promotion_turns_min, "a canary without traffic is promoted");
  require(cluster_.now_ms >= entered_ms_.at(before.number) + before.promotion.hold_ms, "a step is cut short");
}

// An end may lose events where that was allowed, after a crash, and where a host could not have both files.
void Oracle::check_end(const Deployment& before, const Deployment& next) {
  ++outcome.ended_replacements;
  if (!cluster_.has_journal || next.crashed_ms != before.crashed_ms || before.allowed.has(Loss::reset) ||
      halved_.contains(before.number))
    return;
  const File leaving = *(before.share == 0 ? before.new_file : before.old_file);
  for (const Shard& shard : cluster_.shards)
    require(!shard.needed.contains(leaving.revision), "a replacement ends before a shard has finished");
}

void Oracle::on_plan(const Host& host, const Plan& plan) {
  const Plan& before = host.plan_of(plan.module);
  const bool goes_back =
      before.old_file && plan.old_file && plan.old_file->revision < before.old_file->revision;
  require(!cluster_.has_journal || !goes_back || plan.number > before.number,
          "a host returns to an earlier file without a replacement");
  if (plan.module == bank && host.wanted() && !plan.new_file) halved_.insert(plan.number);
}

void Oracle::on_run(const Host& host, const Wanted& next) {
  require(announcements_.contains(host.controller.keeper().head().announcement()),
          "a host follows a revision before its commit");
  const Revision& newest = host.controller.keeper().newest();
  const auto [start, is_first] = starts_.try_emplace(host.links.self.uid, Start{cluster_.now_ms});
  for (const Target& target : newest.targets) {
    if (is_first) start->second.modules.insert(target.module);
  }
  if (!cluster_.has_journal || is_first || !host.plan_of(bank).old_file || target_of(newest, bank) == nullptr)
    return;
  check_sources(host, next);
  check_definitions(*host.wanted(), next);
}

// A source that comes with a new file may send a message that only this file has.
void Oracle::check_sources(const Host& host, const Wanted& next) {
  const History& history = host.controller.keeper().history();
  const Target& target = *target_of(history.back(), bank);
  if (history.size() < 2 || !target.replaces || target.file.revision != history.back().number) return;
  for (const Document::Element& source : next.document.elements) {
    if (source.kind != Kind::source || history.rbegin()[1].document.find(Kind::source, source.name) ||
        host.wanted()->document.find(Kind::source, source.name) ||
        !history.back().document.find(Kind::source, source.name))
      continue;
    require(loaded_files_.contains(target.file.revision),
            "a source starts before its message exists everywhere");
  }
}

void Oracle::check_definitions(const Wanted& before, const Wanted& next) {
  for (const std::string& type : types_of(bank)) {
    const auto setting = [&](const Wanted& wanted) {
      const Document::Element* table = wanted.document.find(Kind::type, type);
      return value_of(table != nullptr ? *table : Document::Element{Kind::type, type}, "passivate_after");
    };
    const auto definition = [&](const Wanted& wanted) {
      return wanted.definitions.contains(type) ? wanted.definitions.at(type) : 0;
    };
    require(setting(before) == setting(next) || definition(before) != definition(next),
            "an open type changes without a new definition");
  }
}

void Oracle::excuse_modules(const Host& host) {
  const auto start = starts_.find(host.links.self.uid);
  if (start == starts_.end()) return;
  std::erase_if(start->second.modules, [&](const std::string& module) {
    return host.deployer.target(module) == nullptr || !host.deployer.health_issues().empty();
  });
}

void Oracle::on_poll(const Host& host) {
  for (const Host* other : cluster_.members) {
    require(!other->wanted() || host.active_version <= other->controller.keeper().build().version_max,
            "a version is active beside a host that cannot read it");
  }
  require(!host.wanted() || host.wanted()->revision == 0 || host.active_version >= host.version_min,
          "a host runs before the migration");
  if (host.is_open(bank) && host.phase() == HostPhase::serving) return;
  excuse_modules(host);
  const bool is_configured =
      !host.wanted() || (host.deployer.is_current() && host.deployer.target(bank) != nullptr &&
                         host.wanted()->document.find(Kind::type, "account"));
  require(!is_configured || host.state_of_account() != TypeState::unknown, "a configured type is not found");
}

void Oracle::on_serving(const Host& host) {
  excuse_modules(host);
  const Start& start = starts_.at(host.links.self.uid);
  if (cluster_.now_ms >= start.since_ms + Lifecycle::wait_timeout_ms) return;
  for (const std::string& module : start.modules)
    require(host.is_open(module), "a host is ready before its types are open");
}

void Oracle::on_shard_opened(const Host& host) {
  require(host.knows_crashes(), "a shard is replayed before the crashes are known");
  if (!host.disk.crashed_under) return;
  // Without a journal, the table may be lost, and its numbers used again.
  const Deployment& crashed = *host.disk.crashed_under;
  const std::uint64_t number = host.plan_of(bank).number;
  require(number > crashed.number || (number == crashed.number && host.deployer.deployment(bank) != crashed),
          "a crashed host opens a shard before the rollback");
}

}  // namespace shoal::sim::deployments
