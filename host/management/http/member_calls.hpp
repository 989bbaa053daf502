#pragma once
// MemberCalls: requests of the management port between the members of a cluster. It sends this host's and
// waits for their answers, and lets the routes answer those of the others. All that happens on a thread of
// its own, "member-calls".
//
// Bounds: `calls_max` calls of this host wait, and `served_max` of others are being answered; more are
// refused as overloaded. An answer has `answer_bytes_max` at most; who asks for more is told to ask for less.

#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>
#include <thread>
#include <vector>

#include "host/management/http/exchange.hpp"
#include "host/management/http/member_wire.hpp"

namespace shoal::management {

class AnswerQueue;

class MemberCalls {
 public:
  static constexpr std::size_t calls_max = 4'096;
  static constexpr std::size_t served_max = 256;
  static constexpr std::size_t answer_bytes_max = 6 * 1024 * 1024;  // below what a link keeps

  // An error: the message cannot be read, and nothing is done.
  using Receive = std::function<Result<void>(const MemberName& from, std::string_view bytes)>;

  // All functions are called on the thread of this.
  struct Options {
    std::uint64_t self = 0;
    // To that incarnation alone, once and in order. False: there is no room.
    std::function<bool(const MemberName& to, std::string_view bytes)> send;
    // Hands over all that has come, each with who is proved to have sent it.
    std::function<void(const Receive&)> take;
    std::function<bool(std::uint64_t uid)> is_reachable;
    std::function<Handling(const MemberRequest&, const Deliver&)> serve;
  };

  explicit MemberCalls(Options options);
  // Calls that wait end as unavailable.
  ~MemberCalls();
  MemberCalls(const MemberCalls&) = delete;
  MemberCalls& operator=(const MemberCalls&) = delete;

  // `take` has something. [any-thread]
  void wake() const;
  // The member may be this host. The text of an error calls it "it". deadline, unreachable: the request may
  // yet be carried out. overloaded, invalid_argument: it was not sent. [any-thread]
  void call(const MemberName& member, MemberRequest request, std::chrono::milliseconds timeout,
            Callback<MemberAnswer> done);

 private:
  using Clock = std::chrono::steady_clock;

  struct Waiting {
    MemberName member;
    MemberRequest request;
    std::chrono::milliseconds timeout{0};
    Clock::time_point deadline;
    Callback<MemberAnswer> done;
    std::string body{};  // as far as it has come
  };
  struct Caller {
    MemberName member;
    std::uint64_t call = 0;
  };

  void run();
  void begin_calls();
  Result<void> receive(const MemberName& from, std::string_view bytes);
  void serve(const Caller& caller, const MemberRequest& request);
  void send_answers();
  void send_answer(const Caller& caller, const Response& response);
  void take_answer(std::uint64_t from, const WireAnswer& piece);
  void end_expired_calls();
  void end_call(std::uint64_t call, Result<MemberAnswer> result);
  void wait() const;

  const Options options_;
  const int wake_fd_;
  const std::shared_ptr<AnswerQueue> answers_;
  std::atomic<std::size_t> calls_{0};  // new and waiting
  std::atomic<bool> is_stopping_{false};
  std::mutex mutex_;  // of the new calls
  std::vector<Waiting> new_calls_;

  std::map<std::uint64_t, Waiting> waiting_;  // by number
  std::map<std::uint64_t, Caller> served_;    // likewise
  std::uint64_t last_number_ = 0;
  std::thread thread_;  // last: it uses all of the above
};

}  // namespace shoal::management
