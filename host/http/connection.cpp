#include "host/http/connection.hpp"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>

#include <algorithm>
#include <exception>
#include <string_view>
#include <utility>

#include <boost/asio/post.hpp>
#include <boost/beast/http/status.hpp>

#include "cluster/transport/socket_peer.hpp"
#include "host/http/problem.hpp"
#include "host/http/request_guard.hpp"

namespace shoal::management {
namespace {

using namespace std::chrono_literals;
using Outcome = ClientSocket::Outcome;
using Standing = EventLoop::Standing;
using StreamTick = std::chrono::duration<std::int64_t, std::ratio<1, 50>>;

// For the handshake and the first request together, so that a silent stranger is gone within 10 s.
constexpr std::chrono::milliseconds stranger_timeout = 9s;
constexpr std::chrono::milliseconds stranger_stop_timeout = 500ms;
constexpr std::chrono::milliseconds disconnect_check_interval = 1s;
constexpr std::chrono::milliseconds attempt_interval = 50ms;
constexpr std::chrono::milliseconds linger_timeout = 2s;
constexpr std::size_t discarded_bytes_max = 8 * 1024 * 1024;
constexpr std::size_t small_buffer_bytes = 4 * 1024;  // kept between requests, and not counted as buffered
constexpr std::size_t streams_max = 64;
constexpr std::chrono::milliseconds stream_poll_interval = 100ms;
constexpr std::chrono::milliseconds stream_silence_max = 10s;
// With more, a slow client would work through old states instead of skipping to the newest.
constexpr int subscription_unsent_bytes_max = 16 * 1024;

void clear_buffer(std::string& buffer) {
  buffer.clear();
  if (buffer.capacity() > small_buffer_bytes) buffer.shrink_to_fit();
}

// Returns "10.0.0.7:51234", or "127.0.0.1:51234 (uid 1000)".
std::string describe_peer(int socket, std::optional<std::uint32_t> user) {
  const std::optional<transport::SocketEnd> client = transport::remote_end(socket);
  if (!client) return "a closed connection";
  return user ? fmt::format("{} (uid {})", client->text(), *user) : client->text();
}

Response too_many_bodies(std::string_view target) {
  return problem(error(ErrorCode::overloaded, "too many large bodies are in transit: retry later"), target);
}

// Appends the status line and the header fields that do not depend on the connection.
void append_head(std::string& output, const Response& response) {
  const auto reason = obsolete_reason(static_cast<boost::beast::http::status>(response.status));
  output.append("HTTP/1.1 ").append(std::to_string(response.status)).append(" ");
  output.append(reason.data(), reason.size());
  output.append("\r\nCache-Control: no-store\r\nX-Content-Type-Options: nosniff\r\n");
  if (!response.content_type.empty())
    output.append("Content-Type: ").append(response.content_type).append("\r\n");
  if (!response.allow.empty()) output.append("Allow: ").append(response.allow).append("\r\n");
  output.append(response.headers);
  if (response.status == 401) output.append("WWW-Authenticate: Bearer\r\n");
  if (response.status == 429 || response.status == 503) output.append("Retry-After: 1\r\n");
  // A 204 response has no Content-Length (RFC 9110), and a stream ends with its connection.
  if (response.status != 204 && !response.next)
    output.append("Content-Length: ").append(std::to_string(response.body.size())).append("\r\n");
}

}  // namespace

Connection::Connection(EventLoop& loop, int socket, std::uint64_t id, EventLoop::Places::iterator place)
    : loop_(loop),
      server_(loop.server()),
      watched_(loop.executor(), socket),
      socket_(socket, server_.options.certificate.get()),
      id_(id),
      place_(place),
      user_(server_.options.is_ingress && server_.options.tokens ? std::nullopt
                                                                 : server_.users.user_of(socket)),
      is_outsider_(!server_.options.tokens && !server_.users.admits(user_)),
      peer_(describe_peer(socket, user_)),
      timer_(loop.executor()) {}

void Connection::start() {
  const int on = 1;
  ::setsockopt(watched_.native_handle(), IPPROTO_TCP, TCP_NODELAY, &on, sizeof(on));
  await_request();
}

void Connection::await_request() {
  state_ = State::idle;
  wait_for_client(is_stranger_ ? server_.options.request_timeout : server_.options.idle_timeout);
  if (!input_.empty()) return post(&Connection::parse);
  clear_buffer(input_);
  await_input();
}

// Always returns to the loop first, so that a fast client cannot starve the others.
void Connection::await_input() {
  if (socket_.has_buffered_input()) return post(&Connection::read);
  resume(Outcome::needs_readable, &Connection::read);
}

void Connection::read() {
  const std::span<char> buffer = loop_.read_buffer();
  const auto [outcome, bytes] = socket_.read(buffer);
  if (outcome != Outcome::done) return resume(outcome, &Connection::read);
  input_.append(buffer.data(), bytes);
  parse();
}

void Connection::parse() {
  // A stranger's first byte does not extend its time.
  if (std::exchange(state_, State::reading) == State::idle && !is_stranger_)
    wait_for_client(server_.options.request_timeout);
  if (!reader_.has_header()) {
    if (std::optional<Response> invalid = reader_.read(input_)) return refuse(std::move(*invalid));
    if (!reader_.has_header()) return await_input();
    if (std::optional<Response> refusal = admit()) {
      // The connection can be kept if the body has arrived with the header. That saves a TLS handshake.
      keeps_alive_ = !reader_.read(input_) && reader_.is_complete() && reader_.keeps_alive();
      return respond(std::move(*refusal));
    }
    if (reader_.expects_continue() && !reader_.is_complete()) {
      output_ = "HTTP/1.1 100 Continue\r\n\r\n";
      return write();
    }
  }
  if (std::optional<Response> invalid = reader_.read(input_)) return refuse(std::move(*invalid));
  if (!reader_.is_complete()) return await_input();
  if (!server_.routes.needs_token(reader_.request())) is_stranger_ = false;
  if (!is_stranger_) loop_.set_standing(place_, Standing::busy);
  keeps_alive_ = reader_.keeps_alive();
  state_ = State::waiting;
  came_at_ = Clock::now();
  attempt();
}

// Decides from the header whether the body is read.
std::optional<Response> Connection::admit() {
  Request& request = reader_.request();
  request.peer = peer_;
  request.is_outsider = is_outsider_;
  std::optional<Response> refusal = server_.routes.admit(request);
  if (request.caller && std::exchange(is_stranger_, false)) wait_for_client(server_.options.request_timeout);
  token_name_ = request.caller ? std::string_view(request.caller->name) : std::string_view();
  if (refusal) return refusal;
  const std::size_t body_bytes = reader_.body_bytes_expected();
  if (!request.caller && body_bytes == 0) return std::nullopt;  // probes work however full the buffers are
  const bool needs_token = server_.routes.needs_token(request);
  if (!request.caller && needs_token)
    return problem(413, "body_too_large", "a request without a token must not have a body", request.target);
  // Otherwise a token that may only read could use up the buffers of those that call.
  if (needs_token && !request.takes_body && body_bytes > small_buffer_bytes)
    return problem(413, "body_too_large", "this endpoint takes no body", request.target);
  // Large bodies get only half of the buffers, so that they cannot block the small ones.
  const std::size_t bytes_max =
      server_.options.buffered_bytes_max / (body_bytes > small_buffer_bytes ? 2 : 1);
  if (!server_.buffers.admits(token_name_, body_bytes, bytes_max)) return too_many_bodies(request.target);
  set_buffered(body_bytes);
  return std::nullopt;
}

void Connection::refuse(Response refusal) {
  keeps_alive_ = false;
  respond(std::move(refusal));
}

void Connection::attempt() {
  Request& request = reader_.request();
  Handling handling;
  try {
    handling = server_.routes.handle(request, loop_.ticket({id_, ++attempt_number_}));
  } catch (const std::exception& failure) {
    handling.response = problem(error(ErrorCode::failed, failure.what()), request.target);
  }
  retry_period_ = handling.retry_period;
  if (retry_period_.count() == 0) clear_buffer(request.body);
  if (handling.response) return respond_or_retry(std::move(*handling.response));
  const Clock::time_point now = Clock::now();
  answer_due_ = now + handling.timeout;
  set_deadline(now + std::min(handling.timeout, disconnect_check_interval));
  if (handling.subscription) subscribe(std::move(handling.subscription));
}

// A client that has disconnected would otherwise occupy a connection until its deadline, up to a day later.
// A client that has closed only its sending side still gets the normal request timeout.
void Connection::check_call() {
  if (!answer_due_) return attempt();
  const Clock::time_point now = Clock::now();
  if (subscription_ && (now >= *answer_due_ || !subscription_->is_allowed()))
    return respond(subscription_->give_up());
  if (now >= *answer_due_) return respond(deadline_response(reader_.request().target));
  const ClientSocket::Peer peer = socket_.peer();
  if (peer == ClientSocket::Peer::gone) return close();
  if (subscription_ && peer == ClientSocket::Peer::stopped_sending) return respond(subscription_->give_up());
  if (peer == ClientSocket::Peer::stopped_sending)
    answer_due_ = std::min(*answer_due_, now + server_.options.request_timeout);
  set_deadline(std::min(*answer_due_, now + disconnect_check_interval));
}

void Connection::take_answer(const Answer& answer) {
  const bool is_change = state_ == State::streaming && subscription_;
  if ((state_ != State::waiting && !is_change) || answer.request.number != attempt_number_) return;
  awaits_change_ = false;
  if (is_change && !output_.empty()) return;  // `written` asks again
  if (subscription_ && !subscription_->is_allowed())
    return is_change ? linger() : respond(subscription_->give_up());
  const std::string_view target = is_change ? std::string_view() : reader_.request().target;
  Response response;
  try {
    response =
        answer.make
            ? answer.make()
            : problem(error(ErrorCode::failed, "the host dropped the request without an answer"), target);
  } catch (const std::exception& failure) {
    response = problem(error(ErrorCode::failed, failure.what()), target);
  }
  // One change can wake all subscribers at once, and each gets a copy.
  if (subscription_ && response.body.size() > small_buffer_bytes &&
      !server_.buffers.admits(token_name_, response.body.size(), server_.options.buffered_bytes_max / 2))
    return is_change ? linger() : respond(too_many_bodies(target));
  is_change ? append_change(std::move(response)) : respond_or_retry(std::move(response));
}

void Connection::respond_or_retry(Response response) {
  if (response.status != 503 || loop_.is_stopping() || Clock::now() >= came_at_ + retry_period_)
    return respond(std::move(response));
  ++attempt_number_;  // ignore late answers to this attempt
  answer_due_.reset();
  set_deadline(Clock::now() + attempt_interval);
}

void Connection::subscribe(std::shared_ptr<Subscription> subscription) {
  subscription_ = std::move(subscription);
  const std::size_t subscriptions_max = followers_max(server_.options.connections_max);
  if (++server_.subscriptions > subscriptions_max) {
    return refuse(
        problem(error(ErrorCode::overloaded,
                      "this port has its maximum of {} followers: call another host, or use an ingress "
                      "with a higher ingress.connections_max",
                      subscriptions_max),
                reader_.request().target));
  }
  if (loop_.is_stopping()) return respond(subscription_->give_up());
  ::setsockopt(watched_.native_handle(), IPPROTO_TCP, TCP_NOTSENT_LOWAT, &subscription_unsent_bytes_max,
               sizeof(int));
  await_change();
}

void Connection::await_change() {
  Deliver deliver = loop_.ticket({id_, ++attempt_number_});
  if (!deliver) return state_ == State::streaming ? linger() : respond(subscription_->give_up());
  awaits_change_ = true;
  subscription_->await(std::move(deliver));
}

void Connection::append_change(Response change) {
  stream_ = std::move(change.next);
  stream_silence_ = 0ms;
  output_ = std::move(change.body);
  set_buffered(output_.size());
  set_deadline(Clock::now() + server_.options.request_timeout);
  write();
}

void Connection::unsubscribe() {
  if (std::exchange(subscription_, nullptr)) --server_.subscriptions;
}

void Connection::respond(Response response) {
  const Request& request = reader_.request();
  const bool is_head = request.method == "HEAD";
  if (is_head) response.next = nullptr;
  if (!response.next) unsubscribe();
  if (response.next && !subscription_ && server_.streams.fetch_add(1) >= streams_max) {
    --server_.streams;
    response = problem(error(ErrorCode::overloaded, "too many event streams are open"), request.target);
  }
  server_.routes.audit(request, response.status);
  loop_.count(request, response.status);
  response.headers += cors_headers(request);
  reader_.reset();
  // A full server frees a connection here, because an announced close cannot race with the client's next
  // request. A caller never gives way while a stranger could.
  const bool gives_way = server_.is_full && (is_stranger_ || server_.strangers == 0);
  if (gives_way || server_.is_draining || response.next) keeps_alive_ = false;
  append_head(output_, response);
  output_.append(keeps_alive_ ? "\r\n" : "Connection: close\r\n\r\n");
  if (!is_head) output_.append(response.body);
  // A stranger's response is small, and must not use up the callers' budget.
  set_buffered(is_stranger_ ? 0 : output_.size());
  stream_ = std::move(response.next);
  state_ = stream_ ? State::streaming : State::writing;
  wait_for_client(server_.options.request_timeout);
  if (stream_) loop_.set_standing(place_, Standing::busy);
  write();
}

void Connection::write() {
  while (written_bytes_ < output_.size()) {
    const auto [outcome, bytes] = socket_.write(std::string_view(output_).substr(written_bytes_));
    if (outcome != Outcome::done) return resume(outcome, &Connection::write);
    written_bytes_ += bytes;
  }
  written_bytes_ = 0;
  clear_buffer(output_);
  written();
}

void Connection::written() {
  if (state_ == State::reading) return post(&Connection::parse);  // after 100 Continue
  set_buffered(0);
  if (state_ == State::streaming && stream_) {
    output_.shrink_to_fit();  // streams are many, and mostly silent
    input_.shrink_to_fit();
    // Streams that share their deadlines also share the system calls of the loop's timer.
    set_deadline(std::chrono::floor<StreamTick>(Clock::now() + poll_interval()));
    if (subscription_ && !awaits_change_) await_change();
    return;
  }
  if (!keeps_alive_) return linger();
  await_request();
  if (loop_.is_stopping()) stop();
}

std::chrono::milliseconds Connection::poll_interval() const {
  return subscription_ ? disconnect_check_interval : stream_poll_interval;
}

// A silent stream gets a comment (Server-Sent Events), so that proxies keep it open.
void Connection::poll_stream() {
  if (socket_.peer() != ClientSocket::Peer::connected) return close();
  std::optional<std::string> text = stream_();
  if (!text || (subscription_ && !subscription_->is_allowed())) return linger();
  stream_silence_ += poll_interval();
  output_ = text->empty() && stream_silence_ >= stream_silence_max ? ":\n\n" : std::move(*text);
  if (output_.empty()) return written();
  stream_silence_ = 0ms;
  set_deadline(Clock::now() + server_.options.request_timeout);
  write();
}

// Closing a socket with unread input would reset the connection, and the client could lose the response.
void Connection::linger() {
  state_ = State::lingering;
  socket_.stop_sending();
  loop_.set_standing(place_, Standing::closing);
  set_deadline(Clock::now() + linger_timeout);
  resume(Outcome::needs_readable, &Connection::discard_input);
}

void Connection::discard_input() {
  const auto [outcome, bytes] = socket_.read(loop_.read_buffer());
  discarded_bytes_ += bytes;
  if (discarded_bytes_ > discarded_bytes_max) return close();
  resume(outcome == Outcome::done ? Outcome::needs_readable : outcome, &Connection::discard_input);
}

// A client that has only just connected is about to send its request.
void Connection::stop() {
  if (state_ == State::streaming) return close();
  if (state_ == State::waiting && subscription_) return respond(subscription_->give_up());
  if (is_stranger_) return set_deadline(std::min(deadline_, Clock::now() + stranger_stop_timeout));
  if (state_ == State::idle && input_.empty() && !socket_.has_input()) close();
}

void Connection::cut_off() {
  if (state_ == State::waiting)
    refuse(problem(504, "in_doubt", "the host shut down before it replied", reader_.request().target));
  close();
}

void Connection::close() {
  if (state_ == State::closed) return;
  state_ = State::closed;
  if (stream_ && !subscription_) --server_.streams;
  unsubscribe();
  set_buffered(0);
  reader_.reset();  // writes the audit line of an unanswered request
  timer_.cancel();
  boost::system::error_code ignored;
  watched_.close(ignored);
  loop_.remove(id_);
}

// Runs `step` when the socket is ready for it, or closes the connection if the socket has failed.
void Connection::resume(Outcome outcome, Step step) {
  if (outcome == Outcome::handshake_failed) ++server_.handshake_failures;
  if (outcome != Outcome::needs_readable && outcome != Outcome::needs_writable) return close();
  watched_.async_wait(
      outcome == Outcome::needs_readable ? EventLoop::Watched::wait_read : EventLoop::Watched::wait_write,
      [self = shared_from_this(), step](boost::system::error_code failure) {
        if (failure) self->close();
        if (self->state_ != State::closed) ((*self).*step)();
      });
}

void Connection::post(Step step) {
  boost::asio::post(loop_.executor(), [self = shared_from_this(), step] {
    if (self->state_ != State::closed) ((*self).*step)();
  });
}

// A later deadline leaves the timer as it is until it fires, so most requests do not touch it.
void Connection::set_deadline(Clock::time_point deadline) {
  deadline_ = deadline;
  if (!is_timer_armed_ || deadline < timer_.expiry()) arm_timer();
}

void Connection::arm_timer() {
  is_timer_armed_ = true;
  timer_.expires_at(deadline_);
  timer_.async_wait([self = shared_from_this()](boost::system::error_code cancelled) {
    if (cancelled || self->state_ == State::closed) return;
    self->is_timer_armed_ = false;
    Clock::now() < self->deadline_ ? self->arm_timer() : self->on_deadline();
  });
}

void Connection::on_deadline() {
  if (state_ == State::waiting) return check_call();
  if (state_ == State::streaming && output_.empty()) return poll_stream();
  if (state_ == State::idle) socket_.stop_sending();
  close();
}

// Gives the client `timeout` for its next step. Until then the connection may be evicted.
void Connection::wait_for_client(std::chrono::milliseconds timeout) {
  loop_.set_standing(place_, is_stranger_ ? Standing::stranger : Standing::idle);
  set_deadline(place_->since + (is_stranger_ ? std::min(timeout, stranger_timeout) : timeout));
}

void Connection::set_buffered(std::size_t bytes) {
  if (bytes <= small_buffer_bytes) bytes = 0;
  server_.buffers.remove(token_name_, std::exchange(buffered_bytes_, bytes));
  server_.buffers.add(token_name_, bytes);
}

}  // namespace shoal::management
