#pragma once
// HostApi is the interface through which the HTTP handlers reach the host. The handlers have no other
// dependency on the host, so tests can run them against a fake. A lane is one of the worker threads that run
// entities.

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "host/management/api/activity_api.hpp"
#include "host/management/api/application_api.hpp"
#include "host/management/api/blockages.hpp"
#include "host/management/api/callback.hpp"
#include "host/management/api/captured_turns.hpp"
#include "host/management/api/check.hpp"
#include "host/management/api/cluster_api.hpp"
#include "host/management/api/dead_letters.hpp"
#include "host/management/api/edits.hpp"
#include "host/management/api/entities.hpp"
#include "host/management/api/listing.hpp"
#include "host/management/api/modules_api.hpp"
#include "host/management/api/shards_api.hpp"
#include "host/management/api/sources.hpp"
#include "host/management/api/status.hpp"
#include "host/management/api/types.hpp"
#include "host/management/api/why.hpp"
#include "shoal/abi/base.h"
#include "shoal/base/result.hpp"

namespace shoal::management {

class PendingLettersApi;

// Selects a part of an entity's history.
struct HistoryQuery {
  std::uint64_t from = 1;  // a sequence number in the log of the entity's shard
  std::size_t limit = 100;
};

// A page of an entity's log records.
struct EntityHistory {
  // Formats each log record as a JSON object. The management thread calls this function once, so that the
  // lane does not spend time on the formatting.
  std::function<std::vector<std::string>()> records;
  std::optional<std::uint64_t> next;  // where the next page starts; empty on the last page
};

// An incoming ask or tell. `body` is the caller's text, or empty if there was none. `transcode`
// (body_codec.hpp) validates it as JSON, and converts it to the message's codec.
struct EntityMessage {
  std::string type;
  std::string id;  // 1..1024 arbitrary bytes, already decoded
  std::string message;
  std::string body;
  shoal_codec codec = SHOAL_CODEC_JSON;
  std::uint32_t timeout_ms = 0;  // 1..86,400,000 for an ask or a tell with a receipt; otherwise 0
  // The acknowledgement that a tell requests: "accepted", "processed", "persisted", or empty for none.
  std::string receipt;
  std::string traceparent;      // W3C trace context; may be empty
  std::string idempotency_key;  // 1..255 bytes, or empty if there is no key
};

// The outcome of a request that reached its entity. If `status` is not OK, `error` explains why: either the
// entity rejected the message, or the ask ended with another status from shoal/abi/base.h. A failure of the
// entity's handler is reported as ErrorCode::failed instead.
struct Reply {
  shoal_status status = SHOAL_STATUS_OK;
  shoal_codec codec = SHOAL_CODEC_JSON;
  std::string body;
  std::string error;
};

// The error for a cluster request to a standalone host.
inline Error runs_alone() {
  return error(
      ErrorCode::not_found,
      "this host runs alone: start it with --seed HOST:PORT, or set cluster.seeds, to have a cluster");
}

// The functions are called concurrently, on the threads of both HTTP ports and, for requests from other
// cluster members, on the thread of MemberCalls. They never wait for a lane. Only asks and tells leave this
// host. A callback that arrives after the caller's timeout, or after the server has stopped, is ignored. The
// implementation must outlive the server, and fails with `overloaded` when its queues are full. [management]
class HostApi {
 public:
  virtual ~HostApi() = default;

  // Returns every check, in a fixed order.
  virtual std::vector<Check> health() = 0;
  // The result lives as long as the host. Fails with `not_found` on a standalone host, and with `unavailable`
  // if the host has not joined yet.
  virtual Result<ClusterApi*> cluster() = 0;
  // The result lives as long as the host.
  virtual ShardsApi& shards() = 0;
  virtual ActivityApi& activity() = 0;
  virtual SourcesApi& sources() = 0;
  virtual ApplicationApi& application() = 0;
  virtual Status status() = 0;
  // Returns this host's facts and issues about a subject, without a summary, within half a second. Fails with
  // `not_found` for an unknown subject.
  virtual void why(const std::string& about, Callback<Why> done) = 0;
  virtual std::vector<ModuleInfo> modules() = 0;
  // Returns the first `limit` dead letters with numbers above `after`. Without `after`, returns the latest
  // `limit` dead letters.
  virtual DeadLetterPage dead_letters(std::optional<std::uint64_t> after, std::size_t limit) = 0;
  virtual PendingLettersApi& pending_letters() = 0;

  // Applies the command to the whole cluster. Fails with `refused` if the hosts accept no uploaded modules,
  // if a member cannot load the file, or if the change would cause a loss that was not allowed.
  // Fails with `already_exists` if the command conflicts with the module's phase, and with `not_found` for an
  // unknown file or module.
  virtual void command_module(ModuleCommand command, Callback<ModuleAnswer> done) = 0;

