#pragma once
// This file declares the HTTP endpoints for entities. They send messages, inspect an entity's state and
// history, erase entities, and manage parked entities, which reject messages after repeated failures.

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "host/management/api/parameters.hpp"

namespace shoal::management {

struct AskRequest : EntityPath {
  std::string message{};
  std::string body{};
  std::uint32_t timeout_ms = 5'000;
};

inline void add_timeout(Fields& fields, std::uint32_t& timeout_ms) {
  fields.add("timeout_ms", timeout_ms, "How long to wait for the result.").range(1, 86'400'000).optional();
}

inline void describe(Fields& fields, AskRequest& request) {
  describe(fields, static_cast<EntityPath&>(request));
  fields.name("Message", "A message that expects a reply.");
  fields.add("message", request.message, "The message's name.");
  fields.add("body", request.body, "The message's body: any JSON value.").json().optional();
  add_timeout(fields, request.timeout_ms);
}

// An ask whose message is named in the path, so that the HTTP body is the message's body.
struct CallRequest : AskRequest {};

inline void describe(Fields& fields, CallRequest& request) {
  describe(fields, static_cast<EntityPath&>(request));
  fields.add("message", request.message, "The message's name.");
  fields.add("body", request.body, "The message, as any JSON value. An empty body is an empty message.")
      .json()
      .optional();
  add_timeout(fields, request.timeout_ms);
}

inline constexpr std::array<std::string_view, 4> receipt_levels{"none", "accepted", "processed", "persisted"};

struct TellRequest : AskRequest {
  std::string receipt = "none";
};

inline void describe(Fields& fields, TellRequest& request) {
  describe(fields, static_cast<AskRequest&>(request));
  fields.name("Tell", "A message that expects no reply.");
  fields
      .add("receipt", request.receipt,
           "Wait until the entity's home has accepted the message, its turn has succeeded (processed), or "
           "the turn is committed (persisted).")
      .one_of(receipt_levels)
      .optional();
}

struct Receipt {
  std::string level;
};

inline void describe(Fields& fields, Receipt& receipt) {
  fields.name("Receipt", "The confirmation of a tell.");
  fields.add("receipt", receipt.level, "The level reached.").one_of({"accepted", "processed", "persisted"});
}

struct ListQuery {
  std::string type;
  std::size_t limit = page_limit_default;
};

inline void describe(Fields& fields, ListQuery& query) {
  add_type(fields, query.type);
  add_limit(fields, query.limit);
}

struct EntityList {
  std::string type;
  std::vector<std::string> ids;
  bool is_truncated = false;
  Unanswered unanswered{};
};

inline void describe(Fields& fields, EntityList& list) {
  fields.name("EntityList", "The active and stored entities of a type.");
  fields.add("type", list.type, "The entity type.");
  fields.add("ids", list.ids, "The ids, percent-encoded.").percent_encoded();
  fields.add("truncated", list.is_truncated, "There are more entities than `limit`.");
  add_unanswered(fields, list.unanswered);
}

struct EntityState {
  std::string type;
  std::string id;
  std::string state;
};

inline void describe(Fields& fields, EntityState& entity) {
  fields.name("Entity", "The state of an entity.");
  fields.add("type", entity.type, "The entity type.");
  fields.add("id", entity.id, "The id, percent-encoded.").percent_encoded();
  fields.add("state", entity.state, "The state as the module describes it: any JSON value.").json();
}

struct HistoryRequest : EntityPath {
  std::uint64_t from = 1;
  std::size_t limit = page_limit_default;
};

inline void describe(Fields& fields, HistoryRequest& request) {
  describe(fields, static_cast<EntityPath&>(request));
  fields.add("from", request.from, "The first sequence number of the shard's log to read.").optional();
  add_limit(fields, request.limit);
}

struct HistoryPage {
  std::string type;
  std::string id;
  std::vector<std::string> records;
  std::optional<std::uint64_t> next;
};

// The JSON Schema of a log record. `shoal journal dump` prints the same records.
std::string_view history_record_schema();

inline void describe(Fields& fields, HistoryPage& page) {
  fields.name("EntityHistory", "The committed log records of an entity. A page holds at most 1 MiB.");
  fields.add("type", page.type, "The entity type.");
  fields.add("id", page.id, "The id, percent-encoded.").percent_encoded();
  fields.add("records", page.records, "The records in log order.").json(history_record_schema());
  fields.add("next", page.next, "Pass this as `from` to get the next page. Null on the last page.");
}

struct ParkedEntity {
  std::string id;
  std::int64_t since_ms = 0;
  std::uint64_t failures = 0;
  std::string reason;
};

inline void describe(Fields& fields, ParkedEntity& entity) {
  fields.name("Parked", "An entity that rejects messages after repeated failures, until it is unparked.");
  fields.add("id", entity.id, "The id, percent-encoded.").percent_encoded();
  fields.add("since_ms", entity.since_ms,
             "When it was parked, in Unix time; 0 if the configuration parks it.");
  fields.add("failures", entity.failures, "Its failures within the type's window at that time.");
  fields.add("reason", entity.reason, "The cause of the last failure.");
}

struct ParkedList {
  std::string type;
  std::vector<ParkedEntity> parked;
  bool is_truncated = false;
  Unanswered unanswered{};
};

inline void describe(Fields& fields, ParkedList& list) {
  fields.name("ParkedList", "The parked entities of a type.");
  fields.add("type", list.type, "The entity type.");
  fields.add("parked", list.parked, "The entities, sorted by the bytes of their ids.");
  fields.add("truncated", list.is_truncated, "There are more entities than `limit`.");
  add_unanswered(fields, list.unanswered);
}

namespace endpoints {

inline constexpr decltype(Operation::responses) reply_responses{
    {{200, "The entity's reply: any JSON value."},
     {204, "The turn succeeded without a reply.", ResponseSpec::Body::none}}};
inline constexpr decltype(Operation::errors) message_errors{409, 410, 422, 500, 501, 503, 504};

inline constexpr Endpoint<CallRequest, std::string> call_entity{{
    .method = Method::post,
    .path = "/v1/call/{type}/{id}/{message}",
    .id = "call",
    .summary = "Call an entity: the body is the message, and the response is the reply",
    .access = Access::change,
    .right = Right::call,
    .responses = reply_responses,
    .errors = message_errors,
    .accepts_idempotency_key = true,
    .body_field = "body",
}};

inline constexpr Endpoint<AskRequest, std::string> ask_entity{{
    .method = Method::post,
    .path = "/v1/entities/{type}/{id}/ask",
    .id = "ask",
    .summary = "Send a message and wait for the reply",
    .access = Access::change,
    .right = Right::call,
    .responses = reply_responses,
    .errors = message_errors,
    .accepts_idempotency_key = true,
}};

inline constexpr Endpoint<TellRequest, Receipt> tell_entity{{
    .method = Method::post,
    .path = "/v1/entities/{type}/{id}/tell",
    .id = "tell",
    .summary = "Send a message without waiting for a reply",
    .access = Access::change,
    .right = Right::call,
    .responses = {{{200, "The requested receipt level was reached."},
                   {202,
                    "No receipt was requested. The message has been queued, or processed if it has an "
                    "Idempotency-Key.",
                    ResponseSpec::Body::none}}},
    .errors = message_errors,
    .accepts_idempotency_key = true,
}};

inline constexpr Endpoint<ListQuery, EntityList> list_entities{{
    .method = Method::get,
    .path = "/v1/entities/{type}",
    .id = "listEntities",
    .summary = "List the ids of active and stored entities",
    .access = Access::read,
    .right = Right::read,
    .served_by = ServedBy::all_members,
    .merged_list = "ids",
    .errors = {500, 504},
}};

inline constexpr Endpoint<EntityPath, EntityState> show_entity{{
    .method = Method::get,
    .path = "/v1/entities/{type}/{id}",
    .id = "describeEntity",
    .summary = "Show the state of an active or stored entity, without activating it",
    .access = Access::read,
    .right = Right::read,
    .served_by = ServedBy::home,
    .errors = {500},
}};

inline constexpr Endpoint<EntityPath, Nothing> erase_entity{{
    .method = Method::del,
    .path = "/v1/entities/{type}/{id}",
    .id = "eraseEntity",
    .summary = "Erase a durable entity with its state and reminders, whether it is active, stored or parked",
    .access = Access::change,
    .right = Right::admin,
    .served_by = ServedBy::home,
    .responses = {{{204, "The erasure is committed.", ResponseSpec::Body::none}}},
    .errors = {422, 500, 504},
}};

inline constexpr Endpoint<HistoryRequest, HistoryPage> show_history{{
    .method = Method::get,
    .path = "/v1/entities/{type}/{id}/history",
    .id = "entityHistory",
    .summary = "Read the log records of a durable entity, active or not",
    .access = Access::read,
    .right = Right::read,
    .served_by = ServedBy::home,
    .errors = {422, 500},
}};

inline constexpr Endpoint<ListQuery, ParkedList> list_parked{{
    .method = Method::get,
    .path = "/v1/parked/{type}",
    .id = "listParked",
    .summary = "List the parked entities",
    .access = Access::read,
    .right = Right::read,
    .served_by = ServedBy::all_members,
    .merged_list = "parked",
    .errors = {500, 504},
}};

inline constexpr Endpoint<EntityPath, Nothing> unpark_entity{{
    .method = Method::post,
    .path = "/v1/entities/{type}/{id}/unpark",
    .id = "unparkEntity",
    .summary = "Let a parked entity accept messages again",
    .access = Access::change,
    .right = Right::admin,
    .served_by = ServedBy::home,
    .responses = {{{204, "The entity is no longer parked.", ResponseSpec::Body::none}}},
    .errors = {500},
}};

}  // namespace endpoints
}  // namespace shoal::management
