#include "host/loading/shape_guard.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <iterator>
#include <utility>

#include "host/deployment/transitions.hpp"
#include "host/process/clock.hpp"

namespace shoal::control {

namespace {

using deployment::Arrival;
using deployment::ShapeCatalog;

constexpr std::int64_t catalog_retry_ms = 250;

const application::Revision* find_revision(const application::History& history, std::uint64_t number) {
  const auto found = std::ranges::find(history, number, &application::Revision::number);
  return found == history.end() ? nullptr : &*found;
}

// The logs of the types that have been renamed, by type.
std::map<std::string, std::string> renames_in(const application::Revision& revision) {
  std::map<std::string, std::string> logs;
  for (const config::Document::Element& element : revision.document.elements) {
    if (element.keys.contains("renamed_from")) logs[element.name] = element.keys.at("renamed_from");
  }
  return logs;
}

Arrival arrival_of(const config::Config& config, Arrival::Way way, const modules::Generation& generation,
                   std::string_view replaced_shapes = {}) {
  Arrival arrival = deployment::arrival_of(config, way, generation.stored_shapes(), replaced_shapes);
  arrival.module = generation.id();
  return arrival;
}

}  // namespace

ShapeGuard::ShapeGuard(Options options)
    : options_(std::move(options)),
      revision_at_start_(application::head_of(options_.saved->history()).number) {}

deployment::Deployment ShapeGuard::deployment_of(const std::string& module) const {
  return in_effect(options_.deployer->deployment(module), options_.deployer->target(module));
}

// The members have judged the files of a replacement, or it is an automatic rollback, which nothing may hold
// up. But the file at a path may have changed since, others may have run in between, or a type may have
// got another log.
bool ShapeGuard::has_been_judged(const deployment::File& file, const modules::Generation& generation) const {
  if (generation.sha256() != file.sha256) return false;
  const deployment::Deployment current = deployment_of(generation.id());
  if (file != current.destination()) return true;
  if (current.new_file) {
    return file != current.new_file || current.step != deployment::Deployment::Step::loading ||
           current.cause == deployment::Deployment::Cause::rollback;
  }
  const deployment::Target* target = options_.deployer->target(generation.id());
  const application::Keeper& keeper = options_.controller->keeper();
  const application::Revision* judged =
      target != nullptr && target->replaces ? find_revision(keeper.history(), target->since) : nullptr;
  return judged != nullptr && is_uploaded(*judged, generation.id()) &&
         renames_in(*judged) == renames_in(keeper.newest());
}

// A consent without a name covers only the revision that it came with. It may have been left in a host's
// file, so a revision from there counts only if the members have judged it.
std::vector<std::string> ShapeGuard::consents_for(const deployment::File& file,
                                                  const modules::Generation& generation) const {
  std::vector<std::string> consents = options_.own_file->config.application_file.allow;
  std::erase_if(consents, std::not_fn(deployment::is_named_consent));
  const application::History& history = options_.controller->keeper().history();
  const application::Revision* revision = find_revision(history, file.revision);
  if (revision == nullptr || generation.sha256() != file.sha256 ||
      (!is_uploaded(*revision, generation.id()) && file.revision <= revision_at_start_))
    return consents;
  const application::Revision* before = find_revision(history, file.revision - 1);
  const deployment::Target* target = target_of(*revision, generation.id());
  const bool is_blanket_valid = (target != nullptr && target->replaces) || !revision->file ||
                                (before != nullptr && before->file == revision->file);
  std::ranges::copy_if(revision->consents, std::back_inserter(consents), [&](const std::string& consent) {
    return is_blanket_valid || deployment::is_named_consent(consent);
  });
  return consents;
}

void ShapeGuard::check_renames(const deployment::File& file,
                               std::shared_ptr<const modules::Generation> generation,
                               std::shared_ptr<const config::Config> config, deployment::Runtime::Done done) {
  judge(admissions_.emplace_back(
      Admission{file, std::move(generation), std::move(config), std::move(done), Check::renames}));
}

void ShapeGuard::admit(const deployment::File& file, std::shared_ptr<const modules::Generation> generation,
                       std::shared_ptr<const config::Config> config, deployment::Runtime::Done done) {
  judge(admissions_.emplace_back(Admission{file, std::move(generation), std::move(config), std::move(done)}));
}

// The members may have been unable to judge a file that is slow to initialize, so `loading` does it again.
void ShapeGuard::judge(Admission& admission) {
  const modules::Generation& generation = *admission.generation;
  if (has_been_judged(admission.file, generation)) return std::exchange(admission.done, {})(success());
  const deployment::Deployment current = deployment_of(generation.id());
  const auto* replaced = admission.file == current.new_file && current.old_file
                             ? options_.runtime->find(*current.old_file)
                             : nullptr;
  const Arrival arrival = replaced == nullptr ? arrival_of(*admission.config, Arrival::Way::start, generation)
                                              : arrival_of(*admission.config, Arrival::Way::replacement,
                                                           generation, replaced->generation->stored_shapes());
  const std::vector<std::string> consents = consents_for(admission.file, generation);
  const auto conclude = [this, &admission, arrival, consents](const Result<ShapeCatalog>& catalog) {
    admission.is_calling = false;
    if (!catalog) return;
    notes_.erase(admission.generation->id());
    const std::vector<deployment::Conflict> conflicts = admission.check == Check::renames
                                                            ? catalog.value().renames(arrival, consents)
                                                            : catalog.value().conflicts(arrival, consents);
    if (conflicts.empty()) return std::exchange(admission.done, {})(success());
    // The file has become the cluster's, so an image with a lower application.version would not replace it.
    const bool is_stored = arrival.way == Arrival::Way::start && admission.file.revision > 1 &&
                           is_uploaded(options_.controller->keeper().newest(), admission.generation->id());
    std::exchange(admission.done,
                  {})(error(ErrorCode::refused, "{}{}", text_of(conflicts),
                            is_stored ? "; `shoal app rollback --yes` returns to the former revision" : ""));
  };
  const bool may_rename = arrival.way == Arrival::Way::start && !arrival.other_logs.empty();
  if (!arrival.has_logs() || (admission.check == Check::renames && !may_rename))
    return conclude(ShapeCatalog());
  admission.is_calling = true;
  if (admission.check == Check::renames) return read(conclude);
  update(
      [arrival, consents](ShapeCatalog& catalog) {
        if (catalog.conflicts(arrival, consents).empty()) catalog.accept(arrival);
      },
      conclude);
}

// This covers a rollback, and a type that has become durable.
void ShapeGuard::note_destination(const std::string& module) {
  const std::optional<deployment::File> file = deployment_of(module).destination();
  const auto* loaded = file ? options_.runtime->find(*file) : nullptr;
  if (loaded == nullptr) return;
  const auto config = options_.config->get();
  const Note note{loaded->generation->number(), config->revision};
  if (std::exchange(notes_[module], note) == note) return;
  const bool is_judged = has_been_judged(*file, *loaded->generation);
  const Arrival arrival = arrival_of(*config, Arrival::Way::replacement, *loaded->generation);
  if (!arrival.has_logs()) return;
  is_noting_ = true;
  update([arrival,
          is_judged](ShapeCatalog& catalog) { is_judged ? catalog.accept(arrival) : catalog.add(arrival); },
         [this, module](const Result<ShapeCatalog>& catalog) {
           is_noting_ = false;
           if (!catalog) notes_.erase(module);
         });
}

void ShapeGuard::poll() {
  admissions_.remove_if([](const Admission& admission) { return !admission.done; });
  if (process::steady_ms() < due_ms_) return;
  for (Admission& admission : admissions_) {
    if (admission.done && !admission.is_calling) judge(admission);
  }
  if (options_.store == nullptr || !options_.deployer->is_current()) return;
  for (const deployment::Target& target : options_.controller->keeper().newest().targets) {
    if (!is_noting_) note_destination(target.module);
  }
}

void ShapeGuard::update(Edit edit, Read done) {
  if (options_.store == nullptr) return done(ShapeCatalog());
  const auto use_copy = [this, edit, done] {
    ShapeCatalog catalog = copy();
    edit(catalog);
    save(catalog);
    done(std::move(catalog));
  };
  // [the store's thread]
  auto rewrite = [edit = std::move(edit), seed = copy()](const std::string& stored) {
    Result<ShapeCatalog> catalog = stored.empty() ? seed : ShapeCatalog::decode(stored);
    if (!catalog) return stored;
    edit(catalog.value());
    return stored.empty() && catalog.value().logs().empty() ? stored : catalog.value().encode();
  };
  auto on_stored = [this, use_copy, done = std::move(done)](const Result<std::string>& stored) {
    Result<ShapeCatalog> catalog = stored ? ShapeCatalog::decode(stored.value()) : stored.error();
    setback_ = catalog ? "" : catalog.error().message;
    if (catalog) {
      save(catalog.value());
    } else if (catalog.error().code == ErrorCode::bad_config) {
      return use_copy();  // a cluster runs even if the application's log is damaged
    } else {
      due_ms_ = process::steady_ms() + catalog_retry_ms;
    }
    done(catalog ? std::move(catalog) : error(ErrorCode::unavailable, setback_));
  };
  options_.store->update_shapes(std::move(rewrite), std::move(on_stored));
}

// A log may have been deleted while this host was stopped.
ShapeCatalog& ShapeGuard::copy() {
  if (copy_) return *copy_;
  ShapeCatalog& catalog = copy_.emplace(options_.saved->shapes());
  const Result<journal::LogWriters> known = options_.known_logs();
  for (const std::string& log : catalog.logs()) {
    if (known && !known.value().contains(log)) catalog.erase(log);
  }
  return catalog;
}

void ShapeGuard::save(ShapeCatalog catalog) {
  if (const Result<void> saved = options_.saved->save_shapes(catalog); !saved)
    setback_ = saved.error().message;
  copy_ = std::move(catalog);
}

}  // namespace shoal::control
