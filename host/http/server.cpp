#include "host/http/server.hpp"

#include <algorithm>
#include <map>
#include <mutex>
#include <stdexcept>
#include <utility>
#include <vector>

#include "host/http/event_loop.hpp"
#include "host/http/listener.hpp"

namespace shoal::management {

struct Server::Impl {
  Impl(ServerOptions options, const RouteTable& table, const RouteOptions& routes)
      : port(routes.port), state{std::move(options), Router(table, routes)} {}
  ~Impl() { stop(); }

  void begin_stop() {
    state.is_draining = true;
    for (const auto& loop : loops) loop->begin_stop();
  }

  void stop() {
    const std::lock_guard lock(stop_mutex);
    begin_stop();
    for (const auto& loop : loops) loop->join();
  }

  const std::uint16_t port;
  ServerState state;
  std::vector<std::unique_ptr<EventLoop>> loops;
  std::mutex stop_mutex;
};

Server::Server(std::unique_ptr<Impl> impl) : impl_(std::move(impl)) {}
Server::Server(Server&&) noexcept = default;
Server& Server::operator=(Server&&) noexcept = default;
Server::~Server() = default;

Result<Server> Server::start(ServerOptions options, const RouteTable& routes) {
  // Without tokens, the ingress must keep out other machines and web pages as the management port does.
  const bool is_public = options.is_ingress && options.tokens;
  if (!is_public && !is_loopback_address(options.address)) {
    return error(ErrorCode::invalid_argument, "\"{}\" is not a loopback address: use 127.0.0.1 or ::1",
                 options.address);
  }
  SHOAL_TRY(listener, listen_on({options.address, options.port,
                                 options.is_ingress ? PortRole::ingress : PortRole::management}));
  const std::size_t threads = options.threads;
  RouteOptions of_port{listener.port, options.answer_timeout, options.tokens,
                       is_public,     options.audit,          options.optional_tokens};
  of_port.allowed_origins = options.allowed_origins;
  if (!options.tokens && !options.local_token_file.empty()) {
    of_port.local_token = std::make_shared<const LocalToken>(options.local_token_file,
                                                             host_and_port(options.address, listener.port));
    // A host must start on a full disk. Each refusal tries again, and reports a failure.
    static_cast<void>(of_port.local_token->store());
  }
  auto impl = std::make_unique<Impl>(std::move(options), routes, of_port);
  auto& loops = impl->loops;
  try {
    while (loops.size() < threads)
      loops.push_back(std::make_unique<EventLoop>(impl->state, listener.socket.number()));
  } catch (const std::runtime_error& failure) {
    return error(ErrorCode::failed, "the HTTP server cannot start: {}", failure.what());
  }
  for (std::size_t index = 0; index < threads; ++index) loops[index]->start(*loops[(index + 1) % threads]);
  loops.front()->give_turn();
  return Server(std::move(impl));
}

std::uint16_t Server::port() const { return impl_->port; }

IngressStatus Server::status() const {
  const ServerState& state = impl_->state;
  IngressStatus status;
  status.address = host_and_port(state.options.address, impl_->port);
  status.connections = state.connections;
  status.connections_max = state.options.connections_max;
  status.followers = state.subscriptions;
  status.evictions_total = state.evictions;
  status.handshake_failures_total = state.handshake_failures;
  if (state.options.certificate)
    status.certificate_expiry_seconds = state.options.certificate->expiry().time_since_epoch().count();
  std::map<CallCounter::Labels, std::uint64_t> totals;
  for (const auto& loop : impl_->loops) loop->calls().add_to(totals);
  for (const auto& [labels, total] : totals) {
    const auto& [code, type, token] = labels;
    status.calls.push_back({type, token, code, total});
  }
  return status;
}

void Server::drain() { impl_->state.is_draining = true; }

void Server::begin_stop() { impl_->begin_stop(); }

bool Server::has_stopped() const { return std::ranges::all_of(impl_->loops, &EventLoop::has_stopped); }

void Server::stop() {
  if (impl_) impl_->stop();
}

}  // namespace shoal::management
