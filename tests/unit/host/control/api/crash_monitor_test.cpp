// Goal: a process that dies right after a change of the crash list finds that change at its next start.
// Method: monitors on one file, none of which is ever polled.
#include "host/control/api/crash_monitor.hpp"

#include <gtest/gtest.h>

#include "host/modules/temporary_directory.hpp"

namespace shoal::control {
namespace {

TEST(CrashMonitorTest, SavesAChangeBeforeItTakesEffect) {
  const auto directory = modules::TemporaryDirectory::make().value();
  const CrashMonitor::Options options{directory.path() / "crashes", "host", nullptr, {}};
  // A start compacts the file, so it gets a copy.
  const auto after_restart = [&] {
    const auto copy = directory.path() / "copy";
    std::filesystem::copy_file(options.file, copy, std::filesystem::copy_options::overwrite_existing);
    return *CrashMonitor({copy, "host", nullptr, {}}).board().list();
  };
  const lanes::TypeNumber type{7};
  CrashMonitor monitor(options);
  for (std::uint64_t process = 1; process <= lanes::crashes_to_suspend; ++process)
    monitor.board().merge({.process = process, .file = "hash", .type = type, .entity = "a"});
  ASSERT_TRUE(after_restart().suspends(type, "hash"));

  monitor.board().change([type](lanes::CrashList& crashes) { crashes.resume(type); });
  EXPECT_FALSE(after_restart().suspends(type, "hash"));
}

}  // namespace
}  // namespace shoal::control
