// Goal: a configuration read again changes what can change and names all else, once and for all keys of the
// schema. Method: pairs of configurations, read as a host reads them.
#include "host/config/reload.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace shoal::config {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

Loaded loaded(const std::string& text) {
  LoadOptions options;
  options.file = "host.toml";
  options.working_directory = "/etc";
  options.host_name = "machine";
  options.hardware_threads = 2;
  auto result = load_text(text, options);
  EXPECT_TRUE(result) << result.error().message;
  return result ? std::move(result).value() : Loaded{};
}

TEST(Reload, OfTheSameChangesNothing) {
  Loaded running = loaded("[log]\nlevel = \"debug\"\n[[modules]]\npath = \"a.so\"\n");
  const Reload reload =
      apply_reload(running, loaded("log.level = \"debug\"\n[[modules]]\npath = \"a.so\"\n"));
  EXPECT_THAT(reload.changed, IsEmpty());
  EXPECT_THAT(reload.needs_restart, IsEmpty());
}

TEST(Reload, TakesOverWhatCanChange) {
  Loaded running = loaded("");
  const std::string text =
      "[node]\nshutdown_grace = \"5ms\"\nlane_spin = \"7us\"\nmodule_directories = [\"m\"]\n"
      "[log]\nlevel = \"error\"\nformat = \"json\"\n";
  EXPECT_THAT(apply_reload(running, loaded(text)).changed,
              ElementsAre("log.format", "log.level", "node.lane_spin", "node.module_directories",
                          "node.shutdown_grace"));
  EXPECT_EQ(running.config.node.shutdown_grace_ms, 5U);
  EXPECT_EQ(running.config.node.lane_spin_us, 7U);
  EXPECT_THAT(running.config.node.module_directories, ElementsAre("/etc/m"));
  EXPECT_EQ(running.config.log.level, "error");
  EXPECT_EQ(running.config.log.format, "json");
  EXPECT_THAT(apply_reload(running, loaded(text)).changed, IsEmpty()) << "it is in effect now";
}

TEST(Reload, NamesWhatTakesARestartEveryTime) {
  Loaded running = loaded("[kafka]\nbootstrap_servers = \"b:1\"\n");
  const Loaded next = loaded(
      "[node]\nlanes = 7\n[kafka]\nbootstrap_servers = \"b:1\"\n[types.a]\nshards = 4\n"
      "[[sinks]]\nname = \"s\"\ntopic = \"t\"\n");
  for (int i = 0; i < 2; ++i) {
    EXPECT_THAT(apply_reload(running, next).needs_restart, ElementsAre("node.lanes"));
  }
  EXPECT_EQ(running.config.node.lanes, 2U);
  EXPECT_THAT(running.config.sinks, IsEmpty());
  EXPECT_THAT(apply_reload(running, loaded("")).needs_restart, ElementsAre("kafka.bootstrap_servers"));
}

TEST(Reload, SeesASecretThatChangedAndDoesNotShowIt) {
  Loaded running = loaded("[kafka.client]\nsasl.password = \"one\"\n");
  const Reload reload = apply_reload(running, loaded("[kafka.client]\nsasl.password = \"two\"\n"));
  EXPECT_THAT(reload.needs_restart, ElementsAre("kafka.client.sasl.password"));
}

TEST(Reload, LeavesTheApplicationAlone) {
  Loaded running = loaded("[[modules]]\npath = 'a.so'\n[types.a]\nactive_entities_max = 7\n");
  const Reload reload = apply_reload(
      running, loaded("[[modules]]\npath = 'b.so'\n[types.a]\nactive_entities_max = 9\nstrategy = 'mine'\n"));
  EXPECT_THAT(reload.changed, IsEmpty());
  EXPECT_THAT(reload.needs_restart, IsEmpty());
  EXPECT_EQ(running.config.modules.at(0).path, "/etc/a.so");
  EXPECT_EQ(running.config.types.at(0).active_entities_max, 7U);
}

TEST(Reload, TakesOverValuesAndTheApplicationsVersion) {
  Loaded running = loaded("[values]\nold = 1\n'a.b' = 'one'\n");
  const Loaded next =
      loaded("[application]\nversion = 2\nallow = ['reset']\n[values]\n'a.b' = 'two'\nnew = 3\n");
  EXPECT_THAT(apply_reload(running, next).changed, ElementsAre("application.allow", "application.version",
                                                               "values.a.b", "values.new", "values.old"));
  EXPECT_EQ(running.config.values, next.config.values);
  EXPECT_EQ(running.config.application_file.version, 2U);
  EXPECT_THAT(running.config.application_file.allow, ElementsAre("reset"));
  EXPECT_THAT(apply_reload(running, next).changed, IsEmpty());
}

TEST(Reload, TakesOverTheSecretsOfTheFilesApplication) {
  Loaded running = loaded("[types.a]\nconfig.password = 'one'\n");
  EXPECT_THAT(apply_reload(running, loaded("[types.a]\nconfig.password = 'two'\n")).changed, IsEmpty());
  EXPECT_EQ(running.config.values.at("types.a.config.password"), "\"two\"");
}

TEST(Reload, KeepsTheResolvedJournalMode) {
  Loaded running = loaded("types.a.durability = 'none'");
  EXPECT_THAT(apply_reload(running, loaded("types.a.durability = 'state'")).needs_restart, IsEmpty());
  EXPECT_THAT(apply_reload(running, loaded("journal.mode = 'on'")).needs_restart,
              ElementsAre("journal.mode"));
  EXPECT_EQ(running.config.journal.mode, "off");
}

}  // namespace
}  // namespace shoal::config
