#include "host/application/disk_revisions.hpp"

#include <cerrno>
#include <cstdint>
#include <fstream>
#include <string>
#include <system_error>

#include "journal/crc32c.hpp"
#include "journal/fields.hpp"
#include "shoal/base/files.hpp"

namespace shoal::application {
namespace {

namespace fs = std::filesystem;

constexpr const char* history_file = "history";
constexpr std::size_t checksum_bytes = sizeof(std::uint32_t);

Result<History> read_history(const fs::path& path) {
  std::error_code failed;
  const std::uintmax_t size = fs::file_size(path, failed);
  if (failed == std::errc::no_such_file_or_directory) return History{};
  if (failed) return error(ErrorCode::failed, failed.message());
  if (size < checksum_bytes || size > file_bytes_max)
    return error(ErrorCode::failed, "its size is impossible");
  std::string bytes(size, '\0');
  if (!std::ifstream(path, std::ios::binary).read(bytes.data(), std::ssize(bytes)))
    return error(ErrorCode::failed, std::generic_category().message(errno));
  const std::string_view content = std::string_view(bytes).substr(checksum_bytes);
  if (journal::load<std::uint32_t>(bytes.data()) != journal::crc32c(content))
    return error(ErrorCode::failed, "its checksum does not match");
  return decode_history(content);
}

Result<void> write_history(const fs::path& directory, const History& history) {
  const std::string content = encode_history(history);
  SHOAL_TRYV(decode_history(content));
  std::string checksum(checksum_bytes, '\0');
  journal::store(checksum.data(), journal::crc32c(content));
  std::error_code failed;
  if (fs::create_directories(directory, failed)) SHOAL_TRYV(sync_path(directory / ".."));
  return replace_file(directory / history_file, checksum + content);
}

}  // namespace

Result<DiskRevisions> DiskRevisions::open(fs::path directory) {
  DiskRevisions revisions(std::move(directory));
  const fs::path path = revisions.directory_ / history_file;
  Result<History> history = read_history(path);
  if (!history) {
    return error(ErrorCode::bad_config,
                 "the application's revisions in {} cannot be read: {}: restore the file, or remove it so "
                 "that the host takes the application from the journal, the other members or its own file",
                 path.string(), history.error().message);
  }
  if (is_too_new(history.value(), cluster::this_build()))
    SHOAL_TRYV(check_versions(history.value(), cluster::this_build(), path.string()));
  revisions.history_ = std::move(history).value();
  return revisions;
}

Result<void> DiskRevisions::save(const History& history) {
  if (history == history_) return success();
  if (const Result<void> written = write_history(directory_, history); !written) {
    return error(ErrorCode::failed,
                 "the application's revisions cannot be written to {}: {}: check that directory and its disk",
                 directory_.string(), written.error().message);
  }
  history_ = history;
  return success();
}

}  // namespace shoal::application
