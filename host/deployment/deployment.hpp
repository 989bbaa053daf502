#pragma once
// Deployment: which files of a module the hosts run, and with which share. A value: each change has the next
// number, and the highest number wins. README.md has its steps and its encoding. Pure.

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
inline constexpr std::uint64_t number_max = std::uint64_t{1} << 62;  // far from overflow
inline constexpr std::size_t known_files_max = 32;
inline constexpr std::size_t note_bytes_max = 2'048;
inline constexpr std::size_t names_bytes_max = 8'192;  // of the types and the removed messages together

struct File {
  // "1.2.0 (3fa4c1d09b7e)"
  std::string text() const;
  bool operator==(const File& other) const { return sha256 == other.sha256; }

  std::string sha256;
  std::string version;  // empty: the file has not been loaded
};

bool is_sha256(std::string_view text);

struct MessageName {
  bool operator==(const MessageName&) const = default;

  std::string type;
  std::string message;
};

struct Deployment {
  enum class Step : std::uint8_t {
    steady,    // one generation runs, or none
    loading,   // the members load the new file
    switching  // entities follow the share
  };
  // Why there is a new file, or why there was one last.
  enum class Cause : std::uint8_t {
    load,
    rollback,  // the new file is the former one
    repair,    // no member could run the old file, so the new one takes over without a switch
    refused    // the load has been given up: a member that lacks the new file does not load it
  };

  // A host whose configured file is known follows the deployment.
  bool knows(const std::string& sha256) const;
  // The files of which hosts keep a copy.
  std::vector<File> files() const;
  // It is as if there were no deployment, but for its number.
  bool is_empty() const { return !old_file && !new_file && configured.empty() && loaded.empty(); }
  bool operator==(const Deployment&) const = default;

  std::string module;
  std::uint64_t number = 0;  // 0: the module has no deployment
  Step step = Step::steady;
  Cause cause = Cause::load;
  std::optional<File> old_file{};     // none: the module is unloaded, or new
  std::optional<File> new_file{};     // none exactly in the step `steady`
  std::optional<File> former_file{};  // what a rollback after the end loads
  std::uint32_t share = full_share;
  Losses allowed{};
  bool is_for_all = false;      // it came as a new module, so members that lack it load it, too
  std::uint64_t attempt = 0;    // the number at which the last new file came
  std::int64_t ended_ms = 0;    // Unix time of the last end of a replacement
  std::int64_t crashed_ms = 0;  // Unix time of the last crash that has changed it
  std::string note{};           // why it was rolled back or refused
  // Hashes, the latest last. They are apart, so that many loads do not push out the members' own files.
  std::vector<std::string> configured{};
  std::vector<std::string> loaded{};
  std::vector<std::string> types{};
  std::vector<MessageName> removed_messages{};  // the latest last
};

// Makes the hash the latest of that list, and drops the oldest beyond `known_files_max`.
void remember(std::vector<std::string>& known, const std::string& sha256);
// Whether a deployment has space for these types.
bool fits(const std::vector<std::string>& types);
// Cuts the note, and drops the oldest removed messages, until it is within its bounds. Requires: its types
// fit.
void trim(Deployment& deployment);

// Requires: it is trimmed.
Entry to_entry(const Deployment& deployment);
// invalid_argument: the bytes are no deployment.
Result<Deployment> decode_deployment(std::string_view bytes);

}  // namespace shoal::deployment
