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

#include "host/api/dead_letters.hpp"
#include "host/api/parameters.hpp"

namespace shoal::management {

struct AskRequest : EntityPath {
  std::string message{};
  std::string body{};
  std::uint32_t timeout_ms = 5'000;
};

void add_timeout(Fields& fields, std::uint32_t& timeout_ms);

void describe(Fields& fields, AskRequest& request);

// An ask whose message is named in the path, so that the HTTP body is the message's body.
struct CallRequest : AskRequest {};

void describe(Fields& fields, CallRequest& request);

inline constexpr std::array<std::string_view, 4> receipt_levels{"none", "accepted", "processed", "persisted"};

struct TellRequest : AskRequest {
  std::string receipt = "none";
};

void describe(Fields& fields, TellRequest& request);

struct Receipt {
  std::string level;
};

void describe(Fields& fields, Receipt& receipt);

struct ListQuery {
  std::string type;
  std::size_t limit = page_limit_default;
};

void describe(Fields& fields, ListQuery& query);

struct EntityList {
  std::string type;
  std::vector<std::string> ids;
  bool is_truncated = false;
  Unanswered unanswered{};
};

void describe(Fields& fields, EntityList& list);

struct EntityState {
  static constexpr std::size_t items_max = 100;  // of each list

  struct Reminder {
    std::string name;
    std::int64_t due_ms = 0;
    std::uint64_t interval_ms = 0;
  };
  struct Ask {
    std::string type;
    std::string id;
    std::string message;
    std::uint32_t retries = 0;
    std::string last_error;
  };
  struct Queued {
    std::string kind;
    std::string name{};
    std::uint64_t body_bytes = 0;
    std::optional<DeadLetter::Position> position{};
    bool is_stashed = false;
  };

  std::string type{};
  std::string id{};
  std::string state{};
  std::string etag{};
  std::vector<Reminder> reminders{};
  std::vector<Ask> asks{};
  std::vector<Queued> queued{};
  std::uint64_t queued_count = 0;
  bool is_truncated = false;
  std::optional<std::int64_t> alarm_ms{};
};

void describe(Fields& fields, EntityState::Reminder& reminder);
void describe(Fields& fields, EntityState::Ask& ask);
void describe(Fields& fields, EntityState::Queued& queued);
void describe(Fields& fields, EntityState& entity);

struct RowsRequest : EntityPath {
  std::string from{};
  std::size_t limit = page_limit_default;
};

void describe(Fields& fields, RowsRequest& request);

struct RowsPage {
  std::string type;
  std::string id;
  std::vector<std::string> rows;
  std::string next;
};

void describe(Fields& fields, RowsPage& page);

struct HistoryRequest : EntityPath {
  std::uint64_t from = 1;
  std::size_t limit = page_limit_default;
};

void describe(Fields& fields, HistoryRequest& request);

struct HistoryPage {
  std::string type;
  std::string id;
  std::vector<std::string> records;
  std::optional<std::uint64_t> next;
};

// The JSON Schema of a log record. `shoal journal dump` prints the same records.
std::string_view history_record_schema();

void describe(Fields& fields, HistoryPage& page);

struct ParkedEntity {
  std::string id;
  std::int64_t since_ms = 0;
  std::uint64_t failures = 0;
  std::string reason;
};

void describe(Fields& fields, ParkedEntity& entity);

struct ParkedList {
  std::string type;
  std::vector<ParkedEntity> parked;
  bool is_truncated = false;
  Unanswered unanswered{};
};

void describe(Fields& fields, ParkedList& list);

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
                    "No receipt was requested. A durable entity has committed the message's turn. For any "
                    "other, the message is queued, or processed if it has an Idempotency-Key.",
                    ResponseSpec::Body::none}}},
    .errors = message_errors,
    .accepts_idempotency_key = true,
}};

inline constexpr Endpoint<ListQuery, EntityList> list_entities{{
    .method = Method::get,
    .path = "/v1/entities/{type}",
    .id = "listEntities",
    .summary = "Get some ids of active and stored entities in one request",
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

inline constexpr Endpoint<RowsRequest, RowsPage> list_rows{{
    .method = Method::get,
    .path = "/v1/entities/{type}/{id}/rows",
    .id = "listRows",
    .summary = "List the rows of a durable entity, without activating it",
    .access = Access::read,
    .right = Right::read,
    .served_by = ServedBy::home,
    .errors = {422, 500, 504},
}};

inline constexpr Endpoint<EntityPath, Nothing> erase_entity{{
    .method = Method::del,
    .path = "/v1/entities/{type}/{id}",
    .id = "eraseEntity",
    .summary = "Erase a durable entity with all its data, whether it is active, stored or parked",
    .access = Access::change,
    .right = Right::operate,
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
    .summary = "List the entities that are parked, or whose states cannot be read",
    .access = Access::read,
    .right = Right::read,
    .served_by = ServedBy::all_members,
    .merged_list = "parked",
    .errors = {500, 504},
}};

inline constexpr Endpoint<EntityPath, Nothing> park_entity{{
    .method = Method::post,
    .path = "/v1/entities/{type}/{id}/park",
    .id = "parkEntity",
    .summary = "Keep an entity's state and reject its input, until it is unparked",
    .access = Access::change,
    .right = Right::operate,
    .served_by = ServedBy::home,
    .responses = {{{204, "The entity is parked.", ResponseSpec::Body::none}}},
    .errors = {422, 500},
}};

inline constexpr Endpoint<EntityPath, Nothing> unpark_entity{{
    .method = Method::post,
    .path = "/v1/entities/{type}/{id}/unpark",
    .id = "unparkEntity",
    .summary = "Let a parked entity accept messages again",
    .access = Access::change,
    .right = Right::operate,
    .served_by = ServedBy::home,
    .responses = {{{204, "The entity is no longer parked.", ResponseSpec::Body::none}}},
    .errors = {500},
}};

}  // namespace endpoints
}  // namespace shoal::management
