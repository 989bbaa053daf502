// Goal: a strategy or a setting that one file shows to be wrong is refused at load, with the next step.
// Method: configurations, read as a host reads them.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <utility>

#include "host/config/loader.hpp"

namespace shoal::config {
namespace {

Result<Loaded> load_types(const std::string& text) {
  LoadOptions options;
  options.working_directory = "/etc";
  options.host_name = "machine";
  return load_text("[types]\n" + text, options);
}

TEST(StrategyKeys, GiveEachSettingAsJsonWithoutBlanks) {
  const auto loaded = load_types(
      "a = {strategy = 'mine', strategy_config = {z = 1_0, list = [ 1, 2 ], text = 'x', on = true}}\n"
      "b = {strategy = 'with:a'}\nc = {strategy_config.threshold = 2}");
  ASSERT_TRUE(loaded) << loaded.error().message;
  const auto& strategies = loaded.value().config.strategies;
  using testing::Pair;
  EXPECT_THAT(strategies.at("a").settings, testing::ElementsAre(Pair("list", "[1,2]"), Pair("on", "true"),
                                                                Pair("text", "\"x\""), Pair("z", "10")));
  EXPECT_EQ(strategies.at("b").name, "with:a");
  EXPECT_EQ(strategies.at("c").name, "least-shards");
}

TEST(StrategyKeys, AreRefusedWithTheReason) {
  const auto large = [](const std::string& type, std::size_t bytes) {
    return type + " = {strategy = 'mine', strategy_config.x = '" + std::string(bytes, 'x') + "'}\n";
  };
  std::string many;
  for (int i = 0; i < 50; ++i) many += large("t" + std::to_string(i), 990);
  const std::pair<std::string, std::string> cases[] = {
      {"a.strategy = 'Mine'", "'types.a.strategy' must be a strategy's name"},
      {"a.strategy = 'with:'", "or with:TYPE, not 'with:'"},
      {"a.strategy = 'with:a'", "cycle (a -> a)"},
      {"a.strategy = 'with:b'\nb.strategy = 'with:c'\nc.strategy = 'with:b'", "cycle (b -> c -> b)"},
      {"a = {strategy = 'with:b', shards = 4}\nb.shards = 8", "a has 4 shards and b has 8"},
      {"a = {strategy = 'with:b', partitioner = 'crc32'}\nb.partitioner = 'fnv1a'", "crc32 and b has fnv1a"},
      {"a = {strategy = 'with:b', strategy_config.x = 1}", "strategy_config.x is unknown: with:b has no"},
      {"a.strategy_config.treshold = 2", "the only setting of least-shards is 'threshold'"},
      {"a.strategy_config.threshold = 0", "threshold must be an integer from 1 to 4294967295, not 0"},
      {"a.strategy_config.threshold = 1.5", "not 1.5"},
      {"a.strategy_config.threshold = '2'", "not \"2\""},
      {large("a", 1'002), "has 1025 bytes, and the limit is 1024"},
      {many, "the strategy settings of all types total"},
  };
  for (const auto& [text, reason] : cases) {
    const auto loaded = load_types(text);
    ASSERT_FALSE(loaded) << text;
    EXPECT_THAT(loaded.error().message, testing::HasSubstr(reason));
  }
}

}  // namespace
}  // namespace shoal::config
