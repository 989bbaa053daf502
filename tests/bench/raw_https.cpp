// The floor of the ingress's rows: a bare Beast server with TLS, on one thread, that gives every request the
// same answer.
//
//   bench_raw_https PORT CERTIFICATE_FILE KEY_FILE

#include <cstdint>
#include <memory>
#include <string>
#include <utility>

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/ssl.hpp>
#include <boost/beast/core/flat_buffer.hpp>
#include <boost/beast/http.hpp>
#include <boost/beast/ssl/ssl_stream.hpp>

namespace {

namespace asio = boost::asio;
namespace http = boost::beast::http;
using asio::ip::tcp;
using boost::system::error_code;

class Session : public std::enable_shared_from_this<Session> {
 public:
  Session(tcp::socket socket, asio::ssl::context& tls) : stream_(std::move(socket), tls) {
    stream_.next_layer().set_option(tcp::no_delay(true));
    response_.set(http::field::content_type, "application/json");
    response_.body() = R"({"count":1})";
    response_.prepare_payload();
  }

  void start() {
    stream_.async_handshake(asio::ssl::stream_base::server, [self = shared_from_this()](error_code failure) {
      if (!failure) self->read();
    });
  }

 private:
  void read() {
    request_ = {};
    http::async_read(stream_, buffer_, request_,
                     [self = shared_from_this()](error_code failure, std::size_t) {
                       if (!failure) self->write();
                     });
  }

  void write() {
    http::async_write(stream_, response_, [self = shared_from_this()](error_code failure, std::size_t) {
      if (!failure) self->read();
    });
  }

  boost::beast::ssl_stream<tcp::socket> stream_;
  boost::beast::flat_buffer buffer_;
  http::request<http::string_body> request_;
  http::response<http::string_body> response_;
};

void accept(tcp::acceptor& acceptor, asio::ssl::context& tls) {
  acceptor.async_accept([&](error_code failure, tcp::socket socket) {
    if (!failure) std::make_shared<Session>(std::move(socket), tls)->start();
    accept(acceptor, tls);
  });
}

}  // namespace

int main(int count, char** words) {
  if (count != 4) return 2;
  asio::ssl::context tls(asio::ssl::context::tls_server);
  tls.use_certificate_chain_file(words[2]);
  tls.use_private_key_file(words[3], asio::ssl::context::pem);
  asio::io_context context(1);
  const auto port = static_cast<std::uint16_t>(std::stoul(words[1]));
  tcp::acceptor acceptor(context, {asio::ip::address_v4::loopback(), port});
  accept(acceptor, tls);
  context.run();
}
