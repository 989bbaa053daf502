#include "host/http/event_loop.hpp"

#include <fcntl.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <optional>
#include <stdexcept>
#include <vector>

#include <boost/asio/post.hpp>

#include "host/http/connection.hpp"

namespace shoal::management {
namespace {

using namespace std::chrono_literals;

constexpr std::size_t pending_calls_min = 1'024;
// A flood of handshakes delays the established connections by at most this many per round of the loop.
constexpr int accepts_per_turn = 4;
// The followers of a busy entity always have answers, which must not keep the loop from reading requests.
constexpr int answers_per_turn = 256;
constexpr std::chrono::milliseconds accept_retry_interval = 10ms;
// A new client needs this long to prove itself, or else a burst of clients would evict each other.
constexpr std::chrono::milliseconds stranger_age_min = 250ms;
// A connection that was used more recently is likely to carry a request just when it is closed.
constexpr std::chrono::milliseconds idle_age_min = 1s;

}  // namespace

// A call stays pending after its client has timed out, so there can be more calls than connections.
EventLoop::EventLoop(ServerState& server, int listener)
    : server_(server),
      answers_(
          std::make_shared<AnswerQueue>(std::max(pending_calls_min, 2 * server.options.connections_max))),
      calls_(server.options.is_type),
      listener_(executor(), ::fcntl(listener, F_DUPFD_CLOEXEC, 0)),
      answers_ready_(executor(), ::fcntl(answers_->event_fd(), F_DUPFD_CLOEXEC, 0)) {}

EventLoop::~EventLoop() = default;

void EventLoop::start(EventLoop& next) {
  next_ = &next;
  wait_for_answers();
  thread_ = std::thread([this] {
    ::pthread_setname_np(::pthread_self(), server_.options.is_ingress ? "ingress" : "management");
    sigset_t broken_pipe;
    ::sigemptyset(&broken_pipe);
    ::sigaddset(&broken_pipe, SIGPIPE);
    ::pthread_sigmask(SIG_BLOCK, &broken_pipe, nullptr);
    context_.run();
    has_stopped_ = true;
  });
}

void EventLoop::give_turn() {
  boost::asio::post(context_, [this] { wait_for_client(); });
}

void EventLoop::wait_for_client() {
  if (is_stopping_) return;
  listener_.async_wait(Watched::wait_read, [this](boost::system::error_code) { take_turn(); });
}

void EventLoop::take_turn() {
  if (is_stopping_) return;
  Accepted accepted = Accepted::one;
  for (int count = 0; count < accepts_per_turn && accepted == Accepted::one; ++count) accepted = accept();
  server_.is_full = accepted == Accepted::no_capacity;
  if (accepted != Accepted::no_capacity) return next_->give_turn();
  // The listener stays readable, so waiting for it would busy-loop.
  timer_.expires_after(accept_retry_interval);
  timer_.async_wait([this](boost::system::error_code) { next_->give_turn(); });
}

EventLoop::Accepted EventLoop::accept() {
  if (server_.connections >= server_.options.connections_max ||
      server_.strangers >= server_.options.strangers_max) {
    pollfd queue{listener_.native_handle(), POLLIN, 0};
    if (::poll(&queue, 1, 0) <= 0) return Accepted::queue_empty;
    if (!evict()) return Accepted::no_capacity;
  }
  const int socket = ::accept4(listener_.native_handle(), nullptr, nullptr, SOCK_NONBLOCK | SOCK_CLOEXEC);
  if (socket < 0)
    return errno == EAGAIN || errno == ECONNABORTED ? Accepted::queue_empty : Accepted::no_capacity;
  const std::uint64_t id = connection_next_++;
  Places& strangers = places(Standing::stranger);
  const auto place = strangers.insert(strangers.end(), Place{});
  try {
    place->connection = std::make_shared<Connection>(*this, socket, id, place);
  } catch (const std::runtime_error&) {
    ::close(socket);
    strangers.erase(place);
    return Accepted::no_capacity;
  }
  connections_.emplace(id, place);
  ++server_.connections;
  ++server_.strangers;
  place->connection->start();
  return Accepted::one;
}

bool EventLoop::evict() {
  const auto evict_oldest = [this](Standing standing, std::chrono::milliseconds age_min) {
    if (places(standing).empty() || Clock::now() - places(standing).front().since < age_min) return false;
    if (standing != Standing::closing) ++server_.evictions;
    std::shared_ptr(places(standing).front().connection)->close();
    return true;
  };
  if (server_.strangers < server_.options.strangers_max && evict_oldest(Standing::closing, 0ms)) return true;
  return server_.strangers > 0 ? evict_oldest(Standing::stranger, stranger_age_min)
                               : evict_oldest(Standing::idle, idle_age_min);
}

void EventLoop::set_standing(Places::iterator place, Standing standing) {
  if (place->standing == Standing::stranger && standing != Standing::stranger) --server_.strangers;
  places(standing).splice(places(standing).end(), places(place->standing), place);
  place->standing = standing;
  place->since = Clock::now();
}

void EventLoop::remove(std::uint64_t connection) {
  const Places::iterator place = connections_.extract(connection).mapped();
  if (place->standing == Standing::stranger) --server_.strangers;
  --server_.connections;
  places(place->standing).erase(place);
  if (!is_stopping_) {
    timer_.cancel();  // a client that waits for capacity is accepted at once
  } else if (connections_.empty()) {
    context_.stop();
  }
}

void EventLoop::wait_for_answers() {
  answers_ready_.async_wait(Watched::wait_read, [this](boost::system::error_code failure) {
    if (failure) return;
    answers_->clear_event();
    take_answers();
  });
}

void EventLoop::take_answers() {
  for (int count = 0; count < answers_per_turn; ++count) {
    const std::optional<Answer> answer = answers_->take();
    if (!answer) return wait_for_answers();
    const auto found = connections_.find(answer->request.connection);
    if (found != connections_.end()) std::shared_ptr(found->second->connection)->take_answer(*answer);
  }
  boost::asio::post(context_, [this] { take_answers(); });
}

void EventLoop::begin_stop() {
  boost::asio::post(context_, [this] { stop(); });
}

void EventLoop::stop() {
  if (is_stopping_) return;
  // Closing the listener would reset the connections in its queue.
  for (int count = 0; count < SOMAXCONN && accept() == Accepted::one;) ++count;
  is_stopping_ = true;
  boost::system::error_code ignored;
  listener_.close(ignored);
  for_each_connection(&Connection::stop);
  if (connections_.empty()) return context_.stop();
  timer_.expires_after(server_.options.stop_grace);
  timer_.async_wait([this](boost::system::error_code) { for_each_connection(&Connection::cut_off); });
}

// `action` may remove the connection.
void EventLoop::for_each_connection(void (Connection::*action)()) {
  std::vector<std::shared_ptr<Connection>> all;
  all.reserve(connections_.size());
  for (const auto& [id, place] : connections_) all.push_back(place->connection);
  for (const auto& connection : all) ((*connection).*action)();
}

void EventLoop::join() {
  if (thread_.joinable()) thread_.join();
}

}  // namespace shoal::management
