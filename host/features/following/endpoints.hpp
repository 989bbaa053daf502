#pragma once
// This file declares the HTTP endpoints that follow an entity: a stream of events, and a long poll.

#include <cstdint>
#include <string>

#include "host/api/parameters.hpp"

namespace shoal::management {

struct NextStateRequest : EntityPath {
  std::string etag{};
  std::uint32_t timeout_ms = 30'000;
};

inline void describe(Fields& fields, NextStateRequest& request) {
  describe(fields, static_cast<EntityPath&>(request));
  fields.add("etag", request.etag, "The etag of the last reply. Without one, the current state is returned.")
      .range(0, 64)
      .optional();
  fields.add("timeout_ms", request.timeout_ms, "How long to wait for a change.")
      .range(100, 600'000)
      .optional();
}

struct FollowedEntity : EntityPath {
  std::string state{};
  std::string etag{};
};

inline void describe(Fields& fields, FollowedEntity& entity) {
  fields.name("FollowedEntity", "A committed state of an entity.");
  fields.add("type", entity.type, "The entity type.");
  fields.add("id", entity.id, "The id, percent-encoded.").percent_encoded();
  fields.add("state", entity.state, "The state, or null if the entity does not exist.").json();
  fields.add("etag", entity.etag, "Identifies the state. It is `none` if the entity does not exist.");
}

namespace endpoints {

inline constexpr Endpoint<EntityPath, std::string> stream_states{{
    .method = Method::get,
    .path = "/v1/entities/{type}/{id}/states",
    .id = "streamStates",
    .summary = "Stream an entity's current state, and then its newest state whenever it has changed",
    .access = Access::read,
    .right = Right::read,
    .responses = {{{200,
                    "Server-Sent Events. The data of an event `state` is a FollowedEntity. An event `error` "
                    "has a problem document, and ends the stream."}}},
    .errors = {404, 422, 503},
    .content_type = "text/event-stream",
}};

inline constexpr Endpoint<NextStateRequest, FollowedEntity> next_state{{
    .method = Method::get,
    .path = "/v1/entities/{type}/{id}/states/next",
    .id = "nextState",
    .summary = "Wait until an entity's state has another etag (long poll)",
    .access = Access::read,
    .right = Right::read,
    .responses = {{{200, "The newest state."},
                   {204, "The state has not changed so far: ask again.", ResponseSpec::Body::none}}},
    .errors = {404, 422, 503},
}};

}  // namespace endpoints
}  // namespace shoal::management
