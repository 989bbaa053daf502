#pragma once
// Poller: waits for several descriptors at once. One thread's.

#include <cstdint>
#include <limits>
#include <vector>

namespace shoal::transport {

// The time of a wake-up that is not due.
inline constexpr std::int64_t never_ms = std::numeric_limits<std::int64_t>::max();

class Poller {
 public:
  // Set in the token of a socket's monitor or authenticator, whose token is else that of the socket.
  static constexpr std::uint64_t monitor_bit = 1;

  Poller();
  ~Poller();
  Poller(const Poller&) = delete;
  Poller& operator=(const Poller&) = delete;

  void add(int fd, std::uint64_t token) const;
  void remove(int fd) const;
  // The tokens of those that are readable; none where the time ran out.
  void wait(std::int64_t timeout_ms, std::vector<std::uint64_t>& tokens) const;

 private:
  const int epoll_fd_;
};

}  // namespace shoal::transport
