// Goal: a process that dies right after a change of the crash list finds that change at its next start,
// and a crash is reported for an hour. Method: monitors on one file, none of which is ever polled.
#include "host/features/crashes/crash_monitor.hpp"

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
  const engine::TypeNumber type{7};
  CrashMonitor monitor(options);
  for (std::uint64_t process = 1; process <= engine::crashes_to_suspend; ++process)
    monitor.board().merge({.process = process, .file = "hash", .type = type, .entity = "a"});
  ASSERT_TRUE(after_restart().suspends(type, "hash", ""));

  monitor.board().change([type](engine::CrashList& crashes) { crashes.resume(type); });
  EXPECT_FALSE(after_restart().suspends(type, "hash", ""));
}

TEST(CrashMonitorTest, ACrashIsAWarningForAnHour) {
  const auto type = std::make_shared<engine::OpenType>();
  type->name = "tally";
  type->number = engine::TypeNumber{7};
  engine::TypeDirectory types;
  types.add(type);
  engine::CrashList crashes;
  crashes.merge({.process = 1, .unix_ms = 1'000, .member = "a", .type = type->number, .entity = "x"});
  crashes.merge({.process = 2, .unix_ms = 2'000, .member = "b", .type = type->number, .entity = "y z"});
  crashes.merge({.process = 3, .unix_ms = 3'000, .member = "c", .type = engine::TypeNumber{8}});

  std::vector<management::HealthIssue> issues;
  for (const std::int64_t unix_ms : {3'600'999, 3'601'000, 3'602'000})
    add_crash_warnings(crashes, types, unix_ms, issues);
  ASSERT_EQ(issues.size(), 2U);
  EXPECT_EQ(issues[0].message, "type tally has crashed a host 2 times in the last hour");
  EXPECT_TRUE(issues[0].cause.starts_with("entity y%20z crashed host b at 1970-01-01T00:00:02Z"));
  EXPECT_EQ(issues[1].message, "type tally has crashed a host once in the last hour");
}

}  // namespace
}  // namespace shoal::control
