#include "host/management/server.hpp"

#include <pthread.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cerrno>
#include <exception>
#include <mutex>
#include <optional>
#include <string>
#include <thread>
#include <unordered_map>
#include <utility>

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/posix/stream_descriptor.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/beast/core/flat_buffer.hpp>
#include <boost/beast/core/tcp_stream.hpp>
#include <boost/beast/http.hpp>

#include "host/management/api/body_codec.hpp"
#include "host/management/event_stream.hpp"
#include "host/management/http/answer_queue.hpp"
#include "host/management/http/idempotency_key.hpp"
#include "host/management/http/management_port.hpp"
#include "host/management/http/peer.hpp"
#include "host/management/http/problem.hpp"
#include "host/management/routes/routes.hpp"

namespace shoal::management {
namespace {

namespace asio = boost::asio;
namespace beast = boost::beast;
namespace http = boost::beast::http;
using asio::ip::tcp;
using boost::system::error_code;

constexpr std::size_t header_bytes_max = 8 * 1024;
constexpr std::size_t buffer_bytes_max = 64 * 1024;
constexpr std::size_t drained_bytes_max =
    8 * 1024 * 1024;                      // how much input is discarded after a request is rejected early
constexpr std::size_t calls_max = 1'024;  // pending calls to the host
constexpr std::size_t streams_max = 64;   // concurrent streaming responses
constexpr std::chrono::milliseconds drain_timeout{2'000};
constexpr std::chrono::milliseconds accept_retry_interval{100};
constexpr std::chrono::milliseconds repeat_interval{50};
constexpr const char* retry_after_seconds = "1";

using Parser = http::request_parser<http::string_body>;

// Boost's string view is not std::string_view in every Boost version.
template <class View>
std::string text_of(View view) {
  return {view.data(), view.size()};
}

std::optional<std::string> single_header(const Parser::value_type& message, http::field field) {
  if (message.count(field) != 1) return std::nullopt;
  return text_of(message[field]);
}

// The body is left empty.
Request request_of(const Parser::value_type& message) {
  Request request;
  request.method = text_of(message.method_string());
  request.target = text_of(message.target());
  request.host = single_header(message, http::field::host);
  request.content_type = single_header(message, http::field::content_type);
  if (message.count(http::field::origin) > 0) request.origin = text_of(message[http::field::origin]);
  if (message.count("traceparent") == 1) request.traceparent = text_of(message["traceparent"]);
  for (auto [field, end] = message.equal_range(idempotency_key_header); field != end; ++field)
    request.idempotency_keys.push_back(text_of(field->value()));
  request.authorization = single_header(message, http::field::authorization).value_or("");
  return request;
}

// Returns the error response for a malformed request, or nullopt if no response can be sent any more.
std::optional<Response> refusal_of(error_code failure, const std::string& target) {
  if (failure == http::error::header_limit || failure == http::error::buffer_overflow) {
    return problem(431, "header_too_large",
                   fmt::format("the request header is larger than {} bytes", header_bytes_max), target);
  }
  if (failure == http::error::body_limit) {
    return problem(413, "body_too_large",
                   fmt::format("the request body is larger than {} bytes", body_bytes_max), target);
  }
  if (failure == http::error::end_of_stream || failure == http::error::partial_message) return std::nullopt;
  if (failure.category() == http::make_error_code(http::error::bad_method).category()) {
    return problem(400, "malformed_request",
                   fmt::format("the request is not valid HTTP/1.1: {}", failure.message()), target);
  }
  return std::nullopt;
}

}  // namespace

// All functions run on the [management] thread unless they are marked otherwise.
class Server::Impl {
 public:
  Impl(ServerOptions options, HostApi& host) : options_(std::move(options)), host_(host) {}
  ~Impl() { stop(); }

  Result<void> listen();
  std::uint16_t port() const { return port_; }  // [any-thread]
  void stop();                                  // [any-thread]

 private:
  class Connection;

  void run();
  void wait_for_client();
  void accept();
  void wait_for_answers();
  void close_one_idle();
  void ended(std::uint64_t connection);
  void begin_stop();
  void finish_stop();

