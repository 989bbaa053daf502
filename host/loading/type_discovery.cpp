#include "host/loading/type_discovery.hpp"

#include <map>
#include <utility>
#include <vector>

#include "host/application/draft.hpp"
#include "host/config/document_text.hpp"
#include "host/config/needed_logs.hpp"
#include "host/loading/default_durability.hpp"

namespace shoal::control {

namespace {

using config::Document;

struct DiscoveryWork {
  struct Unloaded {
    std::string module;
    ModuleFiles::Place place;
    Trial trial;
  };

  config::Config config{};
  std::map<std::string, deployment::Signature> signatures{};  // by module
  std::vector<Unloaded> unloaded{};
};

void add_module(const DiscoveryParts& parts, const Document& next, const config::Module& module,
                DiscoveryWork& work) {
  const Document::Element& element = *next.find(Document::Kind::module, module.name);
  const Document::Element* const before = parts.newest.document.find(Document::Kind::module, module.name);
  const deployment::Target* const target = application::target_of(parts.newest, module.name);
  if (before != nullptr && application::have_same_file(*before, element) &&
      parts.runtime.is_loaded(target->file)) {
    work.signatures.emplace(module.name, parts.runtime.signature_of(target->file));
  } else if (const auto place = parts.files.place_of(element)) {
    Trial trial = parts.files.next_trial();
    trial.settings = trial_settings(module.config, next, work.config);
    trial.load_timeout_ms = work.config.node.module_load_timeout_ms;
    trial.is_discovery = true;
    work.unloaded.push_back({module.name, place.value(), std::move(trial)});
  }
}

// A failure is reported when the revision is checked, or the module is loaded. [the thread]
application::Discovery finish_discovery(const ModuleFiles& files, DiscoveryWork work) {
  for (const auto& [module, place, trial] : work.unloaded) {
    const Result<modules::ModuleFile> file = files.read(place);
    Result<TriedModule> tried = file ? files.run_trial(trial, file.value()) : file.error();
    if (tried) work.signatures.emplace(module, std::move(tried.value().signature));
  }
  application::Discovery discovery;
  for (const auto& [module, signature] : work.signatures) {
    auto& types = discovery[module];
    for (const auto& [name, type] : signature.types)
      types[name] = default_durability(work.config, name, type);
  }
  return discovery;
}

}  // namespace

void discover_types(const DiscoveryParts& parts, const Document& next, const std::set<std::string>& modules,
                    std::function<void(application::Discovery)> done) {
  const Document needed = config::with_needed_logs(next);
  DiscoveryWork work;
  if (Result<config::Resolved> resolved = resolve(needed, parts.host))
    work.config = std::move(resolved.value().config);
  for (const config::Module& module : work.config.modules) {
    if (modules.contains(module.name)) add_module(parts, needed, module, work);
  }
  const std::string path = work.unloaded.empty() ? "" : work.unloaded.front().place.path.string();
  parts.thread.put(path, [&files = parts.files, work = std::move(work), done = std::move(done)] {
    return [done, discovery = finish_discovery(files, work)] { done(discovery); };
  });
}

}  // namespace shoal::control
