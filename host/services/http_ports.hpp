#pragma once
// HttpPorts owns a host's two HTTP servers, the management port and the optional ingress, together with their
// tokens and certificate. It reads those files again every second. [control]

#include <chrono>
#include <cstdint>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "host/api/check.hpp"
#include "host/api/status.hpp"
#include "host/config/config.hpp"
#include "host/engine/group/type_directory.hpp"
#include "host/http/server.hpp"
#include "shoal/base/result.hpp"

namespace shoal::control {

class HttpPorts {
 public:
  using Clock = std::chrono::steady_clock;

  // `config` must outlive this object.
  explicit HttpPorts(const config::Config& config) : config_(config) {}

  // Fails with `bad_config` if the tokens, the certificate or the group are unusable.
  Result<void> read_credentials();
  // Checks that both ports could be bound now.
  Result<void> check_addresses() const;
  // `routes` and `types` must stay valid until `stop`. A memory limit of 0 means that there is none.
  // Requires: `read_credentials` has succeeded.
  Result<void> start(const management::RouteTable& routes, const engine::TypeDirectory& types,
                     std::uint64_t memory_limit_bytes);
  void poll(Clock::time_point now);
  void stop();

  std::uint16_t management_port() const { return management_->port(); }
  // Null if the host has no ingress.
  management::Server* ingress() { return ingress_ ? &*ingress_ : nullptr; }

  // Adds the check `credentials`, if the host has any. [any-thread]
  void add_check(std::vector<management::Check>& checks) const;
  // Adds the ingress. [any-thread]
  void add_status(management::Status& status) const;
  // Adds a warning if the certificate expires soon, or an expired token is in use. [any-thread]
  void add_warnings(std::vector<management::HealthIssue>& issues) const;

 private:
  struct Issues {
    std::string tokens;              // why the token file was not reloaded
    std::string certificate;         // why the certificate was not reloaded
    management::HealthIssue expiry;  // the certificate expires soon, or has expired
    bool has_expired = false;
  };

  management::ServerOptions ingress_options(std::uint64_t memory_limit_bytes) const;
  Issues refresh() const;

  const config::Config& config_;
  std::shared_ptr<management::TokenFile> tokens_;
  std::shared_ptr<management::ServerCertificate> certificate_;
  std::optional<std::uint32_t> group_;
  Clock::time_point refresh_due_{};
  mutable std::mutex mutex_;  // guards changes of `issues_` and `ingress_`, and other threads' reads
  Issues issues_;
  std::optional<management::Server> ingress_;
  std::optional<management::Server> management_;
};

}  // namespace shoal::control
