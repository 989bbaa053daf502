#pragma once
// CredentialWatch renews the login of a host's Kafka clients. Its thread reads the password and TLS files of
// `[kafka.client]` once a second. Changed files take effect only after a broker has accepted them on a trial
// connection, because nothing else can tell a complete password from half of one. The thread also renews the
// token from a file or a command, which takes effect unless a broker rejects it. The host's composition root
// owns the object. [any-thread]

#include <chrono>
#include <condition_variable>
#include <memory>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

#include "host/api/check.hpp"
#include "host/config/config.hpp"
#include "host/kafka/token_source.hpp"
#include "shoal/base/result.hpp"

namespace shoal::journal {
struct KafkaLogin;
}

namespace shoal::kafka {

class CredentialWatch {
 public:
  // Sets `kafka.credentials`, which all clients that are created from `kafka` then follow. Returns null if
  // the login involves no TLS, file or token. Fails with bad_config if a file is unusable. Waits for no
  // broker and no token.
  static Result<std::unique_ptr<CredentialWatch>> start(config::Kafka& kafka, std::string client_id);
  // Waits up to two seconds if a trial connection is in progress.
  ~CredentialWatch();

  // Fails if the client certificate or the token has expired.
  management::Check check() const;
  // Reports changed files that are not in effect, and a certificate that is about to expire.
  void add_warnings(std::vector<management::HealthIssue>& issues) const;

 private:
  CredentialWatch(config::Kafka kafka, std::string client_id, std::size_t digest);

  void run();
  // Returns false if the watch is being destroyed.
  bool pause(std::chrono::seconds duration);
  management::HealthIssue refresh();
  Result<void> renew(const config::Kafka& renewed);
  void refresh_token();
  Result<void> renew_token();
  // Fails with `refused` if a broker rejects the login, and with `unreachable` if none answers.
  Result<void> try_login(const journal::KafkaLogin& login);

  const config::Kafka kafka_;
  const std::string client_id_;
  std::size_t digest_;  // of the files that are in effect
  Token token_;         // in effect
  std::chrono::steady_clock::time_point token_due_;
  std::chrono::seconds token_backoff_{0};
  mutable std::mutex mutex_;  // guards the following four members
  std::condition_variable stop_requested_;
  bool is_stopping_ = false;
  management::HealthIssue warning_;      // without a code if the files are in effect
  management::HealthIssue token_issue_;  // without a code if the last renewal has succeeded
  std::thread thread_;
};

}  // namespace shoal::kafka
