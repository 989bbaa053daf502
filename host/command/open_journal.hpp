#pragma once
// open_journal opens a journal directory for the commands that inspect the journal without a running host.

#include <filesystem>
#include <memory>

#include "host/command/process_context.hpp"
#include "journal/file/journal_reader.hpp"
#include "journal/file/posix_storage.hpp"

namespace shoal::command {

// `reader` refers to `storage`, and is destroyed first.
struct OpenJournal {
  std::unique_ptr<journal::PosixStorage> storage;
  std::unique_ptr<journal::JournalReader> reader;
};

// Returns not_found if the directory does not exist or contains no journal, and bad_config if its cluster
// version is too new for this build. Creates nothing.
Result<OpenJournal> open_journal(const std::filesystem::path& directory, const Process& process);

}  // namespace shoal::command
