#include "host/loading/revision_check.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <deque>
#include <future>
#include <map>
#include <optional>
#include <sstream>
#include <utility>

#include "host/application/draft.hpp"
#include "host/application/elements.hpp"
#include "host/config/consistency.hpp"
#include "host/config/document_text.hpp"
#include "host/config/former_defaults.hpp"
#include "host/config/source_keys.hpp"
#include "host/config/suggestion.hpp"
#include "host/config/topic_pattern.hpp"
#include "host/config/type_settings.hpp"
#include "host/deployment/typed_messages.hpp"
#include "host/kafka/topics.hpp"
#include "host/loading/default_durability.hpp"
#include "host/loading/module_fit.hpp"
#include "host/loading/type_policies.hpp"
#include "host/sources/declared_types.hpp"
#include "host/sources/fed_types.hpp"
#include "host/sources/misplaced_records.hpp"
#include "host/sources/shared_group.hpp"

namespace shoal::control {

namespace {

using application::Verdict;
using config::Document;

// Checks are rejected while the thread has this many jobs.
constexpr std::size_t check_jobs_max = 64;
constexpr std::chrono::seconds topic_timeout{5};

void add_problems(const Result<void>& checked, Verdict& verdict) {
  if (checked) return;
  std::istringstream lines(checked.error().message);
  for (std::string line; std::getline(lines, line);) verdict.problems.push_back(line);
}

bool differs(const Document& before, const Document& after, Document::Kind kind, const std::string& name) {
  const Document::Element* earlier = before.find(kind, name);
  return earlier == nullptr || *earlier != *after.find(kind, name);
}

void check_retention(kafka::TopicClient& client, const config::Sink& sink,
                     std::vector<std::string>& problems) {
  const auto retention = client.retention(sink.topic, topic_timeout);
  if (retention || retention.error().code == ErrorCode::unreachable) return;
  problems.push_back(fmt::format(
      R"(sink '{}' cannot tell whether its topic's retention would delete the outputs of old records )"
      R"(({}): allow DescribeConfigs on the topic, or give the sink timestamp = "event" for the )"
      R"(event's time or timestamp = "now" for the present)",
      sink.name, retention.error().message));
}

// Whether `next` is the first to name the type, or to make it durable.
bool gets_settings(const Document& current, const Document& next, const std::string& type) {
  const auto rank_in = [&](const Document& document) {
    const Document::Element* table = document.find(Document::Kind::type, type);
    return std::pair(table != nullptr && application::is_durable(*table),
                     application::types_in(document).contains(type));
  };
  return rank_in(next) > rank_in(current);
}

const char* start_text(const config::Source& source) {
  switch (source.start) {
    case config::Start::committed:
      return "its group's offsets, or else earliest";
    case config::Start::earliest:
      return "earliest";
    case config::Start::latest:
      return "latest";
    case config::Start::time:
      break;
  }
  return "its start time";
}

std::string new_type_text(const config::Config& config, const std::string& name,
                          const deployment::Signature::Type& type) {
  if (is_unused(config, name, type)) return "not started: a type with rows or alarms must be durable";
  const config::EntityType& settings = settings_of(config, name);
  if (settings.local) return "local: every host runs it for itself, and its state is not stored";
  const bool is_fed = has_source(config, name);
  const std::uint32_t count = shards_without_source(config, name);
  const std::string shards = is_fed && !settings.shards && !settings.workers
                                 ? "a shard per partition"
                                 : fmt::format("{} shard{}", count, count == 1 ? "" : "s");
  const std::string partitioner = settings.partitioner != "auto" ? "partitioner " + settings.partitioner
                                  : is_fed                       ? "the partitioner of its topics"
                                                                 : "partitioner murmur2";
  const std::string layout =
      settings.has_workers() ? shards + " with one worker each" : shards + " and " + partitioner;
  if (settings.durability == config::Durability::none)
    return fmt::format("{}; {}{}",
                       type.has_state ? "not durable: its state is lost at each restart or move"
                                      : "not durable, and without state",
                       layout, is_fed ? "; after a crash, its records, tells and emits can repeat" : "");
  return fmt::format("durable ({}); permanent: {}",
                     settings.durability == config::Durability::events ? "events" : "state", layout);
}

void add_losses(const deployment::Target& target, const deployment::Signature& old_one,
                const deployment::Signature& new_one, const std::string& failed_rollback, Verdict& verdict) {
  deployment::Differences differences = compare(old_one, new_one);
  if (differences.one_way.empty()) differences.one_way = failed_rollback;
  if (!differences.incompatible.empty()) verdict.problems.push_back(differences.incompatible);
  if (!new_one.is_of_entities() && target.share != deployment::full_share) {
    verdict.problems.push_back(
        fmt::format("module {} has {}, and so does not support a canary: change it without --share",
                    target.module, new_one.has_strategies ? "strategies" : "formats"));
  }
  for (const auto& [loss, reason] : losses_of(differences, target.share)) {
    const bool is_implied =
        target.allowed.has(loss) || (target.is_rollback && loss != deployment::Loss::reset);
    if (is_implied) continue;
    verdict.losses.push_back(
        {target.module, std::string(management::loss_names.at(static_cast<std::size_t>(loss))), reason});
  }
}

}  // namespace

bool has_role_of(const config::HostConfig& host, const config::Module& module) {
  return !host.cluster.is_on() || module.role.empty() ||
         std::ranges::count(host.cluster.roles, module.role) > 0;
}

struct RevisionCheck::Work {
  struct Module {
    deployment::Target target;
    std::optional<deployment::Signature> signature{};  // empty if this host cannot tell
    std::optional<deployment::Signature> replaced{};
    std::optional<std::pair<ModuleFiles::Place, Trial>> trial{};
    std::string tried_sha256{};
    std::optional<Trial> rollback_trial{};
    std::string failed_rollback{};
    bool is_former = false;  // a cold candidate replaces or removes this file
  };

