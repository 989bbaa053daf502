#include "host/http/http_client.hpp"

#include <poll.h>
#include <pwd.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <optional>
#include <utility>

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/ssl.hpp>
#include <boost/beast/core/flat_buffer.hpp>
#include <boost/beast/core/tcp_stream.hpp>
#include <boost/beast/http.hpp>

#include "cluster/transport/socket_peer.hpp"
#include "host/api/percent.hpp"
#include "host/http/idempotency_key.hpp"
#include "host/http/local_token.hpp"
#include "shoal/base/numbers.hpp"

namespace shoal::management {

struct HttpConnection {
  using TlsStream = boost::asio::ssl::stream<boost::beast::tcp_stream&>;

  // Before a request is sent, the only input from a host is the end of the connection.
  bool has_input_within(int timeout_ms) {
    pollfd watched{stream.socket().native_handle(), POLLIN, 0};
    return ::poll(&watched, 1, timeout_ms) > 0;
  }

  boost::asio::io_context context{1};
  boost::beast::tcp_stream stream{context};
  std::optional<boost::asio::ssl::context> tls_context{};
  std::optional<TlsStream> tls{};
  bool is_reusable = false;  // the last response was complete, and did not end the connection
};

namespace {

namespace asio = boost::asio;
namespace beast = boost::beast;
namespace http = boost::beast::http;
using asio::ip::tcp;
using boost::system::error_code;

constexpr std::uint32_t answer_header_bytes_max = 16 * 1024;
constexpr std::size_t answer_read_bytes = 64 * 1024;

// A line break or a space in the target would allow header injection.
bool is_token_text(std::string_view text) {
  return !text.empty() &&
         std::all_of(text.begin(), text.end(), [](char symbol) { return symbol > 0x20 && symbol < 0x7f; });
}

bool is_loopback_peer(const asio::ip::address& address) {
  if (!address.is_v6() || !address.to_v6().is_v4_mapped()) return address.is_loopback();
  return asio::ip::make_address_v4(asio::ip::v4_mapped, address.to_v6()).is_loopback();
}

// `user` is a name or an id.
bool is_user(std::uint32_t uid, const std::string& user) {
  if (user == std::to_string(uid)) return true;
  passwd entry{};
  passwd* found = nullptr;
  std::array<char, 4096> strings{};
  ::getpwnam_r(user.c_str(), &entry, strings.data(), strings.size(), &found);
  return found != nullptr && found->pw_uid == uid;
}

Result<asio::ssl::context> client_tls_context(const std::filesystem::path& ca_file) {
  asio::ssl::context context(asio::ssl::context::tls_client);
  SSL_CTX_set_min_proto_version(context.native_handle(), TLS1_2_VERSION);
  context.set_verify_mode(asio::ssl::verify_peer);
  // The file may hold an intermediate authority, or the host's own certificate, instead of a root.
  ::X509_VERIFY_PARAM_set_flags(::SSL_CTX_get0_param(context.native_handle()), X509_V_FLAG_PARTIAL_CHAIN);
  if (ca_file.empty()) {
    context.set_default_verify_paths();
  } else if (::SSL_CTX_load_verify_locations(context.native_handle(), ca_file.c_str(), nullptr) != 1) {
    return error(ErrorCode::failed,
                 "no certificates can be read from {}; --ca-file must name a readable PEM file",
                 ca_file.string());
  }
  return context;
}

// An address is matched against the certificate's IP addresses, and is not sent as SNI (RFC 6066, section 3).
bool expect_certificate_for(SSL* session, std::string name) {
  name = name.substr(0, name.find('%'));  // an IPv6 zone is not part of the address
  error_code is_no_address;
  asio::ip::make_address(name, is_no_address);
  if (!is_no_address) return ::X509_VERIFY_PARAM_set1_ip_asc(::SSL_get0_param(session), name.c_str()) == 1;
  if (name.ends_with('.')) name.pop_back();
  ::SSL_set_hostflags(session, X509_CHECK_FLAG_NO_PARTIAL_WILDCARDS);
  // OpenSSL would take an empty name as "any host", and a leading dot as "any subdomain".
  return !name.empty() && name.front() != '.' && ::SSL_set1_host(session, name.c_str()) == 1 &&
         SSL_set_tlsext_host_name(session, name.data()) == 1;
}

const char* certificate_advice(long verdict) {
  switch (verdict) {
    case X509_V_ERR_HOSTNAME_MISMATCH:
    case X509_V_ERR_IP_ADDRESS_MISMATCH:
      return "use a name or address in --url that the certificate lists";
    case X509_V_ERR_CERT_HAS_EXPIRED:
    case X509_V_ERR_CERT_NOT_YET_VALID:
      return "renew the certificate, or correct this machine's clock";
    default:
      return "pass the certificate of its authority with --ca-file";
  }
}

// One HTTP call. It runs the I/O context on the caller's thread, so it needs no locks.
class Call {
 public:
  Call(const ClientOptions& options, HttpConnection& connection)
      : options_(options), name_(options.host), connection_(connection) {
    if (name_.size() > 2 && name_.front() == '[' && name_.back() == ']')
      name_ = name_.substr(1, name_.size() - 2);
    place_ = (name_.find(':') == std::string::npos ? name_ : "[" + name_ + "]") + ":" +
             std::to_string(options_.port);
  }

