#pragma once
// Journal is the journal that a configuration names, whether it is in files or in Kafka. `open_journal` is
// the one function that chooses between the two. The calls block, and are not thread-safe unless they say so.

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "host/config/config.hpp"
#include "host/config/memory_budget.hpp"
#include "host/storage/abandoned_logs.hpp"
#include "host/storage/application_logs.hpp"
#include "host/storage/journal_memory.hpp"
#include "journal/journal_tail.hpp"

namespace shoal::control {

class ShardLogs;

// An entity type's log, as this host would write it.
struct TypeLog {
  std::string name;
  journal::Writer writer;  // names this host and the topics that feed the type
  // Whether to accept a log that was written for entirely different source topics.
  journal::OtherTopics other_topics = journal::OtherTopics::refuse;
};

TypeLog type_log(const config::Config& config, const std::string& type, std::vector<std::string> topics);

struct JournalImport {
  std::string id;
  std::vector<journal::JournalType> types;
  std::function<journal::Sequence(journal::LogShard)> first_of;  // where each log begins
};

class Journal {
 public:
  virtual ~Journal() = default;

  // --- For a host, and for `shoal check-config`. None of these waits for a broker. ---

  // Claims the journal's directory, or starts to monitor its topics. `owner` is a random id for this run of
  // the host. The result may outlive this object, but not `memory`. Nothing is changed unless `memory` admits
  // the journal: a directory fails with bad_config otherwise, and topics report it to `ShardLogs::health`.
  virtual Result<std::unique_ptr<ShardLogs>> open_shard_logs(std::uint64_t owner,
                                                             const config::MemoryBudget& budget,
                                                             JournalMemory& memory) const = 0;
  // Checks whether other hosts keep this one out, without claiming anything.
  virtual Result<void> check_users() const { return success(); }
  // Checks for the errors of `ShardLogs::open_type` without writing. `shards` is empty if the type's topics
  // determine the count. [any-thread]
  virtual Result<void> check_log(const TypeLog&, std::optional<std::uint32_t> /*shards*/) const {
    return success();
  }
  // Returns the entity types' logs. Fails with `unavailable` until a host has read Kafka's catalog.
  // [any-thread]
  virtual Result<journal::LogWriters> known_logs() const = 0;
  // False until the first attempt to read that catalog has ended. [any-thread]
  virtual bool has_tried_catalog() const { return true; }
  // Notes a log that this host has opened. [any-thread]
  virtual void add_known_log(const TypeLog&) {}
  // Fails with `refused` if the type would abandon a log (see `check_abandoned_logs`), or has one only in the
  // directory although the journal is in Kafka. [any-thread]
  virtual Result<void> check_abandoned(const config::Config& config, const StartingType& type,
                                       const std::set<std::string>& loaded) const;

  // --- For commands. This object must outlive the results. ---

  // Returns what the hosts' memories are compared with.
  virtual Result<JournalMemory::Found> find() = 0;
  // Fails with not_found if there is no journal, and with `refused` if an import into it has not finished,
  // or a log's topic is lost.
  virtual Result<std::unique_ptr<journal::JournalTail>> open_tail() = 0;
  // Fails with `refused` unless the journal is empty, or holds an unfinished import with the same id. Changes
  // nothing.
  virtual Result<void> check_import(const JournalImport& plan) = 0;
  // Checks again, marks the journal as unfinished, creates the types, and returns the log to fill.
  virtual Result<std::unique_ptr<journal::LaneLog>> begin_import(const JournalImport& plan,
                                                                 std::function<void()> wake) = 0;
  // Removes the mark durably.
  virtual Result<void> finish_import() = 0;
  // Returns null if the journal has no such logs, and fails with `refused` if their topic is lost.
  virtual Result<std::unique_ptr<ApplicationLogs>> application_logs() = 0;
  // Returns the logs of the entity types and the application, including those whose Kafka topic is gone.
  virtual Result<journal::LogWriters> logs() = 0;
  // Durably sets one of the `journal::Notes`, even if the journal is empty.
  virtual Result<void> write_note(const std::string& name, std::int64_t value) = 0;
  // Says where a type's log is stored.
  virtual std::string place_of(const std::string& log) const = 0;
  // Discards the logs of all shards of a type. Fails if a host is using the journal, and keeps hosts from
  // starting meanwhile. An interrupted call can be repeated. Requires: `logs` has listed the log.
  virtual Result<void> delete_log(const std::string& log, const config::MemoryBudget& budget) = 0;
};

// Lets the cluster's hosts forget what they remember of the log until now, or of all logs if its name is
// empty.
Result<void> accept_loss(Journal& journal, const config::Cluster& cluster, const std::string& log);

// Only a `command` may use the second group of functions. A `check` creates no Kafka client, and therefore
// knows no logs in Kafka.
enum class JournalUser : std::uint8_t { host, check, command };

// Creates nothing, and does not wait for a broker. Fails with bad_config if librdkafka rejects a property.
// `config` must outlive the result. `timeout` applies to each of a command's requests to Kafka.
Result<std::unique_ptr<Journal>> open_journal(const config::Config& config, JournalUser user,
                                              std::chrono::seconds timeout = std::chrono::seconds(20));

}  // namespace shoal::control
