#include "host/modules/noexec.hpp"

#include <mntent.h>

#include <algorithm>
#include <cstdio>
#include <memory>
#include <system_error>

namespace shoal::modules {

namespace {

namespace fs = std::filesystem;

bool is_on_mount(const fs::path& path, const fs::path& mount) {
  if (mount == "/") return true;
  return std::mismatch(mount.begin(), mount.end(), path.begin(), path.end()).first == mount.end();
}

struct EndOfTable {
  void operator()(std::FILE* table) const { ::endmntent(table); }
};

}  // namespace

// The last mount with the longest matching path applies, because it hides the others.
Result<void> check_executable(const fs::path& directory, const std::string& key, const char* mounts) {
  const std::unique_ptr<std::FILE, EndOfTable> table(::setmntent(mounts, "r"));
  if (!table) return success();  // the mount table is unreadable
  std::error_code failed;
  const fs::path path = fs::weakly_canonical(fs::absolute(directory, failed), failed);
  std::string nearest;
  bool is_noexec = false;
  while (const mntent* entry = ::getmntent(table.get())) {
    const std::string mount = entry->mnt_dir;
    if (mount.size() < nearest.size() || !is_on_mount(path, mount)) continue;
    nearest = mount;
    is_noexec = ::hasmntopt(entry, "noexec") != nullptr;
  }
  if (!is_noexec) return success();
  return error(ErrorCode::bad_config,
               "modules are loaded from copies in {}, but the mount {} has the option noexec: set {} to a "
               "directory on another mount, or remount it without noexec",
               path.string(), nearest, key);
}

}  // namespace shoal::modules