  Result<HttpReply> run(std::string_view method, std::string_view target, std::string_view body) {
    const http::request<http::string_body> request = request_of(method, target, body);
    stream_.expires_after(options_.timeout);
    if (!std::exchange(connection_.is_reusable, false)) SHOAL_TRYV(open());
    return connection_.tls ? exchange(*connection_.tls, request) : exchange(stream_, request);
  }

 private:
  using TlsStream = HttpConnection::TlsStream;

  Result<void> open() {
    if (!options_.uses_tls) {
      SHOAL_TRYV(connect());
      if (!options_.token.empty()) SHOAL_TRYV(check_recipient());
      return success();
    }
    SHOAL_TRY(tls_context, client_tls_context(options_.ca_file));
    SHOAL_TRYV(connect());
    return handshake(
        connection_.tls.emplace(stream_, connection_.tls_context.emplace(std::move(tls_context))));
  }

  Result<void> connect() {
    error_code failure;
    const auto address = asio::ip::make_address(name_, failure);
    if (!failure) {
      stream_.async_connect(tcp::endpoint(address, options_.port),
                            [&failure](error_code result) { failure = result; });
      context_.run();
    } else {
      tcp::resolver resolver(context_);
      const auto found = resolver.resolve(name_, std::to_string(options_.port), failure);
      if (failure) {
        return error(ErrorCode::unreachable,
                     "the host {} could not be found: {}; check the name given with --management or --url",
                     place_, failure.message());
      }
      stream_.async_connect(found, [&failure](error_code result, const tcp::endpoint&) { failure = result; });
      context_.run();
    }
    if (!failure) return success();
    return error(ErrorCode::unreachable,
                 "could not reach the host at {}: {}; is it running, and is this its {}?", place_,
                 failure.message(), options_.uses_tls ? "ingress.bind" : "node.management_port");
  }

  // While a host is down, any local user can bind its port.
  Result<void> check_recipient() {
    const int socket = stream_.socket().native_handle();
    error_code failure;
    const tcp::endpoint server = stream_.socket().remote_endpoint(failure);
    if (failure) return broken(failure);
    if (!is_loopback_peer(server.address()) || !transport::are_users_reported(socket)) {
      // The kernel no longer reports a connection that the server has reset.
      if (connection_.has_input_within(0)) return broken(http::error::end_of_stream);
      if (options_.on_exposed_token) options_.on_exposed_token();
      return success();
    }
    SHOAL_TRY(uid, await_server_user());
    if (uid == 0 || uid == ::geteuid() || is_user(uid, options_.host_user)) return success();
    return error(ErrorCode::failed,
                 "the token was not sent, because the process at {0} belongs to another user (uid {1}): find "
                 "out what it is with 'sudo ss -ltnp'; if it is your host, set SHOAL_HOST_USER={1}",
                 place_, uid);
  }

  // The owner of the listening socket would prove nothing, since the port may have changed hands since the
  // connection was made.
  Result<std::uint32_t> await_server_user() {
    const auto deadline = std::chrono::steady_clock::now() + options_.timeout;
    for (int pause_ms = 1;; pause_ms = std::min(2 * pause_ms, 50)) {
      if (const auto uid = transport::peer_user(stream_.socket().native_handle())) return *uid;
      if (connection_.has_input_within(pause_ms)) return broken(http::error::end_of_stream);
      if (std::chrono::steady_clock::now() >= deadline) return broken(beast::error::timeout);
    }
  }

  Result<void> handshake(TlsStream& tls) {
    if (!expect_certificate_for(tls.native_handle(), name_))
      return error(ErrorCode::invalid_argument, "'{}' is not a valid host name for TLS", name_);
    error_code failure;
    tls.async_handshake(TlsStream::client, [&failure](error_code result) { failure = result; });
    context_.restart();
    context_.run();
    if (!failure) return success();
    if (failure == beast::error::timeout) return broken(failure);
    if (const long verdict = ::SSL_get_verify_result(tls.native_handle()); verdict != X509_V_OK) {
      return error(ErrorCode::failed, "the certificate of the host at {} is rejected: {}; {}", place_,
                   ::X509_verify_cert_error_string(verdict), certificate_advice(verdict));
    }
    return error(ErrorCode::unreachable,
                 "the TLS handshake with the host at {} failed: {}; if that port has no TLS, use http://",
                 place_, failure.message());
  }

