#pragma once
// ShardsApi: the interface through which the handlers locate shards and call other members.

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "host/management/api/callback.hpp"
#include "host/management/api/health_issue.hpp"
#include "host/management/api/types.hpp"

namespace shoal::management {

// An incarnation of a host. A standalone host has only a name.
struct MemberName {
  std::uint64_t uid = 0;
  std::string name;
  std::string address;

  std::string text() const { return name + " (" + address + ")"; }
};

// A shard's entry in the table of homes.
struct ShardHome {
  std::string type;
  std::uint32_t shard = 0;
  std::optional<MemberName> home{};
  std::optional<MemberName> former{};  // may still have the shard open
  std::uint64_t since_ms = 0;          // Unix time; 0: unknown
  std::string cause{};                 // one word: why it got its home
  std::string reason{};                // why it has no home, or what its move waits for
  std::string pin{};                   // the name of a host; empty: none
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
  std::uint64_t since_ms = 0;  // Unix time; 0: unknown
  std::uint64_t entities = 0;  // active in memory
};

// An HTTP request that is forwarded to a member.
struct MemberRequest {
  std::string method;
  std::string target;
  std::string body{};
  friend bool operator==(const MemberRequest&, const MemberRequest&) = default;
};

// The body is JSON or empty.
struct MemberAnswer {
  unsigned status = 200;
  std::string body;
};

class CoordinatorApi;

// Functions are called on the management thread and on the thread of MemberCalls. They do not block.
class ShardsApi {
 public:
  virtual ~ShardsApi() = default;

  // An empty `type` selects all types. not_found: no such type. unavailable: this host has not joined yet.
  virtual Result<ShardTable> table(const std::string& type) = 0;
  // An empty `type` selects all types. A type that is not open on this host yields no shards.
  virtual void shards_here(const std::string& type, Callback<std::vector<ShardHere>> done) = 0;
  // not_found: this host does not know the type.
  virtual Result<std::vector<MessageInfo>> messages(const std::string& type) = 0;

  // Returns the members that may have shards, including this host. Empty on a standalone host. unavailable:
  // this host has not joined yet.
  virtual Result<std::vector<MemberName>> members() = 0;
  // Returns the home of the entity's shard, or nothing if this host serves the request. unavailable: the
  // shard has no home, or is moving.
  virtual Result<std::optional<MemberName>> other_home(const std::string& type, const std::string& id) = 0;
  // See MemberCalls::call. Requires: `member` was returned by this interface or by CoordinatorApi.
  virtual void call(const MemberName& member, MemberRequest request, std::chrono::milliseconds timeout,
                    Callback<MemberAnswer> done) = 0;
  // Null on a standalone host.
  virtual CoordinatorApi* coordinator() { return nullptr; }
};

}  // namespace shoal::management
