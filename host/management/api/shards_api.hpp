#pragma once
// ShardsApi: where the shards are and how other members are asked, as the management routes see it: plain
// values and one abstract class. shards.md explains the words.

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

// An incarnation of a host. One that runs alone has a name only.
struct MemberName {
  std::uint64_t uid = 0;
  std::string name;
  std::string address;

  std::string text() const { return name + " (" + address + ")"; }
};

// What the table of homes says of a shard.
struct ShardHome {
  std::string type;
  std::uint32_t shard = 0;
  std::optional<MemberName> home{};
  std::optional<MemberName> former{};  // may still have it
  std::uint64_t since_ms = 0;          // since the Unix epoch; 0: not known
  std::string cause{};                 // one word: why it got its home
  std::string reason{};                // why it has no home, or what its move waits for
  std::string pin{};                   // the name of a host; empty: none
};

struct ShardTable {
  std::optional<MemberName> coordinator;
  std::vector<ShardHome> shards;  // by type and shard
  std::vector<HealthIssue> issues;
};

// What a host says of a shard that it has.
struct ShardHere {
  std::string type;
  std::uint32_t shard = 0;
  std::string phase;
  std::uint64_t since_ms = 0;  // since the Unix epoch; 0: not known
  std::uint64_t entities = 0;  // active in memory
};


// A request of HTTP, passed on to a member.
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

// Functions are called on the management thread and on that of MemberCalls. They return without waiting.
class ShardsApi {
 public:
  virtual ~ShardsApi() = default;

  // Of one type, or of all where `type` is empty. not_found: no such type. unavailable: this host has yet to
  // join.
  virtual Result<ShardTable> table(const std::string& type) = 0;
  // The same types; one that is not here has no shards here.
  virtual void shards_here(const std::string& type, Callback<std::vector<ShardHere>> done) = 0;
  // not_found: this host does not know the type.
  virtual Result<std::vector<MessageInfo>> messages(const std::string& type) = 0;

  // Who may have shards, and this host. Empty: it runs alone. unavailable: it has yet to join.
  virtual Result<std::vector<MemberName>> members() = 0;
  // The home of an entity's shard; none where this host is to answer. unavailable: the shard has no home, or
  // moves.
  virtual Result<std::optional<MemberName>> other_home(const std::string& type, const std::string& id) = 0;
  // As MemberCalls::call. Requires: this or the CoordinatorApi has named the member.
  virtual void call(const MemberName& member, MemberRequest request, std::chrono::milliseconds timeout,
                    Callback<MemberAnswer> done) = 0;
  // Null: this host runs alone.
  virtual CoordinatorApi* coordinator() { return nullptr; }
};

}  // namespace shoal::management
