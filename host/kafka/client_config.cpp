#include "host/kafka/client_config.hpp"

#include <fmt/core.h>
#include <algorithm>
#include <cctype>
#include <cstdint>
#include <limits>
#include <optional>
#include <span>
#include <string_view>

#include "host/kafka/handle_config.hpp"
#include "journal/kafka/kafka_config.hpp"
#include "shoal/base/numbers.hpp"

namespace shoal::kafka {

namespace {

// A key that is rejected regardless of its value.
struct RefusedKey {
  std::string_view key;
  std::string_view reason;
};

constexpr std::string_view set_by_sources = "the host sets it from [[sources]] and [kafka]";
constexpr std::string_view loses_emits =
    "emitted records could be dropped; the host retries a record until it is acknowledged";
constexpr std::string_view classic_protocol = "the host uses the classic consumer group protocol";
constexpr std::string_view breaks_alignment =
    "the host always partitions its output with murmur2; to match the producers of a source, set "
    "types.NAME.partitioner";
constexpr std::string_view commits_itself =
    "the host commits offsets itself, after the records are processed";

constexpr RefusedKey refused_keys[] = {
    {"bootstrap.servers", "set kafka.bootstrap_servers instead"},
    {"metadata.broker.list", "set kafka.bootstrap_servers instead"},
    {"group.id", set_by_sources},
    {"group.instance.id", "set the source's `instance_id` instead"},
    {"group.protocol", classic_protocol},
    {"group.remote.assignor", classic_protocol},
    {"partition.assignment.strategy", "set the source's `assignor` instead"},
    {"partitioner", breaks_alignment},
    {"sticky.partitioning.linger.ms", "null keys are spread by the host's partitioner"},
    {"enable.auto.commit", commits_itself},
    {"auto.commit.enable", commits_itself},
    {"enable.auto.offset.store", commits_itself},
    {"offset.store.method", commits_itself},
    {"offset.store.path", commits_itself},
    {"auto.offset.reset",
     "an out-of-range offset pauses the partition and is reported; set the source's `start` instead"},
    {"enable.partition.eof", "the host configures end-of-partition events itself"},
    {"allow.auto.create.topics", "the host decides which topics it may create"},
    {"transactional.id", "the host chooses its own ids; set types.NAME.outputs = \"exactly_once\""},
    {"message.timeout.ms", loses_emits},
    {"delivery.timeout.ms", loses_emits},
    {"message.send.max.retries", loses_emits},
    {"retries", loses_emits},
    {"delivery.report.only.error", "the host needs a delivery report for every record"},
    {"queuing.strategy", "records of a partition must stay in order"},
    {"log.queue", "the host forwards librdkafka's log itself"},
    {"enabled_events", "the host selects the events that it handles"},
    {"test.mock.num.brokers", "it replaces the cluster; use `shoal dev kafka`"},
};

// A key that must have one of these values.
struct FixedKey {
  std::string_view key;
  std::span<const std::string_view> values;
  std::string_view reason;
};

constexpr std::string_view true_values[] = {"true", "t", "1"};
constexpr std::string_view all_values[] = {"all", "-1"};

constexpr FixedKey fixed_keys[] = {
    {"enable.idempotence", true_values, "a retry could duplicate or reorder records"},
    {"acks", all_values, "the failure of one broker could lose an acknowledged record"},
    {"request.required.acks", all_values, "the failure of one broker could lose an acknowledged record"},
    {"check.crcs", true_values, "corrupt records would go undetected"},
};

// A key whose bounds are narrower than librdkafka's.
struct BoundedKey {
  std::string_view key;
  std::int64_t min;
  std::int64_t max;
  std::string_view reason;
};

constexpr std::int64_t unbounded = std::numeric_limits<std::int64_t>::max();
constexpr std::string_view keeps_order =
    "an idempotent producer preserves the order only with at most 5 requests in flight";

constexpr BoundedKey bounded_keys[] = {
    {"max.in.flight", 1, 5, keeps_order},
    {"max.in.flight.requests.per.connection", 1, 5, keeps_order},
    {"queued.min.messages", 1'000'000, unbounded,
     "the host sizes the queue itself; limit it with node.memory_limit or queued.max.messages.kbytes"},
    {"queued.max.messages.kbytes", 1'024, unbounded, "to save more memory, set node.memory_limit"},
    {"queue.buffering.max.messages", 10'000, unbounded,
     "a small queue blocks every lane during each round trip"},
    {"queue.buffering.max.kbytes", 1'024, unbounded,
     "a small queue blocks every lane during each round trip"},
};

Error refusal(std::string_view key, std::string_view reason) {
  return error(ErrorCode::bad_config, "kafka.client: key \"{}\" is refused: {}", key, reason);
}

std::string lower(std::string_view text) {
  std::string result(text);
  std::transform(result.begin(), result.end(), result.begin(),
                 [](unsigned char letter) { return static_cast<char>(std::tolower(letter)); });
  return result;
}

Result<void> check_one(const std::string& key, const std::string& value) {
  for (const RefusedKey& refused : refused_keys) {
    if (key == refused.key) return refusal(key, refused.reason);
  }
  for (const FixedKey& fixed : fixed_keys) {
    if (key != fixed.key) continue;
    if (std::find(fixed.values.begin(), fixed.values.end(), lower(value)) == fixed.values.end()) {
      return refusal(key, fmt::format("it must be {}, otherwise {}", fixed.values.front(), fixed.reason));
    }
  }
  for (const BoundedKey& bounded : bounded_keys) {
    if (key != bounded.key) continue;
    const auto number = parse_number<std::int64_t>(value);
    if (number && (*number < bounded.min || *number > bounded.max)) {
      const std::string bound = *number < bounded.min ? fmt::format("at least {}", bounded.min)
                                                      : fmt::format("at most {}", bounded.max);
      return refusal(key, fmt::format("it must be {}: {}", bound, bounded.reason));
    }
  }
  return success();
}

}  // namespace

Result<void> check_client_keys(const std::map<std::string, std::string>& client) {
  const ConfHandle conf(rd_kafka_conf_new());
  std::string problems;
  for (const auto& [key, value] : client) {
    auto checked = check_one(key, value);
    if (checked) checked = journal::set_kafka_key(conf.get(), key, value);
    if (!checked) problems += (problems.empty() ? "" : "\n") + checked.error().message;
  }
  if (!problems.empty()) return error(ErrorCode::bad_config, std::move(problems));
  if (client.contains("ssl.certificate.location") && !client.contains("ssl.key.location") &&
      !client.contains("ssl.key.pem"))
    return refusal("ssl.certificate.location", "it needs ssl.key.location, which may name the same file");
  return success();
}

std::size_t emit_bytes_max(const std::map<std::string, std::string>& client) {
  constexpr std::int64_t default_bytes = 1'000'000;     // fits a topic with Kafka's default limit
  constexpr std::int64_t framing_bytes = 4096;          // of a batch, a record and its 256 headers
  constexpr std::int64_t bytes_max = 32 * 1024 * 1024;  // half of a lane's outbox
  const auto number_of = [&](const std::string& key) {
    const auto found = client.find(key);
    return found == client.end() ? std::nullopt : parse_number<std::int64_t>(found->second);
  };
  std::int64_t bytes = default_bytes;
  if (const auto set = number_of("message.max.bytes")) bytes = std::max(*set - framing_bytes, *set / 2);
  // A record that exceeds the producer's queue would wait forever.
  if (const auto kbytes = number_of("queue.buffering.max.kbytes")) bytes = std::min(bytes, *kbytes * 1024);
  return static_cast<std::size_t>(std::min(bytes, bytes_max));
}

const char* library_version() { return rd_kafka_version_str(); }

KeysByKind keys_by_kind(const std::map<std::string, std::string>& client) {
  const KeyScopes scopes;
  KeysByKind keys;
  for (const auto& [key, value] : client) {
    if (key == rack_key) continue;
    const KeyScope scope = scopes.scope_of(key);
    if (scope != KeyScope::consumer) keys.producer.emplace_back(key, value);
    if (scope != KeyScope::producer) keys.consumer.emplace_back(key, value);
  }
  return keys;
}

}  // namespace shoal::kafka
