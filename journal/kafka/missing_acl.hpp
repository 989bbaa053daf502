#pragma once
// Kafka's authorization errors do not say which ACL is missing, so the caller names its operation.

#include <librdkafka/rdkafka.h>

#include <string>
#include <string_view>

namespace shoal::journal {

// Returns advice to append to the error of a request that needs `operation` on its topic, or an empty string
// if `code` is not an authorization error.
inline std::string missing_acl(rd_kafka_resp_err_t code, std::string_view operation) {
  std::string acl;
  if (code == RD_KAFKA_RESP_ERR_TOPIC_AUTHORIZATION_FAILED) acl = std::string(operation) + " --topic TOPIC";
  if (code == RD_KAFKA_RESP_ERR_GROUP_AUTHORIZATION_FAILED) acl = "Read --group GROUP";
  if (code == RD_KAFKA_RESP_ERR_TRANSACTIONAL_ID_AUTHORIZATION_FAILED)
    acl = "Write --transactional-id PREFIX --resource-pattern-type prefixed";
  if (code == RD_KAFKA_RESP_ERR_CLUSTER_AUTHORIZATION_FAILED)
    acl = operation == "Create" ? "Create --cluster" : "IdempotentWrite --cluster";
  if (acl.empty()) return acl;
  return "; grant the missing ACL: kafka-acls.sh --add --allow-principal User:NAME --operation " + acl +
         " ('shoal kafka requirements' lists all ACLs)";
}

}  // namespace shoal::journal
