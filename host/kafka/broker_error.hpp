#pragma once
// These functions translate librdkafka's error codes into Errors. Only this folder uses them.

#include <librdkafka/rdkafka.h>

#include <string>
#include <string_view>

#include "shoal/base/result.hpp"

namespace shoal::kafka {

// Returns unreachable, not_found, refused (authorization), deadline, already_exists or failed.
ErrorCode error_code_of(rd_kafka_resp_err_t code);

// Builds "<what>: <librdkafka's description> (<error name>)", followed by advice for the operator if there is
// any for this code. A non-empty `detail` replaces the description. `operation` is the ACL operation that the
// request needs on its topic.
Error broker_error(rd_kafka_resp_err_t code, std::string_view what, std::string_view detail = {},
                   std::string_view operation = "Read");

}  // namespace shoal::kafka
