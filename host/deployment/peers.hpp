#pragma once
// Peers is the interface through which the code that deploys modules uses the cluster. It provides a
// replicated table with one entry per module, calls between members, and the members' module files.
// Entries, reports and calls are opaque bytes at this level. A standalone host acts as a cluster of one.
//
// No function blocks. Each callback is invoked once, later, on the same thread, unless the host stops.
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

// The entry that announces the newest revision of the application. No module can have this id.
inline constexpr const char* revision_entry = "_application";

// The encoded Deployment of one module, which says which files the hosts run. Entries are replaced, never
// removed.
struct Entry {
  std::string module;  // the module's id
  std::uint64_t number = 0;
  std::string bytes;
  // The entity types of the module. A member opens no shard of these types until its lanes have applied the
  // deployment with this `number`.
  std::vector<std::string> types;
};

struct Member {
  std::uint64_t uid = 0;
  std::string name;
  bool is_reachable = true;
  bool is_up = true;  // false while it is joining
};

using Answered = std::function<void(Result<std::string>)>;

struct MemberReport {
  Member member;
  std::optional<std::string> bytes;  // empty if the member is unreachable or did not reply within 2 s
};

// Serves the requests of this host's peers. [any-thread]
struct PeerService {
  std::function<std::string(const std::string& module)> report;
  std::function<void(const std::string& request, Answered done)> serve;  // answers a `Peers::call` [control]
  // Returns the path of this host's copy of the module file with that hash, if there is a copy.
  std::function<std::optional<std::filesystem::path>(const std::string& sha256)> file;
};

class Peers {
 public:
  virtual ~Peers() = default;

  // Returns the committed entries as this host knows them, or nullopt until the host has received a table.
  virtual std::optional<std::vector<Entry>> table() const = 0;
  // Two members may briefly both return true; `propose` resolves their conflicts.
  virtual bool is_coordinator() const = 0;
  virtual std::optional<Member> coordinator() const = 0;
  // The members that have not left, beginning with this host.
  virtual std::vector<Member> members() const = 0;

  // Calls a member, which may be this host. The error is the member's own, or `unavailable` if the member has
  // not answered in time.
  virtual void call(const Member& member, std::string request, std::int64_t timeout_ms, Answered done) = 0;

  // `propose` does a compare-and-set at the coordinator. It replaces the module's entry if the current
  // entry's number is `expected`, where 0 stands for no entry.
  // Errors: already_exists if the number differs; unavailable or unreachable if the outcome is unknown.
  // Requires: `entry.number` > `expected`.
  using Proposed = std::function<void(Result<void>)>;
  virtual void propose(Entry entry, std::uint64_t expected, Proposed done) = 0;

  // `gather` collects the report of every member that is up or leaving, including this host.
  using Gathered = std::function<void(std::vector<MemberReport>)>;
  virtual void gather(const std::string& module, Gathered done) = 0;

  // `fetch` gets a module file from any member and verifies the file's hash.
  // Errors: not_found if all members replied and none has the file; unavailable if a member that may have the
  // file did not reply.
  using Fetched = std::function<void(Result<std::vector<std::byte>>)>;
  virtual void fetch(const std::string& sha256, Fetched done) = 0;
};

}  // namespace shoal::deployment
