#include "host/http/client_socket.hpp"

#include <openssl/err.h>
#include <openssl/ssl.h>
#include <poll.h>
#include <sys/socket.h>

#include <cerrno>

namespace shoal::management {
namespace {

ClientSocket::Transfer plain_outcome(ssize_t result, ClientSocket::Outcome if_blocked) {
  if (result > 0) return {ClientSocket::Outcome::done, static_cast<std::size_t>(result)};
  return {result < 0 && (errno == EAGAIN || errno == EINTR) ? if_blocked : ClientSocket::Outcome::closed};
}

}  // namespace

void ClientSocket::FreeSession::operator()(SSL* session) const { ::SSL_free(session); }

ClientSocket::Transfer ClientSocket::read(std::span<char> into) {
  if (certificate_ == nullptr)
    return plain_outcome(::recv(socket_, into.data(), into.size(), 0), Outcome::needs_readable);
  if (!session_) {
    session_.reset(::SSL_new(certificate_->context().get()));
    if (!session_ || ::SSL_set_fd(session_.get(), socket_) != 1) return {Outcome::closed};
    ::SSL_set_accept_state(session_.get());
  }
  if (!has_session_begun_) {
    ::ERR_clear_error();
    if (const int result = ::SSL_do_handshake(session_.get()); result != 1) return tls_outcome(result);
    has_session_begun_ = true;
  }
  return tls_outcome(::SSL_read(session_.get(), into.data(), static_cast<int>(into.size())));
}

ClientSocket::Transfer ClientSocket::write(std::string_view bytes) {
  if (session_) return tls_outcome(::SSL_write(session_.get(), bytes.data(), static_cast<int>(bytes.size())));
  return plain_outcome(::send(socket_, bytes.data(), bytes.size(), 0), Outcome::needs_writable);
}

ClientSocket::Transfer ClientSocket::tls_outcome(int result) {
  if (result > 0) return {Outcome::done, static_cast<std::size_t>(result)};
  const int cause = ::SSL_get_error(session_.get(), result);
  if (cause == SSL_ERROR_WANT_READ) return {Outcome::needs_readable};
  if (cause == SSL_ERROR_WANT_WRITE) return {Outcome::needs_writable};
  // An error that stays in the thread's queue would be attributed to the next connection.
  ::ERR_clear_error();
  // A TCP health check connects and disconnects without sending anything.
  const bool has_tried = ::BIO_number_read(::SSL_get_rbio(session_.get())) > 0;
  return {!has_session_begun_ && has_tried ? Outcome::handshake_failed : Outcome::closed};
}

bool ClientSocket::has_buffered_input() const { return session_ && ::SSL_has_pending(session_.get()) == 1; }

bool ClientSocket::has_input() const {
  char byte = 0;
  return has_buffered_input() || ::recv(socket_, &byte, 1, MSG_PEEK) > 0;
}

ClientSocket::Peer ClientSocket::peer() const {
  pollfd watched{socket_, POLLRDHUP, 0};
  if (::poll(&watched, 1, 0) <= 0) return Peer::connected;
  return watched.revents == POLLRDHUP ? Peer::stopped_sending : Peer::gone;
}

void ClientSocket::stop_sending() {
  if (session_ && has_session_begun_ && ::SSL_shutdown(session_.get()) < 0) ::ERR_clear_error();
  session_.reset();
  certificate_ = nullptr;
  ::shutdown(socket_, SHUT_WR);
}

}  // namespace shoal::management
