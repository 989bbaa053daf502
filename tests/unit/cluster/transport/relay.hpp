#pragma once
// Relay: stands between TCP connections, one after the other, and an address. It records what the connecting
// side sends, and breaks connections.

#include <gtest/gtest.h>
#include <netinet/in.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <cstdint>
#include <mutex>
#include <string>
#include <thread>
#include <utility>

#include "tests/unit/cluster/transport/raw_peer.hpp"

namespace shoal::transport::test {

class Relay {
 public:
  // Each connection is cut when the connecting side has sent `bytes_max`.
  explicit Relay(std::string to, std::size_t bytes_max = SIZE_MAX)
      : listener_(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0)),
        bytes_max_(bytes_max),
        to_(std::move(to)) {
    sockaddr_in name{};
    name.sin_family = AF_INET;
    name.sin_addr.s_addr = ::htonl(INADDR_LOOPBACK);
    socklen_t size = sizeof name;
    EXPECT_EQ(::bind(listener_, reinterpret_cast<sockaddr*>(&name), size), 0);
    EXPECT_EQ(::listen(listener_, 8), 0);
    EXPECT_EQ(::getsockname(listener_, reinterpret_cast<sockaddr*>(&name), &size), 0);
    address_ = "127.0.0.1:" + std::to_string(::ntohs(name.sin_port));
    thread_ = std::thread([this] { run(); });
  }
  ~Relay() { stop(); }
  Relay(const Relay&) = delete;
  Relay& operator=(const Relay&) = delete;

  const std::string& address() const { return address_; }
  // The present connection: loses what the listener sends from now on; ends.
  void mute() { is_muted_ = true; }
  void cut() { is_cutting_ = true; }
  // Later connections go to another address.
  void redirect(const std::string& to) {
    const std::lock_guard lock(mutex_);
    to_ = to;
  }
  // Ends the connection, and takes no other.
  void stop() {
    is_stopping_ = true;
    if (thread_.joinable()) thread_.join();
    if (listener_ >= 0) ::close(listener_);
    listener_ = -1;
  }
  std::string recorded() const {
    const std::lock_guard lock(mutex_);
    return recorded_;
  }

 private:
  bool wait_readable(std::array<pollfd, 2>& ends) const {
    while (!is_stopping_ && !is_cutting_) {
      if (::poll(ends.data(), ends.size(), 20) > 0) return true;
    }
    return false;
  }

  std::string to() const {
    const std::lock_guard lock(mutex_);
    return to_;
  }

  void run() {
    std::array<pollfd, 2> waiting{pollfd{listener_, POLLIN, 0}, pollfd{-1, 0, 0}};
    while (!is_stopping_) {
      if (wait_readable(waiting)) carry(::accept4(listener_, nullptr, nullptr, SOCK_CLOEXEC));
      is_muted_ = false;
      is_cutting_ = false;
    }
  }

  void carry(int client) {
    const TcpConnection server(to());
    std::array<pollfd, 2> ends{pollfd{client, POLLIN, 0}, pollfd{server.fd(), POLLIN, 0}};
    std::array<char, 4096> bytes{};
    std::size_t left = bytes_max_;
    for (bool is_open = true; is_open && left > 0 && wait_readable(ends);) {
      for (const std::size_t from : {std::size_t{0}, std::size_t{1}}) {
        if (ends[from].revents == 0) continue;
        const ssize_t size = ::recv(ends[from].fd, bytes.data(), std::min(bytes.size(), left), 0);
        is_open = is_open && size > 0;
        if (size <= 0 || (from == 1 && is_muted_)) continue;
        const auto count = static_cast<std::size_t>(size);
        if (from == 0) {
          const std::lock_guard lock(mutex_);
          recorded_.append(bytes.data(), count);
          left -= count;
        }
        is_open = ::send(ends[1 - from].fd, bytes.data(), count, MSG_NOSIGNAL) == size && is_open;
      }
    }
    ::close(client);
  }

  int listener_;
  const std::size_t bytes_max_;
  std::string address_;
  mutable std::mutex mutex_;
  std::string to_;
  std::string recorded_;
  std::atomic<bool> is_muted_{false};
  std::atomic<bool> is_cutting_{false};
  std::atomic<bool> is_stopping_{false};
  std::thread thread_;
};

}  // namespace shoal::transport::test