  const application::Revision& revision() const { return candidate.revision; }
  Result<void> check_source_topics(kafka::TopicClient& client, const config::Source& source);
  Result<void> check_partitioner(kafka::TopicClient& client, const std::string& type);
  Result<void> check_topics();
  void check_sinks();
  void check_declared_sinks();
  void check_typed_messages();
  void check_formats();
  void check_stored_data(const Module& module);
  void conclude_cold();

  application::Candidate candidate;
  Document current;
  std::vector<deployment::Target> current_targets;
  application::RunningTypes types;
  deployment::ShapeCatalog shapes;
  Done done;
  std::vector<config::Source> running_sources{};
  config::Config config{};
  std::vector<Module> modules{};
  modules::Formats loaded_formats{};  // of the modules that need no trial
  Verdict verdict{};
  std::optional<Error> setback{};  // the check has to be repeated
};

// A type keeps its shard count unless it is reopened, and each shard needs a partition unless the source
// forwards.
Result<void> RevisionCheck::Work::check_source_topics(kafka::TopicClient& client,
                                                      const config::Source& source) {
  const auto type = types.find(source.type);
  const auto definition = revision().definitions.find(source.type);
  const bool is_reopened =
      definition != revision().definitions.end() && definition->second == revision().number;
  const Document::Element* table = current.find(Document::Kind::type, source.type);
  const bool has_log = table != nullptr && application::is_durable(*table);
  const bool keeps_shards = type != types.end() && (!is_reopened || has_log);
  const bool must_fit =
      keeps_shards && sources::active_misplaced_records(config, source) != config::MisplacedRecords::forward;
  std::uint64_t partitions = 0;
  for (const std::string& topic : source.topics) {
    if (config::is_topic_pattern(topic)) continue;
    const Result<std::uint32_t> count = client.partition_count(topic, topic_timeout);
    if (!count && count.error().code == ErrorCode::unavailable) return count.error();
    if (!count) {
      verdict.problems.push_back(fmt::format("source '{}': {}", source.name, count.error().message));
    } else if (must_fit && count.value() < type->second.shards) {
      const std::string why =
          sources::why_scattered(config, source, {{topic, count.value()}}, type->second.shards);
      if (!why.empty()) {
        verdict.problems.push_back(fmt::format("source '{}': {}: {}", source.name, why,
                                               sources::placement_advice(config, source, count.value())));
      }
    }
    if (count) partitions += source.partitions.empty() ? count.value() : source.partitions.size();
  }
  if (partitions > 0 && differs(current, revision().document, Document::Kind::source, source.name)) {
    verdict.sources[source.name] = fmt::format(
        "{} partition{}, from {}{}", partitions, partitions == 1 ? "" : "s",
        source.start_offsets.empty() ? "" : "start_offsets, and the others from ", start_text(source));
  }
  return success();
}

// A durable type's partitioner is permanent, so a new one may take it only from keys that settle it.
Result<void> RevisionCheck::Work::check_partitioner(kafka::TopicClient& client, const std::string& type) {
  const config::EntityType& settings = settings_of(config, type);
  const auto running = types.find(type);
  const auto suffix = fitting_suffix(config.sources, type);
  const Document::Element* table =
      current.find(Document::Kind::type, settings.renamed_from.empty() ? type : settings.renamed_from);
  const bool has_log =
      shapes.log_of(type) ||
      (table != nullptr && application::is_durable(*table) &&
       (!settings.renamed_from.empty() || (running != types.end() && running->second.shards > 0)));
  if (settings.durability == config::Durability::none || settings.partitioner != "auto" ||
      settings.has_workers() || !suffix || has_log)
    return success();
  SHOAL_TRY(topics, client.topics(topic_timeout));
  std::erase_if(topics, [&](const auto& topic) {
    const auto reads = [&](const config::Source& source) {
      return source.type == type && fitting_suffix(source) == suffix &&
             config::selects_topic(source.topics, topic.first);
    };
    return settings.shards.value_or(topic.second) == 1 || std::ranges::none_of(config.sources, reads);
  });
  if (topics.empty()) return success();
  SHOAL_TRY(keys, sources::sample_keys(config, type, topics));
  if (kafka::fitting_partitioners(keys).size() <= 1) return success();
  verdict.problems.push_back(sources::partitioner_demand(type, topics.begin()->first, *suffix));
  return success();
}

// Only the topics of new and changed sources and sinks are checked. [the thread]
Result<void> RevisionCheck::Work::check_topics() {
  std::unique_ptr<kafka::TopicClient> client;
  const auto connect = [&]() -> Result<void> {
    if (client) return success();
    SHOAL_TRY(made, kafka::TopicClient::create(config.kafka, "shoal-" + config.node.name + "-check"));
    client = std::move(made);
    return success();
  };
  for (const config::Source& source : config.sources) {
    if (!differs(current, revision().document, Document::Kind::source, source.name)) continue;
    SHOAL_TRYV(connect());
    SHOAL_TRYV(check_source_topics(*client, source));
    const bool lacks_log = settings_of(config, source.type).durability != config::Durability::none &&
                           !types.contains(source.type) && !shapes.log_of(source.type);
    if (auto warning =
            sources::shared_group_warning(*client, source, running_sources, {.lacks_log = lacks_log}))
      verdict.shared_groups[source.name] = std::move(*warning);
    if (current.find(Document::Kind::source, source.name) != nullptr) continue;
    const auto ids = application::types_in(current).contains(source.type) ? sources::EntityIds::fixed
                                                                          : sources::EntityIds::free;
    for (std::string& problem : sources::unapplied_types(config, source, ids, *client))
      verdict.problems.push_back(std::move(problem));
  }
  for (const config::EntityType& type : config.types) {
    const auto is_changed = [&](const config::Source& source) {
      return source.type == type.name &&
             (differs(current, revision().document, Document::Kind::source, source.name) ||
              differs(current, revision().document, Document::Kind::type, type.name));
    };
    if (type.durability == config::Durability::none || std::ranges::none_of(config.sources, is_changed))
      continue;
    SHOAL_TRYV(connect());
    SHOAL_TRYV(check_partitioner(*client, type.name));
  }
  for (const config::Sink& sink : config.sinks) {
    if (!differs(current, revision().document, Document::Kind::sink, sink.name)) continue;
    SHOAL_TRYV(connect());
    const Result<std::uint32_t> count = client->partition_count(sink.topic, topic_timeout);
    if (!count && count.error().code == ErrorCode::unavailable) return count.error();
    if (!count) verdict.problems.push_back(fmt::format("sink '{}': {}", sink.name, count.error().message));
    if (count && sink.timestamp == "auto") check_retention(*client, sink, verdict.problems);
  }
  return success();
}

// Every member checks the new and changed sinks, because each has its own credentials. [the thread]
void RevisionCheck::Work::check_sinks() {
  for (const config::Sink& sink : config.sinks) {
    if (setback || !differs(current, revision().document, Document::Kind::sink, sink.name)) continue;
    const Result<void> checked = check_writers(sink, loaded_formats);
    if (checked) continue;
    if (checked.error().code == ErrorCode::unavailable) {
      setback = checked.error();
    } else {
      verdict.problems.push_back(checked.error().message);
    }
  }
}

// A sink that was already missing blocks only a change of its type's module, and the start of that type.
void RevisionCheck::Work::check_declared_sinks() {
  std::set<std::string> problems;
  const auto check = [&](const deployment::Target& target, const deployment::Signature& signature) {
    for (const auto& [type, sink] : missing_sinks(config, signature)) {
      if (current.find(Document::Kind::sink, sink) != nullptr) {
        problems.insert(
            fmt::format("sink '{}' cannot be removed, because type {} emits to it: keep it until "
                        "module {} runs a version that does not declare it",
                        sink, type, target.module));
      } else if (target.since == revision().number || verdict.new_types.contains(type)) {
        problems.insert(
            fmt::format("type {0} emits to sink '{1}', which the application lacks: add a "
                        "[[sinks]] entry with name = \"{1}\" and its topic",
                        type, sink));
      }
    }
  };
  for (const Module& module : modules) {
    if (module.signature) check(module.target, *module.signature);
    if (module.replaced && module.target.share != deployment::full_share)
      check(module.target, *module.replaced);
  }
  verdict.problems.insert(verdict.problems.end(), problems.begin(), problems.end());
}

// A mismatch that exists already blocks only a change of its sender or its receiver. None blocks a rollback.
void RevisionCheck::Work::check_typed_messages() {
  std::deque<modules::StoredShapes> declared;
  std::vector<deployment::Correspondent> all;
  std::set<std::string> changed;
  const auto add = [&](const Module& module, const deployment::Signature& signature) {
    declared.push_back(
        modules::read_stored_shapes(signature.stored_shapes).value_or(modules::StoredShapes{}));
    all.push_back({module.target.module, &signature, &declared.back()});
  };
  for (const Module& module : modules) {
    const bool is_changed = module.target.since == revision().number;
    if (is_changed && module.target.is_rollback) return;
    // Only a cold candidate tries a file that has changed at its path.
    if (is_changed || (module.trial && module.tried_sha256 != module.target.file.sha256))
      changed.insert(module.target.module);
    if (module.signature) add(module, *module.signature);
    if (module.replaced && module.target.share != deployment::full_share) add(module, *module.replaced);
  }
  const bool knows_all_types =
      std::ranges::all_of(modules, [](const Module& one) { return one.signature.has_value(); });
  std::set<std::string> problems;
  for (const auto& [sender, receiver, type, text] : message_mismatches(all)) {
    if (receiver == nullptr && !knows_all_types) continue;
    if (receiver != nullptr ? changed.contains(receiver->module) && !changed.contains(sender->module)
                            : types.contains(type)) {
      problems.insert(
          fmt::format("{}: keep what module {} needs, or change that module first", text, sender->module));
    } else if (changed.contains(sender->module)) {
      problems.insert(text + (receiver == nullptr
                                  ? ": add its module as [[modules]], or correct the protocol's name"
                                  : ": build both from the same protocol, and deploy the receiver first"));
    }
  }
  verdict.problems.insert(verdict.problems.end(), problems.begin(), problems.end());
}

void RevisionCheck::Work::check_formats() {
  std::map<std::string, std::string> providers;  // by format
  for (std::size_t index = 0; index < modules.size(); ++index) {
    const config::Module& module = config.modules[index];
    const std::optional<deployment::Signature>& signature = modules[index].signature;
    if (!signature && module.role.empty()) return;  // it may have any format
    if (!signature || signature->formats.empty()) continue;
    if (!module.role.empty()) {
      verdict.problems.push_back(
          fmt::format("module {} has formats, which every member needs: remove its role", module.name));
    }
    for (const std::string& format : signature->formats) {
      if (providers.emplace(format, module.name).second) continue;
      verdict.problems.push_back(fmt::format("modules {} and {} both provide format {}: remove one of them",
                                             providers[format], module.name, format));
    }
  }
  const auto require = [&](const char* kind, const std::string& name, const std::string& format) {
    if (format.empty() || providers.contains(format)) return;
    verdict.problems.push_back(
        fmt::format("{} '{}' needs format {}, which no module would provide: the application must have its "
                    "module as [[modules]]",
                    kind, name, format));
  };
  for (const config::Source& source : config.sources) {
    require("source", source.name, source.format);
    require("source", source.name, config::key_module_format(source));
  }
  for (const config::Sink& sink : config.sinks) {
    require("sink", sink.name, sink.value.format);
    if (!kafka::built_in_key_format(sink.key.format)) require("sink", sink.name, sink.key.format);
  }
}

// Requires: the module has a signature.
void RevisionCheck::Work::check_stored_data(const Module& module) {
  using Way = deployment::Arrival::Way;
  const deployment::Target& target = module.target;
  if (std::ranges::any_of(current_targets, [&](const auto& one) { return one.file == target.file; })) return;
  const Way way = !target.replaces ? Way::start : target.is_rollback ? Way::rollback : Way::replacement;
  const std::string replaced = module.replaced ? module.replaced->stored_shapes : "";
  const deployment::Arrival arrival = arrival_of(config, way, module.signature->stored_shapes, replaced);
  const auto has_shapes = [&](const auto& type) { return shapes.log_of(type.first) || !replaced.empty(); };
  if (module.signature->stored_shapes.empty() && std::ranges::any_of(module.signature->types, has_shapes))
    verdict.unchecked_modules.push_back(target.module);
  for (const bool is_one_way : {false, true}) {
    std::vector<deployment::Conflict> conflicts = shapes.conflicts(arrival, revision().consents);
    std::erase_if(conflicts, [&](const auto& conflict) { return conflict.is_one_way != is_one_way; });
    if (conflicts.empty()) continue;
    verdict.losses.push_back({target.module, is_one_way ? "one-way" : "stored-data", text_of(conflicts)});
  }
}

// Loading a module, or opening a type, repeats the other checks, and reports what the trials have found.
void RevisionCheck::Work::conclude_cold() {
  for (const Module& former : modules) {
    if (!former.is_former || !former.signature) continue;
    for (const auto& [type, shown] : former.signature->types) types[type] = {former.target.module};
    for (const Module& next : modules) {
      if (!next.is_former && next.signature && next.target.module == former.target.module)
        add_losses(next.target, *former.signature, *next.signature, "", verdict);
    }
  }
  std::erase_if(modules, [](const Module& module) { return module.is_former; });
  std::erase_if(verdict.losses, [](const Verdict::Loss& loss) { return loss.consent != "dead-letters"; });
  verdict.problems.clear();
  check_typed_messages();
  done(verdict);
}

void RevisionCheck::check_cold(application::Candidate candidate, const application::Revision& current,
                               Done done) {
  const auto host = options_.config->get();
  Result<config::Resolved> next = resolve(candidate.revision.document, *host);
  const Result<config::Resolved> before = resolve(current.document, *host);
  if (!next || !next.value().unresolved.empty()) return done(Verdict{});
  const auto work = std::make_shared<Work>(
      Work{std::move(candidate), current.document, current.targets, {}, {}, std::move(done)});
  work->config = std::move(next.value().config);
  examine_modules(*work);
  if (!before) return try_cold(work, 0);
  const config::Config& former = before.value().config;
  for (const config::Module& module : former.modules) {
    const deployment::Target& target = *target_of(current, module.name);
    const deployment::Target* successor = target_of(work->revision(), module.name);
    const bool may_run = host->node.accept_modules ||
                         (!is_uploaded(current, module.name) && options_.files->has_copy(target.file.sha256));
    if (!may_run || !has_role_of(former, module) ||
        (successor != nullptr && successor->file.sha256 == target.file.sha256))
      continue;
    Trial trial = options_.files->next_trial();
    trial.settings = trial_settings(module.config, current.document, former);
    trial.load_timeout_ms = former.node.module_load_timeout_ms;
    const ModuleFiles::Place copy{module.path, target.file.sha256};
    work->modules.push_back(
        {.target = target, .trial = std::pair(copy, std::move(trial)), .is_former = true});
  }
  try_cold(work, 0);
}

// The trial of a file that cannot be obtained fails.
void RevisionCheck::try_cold(const std::shared_ptr<Work>& work, std::size_t index) {
  for (; index < work->modules.size(); ++index) {
    const auto& trial = work->modules[index].trial;
    if (!trial || trial->first.sha256.empty()) continue;
    return options_.files->obtain(trial->first.sha256,
                                  [this, work, index](const Result<void>&) { try_cold(work, index + 1); });
  }
  options_.thread->put("", [this, work] {
    run_trials(*work);
    return [work] { work->conclude_cold(); };
  });
}

void RevisionCheck::check(application::Candidate candidate, const application::Revision& current,
                          application::RunningTypes types, deployment::ShapeCatalog shapes, Done done) {
  if (options_.thread->job_count() >= check_jobs_max)
    return done(error(ErrorCode::unavailable, "it is checking too many revisions"));
  const auto work = std::make_shared<Work>(Work{std::move(candidate), current.document, current.targets,
                                                std::move(types), std::move(shapes), std::move(done)});
  Result<config::Resolved> resolved = resolve(work->revision().document, *options_.config->get());
  if (!resolved) {
    add_problems(resolved.error(), work->verdict);
    return work->done(work->verdict);
  }
  for (const config::Unresolved& unresolved : resolved.value().unresolved)
    work->verdict.problems.push_back(unresolved.message);
  std::vector<config::Problem> latencies;
  config::check_type_latencies(resolved.value().config, latencies);
  for (const config::Problem& problem : latencies) work->verdict.problems.push_back(problem.text);
  if (!work->verdict.problems.empty()) return work->done(work->verdict);
  work->running_sources = options_.config->get()->sources;
  work->config = std::move(resolved.value().config);
  work->config.definitions = work->revision().definitions;
  obtain_files(work, 0);
}

// Every member gets the new files, even without the module's role, because it may become the coordinator.
void RevisionCheck::obtain_files(const std::shared_ptr<Work>& work, std::size_t index) {
  const application::Revision& revision = work->revision();
  for (; index < revision.targets.size(); ++index) {
    const deployment::Target& target = revision.targets[index];
    if (target.since != revision.number || !is_uploaded(revision, target.module)) continue;
    if (!work->config.node.accept_modules) break;
    return options_.files->obtain(target.file.sha256, [this, work, index](const Result<void>& obtained) {
      if (obtained) return obtain_files(work, index + 1);
      if (obtained.error().code == ErrorCode::unavailable) return work->done(obtained.error());
      work->done(Verdict{{obtained.error().message}});
    });
  }
  examine_modules(*work);
  const auto tried =
      std::ranges::find_if(work->modules, [](const auto& one) { return one.trial.has_value(); });
  options_.thread->put(tried == work->modules.end() ? "" : tried->trial->first.path, [this, work] {
    run_trials(*work);
    work->check_sinks();
    if (work->candidate.checks_topics) {
      if (const Result<void> checked = work->check_topics(); !checked) work->setback = checked.error();
    }
    return [this, work] { conclude(*work); };
  });
}

// A module that does not run and does not change blocks no other change.
void RevisionCheck::examine_modules(Work& work) const {
  const application::Revision& revision = work.revision();
  for (const config::Module& module : work.config.modules) {
    const deployment::Target& target = *target_of(revision, module.name);
    Work::Module& examined = work.modules.emplace_back(Work::Module{target});
    if (!has_role_of(work.config, module)) continue;
    const bool is_new = target.since == revision.number;
    const auto* replaced = is_new && target.replaces ? options_.runtime->find(*target.replaces) : nullptr;
    if (replaced != nullptr) {
      examined.replaced = signature_of(*replaced);
      const Result<void> fits = check_canary(*options_.config->get(), work.config, *replaced);
      if (!fits && target.share != deployment::full_share) {
        work.verdict.problems.push_back(fmt::format(
            "module {} and its types' settings can only change together, so leave out --share: {}",
            module.name, fits.error().message));
      }
    }
    if (const auto* loaded = options_.runtime->find(target.file)) {
      examined.signature = signature_of(*loaded);
      work.loaded_formats.insert(work.loaded_formats.end(), loaded->formats.begin(), loaded->formats.end());
      add_problems(check_fit(work.config, *loaded), work.verdict);
    } else if (is_new || work.candidate.is_cold) {
      const auto place =
          options_.files->place_of(*revision.document.find(Document::Kind::module, module.name));
      const bool may_lack = work.candidate.tolerates_missing_paths && !is_uploaded(revision, module.name);
      std::error_code ignored;
      if (may_lack && (!place || !std::filesystem::exists(place.value().path, ignored))) continue;
      if (!place) add_problems(place.error(), work.verdict);
      if (!place) continue;
      if (replaced != nullptr && !target.is_rollback)
        examined.rollback_trial = rollback_trial(work, *replaced->generation);
      examined.trial = {place.value(), options_.files->next_trial()};
      examined.trial->second.settings = trial_settings(module.config, revision.document, work.config);
      examined.trial->second.load_timeout_ms = work.config.node.module_load_timeout_ms;
    }
  }
}

// A rollback loads the file again, which a library that remembers the first load may not tolerate.
std::optional<Trial> RevisionCheck::rollback_trial(const Work& work,
                                                   const modules::Generation& replaced) const {
  const auto config = options_.config->get();
  const auto module = std::ranges::find(config->modules, replaced.id(), &config::Module::name);
  if (replaced.mapping().shared_libraries.empty() || module == config->modules.end()) return std::nullopt;
  return Trial{.copy = replaced.copy(),
               .source = replaced.source(),
               .loaded_copies = {},
               .mapped_modules = {},
               .settings = trial_settings(module->config, work.current, *config),
               .is_rollback = true};
}

// [the thread]
void RevisionCheck::run_trials(Work& work) const {
  for (Work::Module& module : work.modules) {
    if (!module.trial) continue;
    auto rollback = std::async([&]() -> std::string {
      if (!module.rollback_trial) return "";
      const Result<TriedModule> again = options_.files->run_trial(*module.rollback_trial);
      if (again || again.error().code != ErrorCode::refused) return "";
      return fmt::format("the running file can't be loaded again, so it could not be rolled back to ({})",
                         again.error().message);
    });
    const Result<modules::ModuleFile> file = options_.files->read(module.trial->first);
    Result<TriedModule> tried =
        file ? options_.files->run_trial(module.trial->second, file.value()) : file.error();
    module.failed_rollback = rollback.get();
    if (tried) {
      module.signature = std::move(tried.value().signature);
      module.tried_sha256 = file.value().sha256;
    } else if (tried.error().code == ErrorCode::unavailable) {
      // A rollback must not need the disk space and the process of a trial. Its load is checked again.
      if (!module.target.is_rollback) work.setback = tried.error();
    } else if (tried.error().code != ErrorCode::deadline) {  // a slow module is checked when it is loaded
      work.verdict.problems.push_back(
          fmt::format("module {}: {}", module.target.module, tried.error().message));
    }
  }
}

void RevisionCheck::conclude(Work& work) const {
  if (work.setback && work.verdict.problems.empty())
    return work.done(error(ErrorCode::unavailable, work.setback->message));
  std::map<std::string, std::string> providers;  // by type
  bool knows_all_types = true;
  for (const Work::Module& module : work.modules) {
    knows_all_types = knows_all_types && module.signature;
    if (!module.signature) continue;
    if (!module.tried_sha256.empty()) options_.runtime->passed_trial(module.tried_sha256);
    if (module.replaced)
      add_losses(module.target, *module.replaced, *module.signature, module.failed_rollback, work.verdict);
    work.check_stored_data(module);
    if (work.revision().cluster_version >= config::default_durability_version)
      add_problems(check_durabilities(work.revision().document, work.config, *module.signature),
                   work.verdict);
    // A host that has failed to load the module's current file cannot tell which types are new.
    const bool knows_former_types =
        module.replaced || work.current.find(Document::Kind::module, module.target.module) == nullptr;
    const bool may_add_types = knows_former_types && module.target.since == work.revision().number;
    for (const auto& [type, shown] : module.signature->types) {
      const auto running = work.types.find(type);
      const bool was_unused = running != work.types.end() && running->second.shards == 0 &&
                              gets_settings(work.current, work.revision().document, type);
      if (was_unused || (running == work.types.end() && may_add_types))
        work.verdict.new_types[type] = new_type_text(work.config, type, shown);
      const auto [provider, is_first] = providers.emplace(type, module.target.module);
      if (is_first) continue;
      work.verdict.problems.push_back(
          fmt::format("modules {} and {} both provide type {}: remove one of them", provider->second,
                      module.target.module, type));
    }
  }
  std::set<std::string> types;
  for (const auto& [type, module] : providers) types.insert(type);
  for (const config::Source& source : work.config.sources) {
    if (!knows_all_types || types.contains(source.type) ||
        !differs(work.current, work.revision().document, Document::Kind::source, source.name))
      continue;
    work.verdict.problems.push_back(
        fmt::format("source '{}' feeds type {}, which no module provides: add its module as [[modules]]",
                    source.name, source.type));
  }
  // With a misspelt name, the type that was meant would run without its settings.
  for (const config::EntityType& type : work.config.types) {
    if (!knows_all_types || types.empty() || types.contains(type.name) ||
        work.current.find(Document::Kind::type, type.name) != nullptr ||
        work.revision().document.find(Document::Kind::type, type.name) == nullptr)
      continue;
    const std::string meant = config::nearest(type.name, {types.begin(), types.end()});
    work.verdict.problems.push_back(fmt::format(
        "no module provides the type of [types.{}]: {}", type.name,
        meant.empty() ? "add its module, or remove the table" : fmt::format("did you mean {}?", meant)));
  }
  work.check_declared_sinks();
  work.check_typed_messages();
  work.check_formats();
  add_problems(options_.check_host(work.config, types), work.verdict);
  work.done(work.verdict);
}

}  // namespace shoal::control
