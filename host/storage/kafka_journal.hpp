#pragma once
// The Journal in Kafka topics.

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>

#include "host/storage/journal.hpp"
#include "journal/kafka/kafka_options.hpp"

namespace shoal::control {

Result<std::unique_ptr<Journal>> open_kafka_journal(const config::Config& config, JournalUser user,
                                                    std::chrono::seconds timeout);

enum class LogUse : std::uint8_t { read, write };
// Returns the journal id of the topic, when the topic may be used in that way.
using AwaitTopic = std::function<Result<journal::JournalId>(LogUse, LogWait&)>;
// `host` names the writer.
std::unique_ptr<ApplicationLogs> kafka_application_logs(journal::KafkaClientOptions client, std::string host,
                                                        AwaitTopic await_topic);

}  // namespace shoal::control
