#pragma once
// JournalMemory is what a host's data directory knows about its journal: where it was, how far each log went,
// and which revision ran. It keeps a LogMemory in a file, which it writes every few seconds and when it is
// destroyed. [any-thread]

#include <cstdint>
#include <filesystem>
#include <functional>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "cluster/version.hpp"
#include "host/base/worker.hpp"
#include "journal/log_memory.hpp"
#include "journal/notes.hpp"

namespace shoal::control {

struct RememberedJournal {
  std::string cluster{};
  std::string place{};  // empty if there is no memory
};

// The host's memory in its data directory.
std::filesystem::path memory_file(const std::filesystem::path& data_directory);
// The copies of the hosts' memories in a file journal, with which a copy of that journal can be verified.
std::filesystem::path memories_directory(const std::filesystem::path& journal_directory);
// Adds the file's memory to `logs`. A missing file adds nothing. Fails as `read_state_file` does.
Result<RememberedJournal> read_journal_memory(const std::filesystem::path& file, journal::LogMemory& logs);
// Forgets what the notes accept as lost for that cluster.
void apply_notes(const journal::Notes& notes, const std::string& cluster, journal::LogMemory& logs);
// Returns the files in `memories_directory`, if `place` is a file journal. They follow the data directory's
// memory, unless that is of another journal.
std::vector<std::filesystem::path> memory_files(const std::string& place,
                                                const std::filesystem::path& data_directory);
// Adds each file's memory to `logs`, except for what the notes accept as lost for that file's cluster.
Result<void> read_memories(const std::vector<std::filesystem::path>& files, const journal::Notes& notes,
                           journal::LogMemory& logs);

class JournalMemory {
 public:
  // A journal that is about to be used.
  struct Found {
    std::string place;  // for messages; one line
    journal::Notes notes;
    std::function<Result<bool>(const std::string& log, const journal::JournalId& id)> has_log;
  };

  // Requires: the directory is locked.
  JournalMemory(std::filesystem::path data_directory, std::string cluster);
  ~JournalMemory();

  // Reads the file, as `read_journal_memory` does. It must succeed before any other call.
  Result<void> load();
  // Must succeed before the host changes the journal. Fails with `refused` if the journal has none of the
  // remembered entity types' logs, or is too new for this build. It blocks as long as `has_log` does.
  Result<void> admit(const Found& found);
  // From now on, the memory is also saved in this file.
  void copy_to(std::filesystem::path file);
  journal::LogMemory& logs() { return logs_; }
  // Remembers that the journal has had this revision. Fails with bad_config if it has had a later one.
  Result<void> admit_revision(std::uint64_t number);
  // The version that the journal's first revision must have, if an import or a deletion has left one.
  std::optional<cluster::Version> noted_version() const;

 private:
  void save();

  const std::filesystem::path data_directory_;
  const std::string cluster_;
  journal::LogMemory logs_;
  mutable std::mutex mutex_;  // guards the next three fields
  std::string place_;
  cluster::Version noted_version_ = 0;
  bool is_admitted_ = false;
  std::mutex save_mutex_;  // guards the files and the next two fields
  std::filesystem::path copy_;
  bool is_unsaved_ = false;  // the last attempt has failed
  base::Worker writer_{{"journal memory"}};
};

}  // namespace shoal::control
