#pragma once
// JournalAccess is the journal that a configuration names, as an export or an import sees it. It hides the
// differences between the file log and the Kafka log. The calls block, and the class is not thread-safe. It
// must outlive what it returns.

#include <functional>
#include <memory>
#include <string>

#include "host/backup/manifest.hpp"
#include "host/config/config.hpp"
#include "journal/journal_tail.hpp"
#include "journal/lane_log.hpp"
#include "shoal/base/result.hpp"

namespace shoal::backup {

class JournalAccess {
 public:
  virtual ~JournalAccess() = default;

  // Fails with not_found if there is no journal, and with `refused` if an import into it has not finished.
  virtual Result<std::unique_ptr<journal::JournalTail>> open_tail() = 0;

  // Fails with `refused` unless the journal is empty, or holds an unfinished import with this `id`. Changes
  // nothing.
  virtual Result<void> check_import(const Manifest& manifest, const std::string& id) = 0;
  // Checks again, marks the journal as unfinished, creates the types, and returns the log for `fill_logs`.
  virtual Result<std::unique_ptr<journal::LaneLog>> begin_import(const Manifest& manifest,
                                                                 const std::string& id,
                                                                 std::function<void()> wake) = 0;
  // Removes the mark durably.
  virtual Result<void> finish_import() = 0;
};

// `config` must outlive the result. Neither function creates anything.
std::unique_ptr<JournalAccess> access_file_journal(const config::Config& config);
Result<std::unique_ptr<JournalAccess>> access_kafka_journal(const config::Config& config);

}  // namespace shoal::backup
