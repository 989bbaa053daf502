// Goal: the former name of a key still works, with a warning. Method: loads texts that use it.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "host/config/loader.hpp"
#include "host/config/schema.hpp"

namespace shoal::config {
namespace {

Loaded load_sharding(const std::string& keys, std::vector<std::string> sets = {}) {
  LoadOptions options;
  options.file = "a.toml";
  options.working_directory = "/";
  options.host_name = "machine";
  options.sets = std::move(sets);
  auto loaded = load_text("[sharding]\n" + keys, options);
  if (loaded) return std::move(loaded).value();
  ADD_FAILURE() << loaded.error().message;
  return {};
}

TEST(DeprecatedKeys, SetTheirReplacementWithAWarning) {
  const Loaded loaded = load_sharding("rest_ms = 7");
  EXPECT_EQ(loaded.config.sharding.cooldown_ms, 7U);
  EXPECT_THAT(loaded.warnings,
              testing::ElementsAre(
                  "a.toml:2:1: 'sharding.rest_ms' is deprecated: rename it to 'sharding.cooldown_ms'"));
  EXPECT_THAT(to_toml(loaded.settings), testing::HasSubstr("cooldown_ms = 7"));
  EXPECT_THAT(load_sharding("cooldown_ms = 7").warnings, testing::IsEmpty());
}

TEST(DeprecatedKeys, TheHigherLayerWinsAndThenTheNewName) {
  const std::string both = "rest_ms = 7\ncooldown_ms = 8";
  EXPECT_EQ(load_sharding(both).config.sharding.cooldown_ms, 8U);
  EXPECT_EQ(load_sharding(both, {"sharding.rest_ms=9"}).config.sharding.cooldown_ms, 9U);
}

TEST(DeprecatedKeys, AreNotInTheSchemaButTheirReplacementsAre) {
  for (const DeprecatedKey& key : deprecated_keys()) {
    EXPECT_EQ(find_key(key.section, key.name), nullptr) << key.name;
    EXPECT_NE(find_key(key.section, key.replacement), nullptr) << key.replacement;
  }
}

}  // namespace
}  // namespace shoal::config
