#include "host/kafka/log_bridge.hpp"

#include <spdlog/spdlog.h>

#include <array>
#include <cstring>

#include "journal/kafka/kafka_config.hpp"

namespace shoal::kafka {

void log_line(const rd_kafka_t* client, int level, const char* facility, const char* text) {
  constexpr std::array levels{spdlog::level::debug, spdlog::level::info, spdlog::level::warn,
                              spdlog::level::err};
  // librdkafka logs AUTOCREATE at each start against the mock cluster, which auto-creates topics. It is
  // harmless, because the host avoids requests that would create a topic.
  const bool is_harmless = std::strcmp(facility, "AUTOCREATE") == 0;
  const auto severity =
      is_harmless ? spdlog::level::debug
                  : levels.at(static_cast<std::size_t>(journal::kafka_log_level(level, facility, text)));
  spdlog::log(severity, "kafka client {}: {}: {}", client == nullptr ? "(starting)" : rd_kafka_name(client),
              facility, text);
}

}  // namespace shoal::kafka
