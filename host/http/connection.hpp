#pragma once
// A Connection serves the HTTP requests of one client, one at a time, on the thread of its EventLoop. The
// loop and the connection's pending operations keep it alive.
//
//   idle -> reading -> waiting -> writing -> idle
//                         |          `-----> lingering -> closed
//                         `-----> streaming ----^
//
// A refused request skips `waiting`, and a timeout or a disconnect closes the connection in any state. At
// most one operation on the socket is pending.

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "host/http/client_socket.hpp"
#include "host/http/event_loop.hpp"
#include "host/http/request_reader.hpp"

namespace shoal::management {

class Connection : public std::enable_shared_from_this<Connection> {
 public:
  // Takes over `socket`, unless the loop cannot watch it. In that case it throws std::runtime_error.
  Connection(EventLoop& loop, int socket, std::uint64_t id, EventLoop::Places::iterator place);

  void start();
  void take_answer(const Answer& answer);
  // Closes the connection unless that would lose a request or a response.
  void stop();
  // Closes the connection. A request that still waits for the host gets 504 first.
  void cut_off();
  void close();

 private:
  using Clock = EventLoop::Clock;
  using Step = void (Connection::*)();
  enum class State : std::uint8_t { idle, reading, waiting, writing, streaming, lingering, closed };

  void await_request();
  void await_input();
  void read();
  void parse();
  std::optional<Response> admit();
  void refuse(Response refusal);

  void attempt();
  void check_call();
  void respond_or_retry(Response response);

  void subscribe(std::shared_ptr<Subscription> subscription);
  void await_change();
  void append_change(Response change);
  void unsubscribe();

  void respond(Response response);
  void write();
  void written();
  std::chrono::milliseconds poll_interval() const;
  void poll_stream();
  void linger();
  void discard_input();

  void resume(ClientSocket::Outcome outcome, Step step);
  void post(Step step);
  void set_deadline(Clock::time_point deadline);
  void arm_timer();
  void on_deadline();
  void wait_for_client(std::chrono::milliseconds timeout);
  void set_buffered(std::size_t bytes);

  EventLoop& loop_;
  ServerState& server_;
  EventLoop::Watched watched_;
  ClientSocket socket_;
  const std::uint64_t id_;
  const EventLoop::Places::iterator place_;  // invalid once the connection is closed
  const std::optional<std::uint32_t> user_;  // the owner of the client's socket, if it is known
  const bool is_outsider_;                   // see Request
  const std::string peer_;
  State state_ = State::idle;
  bool is_stranger_ = true;
  bool keeps_alive_ = false;

  EventLoop::Timer timer_;
  bool is_timer_armed_ = false;
  Clock::time_point deadline_;

  std::string input_;  // received, but not parsed yet
  RequestReader reader_;
  std::uint64_t attempt_number_ = 0;
  Clock::time_point came_at_;
  std::chrono::milliseconds retry_period_{0};
  std::optional<Clock::time_point> answer_due_;  // nullopt between two attempts

  std::string output_;
  std::size_t written_bytes_ = 0;
  std::size_t buffered_bytes_ = 0;  // this connection's part of ServerState::buffers
  std::string token_name_;          // of the latest request, to which `buffered_bytes_` are charged
  std::size_t discarded_bytes_ = 0;
  std::function<std::optional<std::string>()> stream_;
  std::chrono::milliseconds stream_silence_{0};
  std::shared_ptr<Subscription> subscription_;
  bool awaits_change_ = false;
};

}  // namespace shoal::management
