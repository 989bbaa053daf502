#include "host/kafka/log_bridge.hpp"

#include <spdlog/spdlog.h>
#include <syslog.h>

#include <cstring>

namespace shoal::kafka {

void log_line(const rd_kafka_t* client, int level, const char* facility, const char* text) {
  spdlog::level::level_enum severity = spdlog::level::debug;
  if (std::strcmp(facility, "AUTOCREATE") == 0) {
    // librdkafka logs this at each start against the mock cluster, which auto-creates topics. It is harmless,
    // because the host avoids requests that would create a topic.
  } else if (level <= LOG_ERR) {
    severity = spdlog::level::err;
  } else if (level == LOG_WARNING) {
    severity = spdlog::level::warn;
  } else if (level <= LOG_INFO) {
    severity = spdlog::level::info;
  }
  spdlog::log(severity, "kafka client {}: {}: {}", client == nullptr ? "(starting)" : rd_kafka_name(client),
              facility, text);
}

}  // namespace shoal::kafka
