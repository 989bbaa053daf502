#pragma once
// LongTask runs the requests of a command that works page by page. It retries them while a shard moves or a
// host restarts, reports progress on stderr, and turns SIGINT and SIGTERM into an error. [main]

#include <chrono>
#include <mutex>
#include <optional>
#include <string>
#include <type_traits>

#include "host/command/client.hpp"
#include "host/process/stop_signals.hpp"

namespace shoal::command {

class LongTask {
 public:
  // This exceeds the time that a cluster needs by default to reopen the shards of a failed host.
  static constexpr std::chrono::seconds retry_period_default{60};

  // `client` must outlive this object.
  explicit LongTask(const Client& client, std::chrono::milliseconds retry_period = retry_period_default);

  // Like Client::call, but retries for `retry_period` after HTTP 502, 503 or 504. Once the host has answered,
  // it also retries after a timeout or a lost connection. Fails after a stop signal. Requires: the request is
  // idempotent, and the client has no `in_doubt_advice`.
  template <class In, class Out>
  CallResult<Reply<Out>> call(const management::Endpoint<In, Out>& endpoint,
                              const std::type_identity_t<In>& request) {
    for (give_up_at_.reset(); !signals_.take();) {
      CallResult<Reply<Out>> reply = client_.call(endpoint, request);
      has_answered_ = has_answered_ || reply || reply.error().http_status != 0;
      if (reply) return reply;
      if (!pause_for_retry(reply.error())) return with_advice(reply.error());
    }
    return interrupted();
  }

  // Whether `call` retries after this failure.
  static bool is_transient(const CallError& failure, bool has_answered) {
    return (failure.http_status >= 502 && failure.http_status <= 504) ||
           (failure.code == ErrorCode::unreachable && has_answered);
  }
  // Consumes a stop signal, for a command that does not use `call`.
  bool is_interrupted() const { return signals_.take(); }
  // Waits briefly before a request is repeated.
  void pause() const;
  // Reports `text` at most once a second, and not within the first second.
  void progress(const std::string& text);
  // Sets the line that says how to continue. It ends each error of `call`, and is also printed if a signal
  // ends the process during a request.
  void set_resume_advice(std::string advice);

 private:
  using Clock = std::chrono::steady_clock;

  bool pause_for_retry(const CallError& failure);
  CallError with_advice(CallError failure) const;
  CallError interrupted() const;

  const Client& client_;
  const std::chrono::milliseconds retry_period_;
  bool has_answered_ = false;
  std::optional<Clock::time_point> give_up_at_;
  Clock::time_point progress_due_;
  std::string shown_;
  mutable std::mutex advice_mutex_;
  std::string advice_;
  const process::StopSignals signals_;  // declared last, because its thread reads the advice
};

}  // namespace shoal::command
