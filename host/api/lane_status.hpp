#pragma once
// This file defines the parts of a host's status (see status.hpp) that describe lanes and entity types. A
// turn is one run of an entity's code, such as the handling of one message.

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "host/api/fields.hpp"

namespace shoal::management {

struct StuckTurn {
  std::string type;
  std::string id;
  std::uint64_t id_bytes = 0;
  std::string module;
  std::string version;
  std::int64_t since_ms = 0;
  bool is_last = false;
};

void describe(Fields& fields, StuckTurn& turn);

struct BlockingStatus {
  std::uint32_t threads = 0;
  std::uint32_t running = 0;
  std::uint64_t turns_total = 0;
  std::uint64_t waiting = 0;
  std::uint64_t waiting_bytes = 0;
  double turn_seconds = 0;
  std::vector<StuckTurn> stuck;
};

void describe(Fields& fields, BlockingStatus& pool);

struct RetryingAsksStatus {
  std::uint64_t open = 0;
  std::uint64_t retries_total = 0;
  double oldest_seconds = 0;
  std::string last_error{};
};

void describe(Fields& fields, RetryingAsksStatus& asks);

struct RecoveryStatus {
  std::uint64_t shards = 0;
  std::uint32_t percent = 0;
  double seconds = 0;
  std::optional<double> seconds_left{};
};

void describe(Fields& fields, RecoveryStatus& recovery);

struct TypeStatus {
  std::string name;
  std::string module;
  std::uint64_t generation = 0;
  std::uint32_t shards = 0;
  std::uint64_t entities = 0;
  std::uint64_t parked = 0;
  std::uint64_t retained_bytes = 0;
  std::uint64_t shed_total = 0;
  std::uint64_t stop_timeouts_total = 0;
  std::uint64_t remembered = 0;
  std::uint64_t remembered_to_start = 0;
  std::uint64_t reminders = 0;
  std::uint64_t reminders_run_total = 0;
  std::uint32_t active_entities_max = 0;
  std::optional<BlockingStatus> blocking{};
  std::uint32_t shards_here = 0;
  std::optional<RetryingAsksStatus> retrying_asks{};
  std::uint64_t expired_total = 0;
  std::uint64_t gate_waits_total = 0;
  std::uint64_t reordered_total = 0;
  std::uint64_t open_breakers = 0;
  std::uint64_t breaker_trips_total = 0;
  std::uint64_t rows = 0;
  std::uint64_t row_memory_bytes = 0;
  std::uint64_t memory_bytes = 0;
  std::uint64_t disk_bytes = 0;
  std::optional<RecoveryStatus> recovery{};
};

void describe(Fields& fields, TypeStatus& type);

struct LaneStatus {
  std::uint32_t lane = 0;
  std::uint64_t records_total = 0;
  std::uint64_t messages_total = 0;
  std::uint64_t message_dead_letters_total = 0;
  std::uint64_t inbox_bytes = 0;
  std::uint64_t outbox_bytes = 0;
  std::uint64_t outgoing_bytes = 0;
  std::uint64_t asks = 0;
  std::uint64_t timers = 0;
  std::uint64_t tells = 0;
  std::uint64_t tells_resent_total = 0;
  std::uint64_t tells_repeated_total = 0;
  std::uint64_t journal_bytes = 0;
  std::uint64_t journal_freed_bytes_total = 0;
  // A checkpoint saves the states of a shard's entities so that the older log can be deleted. If an entity's
  // state cannot be loaded or saved, the log is its only copy and must be kept. This counts such shards.
  std::uint64_t journal_growing_shards = 0;
  double turn_seconds = 0;
  std::optional<StuckTurn> stuck{};
  std::uint64_t store_reads_total = 0;
  double store_read_seconds_total = 0;
};

void describe(Fields& fields, LaneStatus& lane);

}  // namespace shoal::management
