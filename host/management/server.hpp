#pragma once
// Server is the management HTTP server. It listens on loopback only, and runs on one thread of its own, the
// management thread. [management]

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>

#include "host/management/api/host_api.hpp"
#include "host/management/http/audit.hpp"
#include "host/management/http/token_file.hpp"
#include "shoal/base/result.hpp"

namespace shoal::management {

struct ServerOptions {
  std::string address = "127.0.0.1";                  // must be an IPv4 or IPv6 loopback address
  std::uint16_t port = 8558;                          // 0 selects any free port
  std::size_t connections_max = 256;                  // further connections wait in the accept queue
  std::chrono::milliseconds request_timeout{10'000};  // the time to read a request or write a response
  std::chrono::milliseconds idle_timeout{60'000};     // the time between two requests on a connection
  std::chrono::milliseconds answer_timeout{30'000};   // applies to a request without its own timeout
  std::chrono::milliseconds stop_grace{1'000};        // the time for pending requests at shutdown
  std::shared_ptr<const TokenFile> tokens{};          // null if the port needs no tokens
  bool is_ingress = false;                            // accept any name in the Host header
  AuditSink audit{};
};

// `start` binds the port, and the server runs until it is stopped or destroyed. `stop` closes the listener,
// gives pending requests `stop_grace` to finish, closes the remaining connections and joins the thread.
// `stop` is idempotent, and may be called from any thread except the server's own. The host must outlive the
// server. A callback that arrives after the server has stopped is ignored.
class Server {
 public:
  // Returns invalid_argument if the address is not a loopback address, and already_exists if the port is in
  // use.
  static Result<Server> start(ServerOptions options, HostApi& host);

  Server(Server&&) noexcept;
  Server& operator=(Server&&) noexcept;
  ~Server();

  std::uint16_t port() const;  // the bound port [any-thread]
  void stop();

 private:
  class Impl;
  explicit Server(std::unique_ptr<Impl> impl);
  std::unique_ptr<Impl> impl_;
};

}  // namespace shoal::management
