#pragma once
// This file declares the HTTP endpoint that shows an entity's turns as they run.

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "host/api/edits.hpp"
#include "host/api/parameters.hpp"

namespace shoal::management {

struct TurnsRequest : EntityPath {
  std::string cursor{};
};

void describe(Fields& fields, TurnsRequest& request);

struct TurnRecord {
  std::string topic;
  std::int32_t partition = 0;
  std::int64_t offset = 0;
};

void describe(Fields& fields, TurnRecord& record);

struct TurnEffect {
  std::string kind;
  std::string name{};
  std::string to{};
  std::string key{};
  std::optional<std::int64_t> delay_ms{};
  std::string body{};
  std::optional<std::int64_t> event_time_ms{};
};

void describe(Fields& fields, TurnEffect& effect);

struct EntityTurn {
  std::uint64_t dropped_before = 0;
  std::int64_t time_ms = 0;
  std::string kind{};
  std::string name{};
  std::string body{};
  std::string sender{};
  std::optional<TurnRecord> record{};
  std::int64_t duration_ns = 0;
  std::string outcome{};
  std::string error{};
  std::vector<JsonChange> changes{};
  std::vector<TurnEffect> effects{};
  std::vector<std::string> notes{};
};

void describe(Fields& fields, EntityTurn& turn);

struct TurnsPage {
  std::string host{};
  std::string cursor{};
  bool was_interrupted = false;
  std::vector<EntityTurn> turns{};
  std::uint64_t dropped_after = 0;
};

void describe(Fields& fields, TurnsPage& page);

namespace endpoints {

inline constexpr Endpoint<TurnsRequest, TurnsPage> watch_entity{{
    .method = Method::get,
    .path = "/v1/entities/{type}/{id}/turns",
    .id = "watchEntity",
    .summary = "Watch an entity for the next 10 s, and return its turns since the cursor",
    .access = Access::read,
    .right = Right::read,
    .served_by = ServedBy::home,
    .errors = {500},
}};

}  // namespace endpoints
}  // namespace shoal::management