  const ServerOptions options_;
  HostApi& host_;
  std::uint16_t port_ = 0;
  std::optional<Routes> routes_;
  std::shared_ptr<AnswerQueue> answers_ = std::make_shared<AnswerQueue>(calls_max);
  asio::io_context context_{1};
  tcp::acceptor acceptor_{context_};
  asio::posix::stream_descriptor answers_ready_{context_};
  asio::steady_timer timer_{context_};  // for accept retries, and later for the shutdown grace period
  std::unordered_map<std::uint64_t, std::shared_ptr<Connection>> connections_;
  std::uint64_t connection_next_ = 1;
  std::uint64_t idle_next_ = 1;
  std::size_t streams_ = 0;
  bool is_full_ = false;  // a client is waiting in the accept queue
  bool is_stopping_ = false;
  std::mutex stop_mutex_;  // serializes calls of `stop`
  std::thread thread_;
};

// A client connection. Its pending operations and the server's table keep it alive; `server_` outlives both.
class Server::Impl::Connection : public std::enable_shared_from_this<Connection> {
 public:
  Connection(Impl& server, tcp::socket socket, std::uint64_t id)
      : server_(server),
        stream_(std::move(socket)),
        deadline_(stream_.get_executor()),
        id_(id),
        peer_(describe_peer(stream_.socket().native_handle(), !server.options_.is_ingress)) {}

  void start() { wait_for_request(server_.options_.request_timeout); }
  // True if the connection can be closed now without losing a request or a response.
  bool is_idle() const { return state_ == State::idle || state_ == State::draining; }
  std::uint64_t idle_since() const { return idle_since_; }
  void take_answer(const Answer& answer);
  void stop();
  void close();

 private:
  enum class State { idle, reading, waiting, writing, streaming, draining, closed };

  void wait_for_request(std::chrono::milliseconds timeout);
  void read_header();
  void read_body();
  void refuse(error_code failure);
  void handle();
  void attempt();
  void respond_or_repeat(Response response);
  void watch_client(std::uint64_t number);
  void await_answer(std::chrono::milliseconds timeout);
  void respond(Response response);
  void begin_stream(const Response& response);
  void written(error_code failure);
  void drain(std::size_t drained_bytes);

