#pragma once
// An Endpoint is the single declaration of an HTTP operation. Request parsing, the JSON reply, forwarding
// between members, the OpenAPI document and the CLI's typed client are all derived from it.
//
// A field of the request that is named in the path is a path parameter. The other fields are query parameters
// for GET and DELETE, and form the JSON body for POST and PUT, unless the operation has a `body_field`.

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "host/api/fields.hpp"

namespace shoal::management {

enum class Method : std::uint8_t { get, post, put, del };
inline constexpr std::array<std::string_view, 4> method_names{"GET", "POST", "PUT", "DELETE"};

// Says whether an operation changes anything. If a change gets no reply but may have been applied, the status
// is 504. The status is never 503 in that case, because clients retry after 503.
enum class Access : std::uint8_t { read, change };

// The right that a token needs for an operation. `read` and `call` apply to the type in the path parameter
// `{type}`, and `call` also to the message in `{message}`. `admin` is zero, so that an operation is never
// open by omission.
enum class Right : std::uint8_t { admin, operate, monitor, read, call, none };
inline constexpr std::array<std::string_view, 6> right_names{"admin", "operate", "monitor",
                                                             "read",  "call",    "none"};

// Says which host runs an endpoint's handler. `here` is the host that receives the request. Cluster members
// may call each other's endpoints, except those that are served `here`.
enum class ServedBy : std::uint8_t {
  here,
  any_member,   // the host that receives the request, as for `here`, but other members may call it too
  home,         // the host that runs the entity given by the fields "type" and "id"
  coordinator,  // the shard coordinator
  all_members   // every member; the replies are merged, and "unanswered" lists the members that did not reply
};

struct ResponseSpec {
  enum class Body : std::uint8_t { reply, none };

  std::uint16_t status = 0;  // 0 marks an unused entry
  std::string_view description{};
  Body body = Body::reply;
};

struct Operation {
  Method method;
  std::string_view path;  // `{name}` matches one segment, and a final `{name...}` matches all the rest
  std::string_view id;    // OpenAPI's operationId
  std::string_view summary;
  Access access;
  Right right;
  ServedBy served_by = ServedBy::here;
  // For `all_members`, this names the list in the members' replies that is merged by id, up to the request's
  // "limit". If the name is empty, the first reply is returned.
  std::string_view merged_list{};
  // The first response is used unless the reply has a member function `http_status()`.
  std::array<ResponseSpec, 3> responses{{{200, "The request succeeded."}}};
  // The handler's error statuses. The statuses of parsing and forwarding errors need not be listed.
  std::array<std::uint16_t, 8> errors{};
  std::string_view content_type = "application/json";
  unsigned timeout_factor = 1;  // multiplies the server's timeout for the handler
  bool accepts_form = false;    // also accept a body of type application/x-www-form-urlencoded
  bool accepts_idempotency_key = false;
  // Names a string field that holds the whole body, which is not parsed. The request's other fields are then
  // query parameters.
  std::string_view body_field{};
  std::string_view body_type = "application/json";  // any other media type requires a `body_field`
  // Names a field of the body that the audit log omits, because it is bulky or may contain a secret.
  std::string_view unaudited_field{};
};

// `In` and `Out` are structs with a `describe` function (see fields.hpp). For a body without such a
// description, `Out` is std::string.
template <class In, class Out>
struct Endpoint {
  Operation operation;
};

// A request without parameters, or a reply without a body.
struct Nothing {};
inline void describe(Fields&, Nothing&) {}

// A member that did not contribute to a merged reply.
struct UnansweredMember {
  std::string name;
  std::string address;
  std::string reason;
};
using Unanswered = std::optional<std::vector<UnansweredMember>>;  // absent on a standalone host

void describe(Fields& fields, UnansweredMember& member);

void add_unanswered(Fields& fields, Unanswered& unanswered);

// The fields of a request, grouped by where they appear in the HTTP request.
struct RequestFields {
  std::vector<Field> path;
  std::vector<Field> query;
  std::vector<Field> body;
};
RequestFields locate_fields(const Operation& operation, Value request);
bool has_body(const Operation& operation);

// Requires: `path` starts with a slash.
std::vector<std::string_view> split_path(std::string_view path);
// Returns "type" for `{type}` and `{type...}`, and an empty string for a literal segment.
std::string_view parameter_name(std::string_view segment);

struct EncodedRequest {
  std::string_view method;
  std::string target;
  std::string body;
};
EncodedRequest encode_request(const Operation& operation, Value request);

}  // namespace shoal::management
