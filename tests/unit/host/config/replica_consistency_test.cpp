// Goal: each misuse of the keys for replicas is refused, with the key to change. Method: small
// configurations.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "host/config/loader.hpp"
#include "host/config/type_settings.hpp"

namespace shoal::config {
namespace {

Result<Loaded> load_with_model(const std::string& text) {
  LoadOptions options;
  options.working_directory = "/etc";
  options.host_name = "machine";
  return load_text("types.model = {replicated = true, durability = 'state'}\n" + text, options);
}

TEST(ReplicaConsistency, NamesTheKeyToChange) {
  const std::pair<const char*, const char*> cases[] = {
      {"types.a = {replicated = true, durability = 'none'}", "types.a.durability"},
      {"types.a = {replicated = true, durability = 'events'}", "types.a.durability"},
      {"types.a = {replicated = true, durability = 'state', reads = ['model']}", "types.a.reads"},
      {"types.a = {reads = ['b']}", "types.b.replicated"},
      {"types.a = {reads = ['model'], change_message = 'changed'}", "types.a.workers"},
      {"types.a = {workers = 1, change_message = 'changed'}", "types.a.reads"},
      {"types.shoal-member = {shards = 1}", "reserved"},
  };
  for (const auto& [text, words] : cases) {
    const auto loaded = load_with_model(text);
    ASSERT_FALSE(loaded) << text;
    EXPECT_EQ(loaded.error().code, ErrorCode::bad_config);
    EXPECT_THAT(loaded.error().message, testing::HasSubstr(words));
  }
}

TEST(ReplicaConsistency, AcceptsTheHostsOwnTypes) {
  const auto loaded =
      load_with_model("types.a = {workers = 1, reads = ['model', 'shoal-load'], change_message = 'changed'}");
  ASSERT_TRUE(loaded) << loaded.error().message;
  EXPECT_EQ(shards_without_source(loaded.value().config, "model"), 8U);
}

}  // namespace
}  // namespace shoal::config
