#include "host/command/source_watcher.hpp"

#include <sys/inotify.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstddef>
#include <cstring>
#include <string_view>
#include <system_error>

#include "host/command/output/report.hpp"

namespace shoal::command {
namespace {

bool is_source(const std::filesystem::path& file) {
  constexpr std::array extensions{".c",   ".cc", ".cmake", ".cpp", ".cxx", ".h",     ".hh", ".hpp",
                                  ".hxx", ".in", ".inc",   ".inl", ".ipp", ".proto", ".py", ".tpp"};
  const std::string name = file.filename().string();
  return name == "CMakeLists.txt" || name == "pyproject.toml" ||
         (!name.starts_with('.') && std::ranges::count(extensions, file.extension().string()) > 0);
}

bool may_hold_sources(const std::filesystem::path& directory) {
  const std::string name = directory.filename().string();
  constexpr std::array generated{"build", "CMakeFiles", "__pycache__", "site-packages"};
  std::error_code ignored;
  return !name.starts_with('.') && std::ranges::count(generated, name) == 0 &&
         !std::filesystem::exists(directory / "CMakeCache.txt", ignored) &&
         !std::filesystem::exists(directory / "pyvenv.cfg", ignored);
}

Error not_watched(const std::filesystem::path& directory) {
  return error(ErrorCode::failed, "cannot watch {}: {} (the limits are in /proc/sys/fs/inotify)",
               directory.string(), std::generic_category().message(errno));
}

}  // namespace

Result<SourceWatcher> SourceWatcher::start(const std::filesystem::path& directory) {
  SourceWatcher watcher;
  watcher.events_ = Descriptor(::inotify_init1(IN_NONBLOCK | IN_CLOEXEC));
  if (watcher.descriptor() < 0) return not_watched(directory);
  SHOAL_TRYV(watcher.watch_tree(directory));
  return watcher;
}

Result<void> SourceWatcher::watch_tree(const std::filesystem::path& directory) {
  const int watch = ::inotify_add_watch(descriptor(), directory.c_str(),
                                        IN_CLOSE_WRITE | IN_MOVED_TO | IN_CREATE | IN_ONLYDIR);
  if (watch < 0 && (errno == ENOENT || errno == EACCES)) return success();
  if (watch < 0) return not_watched(directory);
  directories_[watch] = directory;
  std::error_code failed;
  for (std::filesystem::directory_iterator entry(directory, failed), end; !failed && entry != end;
       entry.increment(failed)) {
    std::error_code ignored;
    if (is_directory(entry->symlink_status(ignored)) && may_hold_sources(entry->path()))
      SHOAL_TRYV(watch_tree(entry->path()));
  }
  return success();
}

bool SourceWatcher::is_data(const std::filesystem::path& file) const {
  std::error_code ignored;
  const std::string path = std::filesystem::weakly_canonical(file, ignored).string() + '/';
  return std::ranges::any_of(data_, [&](const auto& data) { return path.starts_with(data.string() + '/'); });
}

bool SourceWatcher::take_saves() {
  bool is_saved = false;
  std::array<char, 16'384> buffer{};
  for (ssize_t size = 0; (size = ::read(descriptor(), buffer.data(), buffer.size())) > 0;) {
    inotify_event event{};
    for (std::size_t at = 0; at < static_cast<std::size_t>(size); at += sizeof(event) + event.len) {
      std::memcpy(&event, &buffer[at], sizeof(event));
      if ((event.mask & IN_Q_OVERFLOW) != 0) is_saved = true;
      if ((event.mask & IN_IGNORED) != 0) directories_.erase(event.wd);
      const auto parent = directories_.find(event.wd);
      if (event.len == 0 || parent == directories_.end()) continue;
      const std::filesystem::path path = parent->second / &buffer[at + sizeof(event)];
      if ((event.mask & IN_ISDIR) == 0) {
        is_saved = is_saved || ((event.mask & IN_CREATE) == 0 && (is_source(path) || is_data(path)));
      } else if (may_hold_sources(path)) {
        if (const auto watched = watch_tree(path); !watched) report(watched.error().message);
        is_saved = true;  // files may have been written before the watch began
      }
    }
  }
  return is_saved;
}

}  // namespace shoal::command
