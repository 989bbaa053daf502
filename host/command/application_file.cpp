#include "host/command/application_file.hpp"

#include <algorithm>
#include <optional>
#include <system_error>
#include <utility>

#include "host/command/application_calls.hpp"
#include "host/config/document_edit.hpp"
#include "host/config/document_text.hpp"
#include "host/config/former_defaults.hpp"
#include "host/config/needed_logs.hpp"
#include "host/config/toml_text.hpp"
#include "shoal/base/files.hpp"

namespace shoal::command {
namespace {

namespace fs = std::filesystem;
using config::Document;

std::string toml_of(const std::string& text) { return config::write_toml({text, {}, {}, {}}); }

// Returns the path, relative to `directory`, of a file with the module's name and code. It is searched where
// the application's file has its modules, and where the project templates build theirs.
std::optional<fs::path> local_path(const Document::Element& module, const Document& listed,
                                   const fs::path& directory) {
  std::vector<fs::path> folders;
  for (const Document::Element& element : listed.elements) {
    if (element.kind == Document::Kind::module) folders.push_back(fs::path(element.name).parent_path());
  }
  folders.insert(folders.end(), {"", "build"});
  for (const fs::path& folder : folders) {
    const fs::path path = folder / fs::path(module.name).filename();
    const Result<LocalModule> local = read_local_module(directory / path);
    if (local && toml_of(local.value().sha256) == module.keys.at("sha256")) return path;
  }
  return std::nullopt;
}

// Gives an uploaded module its local path. Returns false if it has to keep its hash.
bool localize(Document::Element& module, const Document& listed, const fs::path& directory) {
  const auto own = std::ranges::find_if(listed.elements, [&](const Document::Element& element) {
    return element.kind == module.kind &&
           fs::path(element.name).filename() == fs::path(module.name).filename();
  });
  const bool is_listed = own != listed.elements.end();
  const bool was_pinned =
      is_listed && own->keys.contains("sha256") && own->keys.at("sha256") == module.keys.at("sha256");
  const std::optional<fs::path> path = was_pinned ? std::nullopt : local_path(module, listed, directory);
  if (path) module.keys.erase("sha256");
  module.name = path ? path->string() : is_listed ? own->name : module.name;
  module.keys["path"] = toml_of(module.name);
  return path.has_value();
}

constexpr std::size_t application_file_bytes_max = 16 * 1024 * 1024;  // `read_document` has a lower limit

Result<std::string> with_file_advice(Result<std::string> text) {
  if (!text) return error(ErrorCode::bad_config, "{}: name an application's file", text.error().message);
  return text;
}

fs::path directory_of(const fs::path& file) { return file.has_parent_path() ? file.parent_path() : "."; }

}  // namespace

Result<Document> read_application_file(const fs::path& file) {
  SHOAL_TRY(text, with_file_advice(read_text_file(file, application_file_bytes_max, FileKind::any)));
  return config::read_document(text, file.string(), directory_of(file));
}

Result<ProjectConfiguration> load_project(const ConfigSource& source, const fs::path& directory,
                                          const Process& process) {
  SHOAL_TRY(loaded, load_configuration(source, process));
  ProjectConfiguration project{std::move(loaded.config), std::move(loaded.document), {}};
  for (const config::Module& module : project.config.modules) project.module_paths.push_back(module.path);
  std::error_code ignored;
  const fs::path file = directory / application_file_name;
  if (!project.document.elements.empty() || !fs::exists(file, ignored)) return project;
  SHOAL_TRY(document, read_application_file(file));
  SHOAL_TRY(resolved, config::resolve(config::with_needed_logs(document), project.config));
  project.config.types = std::move(resolved.config.types);
  for (const Document::Element& element : document.elements) {
    if (element.kind == Document::Kind::module) project.module_paths.push_back(directory / element.name);
  }
  project.document = std::move(document);
  return project;
}

Result<SavedApplication> save_application_file(const fs::path& file,
                                               const management::ApplicationOverview& overview) {
  if (overview.newest_revision == 0)
    return error(ErrorCode::not_found, "the cluster has no application: deploy one with `shoal apply`");
  std::error_code ignored;
  const fs::file_status status = fs::status(file, ignored);
  // The edit preserves a byte order mark.
  SHOAL_TRY(text, fs::exists(status)
                      ? with_file_advice(read_file(file, application_file_bytes_max, FileKind::any))
                      : std::string());
  // This also refuses to overwrite a host's file.
  SHOAL_TRY(listed, config::read_document(text, file.string(), directory_of(file)));
  SHOAL_TRY(document, config::read_document(overview.document, "the cluster's application"));
  SavedApplication saved;
  for (Document::Element& element : document.elements) {
    if (element.keys.contains("sha256") && !localize(element, listed, file.parent_path()))
      saved.pinned_modules.push_back(element.name);
  }
  document = config::as_saved_over(std::move(document), overview.cluster_version, listed);
  SHOAL_TRY(edited, config::edit_document(text, document, file.string(), directory_of(file)));
  saved.is_changed = edited != text;
  if (!saved.is_changed) return saved;
  const auto mode = fs::exists(status) ? static_cast<mode_t>(status.permissions()) : mode_t{0644};
  const fs::path target = fs::is_symlink(file, ignored) ? fs::weakly_canonical(file, ignored) : file;
  SHOAL_TRYV(replace_file(fs::absolute(target, ignored), edited, mode));
  return saved;
}

}  // namespace shoal::command
