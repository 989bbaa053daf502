#pragma once
// Server is an HTTP port of a host, with its own threads: either the management port, which listens on
// loopback only, or the ingress. [any-thread]

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "host/api/ingress_status.hpp"
#include "host/http/audit.hpp"
#include "host/http/server_certificate.hpp"
#include "host/http/token_file.hpp"
#include "shoal/base/result.hpp"

namespace shoal::management {

class RouteTable;

struct ServerOptions {
  std::string address = "127.0.0.1";  // IPv4 or IPv6; only an ingress with tokens may leave loopback
  std::uint16_t port = 8558;          // 0 selects any free port
  std::size_t threads = 1;
  std::size_t connections_max = 1'024;  // a further connection evicts one, or waits in the accept queue
  std::size_t strangers_max = 1'024;    // the same for connections that have not sent a valid request yet
  // For the large bodies of all requests and responses in transit. Beyond it, requests get 503.
  std::size_t buffered_bytes_max = 128 * 1024 * 1024;
  std::chrono::milliseconds request_timeout{10'000};  // the time to read a request or write a response
  // The time between two requests on a connection. Load balancers must close first, or their next request
  // races with the close; they commonly wait 60 to 600 s.
  std::chrono::milliseconds idle_timeout{620'000};
  std::chrono::milliseconds answer_timeout{30'000};        // applies to a request without its own timeout
  std::chrono::milliseconds stop_grace{1'000};             // the time for pending requests at shutdown
  std::shared_ptr<const TokenFile> tokens{};               // null if the port needs no tokens
  std::shared_ptr<const ServerCertificate> certificate{};  // null for plain HTTP
  bool is_ingress = false;
  AuditSink audit{};
  std::shared_ptr<const TokenFile> optional_tokens{};  // see RouteOptions
  std::vector<std::string> allowed_origins{};          // likewise
  // Without `tokens`, the port admits this process's user, root, the members of `group`, and the holder of
  // the LocalToken, which the server writes to `local_token_file` unless that is empty.
  std::optional<std::uint32_t> group{};
  std::filesystem::path local_token_file{};
  // Tells whether an entity type exists. If it is set, the server counts its responses. [any-thread]
  std::function<bool(std::string_view name)> is_type{};
};

// Followers cannot be evicted, so a quarter of a port's connections is kept for other requests.
constexpr std::size_t followers_max(std::size_t connections_max) { return connections_max * 3 / 4; }

// `start` binds the port, and the server runs until it is stopped or destroyed. The routes must outlive the
// server. A callback that arrives after the server has stopped is ignored.
class Server {
 public:
  // Returns invalid_argument if the address is not allowed, and already_exists if the port is in use.
  static Result<Server> start(ServerOptions options, const RouteTable& routes);

  Server(Server&&) noexcept;
  Server& operator=(Server&&) noexcept;
  ~Server();

  std::uint16_t port() const;  // the bound port
  IngressStatus status() const;

  // From now on each response closes its connection, so that clients move elsewhere. The server goes on
  // accepting connections.
  void drain();
  // Closes the listener, gives pending requests `stop_grace` to finish, and closes the remaining connections.
  // It returns at once; `has_stopped` tells when all that is done.
  void begin_stop();
  bool has_stopped() const;
  // Like `begin_stop`, but joins the threads. It is idempotent, and the server's threads must not call it.
  void stop();

 private:
  struct Impl;
  explicit Server(std::unique_ptr<Impl> impl);
  std::unique_ptr<Impl> impl_;
};

}  // namespace shoal::management
