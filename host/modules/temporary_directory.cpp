#include "host/modules/temporary_directory.hpp"

#include <cerrno>
#include <cstdlib>
#include <string>
#include <system_error>
#include <utility>

namespace shoal::modules {

namespace fs = std::filesystem;

Result<TemporaryDirectory> TemporaryDirectory::make() {
  std::error_code failed;
  std::string name = (fs::temp_directory_path(failed) / "shoal-module-check-XXXXXX").string();
  if (::mkdtemp(name.data()) != nullptr) return TemporaryDirectory(name);
  return error(ErrorCode::failed,
               "cannot create the temporary directory {} for copies of modules: {}: set TMPDIR to a writable "
               "directory",
               name, std::generic_category().message(errno));
}

TemporaryDirectory::TemporaryDirectory(TemporaryDirectory&& other) noexcept
    : path_(std::exchange(other.path_, fs::path())) {}

TemporaryDirectory::~TemporaryDirectory() {
  std::error_code ignored;
  if (!path_.empty()) fs::remove_all(path_, ignored);
}

}  // namespace shoal::modules
