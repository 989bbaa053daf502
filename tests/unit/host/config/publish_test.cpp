// Goal: each misuse of `publish` is refused, with the key and what to add. Method: small configurations.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "host/config/loader.hpp"

namespace shoal::config {
namespace {

// Returns the error's message, or "" for a valid configuration.
std::string problem_of_publishing(const std::string& text) {
  LoadOptions options;
  options.working_directory = "/etc";
  options.host_name = "machine";
  const auto loaded = load_text(
      "kafka.bootstrap_servers = 'broker:9092'\nsinks = [{name = 'out', topic = 'events'}]\n" + text,
      options);
  return loaded ? "" : loaded.error().message;
}

TEST(Publish, NeedsAJournalAndASinkThatTheTypeDoesNotRead) {
  EXPECT_THAT(problem_of_publishing("types.a = {publish = 'out', durability = 'none'}"),
              testing::HasSubstr("types.a.publish requires a journal: set types.a.durability"));
  EXPECT_THAT(problem_of_publishing("types.a = {publish = 'events', durability = 'state'}"),
              testing::HasSubstr("add a [[sinks]] table with name = \"events\""));
  const std::string publisher = "types.a = {publish = 'out', durability = 'events'}\n";
  EXPECT_THAT(problem_of_publishing(
                  publisher + "sources = [{name = 's', topics = ['events'], type = 'a', message = 'm'}]"),
              testing::HasSubstr("would feed the type its own changes"));
  EXPECT_EQ(problem_of_publishing(publisher +
                                  "sources = [{name = 's', topics = ['events'], type = 'b', message = 'm'}]"),
            "");
}

}  // namespace
}  // namespace shoal::config
