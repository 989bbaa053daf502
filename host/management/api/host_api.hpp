#pragma once
// HostApi: the host as the management routes see it: plain values and one abstract class. The routes know
// nothing else of the host, so that they run in a test against a fake.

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

// A readiness check. The reason says what is wrong and the operator's next step; empty where it is ok.
struct Check {
  std::string name;
  bool ok = false;
  std::string reason;
};

// Which part of an entity's history is asked for.
struct HistoryQuery {
  std::uint64_t from = 1;  // a sequence of its shard's log
  std::size_t limit = 100;
};

// The log's records of an entity, from a sequence on.
struct EntityHistory {
  // Each a JSON object of one line. To be called once, by whoever writes the answer: a lane has better to do.
  std::function<std::vector<std::string>()> records;
  std::optional<std::uint64_t> next;  // where to go on; none: that is all
};

// An ask or a tell as it came in. `body` is JSON text as the caller wrote it, checked, empty where none was
// given: hand it to `transcode` (body_codec.hpp) with the codec of the message, whatever that is.
struct EntityMessage {
  std::string type;
  std::string id;  // 1..1024 arbitrary bytes, already decoded
  std::string message;
  std::string body;
  shoal_codec codec = SHOAL_CODEC_JSON;
  std::uint32_t timeout_ms = 0;  // asks and receipts: 1..86,400,000; other tells: 0
  std::string receipt;           // of a tell: accepted, processed or persisted; empty: none
  std::string traceparent;       // W3C trace context; empty where none came
  std::string idempotency_key;   // 1..255 bytes; empty: none
};

// The outcome of a request that reached its entity. A `status` other than OK comes with `error`: it is the
// entity's own refusal, or one of the statuses that end an ask (shoal/abi/base.h). A turn that failed is
// ErrorCode::failed of the call instead. documents.md maps both to HTTP.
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

// The host as the routes see it. Every function is called on the management thread [management], in a cluster
// also on that of MemberCalls, and returns without waiting for a lane. Only asks and tells go beyond this
// host. A callback is called exactly once, from any thread, also before the function returns; it never blocks
// and never throws. A callback that comes after the caller's deadline, or after the server has stopped, does
// nothing. Whoever implements this outlives the server. Bounds: the implementation refuses with
// ErrorCode::overloaded what it has no room for.
class HostApi {
 public:
  virtual ~HostApi() = default;

  // Every check, in a fixed order. The host is ready when all are ok.
  virtual std::vector<Check> readiness() = 0;
  // It lives as long as the host. not_found: the host runs alone; unavailable: it has yet to join.
  virtual Result<ClusterApi*> cluster() = 0;
  // It lives as long as the host.
  virtual ShardsApi& shards() = 0;
  virtual Status status() = 0;
  virtual std::vector<ModuleInfo> modules() = 0;
  // The first `limit` dead letters after a number; without one the last `limit`.
  virtual DeadLetterPage dead_letters(std::optional<std::uint64_t> after, std::size_t limit) = 0;

  // Applies to the whole cluster. ErrorCode::refused: the file lies outside the configured directories, a
  // member can't load it, or a loss was not allowed. ErrorCode::already_exists: the command conflicts with
  // the module's phase. ErrorCode::not_found: no such file or module.
  virtual void command_module(ModuleCommand command, Callback<ModuleAnswer> done) = 0;

  // ErrorCode::not_found: no such type or message. ErrorCode::invalid_argument: the body does not fit the
  // message. A tell with a receipt comes here as well, and the receipt is its reply: OK when its level is
  // reached, UNSUPPORTED where the host cannot reach it. ErrorCode::unavailable and ErrorCode::overloaded
  // guarantee that the message has not run. ErrorCode::unreachable means that it may have run.
  virtual void ask(EntityMessage message, Callback<Reply> done) = 0;
  // Done when the message has its place in the entity's shard, not when its turn has run.
  virtual void tell(EntityMessage message, Callback<void> done) = 0;

  // Ids of at most `limit` active entities, in no particular order. ErrorCode::not_found: no such type.
  virtual void list_entities(std::string type, std::size_t limit,
                             Callback<std::vector<std::string>> done) = 0;
  // The entity's state as one JSON value. ErrorCode::not_found: no such type, or the entity is not active.
  virtual void describe_entity(std::string type, std::string id, Callback<std::string> done) = 0;

  // Reads the log's records of the entity, whether it is active or not; records that do not count yet are
  // waited for. ErrorCode::not_found: no such type, or the log says nothing of the entity, asked from 0 or 1
  // on. ErrorCode::refused: the type is not durable. ErrorCode::unavailable: the shard's log is not here.
  virtual void entity_history(std::string type, std::string id, HistoryQuery query,
                              Callback<EntityHistory> done) = 0;

  // At most `limit` parked entities, in the order of their ids. ErrorCode::not_found: no such type.
  virtual void list_parked(std::string type, std::size_t limit, Callback<std::vector<ParkedEntity>> done) = 0;
  // Takes an entity out of the parked ones. ErrorCode::not_found: no such type, or it is not parked.
  virtual void unpark_entity(std::string type, std::string id, Callback<void> done) = 0;

  // Changes a type until the host starts again, in all its shards, and gives what counts now.
  // ErrorCode::not_found: no such type.
  virtual void change_type(std::string type, TypeChange change, Callback<TypeChange> done) = 0;
};

}  // namespace shoal::management
