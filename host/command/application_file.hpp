#pragma once
// These functions read an application's file on this machine, and write a revision back to it. [main]

#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

#include "host/api/application.hpp"
#include "host/command/configuration.hpp"
#include "host/config/document.hpp"
#include "shoal/base/result.hpp"

namespace shoal::command {

Result<config::Document> read_application_file(const std::filesystem::path& file);

inline constexpr std::string_view application_file_name = "app.toml";

struct ProjectConfiguration {
  config::Config config;  // of the host's file, but with the application's types
  config::Document document;
  std::vector<std::filesystem::path> module_paths;  // of the document's modules
};

// The application is the one in the host's file, if that has one, and otherwise the project's app.toml.
Result<ProjectConfiguration> load_project(const ConfigSource& source, const std::filesystem::path& directory,
                                          const Process& process);

struct SavedApplication {
  bool is_changed = false;
  std::vector<std::string> pinned_modules;  // their paths; no local file has the code that runs
};

// Edits or creates the file so that applying it changes nothing; see config::edit_document. An uploaded
// module is named by the path of its local file, so that the next build is deployed. Without such a file, it
// keeps its hash.
Result<SavedApplication> save_application_file(const std::filesystem::path& file,
                                               const management::ApplicationOverview& overview);

}  // namespace shoal::command
