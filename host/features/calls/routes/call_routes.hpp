#pragma once
// The HTTP handlers that send messages to entities, and that describe those messages.

#include <cstdint>
#include <string>

#include "host/api/types.hpp"
#include "host/http/route_table.hpp"
#include "shoal/abi/base.h"

namespace shoal::management {

// An incoming ask or tell. `body` is the caller's text, or empty if there was none. `transcode`
// (body_codec.hpp) validates it as JSON, and converts it to the message's codec.
struct EntityMessage {
  std::string type;
  std::string id;  // 1..1024 arbitrary bytes, already decoded
  std::string message;
  std::string body;
  shoal_codec codec = SHOAL_CODEC_JSON;
  std::uint32_t timeout_ms = 0;  // 1..86,400,000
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

// Fails with `not_found` for an unknown type or message, and with `invalid_argument` if the body does not
// match the message. `unavailable` and `overloaded` guarantee that the message was not processed. After
// `unreachable`, the message may have been processed.
//
// It also sends a tell that requests a receipt. The reply is then OK once the requested level of
// acknowledgement is reached, or UNSUPPORTED if the host cannot provide that level.
using AskEntity = Async<Reply, EntityMessage>;
// Sends a tell that requests no receipt. For a durable type, it completes like one with the receipt
// `persisted`. For any other, the reply is OK as soon as the message is queued.
using TellEntity = Async<Reply, EntityMessage>;

void add_call_routes(RouteTable& routes, const AskEntity& ask, const TellEntity& tell);
void add_type_routes(RouteTable& routes, const DescribeType& describe_type);

}  // namespace shoal::management
