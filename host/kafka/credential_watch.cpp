#include "host/kafka/credential_watch.hpp"

#include <fmt/core.h>
#include <pthread.h>
#include <spdlog/spdlog.h>

#include <algorithm>
#include <fstream>
#include <utility>

#include "host/api/issue_text.hpp"
#include "host/config/secret_files.hpp"
#include "host/kafka/client_config.hpp"
#include "host/kafka/handle_config.hpp"
#include "journal/kafka/kafka_credentials.hpp"
#include "journal/kafka/kafka_requests.hpp"

namespace shoal::kafka {

namespace {

using management::HealthIssue;

constexpr std::chrono::seconds watch_interval{1};
constexpr std::chrono::seconds retry_interval_max{30};  // for files that are not accepted
constexpr int trial_attempts_max = 5;
constexpr std::chrono::seconds trial_attempt_timeout{2};
constexpr std::uintmax_t watched_bytes_max = 16 * 1024 * 1024;  // the rest of a file is not watched
// A certificate is about to expire in the last fifth of its lifetime. Issuers usually renew it earlier.
constexpr int expiry_notice_share = 5;
constexpr std::chrono::seconds expiry_notice_max = std::chrono::days{14};

// Returns an empty string for anything but a readable regular file.
std::string watched_content(const std::string& path) {
  std::error_code failure;
  const std::uintmax_t size = std::filesystem::file_size(path, failure);
  if (failure) return {};
  std::string content(std::min(size, watched_bytes_max), '\0');
  std::ifstream(path).read(content.data(), static_cast<std::streamsize>(content.size()));
  return content;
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
  return journal::KafkaLogin::load({kafka.client.begin(), kafka.client.end()});
}

bool is_renewable(const std::string& key) {
  return key == "sasl.username" || key == "sasl.password" || key.starts_with("ssl.");
}

HealthIssue not_renewed(std::string cause, std::string next_step = {}) {
  return {.code = "credentials_invalid",
          .message = "the changed Kafka credentials are not in effect, and the former ones stay in use",
          .cause = std::move(cause),
          .next_step = std::move(next_step)};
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
  if (!login.tls && kafka.secret_files.empty()) return std::unique_ptr<CredentialWatch>();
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
  while (pause(watch_interval)) {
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
  const Result<void> outcome = renew(std::move(renewed));
  return outcome ? warning : not_renewed(outcome.error().message);
}

Result<void> CredentialWatch::renew(config::Kafka renewed) {
  const std::size_t digest = login_digest(renewed);
  if (digest == digest_) return success();
  SHOAL_TRY(login, login_of(renewed));
  renewed.credentials = std::make_shared<journal::KafkaCredentials>(login);
  SHOAL_TRYV(try_login(renewed));
  kafka_.credentials->replace(std::move(login));
  digest_ = digest;
  spdlog::info("the renewed Kafka credentials are in effect for new connections");
  return success();
}

Result<void> CredentialWatch::try_login(const config::Kafka& kafka) {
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
  return error(ErrorCode::unreachable, "no broker has accepted them: {}", connections.no_answer());
}

management::Check CredentialWatch::check() const {
  management::Check check{"kafka_certificate"};
  const auto expiry = expiry_issue(*kafka_.credentials);
  if (expiry && expiry->severity == HealthIssue::Level::error)
    check.add(management::Severity::unhealthy, *expiry);
  return check;
}

void CredentialWatch::add_warnings(std::vector<HealthIssue>& issues) const {
  const auto expiry = expiry_issue(*kafka_.credentials);
  if (expiry && expiry->severity == HealthIssue::Level::warning) issues.push_back(*expiry);
  const std::lock_guard lock(mutex_);
  if (!warning_.code.empty()) issues.push_back(warning_);
}

}  // namespace shoal::kafka
