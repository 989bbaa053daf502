#pragma once
// Poller waits for several file descriptors at once. It is not thread-safe.

#include <cstdint>
#include <limits>
#include <vector>

namespace shoal::transport {

// The wake-up time when no wake-up is scheduled.
inline constexpr std::int64_t never_ms = std::numeric_limits<std::int64_t>::max();

class Poller {
 public:
  // The token of a socket's monitor or authenticator is the socket's token with this bit set.
  static constexpr std::uint64_t monitor_bit = 1;

  Poller();
  ~Poller();
  Poller(const Poller&) = delete;
  Poller& operator=(const Poller&) = delete;

  // Watches `fd`. The caller chooses `token`, which `wait` reports when the descriptor is readable.
  void add(int fd, std::uint64_t token) const;
  void remove(int fd) const;
  // Fills `tokens` with the tokens of the readable descriptors. After a timeout, there are no tokens.
  void wait(std::int64_t timeout_ms, std::vector<std::uint64_t>& tokens) const;

 private:
  const int epoll_fd_;
};

}  // namespace shoal::transport
