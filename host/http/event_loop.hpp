#pragma once
// An EventLoop is one thread of a Server, with the connections that this thread has accepted. The loops of a
// server take turns at the listening socket, which spreads the connections evenly. Functions run on the
// loop's own thread unless they are marked otherwise.

#include <array>
#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <list>
#include <memory>
#include <span>
#include <thread>
#include <unordered_map>
#include <utility>

#include <boost/asio/basic_waitable_timer.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/posix/basic_stream_descriptor.hpp>

#include "host/http/answer_queue.hpp"
#include "host/http/buffer_budget.hpp"
#include "host/http/call_counter.hpp"
#include "host/http/local_users.hpp"
#include "host/http/router.hpp"
#include "host/http/server.hpp"

namespace shoal::management {

class Connection;

// What the loops of one server share. [any-thread]
struct ServerState {
  const ServerOptions options;
  const Router routes;
  const LocalUsers users{options.group};
  std::atomic<std::size_t> connections{0};
  std::atomic<std::size_t> strangers{0};
  std::atomic<std::size_t> streams{0};  // without those that have a Subscription
  std::atomic<std::size_t> subscriptions{0};
  BufferBudget buffers{};
  std::atomic<std::uint64_t> evictions{0};
  std::atomic<std::uint64_t> handshake_failures{0};
  std::atomic<bool> is_full{false};  // a client is waiting in the accept queue
  std::atomic<bool> is_draining{false};
};

class EventLoop {
 public:
  using Clock = std::chrono::steady_clock;
  // Naming the executor's type avoids the cost of Asio's polymorphic default.
  using Executor = boost::asio::io_context::executor_type;
  using Watched = boost::asio::posix::basic_stream_descriptor<Executor>;
  using Timer = boost::asio::basic_waitable_timer<Clock, boost::asio::wait_traits<Clock>, Executor>;

  // A full server evicts connections in this order, but never a busy one.
  enum class Standing : std::uint8_t {
    closing,   // has had its last response
    stranger,  // has not sent a valid token yet or, if it needs none, a complete request
    idle,      // the server is waiting for the client
    busy,      // the client is waiting for the server
  };
  struct Place {
    std::shared_ptr<Connection> connection;
    Standing standing = Standing::stranger;
    Clock::time_point since;
  };
  using Places = std::list<Place>;

  // The following functions may be called from any other thread. `listener` is duplicated. The constructor
  // throws std::runtime_error if the process has no descriptors left.
  EventLoop(ServerState& server, int listener);
  ~EventLoop();
  // `next` is the loop that accepts after this one.
  void start(EventLoop& next);
  void give_turn();
  void begin_stop();
  bool has_stopped() const { return has_stopped_; }
  void join();
  const CallCounter& calls() const { return calls_; }

  // The remaining functions are for the loop's connections.
  ServerState& server() { return server_; }
  Executor executor() { return context_.get_executor(); }
  std::span<char> read_buffer() { return read_buffer_; }
  Deliver ticket(RequestId request) { return answers_->ticket(request); }
  void count(const Request& request, unsigned status) { calls_.count(request, status); }
  bool is_stopping() const { return is_stopping_; }
  // Also restarts the time for which the connection has had its standing.
  void set_standing(Places::iterator place, Standing standing);
  void remove(std::uint64_t connection);

 private:
  enum class Accepted : std::uint8_t { one, queue_empty, no_capacity };

  Places& places(Standing standing) { return places_.at(static_cast<std::size_t>(standing)); }
  void wait_for_client();
  void take_turn();
  Accepted accept();
  bool evict();
  void wait_for_answers();
  void take_answers();
  void stop();
  void for_each_connection(void (Connection::*action)());

  ServerState& server_;
  EventLoop* next_ = nullptr;
  std::shared_ptr<AnswerQueue> answers_;
  CallCounter calls_;
  boost::asio::io_context context_{1};
  Watched listener_;
  Watched answers_ready_;
  Timer timer_{executor()};       // for accept retries, and later for the shutdown grace period
  std::array<Places, 4> places_;  // by standing, the oldest first
  std::unordered_map<std::uint64_t, Places::iterator> connections_;
  std::uint64_t connection_next_ = 1;
  std::array<char, 16 * 1024> read_buffer_{};  // the size of a TLS record
  bool is_stopping_ = false;
  std::atomic<bool> has_stopped_{false};
  std::thread thread_;
};

}  // namespace shoal::management
