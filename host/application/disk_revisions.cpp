#include "host/application/disk_revisions.hpp"

#include <cstdint>
#include <string>
#include <system_error>

#include "host/process/state_file.hpp"
#include "journal/crc32c.hpp"
#include "journal/fields.hpp"
#include "shoal/base/files.hpp"

namespace shoal::application {
namespace {

namespace fs = std::filesystem;

constexpr const char* history_file = "history";
constexpr const char* shapes_file = "shapes";
constexpr std::size_t checksum_bytes = sizeof(std::uint32_t);

Result<std::string_view> checked_content(std::string_view bytes) {
  if (bytes.size() < checksum_bytes) return error(ErrorCode::failed, "it is too short");
  const std::string_view content = bytes.substr(checksum_bytes);
  if (journal::load<std::uint32_t>(bytes.data()) != journal::crc32c(content))
    return error(ErrorCode::failed, "its checksum does not match");
  return content;
}

Result<void> write_checked(const fs::path& directory, const char* name, const std::string& content) {
  std::string checksum(checksum_bytes, '\0');
  journal::store(checksum.data(), journal::crc32c(content));
  std::error_code failed;
  if (fs::create_directories(directory, failed)) SHOAL_TRYV(sync_path(directory / ".."));
  return replace_file(directory / name, checksum + content);
}

Result<void> write_history(const fs::path& directory, const History& history) {
  const std::string content = encode_history(history);
  SHOAL_TRYV(decode_history(content));
  return write_checked(directory, history_file, content);
}

}  // namespace

Result<DiskRevisions> DiskRevisions::open(fs::path directory) {
  DiskRevisions revisions(std::move(directory));
  const fs::path path = revisions.directory_ / history_file;
  SHOAL_TRYV(process::read_state_file(path,
                                      "the host takes the application from the journal or the other members, "
                                      "or else loses all applied changes and runs its own file's",
                                      [&revisions](std::string_view bytes) -> Result<void> {
                                        SHOAL_TRY(content, checked_content(bytes));
                                        SHOAL_TRY(history, decode_history(content));
                                        revisions.history_ = std::move(history);
                                        return success();
                                      }));
  SHOAL_TRYV(check_versions(revisions.history_, cluster::this_build(), path.string()));
  SHOAL_TRYV(process::read_state_file(revisions.directory_ / shapes_file,
                                      "modules are compared only with the shapes in the journal",
                                      [&revisions](std::string_view bytes) -> Result<void> {
                                        SHOAL_TRY(content, checked_content(bytes));
                                        SHOAL_TRY(shapes, deployment::ShapeCatalog::decode(content));
                                        revisions.shapes_ = std::move(shapes);
                                        return success();
                                      }));
  return revisions;
}

Result<void> DiskRevisions::save_shapes(const deployment::ShapeCatalog& shapes) {
  const std::string content = shapes.encode();
  if (content == shapes_.encode()) return success();
  if (const Result<void> written = write_checked(directory_, shapes_file, content); !written) {
    return error(ErrorCode::failed,
                 "the stored shapes cannot be written to {}: {}: check that directory and its disk",
                 directory_.string(), written.error().message);
  }
  shapes_ = shapes;
  return success();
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
