// Goal: saving a source is noticed wherever it lies in a project, and what a build or an editor writes is
// not. Method: files are written in a temporary directory; inotify has queued each event when the write
// returns.
#include "host/command/source_watcher.hpp"

#include <gtest/gtest.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <string>

namespace shoal::command {
namespace {

class WatchedProject : public testing::Test {
 protected:
  WatchedProject() {
    for (const char* file : {"src/a.cpp", "build/dev/a.cpp", ".git/a.cpp", "out/CMakeCache.txt"}) save(file);
  }
  ~WatchedProject() override { std::filesystem::remove_all(root_); }

  void save(const std::string& file) const {
    std::filesystem::create_directories((root_ / file).parent_path());
    std::ofstream(root_ / file) << "text";
  }

  const std::filesystem::path root_ = testing::TempDir() + "shoal_watched_" + std::to_string(::getpid());
};

TEST_F(WatchedProject, NoticesSourcesOnly) {
  SourceWatcher watcher = SourceWatcher::start(root_).value();
  for (const char* file : {"src/a.cpp", "new.hpp", "CMakeLists.txt"}) {
    save(file);
    EXPECT_TRUE(watcher.take_saves()) << file;
  }
  for (const char* file : {"build/dev/a.cpp", ".git/a.cpp", "out/a.cpp", "host.log", "a.cpp~", ".#a.cpp"}) {
    save(file);
    EXPECT_FALSE(watcher.take_saves()) << file;
  }
  std::filesystem::rename(root_ / "a.cpp~", root_ / "src/a.cpp");
  EXPECT_TRUE(watcher.take_saves());
}

TEST_F(WatchedProject, NoticesPythonOutsideVirtualEnvironments) {
  save("env/pyvenv.cfg");
  SourceWatcher watcher = SourceWatcher::start(root_).value();
  for (const char* file : {"src/a.py", "pyproject.toml"}) {
    save(file);
    EXPECT_TRUE(watcher.take_saves()) << file;
  }
  for (const char* file : {"env/a.py", "src/site-packages/a.py", "__pycache__/a.pyc", "a.shoal"}) {
    save(file);
    EXPECT_FALSE(watcher.take_saves()) << file;
  }
}

TEST_F(WatchedProject, FollowsNewDirectories) {
  SourceWatcher watcher = SourceWatcher::start(root_).value();
  for (int round = 0; round < 2; ++round) {
    save("new/inner/b.cpp");
    EXPECT_TRUE(watcher.take_saves());
  }
}

}  // namespace
}  // namespace shoal::command
