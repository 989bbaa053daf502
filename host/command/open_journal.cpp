#include "host/command/open_journal.hpp"

#include <system_error>
#include <utility>

#include "host/features/backup/stored_application.hpp"
#include "host/storage/file_journal.hpp"

namespace shoal::command {

// The directory is checked first, because the storage would create a missing one.
Result<OpenJournal> open_journal(const std::filesystem::path& given, const Process& process) {
  const std::filesystem::path directory = process.working_directory / given;
  std::error_code ignored;
  if (!std::filesystem::is_directory(directory, ignored)) {
    return error(ErrorCode::not_found, "{}: there is no such directory", directory.string());
  }
  SHOAL_TRY(storage, journal::PosixStorage::open(directory.string()));
  auto reader = journal::JournalReader::open(*storage);
  if (!reader) {
    return error(reader.error().code, "{}: {}", directory.string(), reader.error().message);
  }
  SHOAL_TRYV(backup::check_cluster_version(*control::file_application_logs(directory)));
  return OpenJournal{std::move(storage), std::move(reader).value()};
}

}  // namespace shoal::command
