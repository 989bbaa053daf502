#pragma once
// ShardsApi is the interface through which the HTTP handlers locate shards and call other cluster members.

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "cluster/sharding/protocol/reader.hpp"
#include "host/api/callback.hpp"
#include "host/api/health_issue.hpp"
#include "host/api/types.hpp"

namespace shoal::management {

// Identifies one incarnation (process run) of a host. For a standalone host, only the name is set.
struct MemberName {
  std::uint64_t uid = 0;
  std::string name;
  std::string address;

  std::string text() const { return name + " (" + address + ")"; }
};

// A shard's entry in the coordinator's table. A shard's home is the host to which the shard is assigned.
struct ShardHome {
  std::string type;
  std::uint32_t shard = 0;
  std::optional<MemberName> home{};
  std::optional<MemberName> former{};  // the previous home, which may still have the shard open
  std::uint64_t since_ms = 0;          // Unix time; 0 if unknown
  std::string cause{};                 // why the shard was assigned to its home, in one word
  std::string reason{};                // why the shard has no home, or what its move is waiting for
  std::string pin{};                   // the name of the host to which the shard is pinned, if any
  std::vector<MemberName> standby_hosts{};
  std::optional<MemberName> warming_host{};  // the destination of a planned move that is warming up
};

struct ShardTable {
  std::optional<MemberName> coordinator;
  std::vector<ShardHome> shards;  // sorted by type and shard
  std::vector<HealthIssue> issues;
};

// The state of a shard on its home.
struct ShardHere {
  std::string type;
  std::uint32_t shard = 0;
  std::string phase;
  std::uint64_t since_ms = 0;  // Unix time; 0 if unknown
  std::uint64_t entities = 0;  // the number of entities that are active in memory
};

// The state of a host's reading ahead in the log of a shard that another host runs.
struct ReaderHere {
  std::string type;
  std::uint32_t shard = 0;
  sharding::ReaderStatus status{};
};

// An HTTP request that is forwarded to a member.
struct MemberRequest {
  std::string method;
  std::string target;
  std::string body{};
  std::string caller{};  // who sent it, for the audit log; empty if the request is not audited
  friend bool operator==(const MemberRequest&, const MemberRequest&) = default;
};

// A member's reply to a forwarded request. The body is JSON or empty.
struct MemberAnswer {
  unsigned status = 200;
  std::string body;
};

class CoordinatorApi;

// The functions are called on the management thread and on the thread of MemberCalls. They do not block.
class ShardsApi {
 public:
  virtual ~ShardsApi() = default;

  // An empty `type` selects all types. Fails with `not_found` for an unknown type, and with `unavailable` if
  // this host has not joined yet.
  virtual Result<ShardTable> table(const std::string& type) = 0;
  // An empty `type` selects all types. A type that is not open on this host yields no shards.
  virtual void shards_here(const std::string& type, Callback<std::vector<ShardHere>> done) = 0;
  // An empty `type` selects all types.
  virtual std::vector<ReaderHere> readers_here(const std::string& /*type*/) { return {}; }
  // Fails with `not_found` if this host does not know the type.
  virtual Result<std::vector<MessageInfo>> messages(const std::string& type) = 0;

  // Returns the members that may have shards, including this host. The list is empty on a standalone host.
  // Fails with `unavailable` if this host has not joined yet.
  virtual Result<std::vector<MemberName>> members() = 0;
  // Returns the home of the entity's shard, or nullopt if this host serves the request. Fails with
  // `unavailable` if the shard has no home or is moving.
  virtual Result<std::optional<MemberName>> other_home(const std::string& type, const std::string& id) = 0;
  // Like `other_home`. Fails with `not_found` if the type has no such shard in the cluster.
  virtual Result<std::optional<MemberName>> other_home_of_shard(const std::string& type,
                                                                std::uint32_t shard) = 0;
  // See MemberCalls::call. Requires: `member` was returned by this interface or by CoordinatorApi.
  virtual void call(const MemberName& member, MemberRequest request, std::chrono::milliseconds timeout,
                    Callback<MemberAnswer> done) = 0;
  // Returns null on a standalone host.
  virtual CoordinatorApi* coordinator() { return nullptr; }
};

}  // namespace shoal::management
