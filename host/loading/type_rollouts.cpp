#include "host/loading/type_rollouts.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <numeric>
#include <utility>

#include "host/config/source_keys.hpp"
#include "host/config/type_settings.hpp"
#include "host/kafka/partitioner.hpp"
#include "host/loading/type_policies.hpp"
#include "host/sources/source_message.hpp"
#include "journal/ids.hpp"

namespace shoal::control {

namespace {

using management::ModuleOverview;

void add_counts(const modules::EntityType* type, const engine::RolloutProgress::Generation& counts,
                const modules::Generation* newer, deployment::Progress& progress) {
  if (type == nullptr || progress.generations.empty()) return;
  ModuleOverview::Generation& generation =
      type->generation.get() == newer ? progress.generations.back() : progress.generations.front();
  generation.entities += counts.entities;
  generation.turns += counts.turns;
  generation.failed_turns += counts.failed_turns;
}

// Checks that the generation can run with the type's settings, and handle the records of its sources.
Result<void> check_fit(const config::Config& config, const modules::EntityType& type) {
  SHOAL_TRYV(type_policy(config, type));
  for (const config::Source& source : config.sources) {
    if (source.type == type.name) SHOAL_TRYV(sources::source_message(source, type));
  }
  return success();
}

bool has_module(const config::Config& config, const std::string& module) {
  return std::ranges::count(config.modules, module, &config::Module::name) > 0;
}

bool has_lost_source(const config::Config& from, const config::Config& to, const std::string& type) {
  return std::ranges::any_of(from.sources, [&](const config::Source& source) {
    return source.type == type && std::ranges::count(to.sources, source.name, &config::Source::name) == 0;
  });
}

// Whether the keys of the type's records are still partitioned in the same way.
bool keeps_partitioner(const config::Config& from, const config::Config& to, const std::string& type) {
  const config::EntityType& before = settings_of(from, type);
  const config::EntityType& after = settings_of(to, type);
  if (before.partitioner != after.partitioner || before.id_separator != after.id_separator) return false;
  if (fitting_suffix(from.sources, type) != fitting_suffix(to.sources, type)) return false;
  return std::ranges::any_of(from.sources, [&](const config::Source& former) {
    return former.type == type && std::ranges::any_of(to.sources, [&](const config::Source& source) {
             return source.type == type &&
                    std::ranges::find_first_of(source.topics, former.topics) != source.topics.end();
           });
  });
}

}  // namespace

Result<void> check_not_renamed(const engine::LaneGroup& lanes, const config::Config& config,
                               const std::string& type) {
  const engine::TypeNumber number = journal::type_number(log_name_of(config, type));
  for (const auto& open : lanes.types()) {
    if ((open->name == type) == (open->number == number)) continue;
    return error(ErrorCode::refused,
                 "types.{}.renamed_from cannot change on a host that has run type {}: apply the application "
                 "without that type's module, restart the hosts one at a time, and then apply this one",
                 type, open->name);
  }
  return success();
}

bool TypeRollouts::is_needed(const Type& type) const {
  return type.wanted.old_type && (type.open || !is_unused(*config_, *type.wanted.old_type));
}

bool TypeRollouts::lacks_role(const modules::EntityType& type) const {
  return !may_be_home(*config_, settings_of(*config_, type.name));
}

bool TypeRollouts::is_admitted_late(const modules::EntityType& type) const {
  return (config_->cluster.is_on() && !may_open_) || lacks_role(type);
}

// The members that run the type may have a source that this host lacks. If this host offered a default spec,
// those members would be bound to it.
bool TypeRollouts::awaits_spec(const modules::EntityType& type) const {
  if (!lacks_role(type)) return false;
  const sources::AgreedSpec spec = sources::agreed_spec(*config_, options_.sharding, type.name);
  return !spec.shard_count || spec.partitioner.empty();
}

std::uint32_t TypeRollouts::shard_count_of(const modules::EntityType& type) const {
  return sources::agreed_spec(*config_, options_.sharding, type.name)
      .shard_count.value_or(shards_without_source(*config_, type.name));
}

Result<void> TypeRollouts::admit_to_journal(const modules::EntityType& type) {
  if (!admitted_.contains(type.name)) SHOAL_TRYV(options_.lanes->admit_type(type, shard_count_of(type)));
  admitted_.insert(type.name);
  return success();
}

Result<void> TypeRollouts::admit(const modules::Registry::Types& types, const config::Config& config) {
  SHOAL_TRYV(check_settings(config, types));
  follow_config();
  for (const auto& type : types) {
    SHOAL_TRYV(check_not_renamed(*options_.lanes, config, type->name));
    const auto open = options_.lanes->find_type(type->name);
    if (open && (open->pool != nullptr) != type->behaviour.may_block()) {
      return error(ErrorCode::refused,
                   "the turns of type {} {}, which can't be changed at run time: remove the module, restart "
                   "the hosts, "
                   "and add the new file",
                   type->name, open->pool ? "no longer block" : "may block now");
    }
    purposes_[type->name] = {type, config.revision, durability_of(config, type->name)};
    // A former generation may never run again, and must not recreate the deleted log of a dropped type.
    if (config.revision != config_->revision) continue;
    if (open || has_source(*config_, type->name) || is_admitted_late(*type) || is_unused(config, *type))
      continue;
    // While the journal is unavailable, `open` keeps trying.
    const Result<void> admitted = admit_to_journal(*type);
    if (!admitted && admitted.error().code != ErrorCode::unavailable) return admitted.error();
  }
  return success();
}

void TypeRollouts::set(const std::string& module, Rollouts rollouts, std::uint64_t deployment) {
  follow_config();
  for (const auto& [name, type] : types_) {
    if (type.module == module && type.wanted.old_type) rollouts.try_emplace(name);
  }
  for (auto& [name, rollout] : rollouts) {
    Type& type = types_[name];
    type.module = module;
    type.wanted = std::move(rollout);
    type.wanted.deployment = deployment;
    drop_incompatible_fallback(type);
    type.refusal.clear();
    if (!type.open) give_to_sources(name, type);
    follow(name, type);
    type.is_given = !type.open;
  }
  poll();
}

bool TypeRollouts::has(const std::string& type) const {
  const auto found = types_.find(type);
  return found != types_.end() && found->second.wanted.old_type;
}

bool TypeRollouts::has_local_workers(const std::string& type) const {
  const config::EntityType& settings = settings_of(*config_, type);
  return settings.local && settings.has_workers();
}

void TypeRollouts::open_types() {
  may_open_ = true;
  poll();
  opens_types_ = true;
}

void TypeRollouts::follow_config() {
  if (options_.sources != nullptr) options_.sources->follow();
  const Snapshot current = options_.config->get();
  if (std::exchange(config_, current) == current) return;
  admitted_.clear();
  for (auto& [name, type] : types_) {
    type.refusal.clear();
    type.has_issue = false;
    drop_incompatible_fallback(type);
    if (!type.open) give_to_sources(name, type);
    follow(name, type);
  }
}

// The settings may have changed along with the module, or since.
void TypeRollouts::drop_incompatible_fallback(Type& type) const {
  if (!type.wanted.fallback || type_policy(*config_, *type.wanted.fallback)) return;
  type.wanted.fallback.reset();
  type.is_given = !type.open;
}

// Afterwards a type that is not open can only be opened with the current configuration.
void TypeRollouts::give_to_sources(const std::string& name, Type& type) {
  // Sources wait for their module's other types to open, which an unused one never does.
  sources::LoadedType loaded{is_needed(type) ? type.wanted : modules::Rollout{}};
  if (type.wanted.old_type && has_source(*config_, name)) {
    const Result<engine::TypePolicy> policy = options_.lanes->policy_of(*type.wanted.old_type);
    if (policy) loaded.policy = policy.value();
    if (!policy) refuse(type, policy.error());
  }
  if (options_.sources != nullptr) type.open = options_.sources->type_loaded(name, std::move(loaded));
  if (!type.open) type.config = config_;
}

// A type without a generation may be removed and added again with the same definition, but its sources have
// ended meanwhile.
void TypeRollouts::follow(const std::string& name, Type& type) {
  if (!type.open || type.is_outdated) return;
  type.is_outdated =
      type.open->definition != config_->definition_of(name) || has_lost_source(*type.config, *config_, name);
  if (type.is_outdated) return;
  type.config = config_;
  for (const auto& generation : {type.wanted.new_type, type.wanted.old_type}) {
    if (!generation) continue;
    if (const auto policy = options_.lanes->policy_of(*generation))
      return options_.lanes->follow_additions(*type.open, policy.value());
  }
}

void TypeRollouts::refuse(Type& type, const Error& why) {
  if (std::exchange(type.refusal, why.message) != why.message) spdlog::error("{}", why.message);
}

void TypeRollouts::poll() {
  follow_config();
  for (const auto& [name, type] : types_) {
    if (!type.open && is_needed(type)) options_.lanes->expect_type(name);
  }
  management::Check issues;
  for (auto& [name, type] : types_) {
    management::Check own;
    if (!type.open) type.open = options_.lanes->find_type(name);
    if (!type.is_given) give(type);
    if (!type.open && is_needed(type) && may_open_ && !has_source(*config_, name)) open(name, type, own);
    if (type.is_outdated && type.wanted.old_type) prepare_reopen(name, type, own);
    if (type.next) reopen(type);
    // A type that still runs its former definition is no reason to take this host out of service.
    own.add(type.open ? management::Severity::unhealthy : management::Severity::unready,
            {.code = "type_rejected", .message = type.refusal, .type = name});
    type.has_issue = !own.ok;
    issues.add(own);
  }
  if (std::exchange(holds_workers_, false)) options_.lanes->release_workers();
  const std::lock_guard lock(mutex_);
  issues_ = std::move(issues);
}

void TypeRollouts::open(const std::string& name, Type& type, management::Check& issues) {
  const modules::EntityType& loaded = *type.wanted.old_type;
  if (awaits_spec(loaded)) {
    issues.add(
        management::Severity::unhealthy,
        {.code = "type_unavailable", .cause = sources::no_member_can_run(*config_, name), .type = name});
    return;
  }
  if (!type.refusal.empty()) return;
  const Result<engine::TypePolicy> policy = options_.lanes->policy_of(loaded);
  if (!policy) return refuse(type, policy.error());
  if (const Result<void> admitted = admit_to_journal(loaded); !admitted) {
    if (admitted.error().code != ErrorCode::unavailable) return refuse(type, admitted.error());
    issues.add(management::Severity::starting, {.code = "journal_unavailable",
                                                .message = fmt::format("type {} is not open yet", name),
                                                .cause = admitted.error().message,
                                                .type = name});
    return;
  }
  const std::string agreed = sources::agreed_spec(*config_, options_.sharding, name).partitioner;
  const std::string function = shard_function_of(
      *config_, name, agreed.empty() ? kafka::partitioners.front().name : std::string_view(agreed));
  if (!std::exchange(holds_workers_, true)) options_.lanes->hold_workers();
  type.open = options_.lanes->open_type(
      type.wanted, {engine::Placement::of(shard_count_of(loaded), function).value(), function},
      policy.value());
  options_.types->add(type.open);
}

// A generation that needs other settings runs no entity before the reopen. Code is written for one
// durability, even if it would load with another: only a type with events may persist one.
bool TypeRollouts::may_switch(const Type& type, const config::Config& running) const {
  const modules::Rollout& wanted = type.wanted;
  if (!wanted.new_type || wanted.stage != modules::Rollout::Stage::switching || wanted.share == 0)
    return true;
  const std::string& name = type.open->name;
  const auto purpose = purposes_.find(name);
  const bool is_ahead = purpose != purposes_.end() && purpose->second.generation.lock() == wanted.new_type &&
                        purpose->second.revision > config_->revision;
  const config::Durability needed = is_ahead ? purpose->second.durability : durability_of(*config_, name);
  return durability_of(running, name) == needed && check_fit(running, *wanted.new_type);
}

// Entities switch only between the generations of one rollout. A host that has missed a whole replacement
// therefore closes the type's shards first, as for an unload.
void TypeRollouts::give(Type& type) const {
  const modules::Rollout& wanted = type.wanted;
  const auto current = type.open->rollout->current();
  const bool continues =
      wanted.old_type && (wanted.old_type == current->old_type || wanted.old_type == current->new_type);
  if (!continues) {
    type.next.reset();
    options_.lanes->withdraw_type(*type.open);
  }
  if (!options_.lanes->is_withdrawn(*type.open) && !may_switch(type, *type.config)) return;
  if (options_.lanes->is_withdrawn(*type.open) && !options_.lanes->has_closed(*type.open)) return;
  if (!continues && wanted.new_type) options_.lanes->roll_out(*type.open, {wanted.old_type});
  options_.lanes->roll_out(*type.open, wanted);
  if (wanted.old_type && !type.is_outdated) options_.lanes->restore_type(*type.open);
  type.is_given = true;
}

// Returns nullopt while the sources are looking at their topics.
std::optional<Result<engine::TypeLayout>> TypeRollouts::next_layout(const Type& type) const {
  const engine::OpenType& open = *type.open;
  const std::string& name = open.name;
  const bool is_fed = has_source(*config_, name) && options_.sources != nullptr;
  const bool stays_durable = open.durability != config::Durability::none &&
                             durability_of(*config_, name) != config::Durability::none;
  if (stays_durable || (is_fed && open.definition == config_->definition_of(name)))
    return engine::TypeLayout{open.placement, open.partitioner};
  if (is_fed) {
    return options_.sources->next_layout(
        name, {config_->definition_of(name),
               keeps_partitioner(*type.config, *config_, name) ? type.open : nullptr});
  }
  // The cluster's table describes the former definition.
  const sources::AgreedSpec spec = sources::agreed_spec(*config_, {}, name);
  const std::string function = shard_function_of(
      *config_, name,
      spec.partitioner.empty() ? kafka::partitioners.front().name : std::string_view(spec.partitioner));
  const std::uint32_t shard_count = spec.shard_count.value_or(shards_without_source(*config_, name));
  return engine::TypeLayout{engine::Placement::of(shard_count, function).value(), function};
}

// Everything that can fail or take long comes before the shards close, so the type runs until then.
void TypeRollouts::prepare_reopen(const std::string& name, Type& type, management::Check& issues) {
  const bool is_withdrawn = options_.lanes->is_withdrawn(*type.open);
  if ((type.next && type.next->config == config_) || !type.refusal.empty() ||
      (is_withdrawn && !type.is_given))
    return;
  // The settings of a removed module's types are gone before the module is unloaded.
  if (has_module(*type.config, type.module) && !has_module(*config_, type.module)) return;
  const modules::EntityType& newest = *type.wanted.newest();
  const Result<engine::TypePolicy> policy = options_.lanes->policy_of(newest);
  if (!policy) return refuse(type, policy.error());
  if (const modules::Rollout& wanted = type.wanted; wanted.new_type) {
    const bool old_fits = check_fit(*config_, *wanted.old_type).has_value();
    // The generation and the settings then change together, while the shards are closed.
    const bool need_each_other = durability_of(*config_, name) != type.open->durability ||
                                 (!old_fits && (is_withdrawn || !check_fit(*type.config, newest)));
    const bool is_switching = wanted.stage == modules::Rollout::Stage::switching && wanted.share > 0;
    if (need_each_other ? !is_switching : !old_fits) return;  // until the replacement has advanced
    if (need_each_other && wanted.share < modules::full_share) {
      return refuse(type, error(ErrorCode::refused,
                                "type {} can only change its settings and its module together, for all "
                                "entities: raise the module's share to 100",
                                name));
    }
  }
  const auto layout = next_layout(type);
  if (!layout) return;
  const Result<void> admitted =
      *layout ? options_.lanes->admit_type(newest, layout->value().placement->shard_count())
              : Result<void>(layout->error());
  if (!admitted && *layout && admitted.error().code != ErrorCode::unavailable)
    return refuse(type, admitted.error());
  if (!admitted) {
    issues.add(management::Severity::unhealthy,
               {.code = *layout ? "journal_unavailable" : "source_blocked",
                .message = fmt::format("type {} has not been reopened with its new settings yet", name),
                .cause = admitted.error().message,
                .type = name});
    return;
  }
  if (!type.next) spdlog::info("type {}: reopening with its new settings", name);
  type.next = Definition{config_, policy.value(), layout->value()};
  options_.lanes->want_reopen(*type.open, policy.value().definition);
}

void TypeRollouts::reopen(Type& type) {
  if (!options_.lanes->has_closed(*type.open)) return;
  if (!type.is_given && may_switch(type, *type.next->config)) {
    options_.lanes->roll_out(*type.open, type.wanted);
    type.is_given = true;
  }
  const auto reopened = options_.lanes->reopen_type(*type.open, type.next->layout, type.next->policy);
  if (!reopened) return;
  type.open = reopened;
  type.config = std::exchange(type.next, std::nullopt)->config;
  type.is_outdated = false;
  options_.types->replace(reopened);
  if (options_.sources != nullptr) options_.sources->type_changed(reopened->name);
  spdlog::info("type {}: reopened with {} shards", reopened->name, reopened->shard_count);
  follow(reopened->name, type);
}

void TypeRollouts::finish_reopens() {
  for (auto& [name, type] : types_) {
    if (type.next) reopen(type);
  }
}

std::string TypeRollouts::waits_for() const {
  if (config_ != options_.config->get()) return "the types are changing";
  for (const auto& [name, type] : types_) {
    if (!is_needed(type)) continue;
    if (!type.refusal.empty()) return fmt::format("type {} is rejected", name);
    if (!type.open) return fmt::format("type {} is opening", name);
    if (type.is_outdated) return fmt::format("type {} is reopening", name);
  }
  if (options_.lanes->is_opening()) return "the lanes are opening a type";
  return options_.sources == nullptr ? "" : options_.sources->waits_for();
}

bool TypeRollouts::runs_former_types() const {
  return std::ranges::any_of(types_, [](const auto& named) {
    const Type& type = named.second;
    return !type.is_given || (type.is_outdated && type.wanted.old_type);
  });
}

bool TypeRollouts::has_tried() const {
  if (!may_open_ || config_ != options_.config->get()) return false;
  return std::ranges::all_of(types_, [this](const auto& named) {
    const auto& [name, type] = named;
    return !is_needed(type) || type.open || type.has_issue ||
           (has_source(*config_, name) && (options_.sources == nullptr || options_.sources->has_tried()));
  });
}

management::Check TypeRollouts::check() const {
  const std::lock_guard lock(mutex_);
  return issues_;
}

std::vector<std::uint32_t> TypeRollouts::shards_here(const engine::OpenType& type) const {
  std::vector<std::uint32_t> shards;
  if (!options_.sharding) {
    shards.resize(type.shard_count);
    std::iota(shards.begin(), shards.end(), 0U);
    return shards;
  }
  const auto view = options_.sharding();
  for (const auto& [key, shard] : view->shards) {
    if (key.type.value == type.number.value && shard.phase == sharding::Phase::open)
      shards.push_back(key.shard.value);
  }
  return shards;
}

// Requires: `type` is the last element of `progress.types`.
void TypeRollouts::add_open_type(const Type& type, const modules::Generation* newer,
                                 deployment::Progress& progress, engine::Evidence& evidence) const {
  const engine::RolloutProgress lanes = type.open->rollout->progress();
  progress.is_applied = progress.is_applied && type.is_given && lanes.is_applied;
  deployment::TypeProgress& shown = progress.types.back();
  shown.shard_count = type.open->shard_count;
  if (!type.is_given) return;
  evidence.add(lanes.evidence);
  shown.growths = lanes.evidence.growths;
  add_counts(type.wanted.old_type.get(), lanes.old_type, newer, progress);
  add_counts(type.wanted.new_type.get(), lanes.new_type, newer, progress);
  if (!type.wanted.new_type) {
    shown.finished_shards = shards_here(*type.open);
    return;
  }
  shown.switching_shards = lanes.switching_shards;
  // A finished shard of a local type says nothing about the other hosts' shard with the same number.
  for (const ShardId shard : lanes.finished_shards) {
    if (!type.open->is_local) shown.finished_shards.push_back(shard.value);
  }
  progress.stuck_count += lanes.stuck_count;
  for (const engine::RolloutProgress::Stuck& stuck : lanes.stuck) {
    if (progress.stuck.size() < ModuleOverview::stuck_listed_max)
      progress.stuck.push_back({shown.name, stuck.id, stuck.reason});
  }
}

void TypeRollouts::add_progress(const std::string& module, const modules::Generation* newer,
                                deployment::Progress& progress) const {
  progress.is_applied = true;
  engine::Evidence sum;
  for (const auto& [name, type] : types_) {
    if (type.module != module) continue;
    if (!type.wanted.old_type) {
      progress.is_applied = progress.is_applied && type.is_given;
      continue;
    }
    progress.types.push_back({name});
    progress.types.back().is_durable = durability_of(*config_, name) != config::Durability::none;
    if (type.open) add_open_type(type, newer, progress, sum);
  }
  progress.evidence = {sum.turns,   sum.regressions, sum.unverified, sum.old_turns,   sum.old_failures,
                       sum.example, sum.times,       sum.old_times,  sum.former_times};
}

}  // namespace shoal::control
