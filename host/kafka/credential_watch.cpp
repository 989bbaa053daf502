#include "host/kafka/credential_watch.hpp"

#include <fmt/core.h>
#include <pthread.h>
#include <spdlog/spdlog.h>

#include <algorithm>
#include <utility>

#include "host/api/issue_text.hpp"
#include "host/config/secret_files.hpp"
#include "host/kafka/client_config.hpp"
#include "host/kafka/handle_config.hpp"
#include "journal/kafka/kafka_credentials.hpp"
#include "journal/kafka/kafka_requests.hpp"
#include "shoal/base/files.hpp"

namespace shoal::kafka {

namespace {

using management::HealthIssue;

constexpr std::chrono::seconds watch_interval{1};
constexpr std::chrono::seconds retry_interval_max{30};  // for files that are not accepted
constexpr std::chrono::seconds token_command_timeout{20};
constexpr std::chrono::seconds token_retry_interval_max{8};
// A command is rerun after half of its token's remaining lifetime, or after this time.
constexpr std::chrono::seconds token_interval_max{300};
constexpr std::chrono::seconds opaque_token_interval{60};
constexpr int trial_attempts_max = 5;
constexpr std::chrono::seconds trial_attempt_timeout{2};
constexpr std::size_t watched_bytes_max = 16 * 1024 * 1024;  // a larger file is not watched
// A certificate is about to expire in the last fifth of its lifetime. Issuers usually renew it earlier.
constexpr int expiry_notice_share = 5;
constexpr std::chrono::seconds expiry_notice_max = std::chrono::days{14};

// Returns an empty string for anything but a readable regular file.
std::string watched_content(const std::string& path) {
  Result<std::string> content = read_file(path, watched_bytes_max);
  return content ? std::move(content).value() : "";
}

// Contents are compared, because a modification time misses a swapped symbolic link or a restored file.
std::size_t login_digest(const config::Kafka& kafka) {
  std::string all;
  for (const auto& [key, value] : kafka.client) {
    all += key;
    all += key.starts_with("ssl.") && key.ends_with(".location") ? watched_content(value) : value;
  }
  return std::hash<std::string>()(all);
}

Result<journal::KafkaLogin> login_of(const config::Kafka& kafka) {
  SHOAL_TRY(login, journal::KafkaLogin::load({kafka.client.begin(), kafka.client.end()}));
  if (kafka.has_token_source()) login.token = kafka.credentials ? kafka.credentials->login().token : "";
  return login;
}

bool is_renewable(const std::string& key) {
  return key == "sasl.username" || key == "sasl.password" || key == "sasl.oauthbearer.client.secret" ||
         key.starts_with("ssl.");
}

HealthIssue not_renewed(std::string cause, std::string next_step = {}) {
  return {.code = "credentials_invalid",
          .message = "the changed Kafka credentials are not in effect, and the former ones stay in use",
          .cause = std::move(cause),
          .next_step = std::move(next_step)};
}

HealthIssue token_not_renewed(const Token& former, std::string cause) {
  const bool is_usable = !former.value.empty() && !former.has_expired();
  return {.code = "credentials_invalid",
          .message = is_usable ? "the Kafka token cannot be renewed, and the former one stays in use"
                               : "this host has no valid Kafka token",
          .cause = std::move(cause),
          .next_step = "repair what provides the token; the host retries by itself",
          .severity = is_usable ? HealthIssue::Level::warning : HealthIssue::Level::error};
}

std::chrono::seconds renewal_interval(const config::Kafka& kafka, const Token& token) {
  if (!kafka.token_file.empty()) return {};
  if (!token.expiry) return opaque_token_interval;
  const auto now = std::chrono::floor<std::chrono::seconds>(std::chrono::system_clock::now());
  return std::min((*token.expiry - now) / 2, token_interval_max);
}

std::optional<HealthIssue> expiry_issue(const journal::KafkaCredentials& credentials) {
  const auto valid = credentials.login().certificate_validity();
  if (!valid) return std::nullopt;
  const auto now = std::chrono::floor<std::chrono::seconds>(std::chrono::system_clock::now());
  const auto notice = std::min(expiry_notice_max, (valid->until - valid->from) / expiry_notice_share);
  if (now + notice < valid->until) return std::nullopt;
  const bool has_expired = now > valid->until;
  const std::chrono::milliseconds until = valid->until.time_since_epoch();
  return HealthIssue{
      .code = "certificate_expiring",
      .message = fmt::format("the Kafka client certificate {} at {}", has_expired ? "expired" : "expires",
                             management::utc_text(until.count())),
      .next_step = "replace the file that [kafka.client] names; the host reloads it by itself",
      .severity = has_expired ? HealthIssue::Level::error : HealthIssue::Level::warning};
}

}  // namespace

Result<std::unique_ptr<CredentialWatch>> CredentialWatch::start(config::Kafka& kafka, std::string client_id) {
  if (kafka.bootstrap_servers.empty()) return std::unique_ptr<CredentialWatch>();
  SHOAL_TRYV(check_client_keys(kafka.client));
  const std::size_t digest = login_digest(kafka);  // before loading, so that no change is missed
  SHOAL_TRY(login, login_of(kafka));
  if (!login.tls && !login.token && kafka.secret_files.empty()) return std::unique_ptr<CredentialWatch>();
  kafka.credentials = std::make_shared<journal::KafkaCredentials>(std::move(login));
  return std::unique_ptr<CredentialWatch>(new CredentialWatch(kafka, std::move(client_id), digest));
}

CredentialWatch::CredentialWatch(config::Kafka kafka, std::string client_id, std::size_t digest)
    : kafka_(std::move(kafka)),
      client_id_(std::move(client_id)),
      digest_(digest),
      thread_([this] { run(); }) {}

CredentialWatch::~CredentialWatch() {
  {
    const std::lock_guard lock(mutex_);
    is_stopping_ = true;
  }
  stop_requested_.notify_one();
  thread_.join();
}

bool CredentialWatch::pause(std::chrono::seconds duration) {
  std::unique_lock lock(mutex_);
  return !stop_requested_.wait_for(lock, duration, [this] { return is_stopping_; });
}

void CredentialWatch::run() {
  ::pthread_setname_np(::pthread_self(), "credentials");
  std::size_t tried = 0;
  std::chrono::seconds backoff = watch_interval;
  std::chrono::steady_clock::time_point retry_at;
  for (refresh_token(); pause(watch_interval); refresh_token()) {
    config::Kafka on_disk = kafka_;
    for (const auto& [key, path] : kafka_.secret_files) on_disk.client[key] = watched_content(path);
    const std::size_t digest = login_digest(on_disk);
    const bool has_changed = std::exchange(tried, digest) != digest;
    if (!has_changed && std::chrono::steady_clock::now() < retry_at) continue;
    HealthIssue warning = refresh();
    backoff = has_changed ? watch_interval : std::min(2 * backoff, retry_interval_max);
    retry_at = std::chrono::steady_clock::now() + backoff;
    if (has_changed && !warning.code.empty()) spdlog::warn("{}", management::issue_line(warning));
    const std::lock_guard lock(mutex_);
    warning_ = std::move(warning);
  }
}

HealthIssue CredentialWatch::refresh() {
  config::Kafka renewed = kafka_;
  HealthIssue warning;
  for (const auto& [key, path] : kafka_.secret_files) {
    auto secret = config::read_secret_file(path);
    if (!secret) return not_renewed(secret.error().message);
    if (is_renewable(key)) {
      renewed.client[key] = std::move(secret).value();
    } else if (secret.value() != renewed.client[key]) {
      warning = not_renewed(fmt::format("librdkafka cannot replace {} in a running client", key),
                            "restart the host before the former value is revoked");
    }
  }
  const Result<void> outcome = renew(renewed);
  return outcome ? warning : not_renewed(outcome.error().message);
}

Result<void> CredentialWatch::renew(const config::Kafka& renewed) {
  const std::size_t digest = login_digest(renewed);
  if (digest == digest_) return success();
  SHOAL_TRY(login, login_of(renewed));
  SHOAL_TRYV(try_login(login));
  kafka_.credentials->replace(std::move(login));
  digest_ = digest;
  spdlog::info("the renewed Kafka credentials are in effect for new connections");
  return success();
}

void CredentialWatch::refresh_token() {
  if (!kafka_.has_token_source() || std::chrono::steady_clock::now() < token_due_) return;
  const Result<void> outcome = renew_token();
  HealthIssue issue;
  if (outcome) {
    token_backoff_ = {};
    token_due_ = std::chrono::steady_clock::now() + renewal_interval(kafka_, token_);
  } else {
    token_backoff_ = std::clamp(2 * token_backoff_, watch_interval, token_retry_interval_max);
    token_due_ = std::chrono::steady_clock::now() + token_backoff_;
    issue = token_not_renewed(token_, outcome.error().message);
  }
  const std::lock_guard lock(mutex_);
  if (!outcome && !is_stopping_ && issue.message != token_issue_.message)
    spdlog::warn("{}", management::issue_line(issue));
  token_issue_ = std::move(issue);
}

Result<void> CredentialWatch::renew_token() {
  SHOAL_TRY(token, fetch_token(kafka_, token_command_timeout, [this] { return pause({}); }));
  if (token.value == token_.value) return success();
  journal::KafkaLogin login = kafka_.credentials->login();
  login.token = token.value;
  // An outage must not keep the clients on a token that expires meanwhile.
  const Result<void> tried = token_.value.empty() ? Result<void>(success()) : try_login(login);
  if (!tried && tried.error().code == ErrorCode::refused) return tried;
  kafka_.credentials->replace(std::move(login));
  token_ = std::move(token);
  return success();
}

Result<void> CredentialWatch::try_login(const journal::KafkaLogin& login) {
  config::Kafka kafka = kafka_;
  kafka.credentials = std::make_shared<journal::KafkaCredentials>(login);
  const std::vector<Setting> defaults{{"client.id", client_id_}, {"log_level", "0"}};
  // Each failed login is logged by the broker, and may count towards a lockout.
  const std::vector<Setting> fixed{{"reconnect.backoff.ms", "2000"}, {"reconnect.backoff.max.ms", "2000"}};
  SHOAL_TRY(conf, make_conf(ClientKind::consumer, kafka, defaults, fixed));
  journal::KafkaConnections connections(kafka.bootstrap_servers);
  connections.listen(conf.get());
  SHOAL_TRY(client, make_client(ClientKind::consumer, kafka, std::move(conf)));
  for (int attempt = 0; attempt < trial_attempts_max && !connections.is_login_rejected() && pause({});
       ++attempt) {
    const journal::KafkaDeadline deadline(trial_attempt_timeout);
    if (journal::fetch_metadata(client.get(), journal::MetadataScope::brokers, {}, deadline))
      return success();
    static_cast<void>(rd_kafka_poll(client.get(), 0));
  }
  return error(connections.is_login_rejected() ? ErrorCode::refused : ErrorCode::unreachable,
               "no broker has accepted them: {}", connections.no_answer());
}

management::Check CredentialWatch::check() const {
  management::Check check{"kafka_certificate"};
  const auto expiry = expiry_issue(*kafka_.credentials);
  if (expiry && expiry->severity == HealthIssue::Level::error)
    check.add(management::Severity::unhealthy, *expiry);
  const std::lock_guard lock(mutex_);
  if (!token_issue_.code.empty() && token_issue_.severity == HealthIssue::Level::error)
    check.add(management::Severity::unhealthy, token_issue_);
  return check;
}

void CredentialWatch::add_warnings(std::vector<HealthIssue>& issues) const {
  const auto expiry = expiry_issue(*kafka_.credentials);
  if (expiry && expiry->severity == HealthIssue::Level::warning) issues.push_back(*expiry);
  const std::lock_guard lock(mutex_);
  if (!warning_.code.empty()) issues.push_back(warning_);
  if (!token_issue_.code.empty() && token_issue_.severity == HealthIssue::Level::warning)
    issues.push_back(token_issue_);
}

}  // namespace shoal::kafka
