#pragma once
// HostApi: the interface through which the handlers reach the host. They know nothing else about it, so tests
// can run them against a fake.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "host/management/api/callback.hpp"
#include "host/management/api/cluster_api.hpp"
#include "host/management/api/dead_letters.hpp"
#include "host/management/api/entities.hpp"
#include "host/management/api/modules_api.hpp"
#include "host/management/api/shards_api.hpp"
#include "host/management/api/status.hpp"
#include "host/management/api/types.hpp"
#include "shoal/abi/base.h"
#include "shoal/base/result.hpp"

namespace shoal::management {

// A readiness check. If it fails, `reason` gives the cause and the operator's next step.
struct Check {
  std::string name;
  bool ok = false;
  std::string reason;
};

// Selects a part of an entity's history.
struct HistoryQuery {
  std::uint64_t from = 1;  // a sequence number of its shard's log
  std::size_t limit = 100;
};

// A page of an entity's log records.
struct EntityHistory {
  // Formats each record as a JSON object. The management thread calls it once, so that the lane does not have
  // to.
  std::function<std::vector<std::string>()> records;
  std::optional<std::uint64_t> next;  // where the next page starts; empty on the last page
};

// An incoming ask or tell. `body` is the caller's validated JSON text, or empty if there was none. Convert it
// to the message's codec with `transcode` (body_codec.hpp).
struct EntityMessage {
  std::string type;
  std::string id;  // 1..1024 arbitrary bytes, already decoded
  std::string message;
  std::string body;
  shoal_codec codec = SHOAL_CODEC_JSON;
  std::uint32_t timeout_ms = 0;  // asks and receipts: 1..86,400,000; other tells: 0
  std::string receipt;           // of a tell: accepted, processed or persisted; empty: none
  std::string traceparent;       // W3C trace context; may be empty
  std::string idempotency_key;   // 1..255 bytes; empty: none
};

// The outcome of a request that reached its entity. If `status` is not OK, `error` explains it: either the
// entity rejected the message, or the ask ended with another status of shoal/abi/base.h. A failed turn is
// reported as ErrorCode::failed instead.
struct Reply {
  shoal_status status = SHOAL_STATUS_OK;
  shoal_codec codec = SHOAL_CODEC_JSON;
  std::string body;
  std::string error;
};

inline Error runs_alone() {
  return error(
      ErrorCode::not_found,
      "this host runs alone: start it with --seed HOST:PORT, or set cluster.seeds, to have a cluster");
}

// Functions are called on the management thread [management] and, in a cluster, on the thread of MemberCalls.
// They never wait for a lane. Only asks and tells leave this host. A callback that arrives after the caller's
// timeout, or after the server has stopped, is ignored. The implementation must outlive the server. It
// returns ErrorCode::overloaded when its queues are full.
class HostApi {
 public:
  virtual ~HostApi() = default;

  // Every check, in a fixed order. The host is ready when all are ok.
  virtual std::vector<Check> readiness() = 0;
  // The result lives as long as the host. not_found: the host is standalone. unavailable: it has not joined
  // yet.
  virtual Result<ClusterApi*> cluster() = 0;
  // The result lives as long as the host.
  virtual ShardsApi& shards() = 0;
  virtual Status status() = 0;
  virtual std::vector<ModuleInfo> modules() = 0;
  // Returns the first `limit` dead letters after `after`, or the latest `limit` if that is empty.
  virtual DeadLetterPage dead_letters(std::optional<std::uint64_t> after, std::size_t limit) = 0;

  // Applies to the whole cluster. ErrorCode::refused: the file lies outside the configured directories, a
  // member can't load it, or a loss was not allowed. ErrorCode::already_exists: the command conflicts with
  // the module's phase. ErrorCode::not_found: no such file or module.
  virtual void command_module(ModuleCommand command, Callback<ModuleAnswer> done) = 0;

  // not_found: no such type or message. invalid_argument: the body does not match the message. unavailable
  // and overloaded guarantee that the message did not run; after unreachable it may have run. A tell with a
  // receipt is also sent with this function. Its reply is OK once the level is reached, or UNSUPPORTED if the
  // host cannot provide that level.
  virtual void ask(EntityMessage message, Callback<Reply> done) = 0;
  // Completes when the message is queued in the entity's shard, before its turn runs.
  virtual void tell(EntityMessage message, Callback<void> done) = 0;

  // Ids of at most `limit` active or stored entities, in no particular order. ErrorCode::not_found: no such
  // type.
  virtual void list_entities(std::string type, std::size_t limit,
                             Callback<std::vector<std::string>> done) = 0;
  // The entity's state as one JSON value. ErrorCode::not_found: no such type, or the entity is neither active
  // nor stored.
  virtual void describe_entity(std::string type, std::string id, Callback<std::string> done) = 0;

  // Reads the entity's log records, whether it is active or not, and waits until they are committed.
  // not_found: no such type, or the log has no records of the entity at all. refused: the type is not
  // durable. unavailable: the shard's log is not open on this host.
  virtual void entity_history(std::string type, std::string id, HistoryQuery query,
                              Callback<EntityHistory> done) = 0;

  // At most `limit` parked entities, in the order of their ids. ErrorCode::not_found: no such type.
  virtual void list_parked(std::string type, std::size_t limit, Callback<std::vector<ParkedEntity>> done) = 0;
  // Lets a parked entity accept messages again. not_found: no such type, or the entity is not parked.
  virtual void unpark_entity(std::string type, std::string id, Callback<void> done) = 0;

  // Changes a type's settings in all its shards until the host restarts, and returns the settings in effect.
  // not_found: no such type.
  virtual void change_type(std::string type, TypeChange change, Callback<TypeChange> done) = 0;
};

}  // namespace shoal::management
