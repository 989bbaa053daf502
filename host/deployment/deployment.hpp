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

#include "host/api/modules_api.hpp"
#include "host/deployment/peers.hpp"
#include "shoal/base/result.hpp"

namespace shoal::deployment {

using management::Loss;
using management::Losses;
using management::Promotion;

inline constexpr std::uint32_t full_share = 100;
inline constexpr std::uint64_t number_max = std::uint64_t{1} << 62;  // leaves ample room before overflow
inline constexpr std::size_t note_bytes_max = 2'048;
// the limit for type names and removed messages combined
inline constexpr std::size_t names_bytes_max = 8'192;

// A module file together with its settings.
struct File {
  // Returns the version and the abbreviated hash, such as "1.2.0 (3fa4c1d09b7e)".
  std::string text() const;
  bool operator==(const File& other) const { return revision == other.revision && sha256 == other.sha256; }

  // For a module that is named by path, these two describe the copy of the host that made the revision.
  std::string sha256;
  std::string version;
  // The revision of the application that introduced the file with its settings.
  std::uint64_t revision = 0;
};

bool is_sha256(std::string_view text);

struct MessageName {
  bool operator==(const MessageName&) const = default;

  std::string type;
  std::string message;
};

struct FailureRate {
  double value() const { return turns == 0 ? 0 : static_cast<double>(failures) / static_cast<double>(turns); }
  bool operator==(const FailureRate&) const = default;

  std::uint64_t failures = 0;
  std::uint64_t turns = 0;  // including the failed ones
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
    refused    // the load was aborted, so members that have not loaded the new file skip it
  };

  // Returns the file that runs alone once the deployment is steady, or that a canary is testing.
  const std::optional<File>& destination() const { return new_file && share > 0 ? new_file : old_file; }
  // Returns the files of which hosts must keep a copy.
  std::vector<File> files() const;
  // True if the deployment has no content other than its number.
  bool is_empty() const { return !old_file && !new_file; }
  bool is_canary() const { return step == Step::switching && share % full_share != 0; }
  // Returns the share that the promotion sets next, if any.
  std::optional<std::uint32_t> next_share() const;
  bool operator==(const Deployment&) const = default;

  std::string module;
  std::uint64_t number = 0;  // 0 if the module has no deployment
  Step step = Step::steady;
  Cause cause = Cause::load;
  std::optional<File> old_file{};     // empty if the module has been removed
  std::optional<File> new_file{};     // empty if and only if the step is `steady`
  std::optional<File> former_file{};  // the file that a rollback loads after a completed replacement
  std::uint32_t share = full_share;
  // The harmful effects that the operator accepted with --allow, such as resetting entities' states.
  // `one_way` and `failures` outlast a completed replacement, because they apply to the trial after it.
  Losses allowed{};
  std::uint64_t revision = 0;   // the Target::since of the last target that the deployment has taken up
  std::int64_t ended_ms = 0;    // Unix time at which the last replacement completed; 0 ends its trial
  std::int64_t crashed_ms = 0;  // Unix time of the last crash that changed the deployment
  std::string note{};           // the reason for a rollback or a refused load
  // The names of the module's entity types.
  std::vector<std::string> types{};
  std::vector<MessageName> removed_messages{};  // messages that earlier files had, oldest first
  Promotion promotion{};
  // How the replaced file has done. It is stored because the members lose their counts when they restart.
  FailureRate baseline{};
  // The regressions for which the new file was found suspect, stored for the same reason.
  FailureRate suspicion{};
  std::int64_t failed_ms =
      0;  // Unix time at which the last new file failed its trial, or 0. `note` says how.
};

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