  template <class Stream>
  Result<HttpReply> exchange(Stream& stream, const http::request<http::string_body>& request) {
    if (options_.on_connected) options_.on_connected();
    error_code failure;
    http::async_write(stream, request, [&failure](error_code result, std::size_t) { failure = result; });
    context_.restart();
    context_.run();
    // A server that rejects a large body responds and closes the connection before it has read the whole
    // request. That response must still be read.
    if (failure && failure != asio::error::broken_pipe && failure != asio::error::connection_reset)
      return broken(failure);
    return read(stream, request.method() == http::verb::head);
  }

  http::request<http::string_body> request_of(std::string_view method, std::string_view target,
                                              std::string_view body) const {
    http::request<http::string_body> request;
    request.version(11);
    request.method_string({method.data(), method.size()});
    request.target({target.data(), target.size()});
    request.set(http::field::host, place_);
    request.set(http::field::user_agent, "shoal");
    request.keep_alive(options_.kept_connection != nullptr);
    if (method == "POST" || method == "PUT")
      request.set(http::field::content_type, std::string(options_.body_type));
    if (!options_.idempotency_key.empty())
      request.set(idempotency_key_header, quote_idempotency_key(options_.idempotency_key));
    if (!options_.token.empty()) request.set(http::field::authorization, "Bearer " + options_.token);
    for (const auto& [name, value] : options_.headers) request.set(name, value);
    request.body() = std::string(body);
    request.prepare_payload();
    return request;
  }

  template <class Stream>
  Result<HttpReply> read(Stream& stream, bool has_no_body) {
    http::response_parser<http::string_body> parser;
    parser.header_limit(answer_header_bytes_max);
    parser.body_limit(options_.reply_bytes_max);
    parser.skip(has_no_body);
    beast::flat_buffer buffer;
    buffer.reserve(answer_read_bytes);  // Beast would otherwise read 512 bytes at a time
    error_code failure;
    http::async_read(stream, buffer, parser,
                     [&failure](error_code result, std::size_t) { failure = result; });
    context_.restart();
    context_.run();
    if (failure) return broken(failure);
    connection_.is_reusable = parser.keep_alive();
    HttpReply reply;
    reply.status = parser.get().result_int();
    const std::string retry_after(parser.get()[http::field::retry_after]);
    const std::string seconds = retry_after.substr(0, retry_after.find_first_not_of("0123456789"));
    reply.retry_after_seconds = parse_number<std::uint32_t>(seconds).value_or(0);
    reply.local_token_file = percent_decode(std::string(parser.get()[local_token_header])).value_or("");
    reply.body = std::move(parser.get().body());
    return reply;
  }

  Error broken(error_code failure) const {
    if (failure == beast::error::timeout) {
      return error(ErrorCode::deadline, "the host at {} did not answer within {} ms; raise --timeout", place_,
                   options_.timeout.count());
    }
    const char* const needs_tls = options_.uses_tls ? "" : " (a port with TLS needs --url https://...)";
    if (failure == http::error::end_of_stream || failure == http::error::partial_message ||
        failure == asio::ssl::error::stream_truncated) {
      return error(ErrorCode::unreachable,
                   "the host at {} closed the connection before it answered; it may be stopping{}", place_,
                   needs_tls);
    }
    if (failure == http::error::body_limit) {
      return error(ErrorCode::failed, "the answer of the host at {} is larger than {} MiB", place_,
                   options_.reply_bytes_max >> 20);
    }
    return error(ErrorCode::unreachable,
                 "the connection to the host at {} broke: {}; is it a management port?{}", place_,
                 failure.message(), needs_tls);
  }

  const ClientOptions& options_;
  std::string name_;   // without brackets
  std::string place_;  // host:port, as in messages and in the Host header
  HttpConnection& connection_;
  asio::io_context& context_ = connection_.context;
  beast::tcp_stream& stream_ = connection_.stream;
};

}  // namespace

Result<HttpReply> http_call(const ClientOptions& options, std::string_view method, std::string_view target,
                            std::string_view body) {
  if (!is_token_text(method) || !is_token_text(target) || !is_token_text(options.host) ||
      (!options.token.empty() && !is_token_text(options.token))) {
    return error(ErrorCode::invalid_argument,
                 "the method, target, host and token of a request must be printable ASCII without spaces");
  }
  if (!options.idempotency_key.empty()) SHOAL_TRYV(check_idempotency_key(options.idempotency_key));
  try {
    std::shared_ptr<HttpConnection> own;
    std::shared_ptr<HttpConnection>& connection =
        options.kept_connection != nullptr ? *options.kept_connection : own;
    if (!connection || !connection->is_reusable || connection->has_input_within(0))
      connection = std::make_shared<HttpConnection>();
    return Call(options, *connection).run(method, target, body);
  } catch (const std::exception& failure) {
    return error(ErrorCode::failed, "the call could not be made: {}", failure.what());
  }
}

// In this file's messages, a semicolon precedes the advice.
std::string without_advice(const Error& failure) {
  return failure.message.substr(0, failure.message.find(';'));
}

}  // namespace shoal::management
