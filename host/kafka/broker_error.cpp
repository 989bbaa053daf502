#include "host/kafka/broker_error.hpp"

#include "journal/kafka/kafka_connections.hpp"
#include "journal/kafka/missing_acl.hpp"

namespace shoal::kafka {

ErrorCode error_code_of(rd_kafka_resp_err_t code) {
  if (journal::is_without_answer(code)) return ErrorCode::unreachable;
  switch (code) {
    case RD_KAFKA_RESP_ERR_REQUEST_TIMED_OUT:
    case RD_KAFKA_RESP_ERR_LEADER_NOT_AVAILABLE:
    case RD_KAFKA_RESP_ERR_NOT_LEADER_FOR_PARTITION:
    case RD_KAFKA_RESP_ERR_UNKNOWN_LEADER_EPOCH:
    case RD_KAFKA_RESP_ERR_FENCED_LEADER_EPOCH:
    case RD_KAFKA_RESP_ERR_OFFSET_NOT_AVAILABLE:
    case RD_KAFKA_RESP_ERR_BROKER_NOT_AVAILABLE:
    case RD_KAFKA_RESP_ERR_COORDINATOR_LOAD_IN_PROGRESS:
    case RD_KAFKA_RESP_ERR_COORDINATOR_NOT_AVAILABLE:
    case RD_KAFKA_RESP_ERR_NOT_COORDINATOR:
      return ErrorCode::unreachable;
    case RD_KAFKA_RESP_ERR__UNKNOWN_TOPIC:
    case RD_KAFKA_RESP_ERR__UNKNOWN_PARTITION:
    case RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART:
      return ErrorCode::not_found;
    case RD_KAFKA_RESP_ERR_TOPIC_AUTHORIZATION_FAILED:
    case RD_KAFKA_RESP_ERR_GROUP_AUTHORIZATION_FAILED:
    case RD_KAFKA_RESP_ERR_CLUSTER_AUTHORIZATION_FAILED:
    case RD_KAFKA_RESP_ERR_TRANSACTIONAL_ID_AUTHORIZATION_FAILED:
    case RD_KAFKA_RESP_ERR_SASL_AUTHENTICATION_FAILED:
      return ErrorCode::refused;
    case RD_KAFKA_RESP_ERR_TOPIC_ALREADY_EXISTS:
      return ErrorCode::already_exists;
    default:
      return ErrorCode::failed;
  }
}

namespace {

// Returns advice for the operator.
std::string_view next_step(rd_kafka_resp_err_t code) {
  switch (code) {
    case RD_KAFKA_RESP_ERR__SSL:
    case RD_KAFKA_RESP_ERR__AUTHENTICATION:
    case RD_KAFKA_RESP_ERR_SASL_AUTHENTICATION_FAILED:
      return "; check the security settings in [kafka.client]";
    case RD_KAFKA_RESP_ERR__RESOLVE:
    case RD_KAFKA_RESP_ERR__ALL_BROKERS_DOWN:
      return "; check kafka.bootstrap_servers and that the brokers are running";
    case RD_KAFKA_RESP_ERR_LEADER_NOT_AVAILABLE:
    case RD_KAFKA_RESP_ERR_NOT_LEADER_FOR_PARTITION:
      return "; check that the brokers with its replicas are running";
    case RD_KAFKA_RESP_ERR_COORDINATOR_NOT_AVAILABLE:
      return "; check that at least offsets.topic.replication.factor brokers are running";
    default:
      break;
  }
  switch (error_code_of(code)) {
    case ErrorCode::unreachable:
      return "; check that the brokers are running";
    case ErrorCode::not_found:
      return "; create the topic or correct its name in the configuration";
    default:
      return "";
  }
}

}  // namespace

Error broker_error(rd_kafka_resp_err_t code, std::string_view what, std::string_view detail,
                   std::string_view operation) {
  std::string message{what};
  message += ": ";
  message += detail.empty() ? std::string_view{rd_kafka_err2str(code)} : detail;
  message += " (";
  message += rd_kafka_err2name(code);
  message += ")";
  message += next_step(code);
  message += journal::missing_acl(code, operation);
  return error(error_code_of(code), std::move(message));
}

}  // namespace shoal::kafka
