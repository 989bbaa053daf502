#pragma once
// ShardLogs is a running host's hold on its journal. It gives each lane a LaneLog for its durable shards, and
// must outlive all logs that it returns. [control]

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "host/api/check.hpp"
#include "host/engine/group/lane_group.hpp"
#include "host/engine/group/type_directory.hpp"
#include "host/storage/journal.hpp"
#include "journal/log_observer.hpp"

namespace shoal::control {

struct JournalHealth {
  std::optional<std::string> topics{};  // the problems with the journal's topics; nullopt if it has no topics
  bool is_refused = false;              // those problems last until an operator acts
  std::string loss{};  // explains that another host has taken the journal over, which is final
};

class ShardLogs {
 public:
  // Returns a log's shard count, or nullopt for an unknown log. [any-thread]
  using ShardCounter = std::function<Result<std::optional<std::uint32_t>>(const std::string& log)>;

  virtual ~ShardLogs() = default;

  // Gives a lane its logs. Requires: the lane has not been started.
  virtual Result<void> give(engine::Lane& lane) = 0;
  // Starts to prepare the journal. The functions below require this one. Requires: all lanes have their logs.
  virtual Result<void> start(const config::Config&) { return success(); }
  // Lets a standalone host claim a journal that `Journal::open_shard_logs` could not lock. Its shards open
  // their logs only once it holds the claim. Further calls do nothing.
  virtual void begin_claim() {}
  // Returns false until that claim has been won.
  virtual bool has_claim() const { return true; }
  // Fails with bad_config if this host must exit, because another one has that claim.
  virtual Result<void> check_claim() const { return success(); }
  // Frees the journal for the next host. Requires: the shards are closed.
  virtual void release_claim() {}
  // Stops waking the lanes, and must be the last call. Requires: the lanes still exist.
  virtual void stop() {}

  // Returns the journal's id, or nullopt until it is known.
  virtual Result<std::optional<journal::JournalId>> identity() const = 0;
  // Identifies the journal's directory, if it has one (see `JournalLock::place`).
  virtual std::string place() const { return ""; }
  // Creates a log for `host_sharding::CoordinatorLog`. Any thread may call `wake` until the log is destroyed
  // and this object has stopped. Requires: `identity` is known.
  virtual Result<journal::LogAccess> coordinator_log(std::function<void()> wake) = 0;
  virtual std::unique_ptr<ApplicationLogs> application_logs() = 0;
  // Registers the type. A file journal fails with `refused` if it has another shard count for the type, or
  // belongs to another service. A Kafka journal retries in the background, and reports to `health`.
  virtual Result<void> open_type(const TypeLog& log, std::uint32_t shards) = 0;
  // The result is empty if the shard count is the partition count of the log's topic.
  virtual ShardCounter shard_counter() const { return {}; }

  // [any-thread]
  virtual JournalHealth health() const { return {}; }
  // How long the brokers have left the requests for the topics' end offsets unanswered. [any-thread]
  virtual std::int64_t silence_ms() const { return 0; }
  // How many Kafka records from other programs were skipped in the journal topics. [any-thread]
  virtual std::uint64_t foreign_records() const { return 0; }
};

// Which of the shards without a log are a problem of the journal.
enum class ClosedShards : std::uint8_t {
  all,
  failed,  // in a cluster, shards open all the time, and the check `sharding` reports those that are overdue
};

// Describes a problem with the journal. Returns an empty string if every durable shard has a writable log and
// Kafka accepts the shards' outputs. `topics` describes problems with the journal topics, and is nullopt for
// file logs. [any-thread]
std::string journal_issue(const engine::LaneGroup& lanes, const std::optional<std::string>& topics,
                          ClosedShards reported);
// Returns the severity of such a problem on a standalone host. In a cluster, sharding decides whether this
// host is to blame. [any-thread]
management::Severity standalone_journal_severity(const engine::LaneGroup& lanes,
                                                 const engine::TypeDirectory& types);

}  // namespace shoal::control
