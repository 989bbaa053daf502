#pragma once
// ServiceNotifier notifies the service manager (systemd) that this process is ready, stopping or alive.
//
// It implements sd_notify(3): it sends NAME=VALUE lines in one datagram to the Unix socket in NOTIFY_SOCKET,
// which is a path or, after an '@', an abstract name. Without NOTIFY_SOCKET it does nothing. A failed send is
// retried by the next `poll`, and the first failure is logged. [control]

#include <chrono>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "shoal/base/result.hpp"

namespace shoal::process {

class ServiceNotifier {
 public:
  using Clock = std::chrono::steady_clock;

  // The values of environment variables. A value is empty if its variable is not set.
  struct Options {
    std::string socket;         // NOTIFY_SOCKET
    std::string watchdog_usec;  // WATCHDOG_USEC: the watchdog's timeout
    std::string watchdog_pid;   // WATCHDOG_PID: the watched process; if empty, this process
  };
  static Options options_of_environment();

  explicit ServiceNotifier(const Options& options);
  ~ServiceNotifier();
  ServiceNotifier(const ServiceNotifier&) = delete;
  ServiceNotifier& operator=(const ServiceNotifier&) = delete;

  // Call this periodically. It sends READY=1 once, when `is_ready` first returns true, and WATCHDOG=1 at
  // intervals of half the watchdog's timeout. `is_ready` is not called after READY=1 was sent, or if there is
  // no socket.
  void poll(Clock::time_point now, const std::function<bool()>& is_ready);

  // Sends STOPPING=1. `poll` continues to send WATCHDOG=1.
  void stopping();

 private:
  Result<void> open(const std::string& name);
  bool send(std::string_view text);

  int socket_ = -1;  // the connected socket; -1 if there is no service manager
  std::optional<std::chrono::microseconds> watchdog_interval_;
  Clock::time_point watchdog_due_{};
  bool sent_ready_ = false;
  bool stopping_ = false;
  bool warned_ = false;
};

}  // namespace shoal::process
