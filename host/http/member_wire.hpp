#pragma once
// These functions encode and decode the calls between cluster members on the transport channel `management`.
// host/http/WIRE.md specifies the format.

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <variant>

#include "cluster/wire_fields.hpp"
#include "host/api/shards_api.hpp"

namespace shoal::management {

// The limit for a method, a target, a request's body and a piece of a reply.
inline constexpr std::size_t member_field_bytes_max = cluster::wire_payload_bytes_max;

// `call` is a number that the caller assigns to match the reply to the request.
struct WireRequest {
  std::uint64_t call = 0;
  MemberRequest request;
  friend bool operator==(const WireRequest&, const WireRequest&) = default;
};

// One piece of a reply. The pieces of a reply arrive in order.
struct WireAnswer {
  std::uint64_t call = 0;
  std::uint16_t status = 200;
  bool is_last = true;
  std::string piece;
  friend bool operator==(const WireAnswer&, const WireAnswer&) = default;
};

using MemberMessage = std::variant<WireRequest, WireAnswer>;

// Requires: no field is longer than `member_field_bytes_max`.
std::string encode(const MemberMessage& message);
// Returns invalid_argument with the name of the malformed field. Fields appended by a later version are
// ignored.
Result<MemberMessage> decode_member_message(std::string_view bytes);

}  // namespace shoal::management
