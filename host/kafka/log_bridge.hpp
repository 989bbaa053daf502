#pragma once
// log_line forwards librdkafka's log lines to the host's log. Only this folder uses it.

#include <librdkafka/rdkafka.h>

namespace shoal::kafka {

// The log callback of every handle. Called on any of librdkafka's threads. [any-thread]
void log_line(const rd_kafka_t* client, int level, const char* facility, const char* text);

}  // namespace shoal::kafka
