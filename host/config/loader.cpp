#include "host/config/loader.hpp"

#include <utility>

#include "host/config/consistency.hpp"
#include "host/config/document_elements.hpp"
#include "host/config/needed_logs.hpp"
#include "host/config/reader.hpp"
#include "host/config/toml_text.hpp"
#include "host/config/type_placement.hpp"
#include "shoal/base/files.hpp"
#include "shoal/base/trusted_path.hpp"

namespace shoal::config {

constexpr std::size_t config_file_bytes_max = 16 * 1024 * 1024;

Result<Loaded> load(const LoadOptions& options) {
  if (!options.file) return load_text("", options);
  const auto text =
      read_text_file(options.working_directory / *options.file, config_file_bytes_max, FileKind::any);
  if (!text)
    return error(ErrorCode::bad_config, "{}: check --config and the file's permissions",
                 text.error().message);
  SHOAL_TRY(loaded, load_text(text.value(), options));
  if (const auto checked = check_not_world_writable(options.working_directory / *options.file); !checked)
    loaded.warnings.push_back("the configuration " + checked.error().message);
  return loaded;
}

Result<Loaded> load_text(std::string_view text, const LoadOptions& options) {
  SHOAL_TRY(root, read_toml(text, options.file ? options.file->string() : std::string{}));
  flatten_text_maps(root);
  const std::filesystem::path base =
      options.file ? (options.working_directory / *options.file).parent_path() : options.working_directory;
  std::vector<Problem> problems;
  overlay_environment(root, options.environment, problems);
  for (const std::string& assignment : options.sets) overlay_set(root, assignment, problems);
  Reading reading = read_host_file(std::get<Table>(root.data), options, base, problems);
  if (!problems.empty()) return all_problems(std::move(problems));
  Config& config = reading.loaded.config;
  config.journal.mode = journal_mode_of_file(config, reading.elements);
  resolve_placement(config, problems);
  check_consistency(config, reading.places, problems);
  if (problems.empty()) move_secrets(reading.elements, config.values, problems);
  reading.loaded.document = document_of(reading.elements, problems);
  if (!problems.empty()) return all_problems(std::move(problems));
  return std::move(reading.loaded);
}

}  // namespace shoal::config
