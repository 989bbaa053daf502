#include "journal/kafka/kafka_connections.hpp"

#include <syslog.h>

#include <algorithm>
#include <utility>

#include "journal/kafka/kafka_handles.hpp"

namespace shoal::journal {
namespace {

// Strips the suffix from librdkafka's broker name, because "HOST:PORT/bootstrap" becomes "HOST:PORT/1" once
// the broker's id is known.
std::string_view address_of(std::string_view broker) {
  const std::size_t end = broker.rfind('/');
  return end == std::string_view::npos || broker.substr(0, end).ends_with(":/") ? broker
                                                                                : broker.substr(0, end);
}

bool is_login_failure(rd_kafka_resp_err_t code) {
  return code == RD_KAFKA_RESP_ERR__SSL || code == RD_KAFKA_RESP_ERR__AUTHENTICATION;
}

}  // namespace

bool is_without_answer(rd_kafka_resp_err_t code) {
  switch (code) {
    case RD_KAFKA_RESP_ERR__TRANSPORT:
    case RD_KAFKA_RESP_ERR__ALL_BROKERS_DOWN:
    case RD_KAFKA_RESP_ERR__DESTROY_BROKER:
    case RD_KAFKA_RESP_ERR__RESOLVE:
    case RD_KAFKA_RESP_ERR__TIMED_OUT:
    case RD_KAFKA_RESP_ERR__TIMED_OUT_QUEUE:
    case RD_KAFKA_RESP_ERR__WAIT_COORD:
    case RD_KAFKA_RESP_ERR__WAIT_CACHE:
    case RD_KAFKA_RESP_ERR__SSL:
    case RD_KAFKA_RESP_ERR__AUTHENTICATION:
      return true;
    default:
      return false;
  }
}

void KafkaConnections::listen(rd_kafka_conf_t* conf) {
  rd_kafka_conf_set_opaque(conf, this);
  rd_kafka_conf_set_error_cb(conf, [](rd_kafka_t*, int code, const char* reason, void* opaque) {
    static_cast<KafkaConnections*>(opaque)->failed(static_cast<rd_kafka_resp_err_t>(code), reason);
  });
}

void KafkaConnections::failed(rd_kafka_resp_err_t code, std::string_view text, Clock::time_point now) {
  // "All brokers down" is ignored, because the preceding errors are more specific.
  const bool is_relevant = is_without_answer(code) || code == RD_KAFKA_RESP_ERR__BAD_MSG;
  if (!is_relevant || code == RD_KAFKA_RESP_ERR__ALL_BROKERS_DOWN) return;
  const std::string broker(address_of(text.substr(0, text.find(": "))));
  const std::lock_guard lock(mutex_);
  // A broker's name has no spaces. The only failed login that concerns no broker is a token request.
  if (code == RD_KAFKA_RESP_ERR__AUTHENTICATION && broker.find(' ') != std::string::npos) {
    token_failure_ =
        std::string(text) +
        "; check the token endpoint (sasl.oauthbearer.token.endpoint.url), and the client's id and secret";
    lacks_token_ = true;
    return;
  }
  std::erase_if(failures_, [&](const Failure& failure) { return failure.broker == broker; });
  if (failures_.size() == brokers_max) failures_.erase(failures_.begin());
  failures_.push_back({broker, code, std::string(text), now});
}

bool KafkaConnections::logged(int level, std::string_view facility, std::string_view text) {
  const bool is_timeout = facility == "REQTMOUT";
  if (level >= LOG_DEBUG || (!is_timeout && facility != "FAIL")) return false;
  if (const std::size_t thread_end = text.find("]: "); text.starts_with('[') && thread_end != text.npos)
    text.remove_prefix(thread_end + 3);
  // Errors also arrive as events, with their own codes.
  if (level > LOG_ERR) failed(is_timeout ? RD_KAFKA_RESP_ERR__TIMED_OUT : RD_KAFKA_RESP_ERR__TRANSPORT, text);
  return true;
}

void KafkaConnections::take(rd_kafka_event_t* event) {
  if (rd_kafka_event_type(event) == RD_KAFKA_EVENT_ERROR)
    failed(rd_kafka_event_error(event), rd_kafka_event_error_string(event));
}

void KafkaConnections::take_all(rd_kafka_queue_t* queue) {
  while (const KafkaEventHandle event{rd_kafka_queue_poll(queue, 0)}) take(event.get());
}

void KafkaConnections::answered(std::string_view broker) {
  const std::lock_guard lock(mutex_);
  has_answered_ = true;
  lacks_token_ = false;
  std::erase_if(failures_, [&](const Failure& failure) { return failure.broker == address_of(broker); });
}

// Whether the error text refers to one of the configured bootstrap servers.
bool KafkaConnections::is_bootstrap(std::string_view text) const {
  for (std::string_view rest = bootstrap_; !rest.empty();) {
    const std::size_t end = std::min(rest.find(','), rest.size());
    std::string_view address = rest.substr(0, end);
    address.remove_prefix(std::min(address.find_first_not_of(' '), address.size()));
    if (!address.empty() && text.find(address) != std::string_view::npos) return true;
    rest.remove_prefix(std::min(end + 1, rest.size()));
  }
  return false;
}

// An error of a broker that is not a bootstrap server is preferred, because if the bootstrap servers respond,
// that broker is what blocks the request.
std::string KafkaConnections::failure(Clock::time_point now) const {
  const std::lock_guard lock(mutex_);
  const Failure* shown = nullptr;
  for (const Failure& failure : failures_) {
    if (now - failure.at > failure_lifetime) continue;
    if (shown == nullptr || is_bootstrap(shown->text) || !is_bootstrap(failure.text)) shown = &failure;
  }
  if (shown == nullptr) return lacks_token_ ? token_failure_ : "";
  const std::string text = shown->text + " (" + rd_kafka_err2name(shown->code) + "); ";
  if (shown->code == RD_KAFKA_RESP_ERR__AUTHENTICATION && !token_failure_.empty())
    return text + "before that: " + token_failure_;
  if (is_login_failure(shown->code)) return text + "check the security keys in [kafka.client]";
  if (shown->code == RD_KAFKA_RESP_ERR__BAD_MSG)
    return text + "check that this is the address of a Kafka broker, and receive.message.max.bytes";
  if (is_bootstrap(shown->text))
    return text + "check kafka.bootstrap_servers and that the brokers are running";
  return text +
         "the brokers advertise this address: make it reachable from here, or correct the "
         "broker's advertised.listeners";
}

bool KafkaConnections::is_login_rejected() const {
  const std::lock_guard lock(mutex_);
  return std::ranges::any_of(failures_, is_login_failure, &Failure::code);
}

std::string KafkaConnections::no_answer(Clock::time_point now) const {
  if (std::string known = failure(now); !known.empty()) return known;
  const std::lock_guard lock(mutex_);
  return has_answered_ ? "no broker answers in time, although they did before; check that they are running"
                       : "no broker answers in time; check kafka.bootstrap_servers and that the brokers are "
                         "running, and that security.protocol in [kafka.client] matches their listener";
}

}  // namespace shoal::journal
