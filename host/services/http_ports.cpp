#include "host/services/http_ports.hpp"

#include <fmt/chrono.h>
#include <spdlog/spdlog.h>

#include <algorithm>
#include <utility>

#include "host/config/cluster_values.hpp"
#include "host/http/listener.hpp"
#include "host/http/local_users.hpp"
#include "host/process/data_directory.hpp"
#include "host/process/logging.hpp"
#include "host/process/problems.hpp"
#include "host/process/process_status.hpp"

namespace shoal::control {

namespace {

constexpr std::chrono::seconds credentials_interval{1};
constexpr std::chrono::days expiry_notice{14};
constexpr std::chrono::minutes expired_token_warning{1};

// The shares of the process's limit on open files, as divisors. The rest is for the journal and for Kafka.
constexpr std::uint64_t management_files_share = 8;
constexpr std::uint64_t ingress_files_share = 2;

// The shares of the memory limit, as divisors, and what one connection takes of them.
constexpr std::uint64_t connections_memory_share = 4;
constexpr std::uint64_t strangers_memory_share = 8;
constexpr std::uint64_t bodies_memory_share = 16;
constexpr std::uint64_t connection_bytes = 24 * 1024;
constexpr std::uint64_t hostile_handshake_bytes = 256 * 1024;  // OpenSSL accepts a ClientHello of 128 KiB
constexpr std::size_t strangers_min = 128;
constexpr std::size_t buffered_bytes_min = 8 * 1024 * 1024;

management::ListenAddress ingress_address(const config::Ingress& ingress) {
  const config::HostPort bind = *config::read_host_port(ingress.bind);
  return {bind.host == "localhost" ? "127.0.0.1" : bind.host, bind.port, management::PortRole::ingress};
}

management::ServerOptions common_server_options(std::uint64_t memory_limit_bytes) {
  management::ServerOptions options;
  options.audit = process::log_audit;
  options.buffered_bytes_max =
      std::clamp(memory_limit_bytes / bodies_memory_share, buffered_bytes_min, options.buffered_bytes_max);
  return options;
}

// Logs an issue when it appears or changes, and when it ends.
void log_issue_change(const std::string& before, const std::string& now, std::string_view recovery) {
  if (now == before) return;
  now.empty() ? spdlog::info("{}", recovery) : spdlog::warn("{}", now);
}

}  // namespace

Result<void> HttpPorts::read_credentials() {
  const config::Ingress& ingress = config_.ingress;
  process::Problems problems;
  if (!ingress.token_file.empty()) {
    const auto tokens = management::TokenFile::open(ingress.token_file);
    problems.add(tokens);
    if (tokens) tokens_ = tokens.value();
  }
  if (!config_.node.management_group.empty()) {
    const Result<std::uint32_t> group = management::find_group(config_.node.management_group);
    problems.add(group);
    if (group) group_ = group.value();
  }
  if (ingress.is_on() && ingress.tls) {
    const auto certificate =
        management::ServerCertificate::open({ingress.certificate_file, ingress.key_file});
    problems.add(certificate);
    if (certificate) certificate_ = certificate.value();
  }
  return problems.result();
}

Result<void> HttpPorts::check_addresses() const {
  process::Problems problems;
  problems.add(management::check_port({management::ServerOptions().address, config_.node.management_port}));
  if (config_.ingress.is_on()) problems.add(management::check_port(ingress_address(config_.ingress)));
  return problems.result();
}

management::ServerOptions HttpPorts::ingress_options(std::uint64_t memory_limit_bytes) const {
  management::ServerOptions options = common_server_options(memory_limit_bytes);
  const management::ListenAddress where = ingress_address(config_.ingress);
  options.address = where.address;
  options.port = where.port;
  options.is_ingress = true;
  options.threads = config_.ingress.threads;
  options.tokens = tokens_;
  options.allowed_origins = config_.ingress.allowed_origins;
  options.group = group_;
  options.local_token_file = process::local_token_file(config_, "ingress");
  options.certificate = certificate_;
  // The other steps of the shutdown need most of the grace period.
  options.stop_grace = std::chrono::milliseconds(config_.node.shutdown_grace_ms) / 3;
  options.connections_max = config_.ingress.connections_max;
  const auto limit_by = [&options](std::uint64_t connections, std::string_view what) {
    if (connections >= options.connections_max) return;
    spdlog::warn("the ingress accepts only {} connections: raise {}, or lower ingress.connections_max",
                 connections, what);
    options.connections_max = connections;
  };
  limit_by(process::read_process_status().max_fds / ingress_files_share,
           "the hard limit of open files (ulimit -Hn or LimitNOFILE=)");
  limit_by(memory_limit_bytes / connections_memory_share / connection_bytes, "the memory limit");
  const std::uint64_t stranger_bytes = certificate_ ? hostile_handshake_bytes : connection_bytes;
  options.strangers_max =
      std::max(strangers_min, memory_limit_bytes / strangers_memory_share / stranger_bytes);
  return options;
}

// The ingress starts first, so that every status includes it.
Result<void> HttpPorts::start(const management::RouteTable& routes, const engine::TypeDirectory& types,
                              std::uint64_t memory_limit_bytes) {
  poll(Clock::now());
  if (memory_limit_bytes == 0) memory_limit_bytes = UINT64_MAX;
  if (config_.ingress.is_on()) {
    management::ServerOptions options = ingress_options(memory_limit_bytes);
    options.is_type = [&types](std::string_view name) { return types.known(name).has_value(); };
    const std::lock_guard lock(mutex_);
    SHOAL_TRY(server, management::Server::start(std::move(options), routes));
    ingress_.emplace(std::move(server));
    spdlog::info("the ingress listens on {}://{}{}", certificate_ ? "https" : "http",
                 ingress_->status().address, tokens_ ? "" : ", for the same users as the management port");
  }
  management::ServerOptions options = common_server_options(memory_limit_bytes);
  options.port = config_.node.management_port;
  options.group = group_;
  options.local_token_file = process::local_token_file(config_, "management");
  options.connections_max =
      std::min(options.connections_max, process::read_process_status().max_fds / management_files_share);
  (config_.node.management_auth == "token" ? options.tokens : options.optional_tokens) = tokens_;
  SHOAL_TRY(server, management::Server::start(std::move(options), routes));
  management_.emplace(std::move(server));
  return success();
}

void HttpPorts::stop() {
  if (ingress_) ingress_->stop();
  management_->stop();
}

HttpPorts::Issues HttpPorts::refresh() const {
  Issues issues;
  if (const Result<void> read = tokens_ ? tokens_->refresh() : Result<void>(success()); !read)
    issues.tokens = "the tokens were not reloaded, and the previous ones stay valid: " + read.error().message;
  if (!certificate_) return issues;
  const std::chrono::sys_seconds previous_expiry = certificate_->expiry();
  if (const Result<void> read = certificate_->refresh(); !read) {
    issues.certificate =
        "the certificate was not reloaded, and the previous one stays in use: " + read.error().message;
  }
  const std::chrono::sys_seconds expiry = certificate_->expiry();
  const std::string date =
      fmt::format("{:%Y-%m-%d %H:%M:%S} UTC", fmt::gmtime(std::time_t{expiry.time_since_epoch().count()}));
  if (expiry != previous_expiry) spdlog::info("the ingress has a new certificate, valid until {}", date);
  const auto now = std::chrono::floor<std::chrono::seconds>(std::chrono::system_clock::now());
  issues.has_expired = now > expiry;
  if (now + expiry_notice >= expiry) {
    issues.expiry = {
        .code = "certificate_expiring",
        .message = fmt::format("the ingress's certificate {} on {}",
                               issues.has_expired ? "expired" : "expires", date),
        .next_step = fmt::format("replace {} and its key", config_.ingress.certificate_file.string())};
  }
  return issues;
}

void HttpPorts::poll(Clock::time_point now) {
  if (now < refresh_due_) return;
  refresh_due_ = now + credentials_interval;
  Issues issues = refresh();
  log_issue_change(issues_.tokens, issues.tokens, "the token file is usable again");
  log_issue_change(issues_.certificate, issues.certificate, "the certificate's files are usable again");
  log_issue_change(issue_line(issues_.expiry), issue_line(issues.expiry),
                   "the ingress's certificate is no longer about to expire");
  const std::lock_guard lock(mutex_);
  issues_ = std::move(issues);
}

// These issues never make the host unready, because all hosts usually share the files.
void HttpPorts::add_check(std::vector<management::Check>& checks) const {
  using management::Severity;
  if (!tokens_ && !certificate_) return;
  const std::lock_guard lock(mutex_);
  management::Check check{"credentials"};
  check.add(Severity::unhealthy, {.code = "credentials_invalid", .cause = issues_.tokens});
  check.add(Severity::unhealthy, {.code = "credentials_invalid", .cause = issues_.certificate});
  if (issues_.has_expired) check.add(Severity::unhealthy, issues_.expiry);
  checks.push_back(std::move(check));
}

void HttpPorts::add_status(management::Status& status) const {
  const std::lock_guard lock(mutex_);
  if (ingress_) status.ingress = ingress_->status();
}

void HttpPorts::add_warnings(std::vector<management::HealthIssue>& issues) const {
  if (const auto caller = tokens_ ? tokens_->expired_caller(Clock::now() - expired_token_warning) : nullptr) {
    issues.push_back({.code = "token_expired",
                      .message = fmt::format("requests of {} are refused: its token expired at {}",
                                             caller->name, caller->expiry_text())});
  }
  const std::lock_guard lock(mutex_);
  if (!issues_.expiry.message.empty() && !issues_.has_expired) issues.push_back(issues_.expiry);
  if (!ingress_) return;
  const management::IngressStatus port = ingress_->status();
  if (port.followers > 0 && port.followers >= management::followers_max(port.connections_max)) {
    issues.push_back(
        {.code = "followers_full",
         .message = fmt::format("the ingress has {} followers, and refuses more", port.followers)});
  }
}

}  // namespace shoal::control
