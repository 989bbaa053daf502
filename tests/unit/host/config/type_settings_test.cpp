// Goal: the journal's mode follows the host's file, and what depends on it is refused with advice. Method:
// one file for each case.
#include "host/config/type_settings.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "host/config/loader.hpp"

namespace shoal::config {
namespace {

using testing::HasSubstr;

const std::string seeds_line = "cluster.seeds = ['127.0.0.1:1']\n";
const std::string kafka_log_lines = "kafka.bootstrap_servers = 'b:1'\njournal.log = 'kafka'\n";
const std::string durable_line = "types.a.durability = 'state'\n";

Result<Loaded> load_host_text(const std::string& text) {
  LoadOptions options;
  options.host_name = "machine";
  options.working_directory = "/etc";
  return load_text(text, options);
}

// Returns the mode, or the error.
std::string mode_of(const std::string& text) {
  const auto result = load_host_text(text);
  return result ? result.value().config.journal.mode : result.error().message;
}

TEST(JournalMode, FollowsTheFile) {
  EXPECT_EQ(mode_of(""), "on");
  EXPECT_EQ(mode_of(seeds_line), "off");
  EXPECT_EQ(mode_of(seeds_line + kafka_log_lines), "on");
  EXPECT_EQ(mode_of(seeds_line + "journal.directory = 'j'"), "on");
  EXPECT_EQ(mode_of(kafka_log_lines + "[[modules]]\npath = 'a.so'"), "on");
  EXPECT_EQ(mode_of("types.a.shards = 2"), "on");
  EXPECT_EQ(mode_of("types.a.durability = 'none'"), "off");
  EXPECT_EQ(mode_of(seeds_line + "types.a.shards = 2"), "off");
  EXPECT_EQ(mode_of(seeds_line + kafka_log_lines + "types.a.role = 'backend'"), "gateway");
  EXPECT_EQ(mode_of(seeds_line + durable_line), "on");
  EXPECT_EQ(mode_of(seeds_line + durable_line + "types.a.role = 'backend'"), "gateway");
  EXPECT_EQ(mode_of("journal.mode = 'on'\n[[modules]]\npath = 'a.so'"), "on");
}

TEST(JournalMode, AGatewayIsTheHomeOfNoDurableType) {
  const auto gateway =
      load_host_text(seeds_line + durable_line + "journal.mode = 'gateway'\ntypes.b.shards = 2");
  ASSERT_TRUE(gateway) << gateway.error().message;
  const Config& config = gateway.value().config;
  EXPECT_FALSE(may_be_home(config, settings_of(config, "a")));
  EXPECT_TRUE(may_be_home(config, settings_of(config, "b")));
  EXPECT_FALSE(needs_journal(config));
  EXPECT_TRUE(cluster_has_journal(config));
}

TEST(JournalMode, DecidesTheDowningStrategy) {
  EXPECT_EQ(resolved_cluster(load_host_text(seeds_line + kafka_log_lines).value().config).downing, "journal");
  EXPECT_EQ(resolved_cluster(load_host_text(seeds_line).value().config).downing, "keep-majority");
  EXPECT_THAT(mode_of(seeds_line + "cluster.downing = 'journal'"), HasSubstr("has no journal"));
  EXPECT_EQ(mode_of(seeds_line + "cluster.downing = 'journal'\njournal.mode = 'on'"), "on");
}

TEST(JournalMode, ContradictionsAreRefused) {
  EXPECT_THAT(mode_of(durable_line + "journal.mode = 'off'"), HasSubstr("set journal.mode = \"on\""));
  EXPECT_THAT(mode_of("journal.mode = 'gateway'"), HasSubstr("set cluster.seeds"));
}

TEST(JournalMode, UploadsIntoAKafkaLogNeedAKey) {
  const std::string accepts = "node.accept_modules = true\n";
  EXPECT_EQ(mode_of(accepts), "on");
  EXPECT_THAT(mode_of(accepts + kafka_log_lines), HasSubstr("needs node.module_key_file"));
  EXPECT_EQ(mode_of(accepts + kafka_log_lines + "node.module_key_file = 'key'"), "on");
  EXPECT_EQ(mode_of(accepts + kafka_log_lines + "journal.mode = 'off'"), "off");
}

}  // namespace
}  // namespace shoal::config
