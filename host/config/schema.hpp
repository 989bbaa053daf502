#pragma once
// Declares every configuration key once. The loader, the suggestions for unknown keys, print-config, the
// names of environment variables and the test of configs/reference.toml all use this table. The data is
// constant: any thread may read it, and views stay valid for the life of the program.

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

namespace shoal::config {

enum class SectionKind {
  table,  // [node]
  list,   // [[sources]]
  named,  // [types.NAME]
};

struct Section {
  std::string_view name;
  SectionKind kind;
  std::string_view doc;
};

enum class Kind {
  text,
  integer,
  boolean,
  text_list,
  integer_list,  // each within the range
  path,          // a relative path is resolved against the file
  path_list,     // likewise
  text_map,      // arbitrary keys with string values; nested tables are joined with dots
  json_table,    // any table, passed on as JSON
};

// The value of a key that is not set.
enum class Default {
  literal,           // `literal`
  required,          // it must be set
  absent,            // no value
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
  std::string_view literal = {};                   // TOML
  std::uint64_t min = 0;                           // only for integers and lists of integers
  std::uint64_t max = 0;                           // likewise; at most 2^32 - 1 for a list
  std::string_view unit = {};                      // integers only: "ms", "records", …
  std::span<const std::string_view> choices = {};  // empty: any string
  // Validates a string, or each element of a list of strings. Returns the error text, or an empty string.
  std::string_view (*problem)(std::string_view text) = nullptr;
  void (*store)(const Target&, Parsed&&) = nullptr;  // null: the value is only validated
  // Copies the new value into a running host on SIGHUP. Null: a change requires a restart.
  void (*apply)(Config& running, const Config& next) = nullptr;
  // The same for a key of a type.
  void (*apply_to_type)(EntityType& running, const EntityType& next) = nullptr;
  std::string_view doc = {};
};

// In the order in which print-config shows them.
std::span<const Section> sections();
std::span<const Key> keys();

const Section* find_section(std::string_view name);
const Key* find_key(std::string_view section, std::string_view name);

// A former name of a key. The loader still accepts it, with a warning.
struct DeprecatedKey {
  std::string_view section;
  std::string_view name;
  std::string_view replacement;
};
std::span<const DeprecatedKey> deprecated_keys();

inline bool changes_at_run_time(const Key& key) {
  return key.apply != nullptr || key.apply_to_type != nullptr;
}

// "node.lanes", "sources[].topics", "types.NAME.shards".
std::string pattern(const Key& key);

}  // namespace shoal::config