  // Fails with `not_found` for an unknown type or message, and with `invalid_argument` if the body does not
  // match the message. `unavailable` and `overloaded` guarantee that the message was not processed. After
  // `unreachable`, the message may have been processed.
  //
  // This function also sends a tell that requests a receipt. The reply is then OK once the requested level of
  // acknowledgement is reached, or UNSUPPORTED if the host cannot provide that level.
  virtual void ask(EntityMessage message, Callback<Reply> done) = 0;
  // Completes when the message is queued in the entity's shard, before the entity handles the message.
  virtual void tell(EntityMessage message, Callback<void> done) = 0;

  // Lists the ids of at most `limit` active or stored entities, in no particular order. Fails with
  // `not_found` for an unknown type.
  virtual void list_entities(std::string type, std::size_t limit,
                             Callback<std::vector<std::string>> done) = 0;
  // Returns a page of a listing as JSON Lines, with its ListingTrailer. Fails with `not_found` for an unknown
  // type, with `unavailable` unless the cursor's shard is open on this host, and with `refused` if the cursor
  // does not match the type or the type cannot describe its states.
  virtual void scan_entities(const ListingRequest& request, const ListingCursor& cursor,
                             Callback<std::string> done) = 0;
  // Returns the entity's state and pending work. Fails with `not_found` if the type is unknown, or if the
  // entity is neither active nor stored.
  virtual void describe_entity(std::string type, std::string id, Callback<EntityState> done) = 0;
  // Lists a page of the entity's rows. Fails with `not_found` if the type is unknown, and with `refused` if
  // it is not durable.
  virtual void list_rows(RowsRequest request, Callback<RowsPage> done) = 0;

  // Starts or renews a watch of the entity, which need not exist, and returns its turns after the cursor.
  // Fails with `not_found` if the type is unknown, with `unavailable` if the shard is not on this host, and
  // with `overloaded` if there are too many watches.
  virtual void watch_entity(TurnsQuery query, Callback<CapturedTurns> done) = 0;

  // Reads the entity's log records, whether or not the entity is active, and waits until those records are
  // committed. Fails with `not_found` if the type is unknown or the log has no record of the entity, with
  // `refused` if the type is not durable, and with `unavailable` if the shard's log is not open on this host.
  virtual void entity_history(std::string type, std::string id, HistoryQuery query,
                              Callback<EntityHistory> done) = 0;

  // Lists at most `limit` parked entities, sorted by id. A parked entity rejects messages after repeated
  // failures. Fails with `not_found` for an unknown type.
  virtual void list_parked(std::string type, std::size_t limit, Callback<std::vector<ParkedEntity>> done) = 0;
  // Makes an entity reject its input, until it is unparked or its shard closes. Fails with `not_found` for an
  // unknown type, and with `refused` if the shard has too many parked entities.
  virtual void park_entity(std::string type, std::string id, Callback<void> done) = 0;
  // Lets a parked entity accept messages again. Fails with `not_found` if the type is unknown or the entity
  // is not parked.
  virtual void unpark_entity(std::string type, std::string id, Callback<void> done) = 0;
  // Applies edits to entities on this host, and waits until they are committed. Fails with `not_found` for an
  // unknown type. Requires: each edit has passed its `check`, and its values are valid JSON.
  virtual void edit_entities(EditBatch batch, Callback<EditOutcomes> done) = 0;
  // Erases a durable entity, whether it is active, stored or parked, and waits until the erasure is
  // committed. Fails with `not_found` if the type or the entity is unknown, and with `refused` if the type is
  // not durable. After `unreachable`, the entity may have been erased.
  virtual void erase_entity(std::string type, std::string id, Callback<void> done) = 0;

  // Describes the newest version of a type, even if only other members have its module. Fails with
  // `not_found` for an unknown type, and with `unavailable` until this host has fetched the description.
  virtual Result<TypeDescription> describe_type(const std::string& type) = 0;
  // Closes the type's circuit breakers on this host, and ends its suspension after repeated crashes. Fails
  // with `not_found` for an unknown type.
  virtual void resume_type(const ResumeType& request, Callback<void> done) = 0;
  // Inspects or skips the named blockages whose shards are open on this host. Without names, lists this
  // host's blockages. Fails with `not_found` for an unknown type, or a name that cannot be one of that type.
  virtual void blockages(const Skip& request, Callback<std::vector<Blockage>> done) = 0;

  // Stops all lanes of this host for `duration` from now on, so 0 ends a pause.
  virtual void pause_turns(std::chrono::milliseconds duration, Callback<void> done) = 0;
};

}  // namespace shoal::management
