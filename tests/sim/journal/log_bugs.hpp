#pragma once
// LogBug: mistakes planted around the production objects of the journal, to prove that the oracles see them.
// A bug spoils what a log is told by its disk, or what is asked of it; journal/ has no switch for any of
// them.

#include <array>
#include <cstdint>
#include <functional>
#include <memory>

#include "journal/file/storage.hpp"

namespace shoal::sim {

enum class LogBug : std::uint8_t {
  none,
  answers_without_rule,     // never sees another one's claim after a sync
  checks_before_writing,    // looks for the next claim before it writes and syncs, not after
  reads_before_claiming,    // reads the predecessor, and makes its claim then
  two_claims_in_one_epoch,  // a claim's file is opened where it is there already
  takes_stale_decisions,    // claims whatever the decision
  deletes_below_void,       // deletes below a checkpoint that does not count
  second_batch_first,       // a later batch is written, and counts, before an earlier one
  commits_ahead,            // writes a commit's head while the one before is synced, not only its records
  skips_sync,               // a sync says that it is done, and is not
  reuses_unsynced,          // writes to a segment that is used again before its new name is synced
  reuses_too_early,         // uses a segment again that is no spare yet
  // The remaining bugs need light checkpoints.
  trusts_bookmarks,     // a bookmark is believed to precede the wanted records
  deletes_below_light,  // a light checkpoint frees the log
  recovers_from_light,  // a light checkpoint is the base of a recovery without a store
};

inline constexpr std::array all_log_bugs = {
    LogBug::answers_without_rule,    LogBug::checks_before_writing, LogBug::reads_before_claiming,
    LogBug::two_claims_in_one_epoch, LogBug::takes_stale_decisions, LogBug::deletes_below_void,
    LogBug::second_batch_first,      LogBug::commits_ahead,         LogBug::skips_sync,
    LogBug::reuses_unsynced,         LogBug::reuses_too_early,      LogBug::trusts_bookmarks,
    LogBug::deletes_below_light,     LogBug::recovers_from_light,
};

const char* name_of(LogBug bug);

// The disk of one process, and what a bug makes of it.
class LogDisk : public journal::Storage {
 public:
  // Another claim's file was made by this process.
  using Made = std::function<void(const std::string& path)>;
  static std::unique_ptr<LogDisk> make(std::unique_ptr<journal::Storage> disk, LogBug bug, Made made);

  // Whether the look after a sync sees no other owner from now on, whoever there is.
  virtual void blind(bool is_blind) = 0;

  // If set, this is called for each read of a file.
  std::function<void(const std::string& path, std::uint64_t at)> on_read;
};

}  // namespace shoal::sim
