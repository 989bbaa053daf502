#include "host/http/server_certificate.hpp"

#include <openssl/err.h>
#include <openssl/ssl.h>

#include <cstring>
#include <ctime>
#include <functional>
#include <string>
#include <string_view>

#include "shoal/base/files.hpp"

namespace shoal::management {
namespace {

constexpr std::size_t pem_bytes_max = 1024 * 1024;

Result<std::string> read_pem(std::string_view key, const std::filesystem::path& path) {
  Result<std::string> text = read_text_file(path, pem_bytes_max);
  if (text) return text;
  return error(ErrorCode::bad_config, "{} {}; name a PEM file that this user may read", key,
               text.error().message);
}

// Returns OpenSSL's first error, and clears the thread's error queue.
std::string take_tls_error() {
  const char* reason = ::ERR_reason_error_string(::ERR_peek_error());
  ::ERR_clear_error();
  return reason == nullptr ? "unknown error" : reason;
}

Result<std::shared_ptr<SSL_CTX>> make_context(const ServerCertificate::Files& files) {
  const std::shared_ptr<SSL_CTX> owner(::SSL_CTX_new(::TLS_server_method()), ::SSL_CTX_free);
  SSL_CTX* context = owner.get();
  if (context == nullptr || ::SSL_CTX_set_cipher_list(context, "ECDHE+AESGCM:ECDHE+CHACHA20") != 1)
    return error(ErrorCode::failed, "OpenSSL cannot be set up: {}", take_tls_error());
  if (SSL_CTX_get_min_proto_version(context) < TLS1_2_VERSION)
    SSL_CTX_set_min_proto_version(context, TLS1_2_VERSION);
  ::SSL_CTX_set_options(context, SSL_OP_NO_RENEGOTIATION | SSL_OP_NO_COMPRESSION);
  // An idle connection holds no buffers.
  SSL_CTX_set_mode(context, SSL_MODE_RELEASE_BUFFERS | SSL_MODE_ENABLE_PARTIAL_WRITE);
  // Otherwise a client could keep the thread inside SSL_read with an endless series of control messages.
  SSL_CTX_clear_mode(context, SSL_MODE_AUTO_RETRY);
  SSL_CTX_set_read_ahead(context, 1);  // one system call for a record instead of two
  // Clients resume sessions with tickets, which take no memory here.
  SSL_CTX_set_session_cache_mode(context, SSL_SESS_CACHE_OFF);
  // Otherwise OpenSSL would ask for the passphrase of an encrypted key on the terminal.
  ::SSL_CTX_set_default_passwd_cb(context, [](char*, int, int, void*) { return -1; });
  if (::SSL_CTX_use_PrivateKey_file(context, files.key.c_str(), SSL_FILETYPE_PEM) != 1) {
    return error(ErrorCode::bad_config,
                 "ingress.key_file {} has no usable private key ({}): give a PEM key without a passphrase",
                 files.key.string(), take_tls_error());
  }
  if (::SSL_CTX_use_certificate_chain_file(context, files.certificate.c_str()) != 1) {
    return error(ErrorCode::bad_config,
                 "ingress.certificate_file {} has no usable certificate ({}): give a PEM file with the "
                 "host's certificate, followed by the intermediate certificates",
                 files.certificate.string(), take_tls_error());
  }
  const bool is_pair = ::SSL_CTX_check_private_key(context) == 1;
  ::ERR_clear_error();
  if (is_pair) return owner;
  return error(ErrorCode::bad_config,
               "ingress.key_file {} does not match the first certificate in {}: give the key for which that "
               "certificate was issued",
               files.key.string(), files.certificate.string());
}

}  // namespace

Result<std::shared_ptr<ServerCertificate>> ServerCertificate::open(Files files) {
  auto certificate = std::make_shared<ServerCertificate>(std::move(files));
  SHOAL_TRYV(certificate->refresh());
  return certificate;
}

// The content is compared, because a modification time misses a swapped symbolic link or a restored file.
Result<void> ServerCertificate::refresh() {
  SHOAL_TRY(chain, read_pem("ingress.certificate_file", files_.certificate));
  SHOAL_TRY(key, read_pem("ingress.key_file", files_.key));
  const std::size_t hash = std::hash<std::string>()(chain + key);
  if (hash == content_hash_) return success();
  SHOAL_TRY(loaded, make_context(files_));
  content_hash_ = hash;
  const std::lock_guard lock(mutex_);
  context_ = std::move(loaded);
  return success();
}

std::shared_ptr<SSL_CTX> ServerCertificate::context() const {
  const std::lock_guard lock(mutex_);
  return context_;
}

std::chrono::sys_seconds ServerCertificate::expiry() const {
  std::tm time{};
  ::ASN1_TIME_to_tm(::X509_get0_notAfter(::SSL_CTX_get0_certificate(context().get())), &time);
  return std::chrono::sys_seconds(std::chrono::seconds(::timegm(&time)));
}

}  // namespace shoal::management
