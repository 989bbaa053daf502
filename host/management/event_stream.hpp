#pragma once
// EventStream sends a streaming HTTP response that lasts until the client disconnects. [management]
//
// It polls for new text every `poll_interval`, and sends a keep-alive comment if it has sent nothing for
// `silence_max`. The stream ends if a write takes longer than `write_timeout`. Only the server, which owns
// the connection, includes this header.

#include <sys/socket.h>

#include <array>
#include <cerrno>
#include <chrono>
#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include <boost/asio/steady_timer.hpp>
#include <boost/asio/write.hpp>
#include <boost/beast/core/tcp_stream.hpp>

namespace shoal::management {

class EventStream {
 public:
  // Returns the next text to send, an empty string if there is none yet, or nullopt to end the stream.
  using Next = std::function<std::optional<std::string>()>;

  struct Options {
    Next next;
    std::chrono::milliseconds write_timeout{10'000};
    std::chrono::milliseconds poll_interval{100};
    std::chrono::milliseconds silence_max{10'000};
  };

  // `ended` is called at most once, and never after the owner has closed `stream`.
  EventStream(boost::beast::tcp_stream& stream, Options options, std::function<void()> ended)
      : stream_(stream),
        timer_(stream.get_executor()),
        options_(std::move(options)),
        ended_(std::move(ended)) {}

  // `owner` is the object that owns this EventStream, and pending operations keep the owner alive. The
  // response body ends when the connection closes.
  void start(const std::string& content_type, const std::shared_ptr<void>& owner) {
    owner_ = owner;
    watch_client();
    write("HTTP/1.1 200 OK\r\nCache-Control: no-store\r\nConnection: close\r\nContent-Type: " + content_type +
          "\r\nX-Content-Type-Options: nosniff\r\n\r\n");
  }

  // `ended` is not called after `close`.
  void close() {
    ended_ = nullptr;
    timer_.cancel();
  }

 private:
  using ErrorCode = boost::system::error_code;

  void write(std::string text) {
    text_ = std::move(text);
    silence_ = std::chrono::milliseconds{0};
    stream_.expires_after(options_.write_timeout);
    boost::asio::async_write(stream_, boost::asio::buffer(text_),
                             [this, owner = owner_.lock()](ErrorCode failure, std::size_t) {
                               if (failure) return end();
                               poll();
                             });
  }

  void poll() {
    if (!ended_) return;
    std::optional<std::string> text = options_.next();
    if (!text) return end();
    if (!text->empty()) return write(std::move(*text));
    if (silence_ >= options_.silence_max) return write(":\n\n");
    silence_ += options_.poll_interval;
    timer_.expires_after(options_.poll_interval);
    timer_.async_wait([this, owner = owner_.lock()](ErrorCode cancelled) {
      if (!cancelled) poll();
    });
  }

  // Discards input from the client, in order to detect a disconnect at once.
  void watch_client() {
    stream_.socket().async_wait(
        boost::asio::ip::tcp::socket::wait_read, [this, owner = owner_.lock()](ErrorCode failure) {
          if (failure || !ended_) return;
          std::array<char, 256> thrown_away{};
          const ssize_t size =
              ::recv(stream_.socket().native_handle(), thrown_away.data(), thrown_away.size(), MSG_DONTWAIT);
          if (size == 0 || (size < 0 && errno != EAGAIN)) return end();
          watch_client();
        });
  }

  void end() {
    if (const auto ended = std::exchange(ended_, nullptr)) ended();
  }

  boost::beast::tcp_stream& stream_;
  boost::asio::steady_timer timer_;
  Options options_;
  std::function<void()> ended_;
  std::weak_ptr<void> owner_;
  std::string text_;
  std::chrono::milliseconds silence_{0};
};

}  // namespace shoal::management
