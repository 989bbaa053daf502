#pragma once
// A Deployment specifies which files (shared libraries) of a module the hosts run. During a replacement it
// names an old and a new file, and the share: the percentage of the entities that run on the new file. A
// loaded file is called a generation. Each change increments the deployment's number, and the highest number
// wins. README.md describes the steps and the encoding. The code here does no I/O.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "host/deployment/peers.hpp"
#include "host/management/api/modules_api.hpp"
#include "shoal/base/result.hpp"

namespace shoal::deployment {

using management::Loss;
using management::Losses;

inline constexpr std::uint32_t full_share = 100;
inline constexpr std::uint64_t number_max = std::uint64_t{1} << 62;  // leaves ample room before overflow
inline constexpr std::size_t known_files_max = 32;
inline constexpr std::size_t note_bytes_max = 2'048;
// the limit for type names and removed messages combined
inline constexpr std::size_t names_bytes_max = 8'192;

struct File {
  // Returns the version and the abbreviated hash, such as "1.2.0 (3fa4c1d09b7e)".
  std::string text() const;
  bool operator==(const File& other) const { return sha256 == other.sha256; }

  std::string sha256;
  std::string version;  // empty if the file has not been loaded
};

bool is_sha256(std::string_view text);

struct MessageName {
  bool operator==(const MessageName&) const = default;

  std::string type;
  std::string message;
};

struct Deployment {
  enum class Step : std::uint8_t {
    steady,    // at most one generation runs
    loading,   // the members load the new file
    switching  // entities move between the generations according to the share
  };
  // The reason for the current or most recent new file.
  enum class Cause : std::uint8_t {
    load,
    rollback,  // the new file is the previous version
    repair,    // no member could run the old file, so the new file replaces it without moving entities
    refused    // the load was aborted, so members that have not loaded the new file skip it
  };

  // Whether the hash belongs to one of `files()`, or is in `configured` or `loaded`. If this is true for the
  // file in a host's configuration, that host follows the deployment instead of its configuration.
  bool knows(const std::string& sha256) const;
  // Returns the files of which hosts must keep a copy.
  std::vector<File> files() const;
  // True if the deployment has no content other than its number.
  bool is_empty() const { return !old_file && !new_file && configured.empty() && loaded.empty(); }
  bool operator==(const Deployment&) const = default;

  std::string module;
  std::uint64_t number = 0;  // 0 if the module has no deployment
  Step step = Step::steady;
  Cause cause = Cause::load;
  std::optional<File> old_file{};     // empty if the module is unloaded, or is new
  std::optional<File> new_file{};     // empty if and only if the step is `steady`
  std::optional<File> former_file{};  // the file that a rollback loads after a completed replacement
  std::uint32_t share = full_share;
  // The harmful effects that the operator accepted with --allow, such as resetting entities' states.
  Losses allowed{};
  // True if the module was added at run time, so members that do not configure it load it too.
  bool is_for_all = false;
  std::uint64_t attempt = 0;    // the deployment's number when the latest load began
  std::int64_t ended_ms = 0;    // Unix time at which the last replacement completed
  std::int64_t crashed_ms = 0;  // Unix time of the last crash that changed the deployment
  std::string note{};           // the reason for a rollback or a refused load
  // The hashes of the files that members have configured, and of the files that have been loaded, oldest
  // first. The lists are separate so that many loads cannot evict the members' configured files.
  std::vector<std::string> configured{};
  std::vector<std::string> loaded{};
  // The names of the module's entity types.
  std::vector<std::string> types{};
  std::vector<MessageName> removed_messages{};  // messages that earlier files had, oldest first
};

// Moves the hash to the end of the list, and drops the oldest hashes if there are more than
// `known_files_max`.
void remember(std::vector<std::string>& known, const std::string& sha256);
// Whether these type names fit into a deployment.
bool fits(const std::vector<std::string>& types);
// Truncates the note and drops the oldest removed messages until the deployment is within its limits.
// Requires: `fits(deployment.types)`.
void trim(Deployment& deployment);

// Requires: `trim` has been applied to the deployment.
Entry to_entry(const Deployment& deployment);
// Fails with invalid_argument if the bytes are not a valid deployment.
Result<Deployment> decode_deployment(std::string_view bytes);

}  // namespace shoal::deployment
