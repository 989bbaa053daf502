#pragma once
// Loads a host's configuration, with the precedence defaults < file < environment < --set. It reads only the
// named file: the environment and the machine's properties are arguments.

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "host/config/config.hpp"
#include "host/config/layers.hpp"
#include "shoal/base/result.hpp"

namespace shoal::config {

struct LoadOptions {
  std::optional<std::filesystem::path> file;  // none: defaults, environment and --set only
  Environment environment;
  std::vector<std::string> sets;            // "a.b=c", later ones win
  std::filesystem::path working_directory;  // absolute; the base of relative paths if there is no file
  std::string host_name;                    // node.name's default
  std::uint32_t hardware_threads = 1;       // node.lanes' default
};

// An effective value, ready for display: secrets are masked.
struct Setting {
  std::string header;           // of its TOML table: "[node]", "[[sources]]", "[types.aircraft.config]"
  std::string path;             // "node.lanes", "sources[0].topics", "types.aircraft.config.limit"
  std::string key;              // as TOML writes it inside its table
  std::string value;            // TOML on one line
  std::string origin;           // "default", "FILE:LINE:COLUMN", "environment NAME", "--set KEY"
  bool begins_element = false;  // the first setting of a list element
  std::size_t digest = 0;       // of the unmasked value, for detecting changes
};

struct Loaded {
  Config config;
  std::vector<Setting> settings;        // every key, in the order of the schema
  std::vector<std::string> warnings{};  // one for each deprecated key that is set
};

// The error is bad_config. Its message has one line for every problem, each with its location:
// "FILE:LINE:COLUMN: unknown key 'node.lane': did you mean 'node.lanes'?".
Result<Loaded> load(const LoadOptions& options);

// Like `load`, but parses `text` as the content of `options.file`. Pure.
Result<Loaded> load_text(std::string_view text, const LoadOptions& options);

// Formats the settings as a TOML document, with the origin of each in a comment.
std::string to_toml(const std::vector<Setting>& settings);

}  // namespace shoal::config
