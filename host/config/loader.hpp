#pragma once
// `load` builds a host's configuration, with the precedence defaults < file < environment < --set. It reads
// only the named file and the files of its secrets; the environment and the machine's properties are
// arguments.

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "host/config/config.hpp"
#include "host/config/document.hpp"
#include "host/config/layers.hpp"
#include "host/config/secret_files.hpp"
#include "shoal/base/result.hpp"

namespace shoal::config {

struct LoadOptions {
  std::optional<std::filesystem::path> file;  // if absent, only defaults, environment and --set apply
  Environment environment;
  std::vector<std::string> sets;            // assignments such as "a.b=c"; later assignments win
  std::filesystem::path working_directory;  // absolute; the base of relative paths if there is no file
  std::string host_name;                    // the default for node.name
  std::uint32_t hardware_threads = 1;       // the default for node.lanes
  SecretFiles secret_files = SecretFiles::skip;
};

// An effective value, ready for display, with secrets masked.
struct Setting {
  // The TOML table's header, such as "[node]", "[[sources]]" or "[types.aircraft.config]".
  std::string header;
  std::string path;             // such as "node.lanes", "sources[0].topics" or "types.aircraft.config.limit"
  std::string key;              // the key as TOML writes it inside its table
  std::string value;            // the value as TOML, on one line
  std::string origin;           // "default", "FILE:LINE:COLUMN", "environment NAME" or "--set KEY"
  bool begins_element = false;  // this is the first setting of a list element
  std::size_t digest = 0;       // a hash of the unmasked value, for detecting changes
};

struct Loaded {
  Config config;
  std::vector<Setting> settings;        // every key, in the order of the schema
  std::vector<std::string> warnings{};  // about a world-writable file
  // The application that the file, the environment and --set contain. Its secrets are references to
  // `config.values`.
  Document document{};
};

// The error is bad_config. Its message has one line for every problem, each with its location:
// "FILE:LINE:COLUMN: unknown key 'node.lane': did you mean 'node.lanes'?".
Result<Loaded> load(const LoadOptions& options);

// Like `load`, but parses `text` as the content of `options.file`.
Result<Loaded> load_text(std::string_view text, const LoadOptions& options);

// Formats the settings as a TOML document, with the origin of each setting in a comment.
std::string to_toml(const std::vector<Setting>& settings);

}  // namespace shoal::config