  Impl& server_;
  beast::tcp_stream stream_;
  asio::steady_timer deadline_;  // the timeout for the host's answer
  const std::uint64_t id_;
  const std::string peer_;
  State state_ = State::idle;
  std::uint64_t idle_since_ = 0;  // a sequence number, not a time
  std::uint64_t request_number_ = 0;
  beast::flat_buffer buffer_{buffer_bytes_max};
  std::optional<Parser> parser_;
  std::string target_;
  Request request_;
  std::chrono::steady_clock::time_point came_at_;
  std::chrono::milliseconds retry_period_{0};
  bool is_head_ = false;
  bool keep_alive_ = false;
  http::response<http::string_body> response_;
  http::response<http::empty_body> interim_;
  std::optional<http::response_serializer<http::string_body>> serializer_;
  std::optional<EventStream> events_;
};

void Server::Impl::Connection::wait_for_request(std::chrono::milliseconds timeout) {
  state_ = State::idle;
  idle_since_ = server_.idle_next_++;
  parser_.emplace();
  parser_->header_limit(header_bytes_max);
  parser_->body_limit(body_bytes_max);
  if (buffer_.size() > 0) return read_header();
  stream_.expires_after(timeout);
  stream_.async_read_some(buffer_.prepare(4096),
                          [self = shared_from_this()](error_code failure, std::size_t size) {
                            if (failure) return self->close();
                            self->buffer_.commit(size);
                            self->read_header();
                          });
}

void Server::Impl::Connection::read_header() {
  state_ = State::reading;
  target_.clear();
  stream_.expires_after(server_.options_.request_timeout);
  http::async_read_header(
      stream_, buffer_, *parser_, [self = shared_from_this()](error_code failure, std::size_t) {
        if (failure) return self->refuse(failure);
        const auto& message = self->parser_->get();
        self->target_ = text_of(message.target());
        self->request_ = request_of(message);
        self->request_.peer = self->peer_;
        if (std::optional<Response> refusal = self->server_.routes_->admit(self->request_)) {
          self->keep_alive_ = message.keep_alive() && self->parser_->is_done();
          self->is_head_ = message.method() == http::verb::head;
          return self->respond(std::move(*refusal));
        }
        if (!beast::iequals(message[http::field::expect], "100-continue")) return self->read_body();
        self->interim_ = {http::status::continue_, message.version()};
        http::async_write(self->stream_, self->interim_, [self](error_code write_failure, std::size_t) {
          if (write_failure) return self->close();
          self->read_body();
        });
      });
}

void Server::Impl::Connection::read_body() {
  http::async_read(stream_, buffer_, *parser_, [self = shared_from_this()](error_code failure, std::size_t) {
    if (failure) return self->refuse(failure);
    self->handle();
  });
}

void Server::Impl::Connection::refuse(error_code failure) {
  std::optional<Response> refusal = refusal_of(failure, target_);
  if (!refusal) return close();
  keep_alive_ = false;
  is_head_ = false;
  respond(std::move(*refusal));
}

void Server::Impl::Connection::handle() {
  Parser::value_type message = parser_->release();
  keep_alive_ = message.keep_alive();
  is_head_ = message.method() == http::verb::head;
  request_.body = std::move(message.body());
  came_at_ = std::chrono::steady_clock::now();
  state_ = State::waiting;
  attempt();
}

void Server::Impl::Connection::attempt() {
  ++request_number_;
  Handling handling;
  try {
    handling = server_.routes_->handle(request_, server_.answers_->ticket({id_, request_number_}));
  } catch (const std::exception& failure) {
    handling.response = problem(error(ErrorCode::failed, failure.what()), target_);
  }
  retry_period_ = handling.retry_period;
  if (retry_period_.count() == 0) std::string().swap(request_.body);  // it may be large
  if (handling.response) return respond_or_repeat(std::move(*handling.response));
  await_answer(handling.timeout);
  watch_client(request_number_);
}

void Server::Impl::Connection::respond_or_repeat(Response response) {
  const bool may_retry = !server_.is_stopping_ && std::chrono::steady_clock::now() < came_at_ + retry_period_;
  if (response.status != 503 || !may_retry) return respond(std::move(response));
  ++request_number_;  // ignore late answers to this attempt
  error_code ignored;
  stream_.socket().cancel(ignored);
  deadline_.expires_after(repeat_interval);
  deadline_.async_wait([self = shared_from_this()](error_code failure) {
    if (!failure && self->state_ == State::waiting) self->attempt();
  });
}

void Server::Impl::Connection::await_answer(std::chrono::milliseconds timeout) {
  deadline_.expires_after(timeout);
  deadline_.async_wait([self = shared_from_this(), number = request_number_](error_code failure) {
    if (failure || self->state_ != State::waiting || self->request_number_ != number) return;
    self->respond(deadline_response(self->target_));
  });
}

// Detects a client that has disconnected, which would otherwise occupy a connection until its deadline, up to
// a day later. The client may have closed only its sending side, so it still gets the normal request timeout.
void Server::Impl::Connection::watch_client(std::uint64_t number) {
  if (buffer_.size() > 0) return;
  stream_.socket().async_wait(
      tcp::socket::wait_read, [self = shared_from_this(), number](error_code failure) {
        if (failure || self->state_ != State::waiting || self->request_number_ != number) return;
        char byte = 0;
        const auto size = ::recv(self->stream_.socket().native_handle(), &byte, 1, MSG_PEEK | MSG_DONTWAIT);
        if (size < 0 && errno == EAGAIN) return self->watch_client(number);
        if (size < 0) return self->close();
        const auto retry_period = std::chrono::steady_clock::now() + self->server_.options_.request_timeout;
        if (size == 0 && self->deadline_.expiry() > retry_period)
          self->await_answer(self->server_.options_.request_timeout);
      });
}

void Server::Impl::Connection::take_answer(const Answer& answer) {
  if (state_ != State::waiting || request_number_ != answer.request.number) return;
  try {
    respond_or_repeat(
        answer.make
            ? answer.make()
            : problem(error(ErrorCode::failed, "the host dropped the request without an answer"), target_));
  } catch (const std::exception& failure) {
    respond(problem(error(ErrorCode::failed, failure.what()), target_));
  }
}

void Server::Impl::Connection::begin_stream(const Response& response) {
  if (server_.streams_ == streams_max)
    return respond(problem(error(ErrorCode::overloaded, "too many event streams are open"), target_));
  ++server_.streams_;
  state_ = State::streaming;
  events_.emplace(stream_, EventStream::Options{response.next, server_.options_.request_timeout},
                  [this] { close(); });
  events_->start(response.content_type, shared_from_this());
}

void Server::Impl::Connection::respond(Response response) {
  deadline_.cancel();
  error_code ignored;
  stream_.socket().cancel(ignored);
  server_.routes_->audit(std::exchange(request_, {}), response.status);
  if (response.next && !is_head_) return begin_stream(response);
  state_ = State::writing;
  keep_alive_ = keep_alive_ && !server_.is_stopping_;
  response_ = {};
  response_.version(11);
  response_.result(response.status);
  response_.keep_alive(keep_alive_);
  response_.set(http::field::cache_control, "no-store");
  response_.set("X-Content-Type-Options", "nosniff");
  if (!response.content_type.empty()) response_.set(http::field::content_type, response.content_type);
  if (!response.allow.empty()) response_.set(http::field::allow, response.allow);
  if (response.status == 401) response_.set(http::field::www_authenticate, "Bearer");
  if (response.status == 503) response_.set(http::field::retry_after, retry_after_seconds);
  // RFC 9110: a 204 response has neither a body nor a Content-Length header.
  if (response.status != 204) response_.content_length(response.body.size());
  response_.body() = std::move(response.body);
  serializer_.emplace(response_);
  stream_.expires_after(server_.options_.request_timeout);
  const auto done = [self = shared_from_this()](error_code failure, std::size_t) { self->written(failure); };
  if (is_head_) return http::async_write_header(stream_, *serializer_, done);
  http::async_write(stream_, *serializer_, done);
}

void Server::Impl::Connection::written(error_code failure) {
  // If another client is waiting for a connection, this one is closed instead of kept alive.
  if (failure || server_.is_full_) return close();
  if (keep_alive_ && !server_.is_stopping_) return wait_for_request(server_.options_.idle_timeout);
  error_code ignored;
  stream_.socket().shutdown(tcp::socket::shutdown_send, ignored);
  state_ = State::draining;
  idle_since_ = server_.idle_next_++;
  stream_.expires_after(drain_timeout);
  drain(0);
}

// Closing a socket with unread input would reset the connection, and the client could lose the response.
void Server::Impl::Connection::drain(std::size_t drained_bytes) {
  buffer_.clear();
  stream_.async_read_some(buffer_.prepare(buffer_bytes_max),
                          [self = shared_from_this(), drained_bytes](error_code failure, std::size_t size) {
                            if (failure || drained_bytes + size > drained_bytes_max) return self->close();
                            self->drain(drained_bytes + size);
                          });
}

// A request that is being read or answered continues until `finish_stop` closes the connection.
void Server::Impl::Connection::stop() {
  if (state_ == State::idle || state_ == State::streaming) close();
}

void Server::Impl::Connection::close() {
  if (state_ == State::closed) return;
  if (events_) {
    events_->close();
    --server_.streams_;
  }
  state_ = State::closed;
  deadline_.cancel();
  stream_.close();
  server_.ended(id_);
}

Result<void> Server::Impl::listen() {
  SHOAL_TRY(bound, bind_port(options_.address, options_.port));
  error_code failure;
  acceptor_.assign(bound.is_v6 ? tcp::v6() : tcp::v4(), bound.socket, failure);
  if (!failure) acceptor_.listen(asio::socket_base::max_listen_connections, failure);
  if (!failure) acceptor_.non_blocking(true, failure);
  if (failure) return error(ErrorCode::failed, "the management server cannot listen: {}", failure.message());
  port_ = acceptor_.local_endpoint().port();
  routes_.emplace(host_, RouteOptions{port_, options_.answer_timeout, options_.tokens, options_.is_ingress,
                                      options_.audit});
  answers_ready_.assign(::dup(answers_->event_fd()), failure);
  if (failure)
    return error(ErrorCode::failed, "the management server cannot watch its eventfd: {}", failure.message());
  wait_for_client();
  wait_for_answers();
  thread_ = std::thread([this] { run(); });
  return success();
}

void Server::Impl::run() {
  ::pthread_setname_np(::pthread_self(), "management");
  context_.run();
}

void Server::Impl::wait_for_client() {
  acceptor_.async_wait(tcp::acceptor::wait_read, [this](error_code failure) {
    if (!failure && !is_stopping_) accept();
  });
}

void Server::Impl::accept() {
  if (connections_.size() >= options_.connections_max) {
    is_full_ = true;
    return close_one_idle();
  }
  error_code failure;
  tcp::socket socket = acceptor_.accept(failure);
  if (!failure) {
    const std::uint64_t id = connection_next_++;
    const auto connection = std::make_shared<Connection>(*this, std::move(socket), id);
    connections_.emplace(id, connection);
    connection->start();
  } else if (failure != asio::error::would_block && failure != asio::error::connection_aborted) {
    // The process is out of file descriptors. Waiting for readiness would busy-loop, so a timer is used.
    timer_.expires_after(accept_retry_interval);
    return timer_.async_wait([this](error_code cancelled) {
      if (!cancelled && !is_stopping_) wait_for_client();
    });
  }
  wait_for_client();
}

// Closes the keep-alive connection that has been idle longest, to make room for a waiting client.
void Server::Impl::close_one_idle() {
  std::shared_ptr<Connection> oldest;
  for (const auto& [id, connection] : connections_) {
    if (!connection->is_idle()) continue;
    if (!oldest || connection->idle_since() < oldest->idle_since()) oldest = connection;
  }
  if (oldest) oldest->close();
}

void Server::Impl::ended(std::uint64_t connection) {
  connections_.erase(connection);
  if (is_stopping_) {
    if (connections_.empty()) context_.stop();
  } else if (is_full_) {
    is_full_ = false;
    wait_for_client();
  }
}

void Server::Impl::wait_for_answers() {
  answers_ready_.async_wait(asio::posix::stream_descriptor::wait_read, [this](error_code failure) {
    if (failure) return;
    answers_->clear_event();
    while (std::optional<Answer> answer = answers_->take()) {
      const auto found = connections_.find(answer->request.connection);
      if (found == connections_.end()) continue;
      const std::shared_ptr<Connection> connection = found->second;
      connection->take_answer(*answer);
    }
    wait_for_answers();
  });
}

void Server::Impl::begin_stop() {
  is_stopping_ = true;
  error_code ignored;
  acceptor_.close(ignored);
  const auto connections = connections_;
  for (const auto& [id, connection] : connections) connection->stop();
  if (connections_.empty()) return context_.stop();
  timer_.expires_after(options_.stop_grace);
  timer_.async_wait([this](error_code cancelled) {
    if (!cancelled) finish_stop();
  });
}

void Server::Impl::finish_stop() {
  const auto connections = std::exchange(connections_, {});
  for (const auto& [id, connection] : connections) connection->close();
  context_.stop();
}

void Server::Impl::stop() {
  const std::lock_guard lock(stop_mutex_);
  if (!thread_.joinable()) return;
  asio::post(context_, [this] { begin_stop(); });
  thread_.join();
}

Server::Server(std::unique_ptr<Impl> impl) : impl_(std::move(impl)) {}
Server::Server(Server&&) noexcept = default;
Server& Server::operator=(Server&&) noexcept = default;
Server::~Server() = default;

Result<Server> Server::start(ServerOptions options, HostApi& host) {
  auto impl = std::make_unique<Impl>(std::move(options), host);
  SHOAL_TRYV(impl->listen());
  return Server(std::move(impl));
}

std::uint16_t Server::port() const { return impl_->port(); }

void Server::stop() {
  if (impl_) impl_->stop();
}

}  // namespace shoal::management
