#pragma once
// Peers: the cluster as a deployment needs it: a replicated table, the members' reports, and their files.
// Entries and reports are opaque bytes here. A host that runs alone is its own cluster.
//
// No function waits. Each callback is called once, later, on the same thread, unless the host stops.
// [control]

#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "shoal/base/result.hpp"

namespace shoal::deployment {

inline constexpr std::size_t entry_bytes_max = 16 * 1024;
inline constexpr std::size_t entries_max = 64;
inline constexpr std::size_t report_bytes_max = 1024 * 1024;

// The deployment of one module. Entries are replaced, never removed.
struct Entry {
  std::string module;  // its id
  std::uint64_t number = 0;
  std::string bytes;
  // The entity types of the module. A member opens no shard of them before its lanes follow `number`.
  std::vector<std::string> types;
};

struct Member {
  std::uint64_t uid = 0;
  std::string name;
  bool is_reachable = true;
};

struct MemberReport {
  Member member;
  std::optional<std::string> bytes;  // none: it is unreachable, or has not answered within 2 s
};

// What this host answers to its peers. [any-thread]
class PeerService {
 public:
  virtual ~PeerService() = default;
  virtual std::string report(const std::string& module) const = 0;
  // This host's copy of the module file with that hash; none where it has no such file.
  virtual std::optional<std::filesystem::path> file(const std::string& sha256) const = 0;
};

class Peers {
 public:
  virtual ~Peers() = default;

  // The committed entries as this host knows them; none until it has a table.
  virtual std::optional<std::vector<Entry>> table() const = 0;
  // Two members may both believe so for a moment; `propose` settles their conflicts.
  virtual bool is_coordinator() const = 0;

  // Compare-and-set at the coordinator: replaces the module's entry if that has the number `expected` (0:
  // there is none). already_exists: it has another one. unavailable, unreachable: the outcome is unknown.
  // Requires: `entry.number` > `expected`.
  using Proposed = std::function<void(Result<void>)>;
  virtual void propose(Entry entry, std::uint64_t expected, Proposed done) = 0;

  // The report of every member that is up or leaving, this host included.
  using Gathered = std::function<void(std::vector<MemberReport>)>;
  virtual void gather(const std::string& module, Gathered done) = 0;

  // Gets a module file from any member, and checks it against its hash. not_found: every member has answered,
  // and none has it. unavailable: one that may have it did not answer.
  using Fetched = std::function<void(Result<std::vector<std::byte>>)>;
  virtual void fetch(const std::string& sha256, Fetched done) = 0;
};

}  // namespace shoal::deployment
