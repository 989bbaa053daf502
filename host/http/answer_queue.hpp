#pragma once
// AnswerQueue is a bounded, lock-free queue that carries the host's answers to HTTP requests from any thread
// to the management thread.

#include <concurrentqueue.h>

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>

#include "host/http/exchange.hpp"

namespace shoal::management {

// Identifies one request of one connection.
struct RequestId {
  std::uint64_t connection = 0;
  std::uint64_t number = 0;
};

struct Answer {
  RequestId request;
  std::function<Response()> make;  // empty if the host dropped the call without an answer
};

// A ticket is a reserved place in the queue for the answer to one request. The management thread pops the
// answer after `event_fd` wakes it. The server and the outstanding tickets share ownership of the queue, so a
// late answer is safe and is simply never read. While `tickets_max` tickets are outstanding, the server
// responds with "overloaded".
class AnswerQueue : public std::enable_shared_from_this<AnswerQueue> {
 public:
  explicit AnswerQueue(std::size_t tickets_max);
  ~AnswerQueue();
  AnswerQueue(const AnswerQueue&) = delete;
  AnswerQueue& operator=(const AnswerQueue&) = delete;

  // Reserves a ticket, and returns it as a function for `Router::handle`. The function is empty if no ticket
  // is available. [management]
  Deliver ticket(RequestId request);

  // Returns the next answer, if there is one. [management]
  std::optional<Answer> take();

  // Returns a descriptor that becomes readable when an answer may be available. The queue owns the
  // descriptor.
  int event_fd() const { return event_fd_; }
  // Call it before taking the answers. Only the first answer after this call costs a system call.
  void clear_event();

 private:
  class Ticket;
  void push(Answer answer);

  const std::size_t tickets_max_;
  const int event_fd_;
  std::atomic<std::size_t> tickets_out_{0};
  std::atomic<bool> is_signaled_{false};
  moodycamel::ConcurrentQueue<Answer> answers_;
  // Without it, the queue would prefer the thread that has the most answers, and could starve the others.
  moodycamel::ConsumerToken rotation_{answers_};
};

}  // namespace shoal::management
