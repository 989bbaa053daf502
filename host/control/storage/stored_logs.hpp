#pragma once
// StoredLogs compares each entity type with the logs in the journal that the configuration names, even if the
// configuration has no durable type. A Kafka journal's catalog is read once, on a thread of its own, "journal
// catalog". That suffices, because logs are deleted only while no host uses the journal, and the logs
// that this host opens later are added. [any-thread]

#include <atomic>
#include <filesystem>
#include <memory>
#include <mutex>
#include <set>
#include <string>

#include "host/base/worker.hpp"
#include "host/config/config.hpp"
#include "host/control/storage/abandoned_logs.hpp"
#include "journal/kafka/kafka_admin.hpp"
#include "journal/writer.hpp"

namespace shoal::control {

// Returns the logs of a file journal. The directory may be missing, or in use by a host.
Result<journal::LogWriters> logs_in(const std::filesystem::path& directory);

class StoredLogs {
 public:
  // Does not wait for a broker. Fails with bad_config if librdkafka rejects a property.
  static Result<std::unique_ptr<StoredLogs>> open(const config::Config& config);

  // False until the first attempt to read the catalog has ended.
  bool has_tried() const { return has_tried_; }
  // Fails with `refused` if the type would abandon a log (see `check_abandoned_logs`), or has one only in the
  // directory although journal.log is "kafka". Fails with `unavailable` until the catalog has been read.
  Result<void> check(const config::Config& config, const StartingType& type,
                     const std::set<std::string>& loaded) const;
  // Notes a log of the Kafka journal that this host has opened.
  void add(const std::string& log, const journal::Writer& writer);

 private:
  StoredLogs() = default;
  void read_catalog(journal::KafkaAdmin& admin);

  std::atomic<bool> has_tried_{false};
  mutable std::mutex mutex_;  // guards `catalog_`
  Result<journal::LogWriters> catalog_ = error(ErrorCode::unavailable, "the journal's catalog is being read");
  base::Worker worker_{{"journal catalog"}};
};

}  // namespace shoal::control
