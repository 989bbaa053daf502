#pragma once
// http_call is a synchronous HTTP client for a host's management port or ingress. It has no state of its own,
// and may be used from any thread. A response may have up to 16 KiB of headers.

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "shoal/base/result.hpp"

namespace shoal::management {

struct HttpConnection;

using HttpHeaders = std::vector<std::pair<std::string, std::string>>;

struct ClientOptions {
  std::string host = "127.0.0.1";  // a name, an IPv4 address or an IPv6 address, with or without brackets
  std::uint16_t port = 8558;
  std::chrono::milliseconds timeout{10'000};  // the time limit for the whole call
  std::string idempotency_key = {};           // empty if the request has no key
  std::function<void()> on_connected = {};    // once this is called, the host may have received the request
  // With TLS 1.2 or newer. The host's certificate must be valid for `host`, and signed by a certificate in
  // the PEM file `ca_file` or, if that is empty, by one that the system trusts.
  bool uses_tls = false;
  std::filesystem::path ca_file = {};
  std::string token = {};  // a bearer token; empty if the request has none
  // Without TLS, a token is sent to a loopback address only if the server belongs to this process's user, to
  // root, or to this user, which is a name or an id.
  std::string host_user = {};
  // Called before the token is sent without TLS to a server whose user cannot be determined, such as one on
  // another machine.
  std::function<void()> on_exposed_token = {};
  std::string_view body_type = "application/json";
  // If set, the connection stays open in this slot for the next call to the same address, so that a load
  // balancer passes both calls to the same host. A connection that the server has closed is replaced.
  std::shared_ptr<HttpConnection>* kept_connection = nullptr;
  HttpHeaders headers = {};  // further headers, which the caller has validated
  std::uint64_t reply_bytes_max = 64 * 1024 * 1024;
};

struct HttpReply {
  unsigned status = 0;
  std::string body;
  std::uint32_t retry_after_seconds = 0;  // 0 unless the header Retry-After has a number
  std::string local_token_file{};         // empty unless a refusal names the file of a LocalToken
};

// Sends `body` for POST and PUT. An HTTP error status is returned as a normal reply.
// Fails with `unreachable` if the connection failed or broke, and with `deadline` if the call timed out. Both
// error messages include host:port. Fails with `failed` if the certificate or the server's user is
// rejected; nothing was sent then.
Result<HttpReply> http_call(const ClientOptions& options, std::string_view method, std::string_view target,
                            std::string_view body = {});

// Returns the message of a failed call without the advice for users of the `shoal` command.
std::string without_advice(const Error& failure);

}  // namespace shoal::management
