#pragma once
// Client makes typed calls to the HTTP endpoints of a running host, and prints the replies. [main]

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <memory>
#include <string>
#include <type_traits>
#include <utility>

#include "host/api/endpoint.hpp"
#include "host/command/output/watch.hpp"
#include "shoal/base/result.hpp"

namespace shoal::management {
struct ClientOptions;
struct HttpConnection;
struct HttpReply;
struct StoredToken;
namespace endpoints {}
}  // namespace shoal::management

namespace shoal::command {

namespace endpoints = management::endpoints;

inline constexpr std::chrono::seconds client_timeout_default{5};
inline constexpr std::uint16_t management_port_default = 8558;

// The error's message names the host. The code is `unreachable` if the host did not reply in time, and
// otherwise `failed`.
struct CallError : Error {
  unsigned http_status = 0;  // 0 if the host sent no error response
};

template <class T>
using CallResult =
    BOOST_OUTCOME_V2_NAMESPACE::basic_result<T, CallError, BOOST_OUTCOME_V2_NAMESPACE::policy::all_narrow>;

template <class Out>
struct Reply {
  Out value{};
  std::string json{};  // the body on one line, which may have fields that this version does not know
};

struct Client {
  template <class In, class Out>
  CallResult<Reply<Out>> call(const management::Endpoint<In, Out>& endpoint,
                              const std::type_identity_t<In>& request) const {
    Reply<Out> reply;
    SHOAL_TRY(json,
              exchange(endpoint.operation, management::value_of(request), management::value_of(reply.value)));
    reply.json = std::move(json);
    return reply;
  }

  // Calls the endpoint and prints the reply, either once or at each interval of `watch`. `to_text` takes the
  // reply, and returns a string or a Frame. Returns the exit code.
  template <class In, class Out, class ToText>
  int print(const management::Endpoint<In, Out>& endpoint, const std::type_identity_t<In>& request,
            const ToText& to_text, const Watch& watch = {}) const {
    return show(watch, format, [&]() -> Result<Frame> {
      SHOAL_TRY(reply, call(endpoint, request));
      return in_format(Frame{to_text(reply.value)}, reply.json);
    });
  }

  // Makes the next call connect again. A copy of a Client needs that before another thread uses it.
  void drop_connection() { connection_.reset(); }

  // With --format json, replaces the frame's text with the JSON document.
  Frame in_format(Frame text, const std::string& json) const;

  std::string host = "127.0.0.1";
  std::uint16_t port = management_port_default;
  bool uses_tls = false;
  std::filesystem::path ca_file{};  // if empty, the system's certificate authorities are trusted
  std::string token{};              // empty if requests have no token
  std::string host_user = "shoal";  // see ClientOptions; the default is the user of the systemd unit
  std::chrono::milliseconds timeout = client_timeout_default;
  Format format = Format::text;
  std::string idempotency_key{};  // empty if the request has no key
  // Advice for the case that a modifying request gets no reply after the connection was established, so that
  // its outcome is unknown. If the advice is set, it is appended to the error's message, and the error code
  // is `failed`.
  std::string in_doubt_advice{};
  // Whether the calls share a connection, so that they reach the same host behind a load balancer.
  bool keeps_connection = false;

 private:
  // Sends the request and returns the response body. Also parses the body into `reply` if `reply` is a struct
  // with a `describe` function (see fields.hpp).
  CallResult<std::string> exchange(const management::Operation& operation, management::Value request,
                                   management::Value reply) const;
  Result<management::HttpReply> send(const management::ClientOptions& options,
                                     const management::EncodedRequest& request) const;
  void warn_of_clear_text() const;

  mutable bool has_warned_of_clear_text_ = false;
  mutable std::shared_ptr<management::HttpConnection> connection_{};
  mutable std::shared_ptr<const management::StoredToken>
      local_token_{};  // set once the host has asked for it
};

}  // namespace shoal::command
