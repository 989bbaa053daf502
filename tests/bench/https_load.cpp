// The load of the ingress's rows: keep-alive TLS connections, each of which makes one call after the other to
// an entity of its own. It prints the calls per second, and the median and the 99th percentile of their
// latency in microseconds. The first fifth of the time is not measured. Any status but 200 fails the run.
//
//   bench_https_load PORT TOKEN CONNECTIONS SECONDS plain|keyed

#include <arpa/inet.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <openssl/ssl.h>
#include <sys/epoll.h>
#include <sys/socket.h>

#include <array>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "latency.hpp"

namespace {

using shoal::bench::steady_ns;

void require(bool holds, std::string_view what) {
  if (holds) return;
  std::fprintf(stderr, "bench_https_load: %.*s\n", static_cast<int>(what.size()), what.data());
  std::exit(1);
}

class Client {
 public:
  Client(SSL_CTX* tls, std::uint16_t port, const std::string& token, std::size_t entity)
      : socket_(::socket(AF_INET, SOCK_STREAM, 0)),
        session_(::SSL_new(tls), ::SSL_free),
        head_("POST /v1/call/target/" + std::to_string(entity) +
              "/add HTTP/1.1\r\nHost: localhost\r\nAuthorization: Bearer " + token +
              "\r\nContent-Type: application/json\r\nContent-Length: 8\r\n") {
    const sockaddr_in address{AF_INET, htons(port), {htonl(INADDR_LOOPBACK)}, {}};
    const int on = 1;
    ::setsockopt(socket_, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
    require(::connect(socket_, reinterpret_cast<const sockaddr*>(&address), sizeof address) == 0 &&
                ::SSL_set_fd(session_.get(), socket_) == 1 && ::SSL_connect(session_.get()) == 1,
            "cannot connect");
  }

  int socket() const { return socket_; }

  void send(bool is_keyed) {
    sent_ns_ = steady_ns();
    request_ = head_;
    if (is_keyed) request_.append("Idempotency-Key: \"").append(std::to_string(sent_ns_)).append("\"\r\n");
    request_.append("\r\n{\"by\":1}");
    require(::SSL_write(session_.get(), request_.data(), static_cast<int>(request_.size())) > 0,
            "cannot send");
  }

  // Blocks until the response is complete, and returns the call's latency. Every reply is a flat JSON object.
  std::int64_t receive() {
    std::array<char, 4096> buffer;
    std::string_view response;
    while (response.find('}') == std::string_view::npos) {
      const int size = ::SSL_read(session_.get(), buffer.data() + response.size(),
                                  static_cast<int>(buffer.size() - response.size()));
      require(size > 0, "the connection was closed");
      response = {buffer.data(), response.size() + static_cast<std::size_t>(size)};
    }
    require(response.starts_with("HTTP/1.1 200 "), response);
    return steady_ns() - sent_ns_;
  }

 private:
  int socket_;
  std::unique_ptr<SSL, void (*)(SSL*)> session_;
  std::string head_;
  std::string request_;
  std::int64_t sent_ns_ = 0;
};

}  // namespace

int main(int count, char** words) {
  require(count == 6, "usage: PORT TOKEN CONNECTIONS SECONDS plain|keyed");
  const auto port = static_cast<std::uint16_t>(std::stoul(words[1]));
  const auto duration_ns = static_cast<std::int64_t>(std::stod(words[4]) * 1e9);
  const bool is_keyed = std::string_view(words[5]) == "keyed";
  const std::unique_ptr<SSL_CTX, void (*)(SSL_CTX*)> tls(::SSL_CTX_new(::TLS_client_method()),
                                                         ::SSL_CTX_free);
  SSL_CTX_set_read_ahead(tls.get(), 1);
  const int poller = ::epoll_create1(0);
  std::vector<Client> clients;
  while (clients.size() < std::stoul(words[3])) {
    epoll_event wanted{EPOLLIN, {.u64 = clients.size()}};
    clients.emplace_back(tls.get(), port, words[2], clients.size());
    ::epoll_ctl(poller, EPOLL_CTL_ADD, clients.back().socket(), &wanted);
  }
  const std::int64_t end_ns = steady_ns() + duration_ns;
  const std::int64_t measured_ns = duration_ns / 5 * 4;
  const auto latencies = std::make_unique<shoal::bench::Latencies>();
  for (Client& client : clients) client.send(is_keyed);
  std::vector<epoll_event> ready(clients.size());
  for (std::int64_t now_ns = steady_ns(); now_ns < end_ns; now_ns = steady_ns()) {
    const int ready_count = ::epoll_wait(poller, ready.data(), static_cast<int>(ready.size()), 1'000);
    for (int index = 0; index < ready_count; ++index) {
      Client& client = clients[ready[static_cast<std::size_t>(index)].data.u64];
      const std::int64_t latency_ns = client.receive();
      if (now_ns >= end_ns - measured_ns) latencies->add(latency_ns);
      client.send(is_keyed);
    }
  }
  std::printf("%.0f %.1f %.1f\n",
              static_cast<double>(latencies->total()) * 1e9 / static_cast<double>(measured_ns),
              latencies->us(0.5), latencies->us(0.99));
}
