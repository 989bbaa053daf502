#pragma once
// The schema declares every configuration key once. The loader, the suggestions for unknown keys,
// print-config, the names of environment variables and the test of configs/reference.toml all use this table.
// The data is constant, so any thread may read it, and its string views stay valid for the life of the
// program.

#include <cstdint>
#include <filesystem>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "host/config/config.hpp"
#include "host/config/document.hpp"

namespace shoal::config {

enum class SectionKind {
  table,  // such as [node]
  list,   // such as [[sources]]
  named,  // such as [types.NAME]
  free,   // such as [values]; the user chooses the keys, which the one key NAME describes
};

struct Section {
  std::string_view name;
  SectionKind kind;
  std::string_view doc;
};

// Whether the section belongs to the application, which all hosts of a cluster share.
inline bool is_application(const Section& section) {
  return section.kind == SectionKind::list || section.kind == SectionKind::named;
}

enum class Kind {
  text,
  integer,
  boolean,
  text_list,
  integer_list,  // each element must be within the key's range
  path,          // a relative path is resolved against the configuration file's directory
  path_list,     // each path is resolved in the same way
  text_map,      // arbitrary keys with string values; nested tables are joined with dots
  json_table,    // any table, passed on as JSON
  host_value,    // an entry of [values] (references.hpp)
};

// Says how a running cluster applies a change of an application's key.
enum class Effect : std::uint8_t {
  reopen,      // the type's shards are closed and opened again
  generation,  // the module is replaced by a new generation
  live,        // the hosts read the key from the current revision
};

// Says which value a key has if it is not set.
enum class Default {
  literal,           // the value in Key::literal
  required,          // none, because the key must be set
  absent,            // none; the key is optional
  host_name,         // the machine's host name
  hardware_threads,  // the number of hardware threads
  type_of_source,    // the source's `type`
  start_of_source,   // "committed" if the source's `offsets` is "group", otherwise "earliest"
};

// A validated value, before it is stored in Config.
using Parsed =
    std::variant<std::string, std::uint64_t, bool, std::vector<std::string>, std::vector<std::uint32_t>,
                 std::filesystem::path, std::vector<std::filesystem::path>,
                 std::map<std::string, std::string>, ModuleTable>;

// Where a key's value is stored: the configuration and, in a list or a named section, the current element.
struct Target {
  Config* config = nullptr;
  Module* module = nullptr;
  EntityType* type = nullptr;
  Source* source = nullptr;
  Sink* sink = nullptr;
};

struct Key {
  std::string_view section;
  std::string_view name;
  Kind kind = Kind::text;
  Default default_rule = Default::literal;
  std::string_view literal = {};  // the default value, as TOML
  std::uint64_t min = 0;          // the lower limit, only for integers and lists of integers
  std::uint64_t max = 0;          // the upper limit; at most 2^32 - 1 for a list
  std::string_view unit = {};     // an integer's unit, such as "records" or "ms" (quantity.hpp)
  // The allowed strings; if empty, any string is allowed. For an integer, the words that may replace it.
  std::span<const std::string_view> choices = {};
  // Validates a string, or each element of a list of strings. Returns the error text, or an empty string.
  std::string_view (*problem)(std::string_view text) = nullptr;
  // For a table: its secrets may come from files (secret_files.hpp) or, in an application, from references.
  bool holds_secrets = false;
  bool is_per_host = false;  // for an application's string: a document has a reference in its place
  void (*store)(const Target&, Parsed&&) = nullptr;  // if null, the value is only validated
  // For a host's key: copies the new value into a running host on SIGHUP. If this is null, a change requires
  // a restart.
  void (*apply)(HostConfig& running, const HostConfig& next) = nullptr;
  Effect effect = Effect::reopen;  // for an application's key
  bool is_tuning = false;          // few users change it, so the references list it after the common keys
  std::string_view doc = {};
};

// Sections and keys are listed in the order in which print-config shows them.
std::span<const Section> sections();
std::span<const Key> keys();

const Section* find_section(std::string_view name);
const Key* find_key(std::string_view section, std::string_view name);

inline bool is_reloadable(const Key& key) { return key.apply != nullptr; }
inline bool is_application(const Key& key) { return is_application(*find_section(key.section)); }

// The name of the section that holds the elements of this kind, such as "sources".
std::string_view section_of(Document::Kind kind);

// Returns the key's full name, such as "node.lanes", "sources[].topics" or "types.NAME.shards".
std::string pattern(const Key& key);

}  // namespace shoal::config
