#pragma once
// A trial is a test load of a module file (a shared library). A child process maps the file together with the
// modules that the host has loaded, so if the file's static constructors crash, only the child dies. They may
// abort, for example, if the module contains code that cannot be in one process twice, such as classes
// generated for the shared libprotobuf. The module's `init` runs only in a trial with settings.

#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

#include "host/config/config.hpp"
#include "host/config/document.hpp"
#include "host/deployment/differences.hpp"
#include "host/modules/registry.hpp"
#include "shoal/base/result.hpp"

namespace shoal::control {

struct Trial {
  std::filesystem::path copy;    // the file to load: a host never maps the original, only its own copy
  std::filesystem::path source;  // the original path, for error messages
  // The files of the modules that the host has loaded, which the child maps too.
  std::vector<std::filesystem::path> loaded_copies;
  // The ids of the modules that have used a library of the whole process. The host never unmaps those,
  // so a new version of one of these may share that library with an earlier version. To test that
  // case, the child loads the file twice if its module id is in this list.
  std::vector<std::string> mapped_modules;
  std::string settings{};  // empty, or the result of `trial_settings`
  std::int64_t load_timeout_ms = 30'000;
  bool is_rollback = false;   // a generation with these settings is initialized and ended first
  bool is_discovery = false;  // the types are only listed, and not checked against the application
};

// Makes the child initialize the module with `of_module`, and check its types against the application.
std::string trial_settings(const config::ModuleTable& of_module, const config::Document& application,
                           const config::HostConfig& host);

struct TrialSettings {
  config::ModuleTable of_module;
  config::Config config;  // without modules
};
Result<TrialSettings> read_trial_settings(std::string_view settings);

struct TriedModule {
  std::string id;
  std::string version;
  deployment::Signature signature{};  // only in a trial with settings
};

// Waits for the child up to the load timeout, but at most 30 s, because a client is waiting too.
// Errors: deadline if `init` may still finish within the load timeout; refused if the file failed the trial;
// unavailable if the child could not be started, or a format could not check a sink. [any-thread] Requires:
// this program calls `try_module_if_asked`.
Result<TriedModule> try_module(const Trial& trial);

// Turns `refused` into `failed`, because a load that is refused means that the module's types do not fit.
Result<void> as_load_result(const Result<TriedModule>& tried);

// The following two functions are for a child process, in which a crash is an expected result.
// `load_in_child` initializes the module with the result of `trial_settings`, and never unloads it. Before
// that, it initializes and ends `earlier_generations` of the same file.
Result<modules::Registry::Begun> load_in_child(const modules::ModuleFile& file,
                                               const std::filesystem::path& copies, std::string_view settings,
                                               int earlier_generations = 0);
void suppress_core_dumps();

// If the arguments are those of a trial process, runs the trial and exits. Otherwise it returns.
void try_module_if_asked(int argument_count, char** arguments);

}  // namespace shoal::control
