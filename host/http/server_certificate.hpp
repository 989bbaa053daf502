#pragma once
// ServerCertificate holds the certificate chain and the private key of a TLS port, and follows changes of
// their files. A connection keeps the certificate with which it began. [any-thread]

#include <chrono>
#include <cstddef>
#include <filesystem>
#include <memory>
#include <mutex>
#include <utility>

#include "shoal/base/result.hpp"

struct ssl_ctx_st;

namespace shoal::management {

class ServerCertificate {
 public:
  // Both files are PEM, and may be the same file. The server's certificate comes first in its chain.
  struct Files {
    std::filesystem::path certificate;
    std::filesystem::path key;
  };

  // Fails with `bad_config` and the next step.
  static Result<std::shared_ptr<ServerCertificate>> open(Files files);
  explicit ServerCertificate(Files files) : files_(std::move(files)) {}

  // Loads the files again if their content has changed. If that fails, the previous certificate stays in use.
  // Only one thread at a time may call this function.
  Result<void> refresh();

  // The settings for a new connection: TLS 1.2 or newer, with forward secrecy.
  std::shared_ptr<ssl_ctx_st> context() const;
  // When the server's own certificate expires.
  std::chrono::sys_seconds expiry() const;

 private:
  const Files files_;
  std::size_t content_hash_ = 0;
  mutable std::mutex mutex_;  // guards `context_`
  std::shared_ptr<ssl_ctx_st> context_;
};

}  // namespace shoal::management
