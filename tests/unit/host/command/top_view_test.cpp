// Goal: the page of `shoal top` shows the overview, and no host can send it escape sequences. Method: made-up
// overviews.
#include "host/command/output/top_view.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace shoal::command {
namespace {

using testing::ContainsRegex;
using testing::HasSubstr;
using testing::Not;

management::Overview an_overview() {
  management::Overview overview{0, "test", "a", {{"late", "flights/1 is late"}}, 2};
  overview.totals = {4'003, 2.5, 0, 0, 9, 240'000, 213};
  overview.sources = {{"flights", "aircraft", "running", 4'003, 9, 240'000}};
  overview.types = {{"aircraft", "flying", "1.0.0", "1.1.0", 5, 3'148, 0, 6, 1}};
  overview.hosts = {{"a", "Up", 41, 3'148, 2.5, "04m"}, {"b", "Unreachable", {}, 0, 0, "??"}};
  overview.unanswered = {{"b", "b:1", "it is silent"}};
  return overview;
}

TEST(TopView, ShowsIssuesTotalsPipelineAndHosts) {
  management::TotalsHistory history;
  history.records_in = {0, 50, 100};
  const std::string page = top_page(an_overview(), history);
  EXPECT_THAT(page,
              testing::StartsWith("host a of cluster test: 1 of 2 hosts, 6 shards, 3148 active entities\n"
                                  "! no reply from b: it is silent\n! flights/1 is late\n"
                                  "! there are more issues: run 'shoal why'\n"));
  for (const char* row : {"records in +4003/s +▁▄█\n", "records done +2.5/s", "lag +4 min",
                          "aircraft +1.1.0 \\(5 %\\) \\| 1.0.0 +6 +1 +3148", "a +Up +41 % +2.5 +3148 +▁█m\n",
                          "b +Unreachable +- +- +- +\\?\\?\n"})
    EXPECT_THAT(page, ContainsRegex(row));
  EXPECT_THAT(page, Not(HasSubstr("SINK")));
}

TEST(TopView, NamesAPauseAndTheStoredEntitiesAndShowsNoLatencyWithoutRecords) {
  management::Overview overview = an_overview();
  overview.sources[0].state = "paused";
  overview.types[0].stored_entities = 4'043;
  overview.totals.p99_us = 0;
  for (const char* row : {"! source flights is paused\n", "ACTIVE +STORED", " 3148 +4043 ", "p99 latency +-"})
    EXPECT_THAT(top_page(overview, {}), ContainsRegex(row));
}

TEST(TopView, PrintsNoControlCharacters) {
  management::Overview overview = an_overview();
  overview.host = overview.cluster = overview.issues[0].message = overview.unanswered[0].reason = "\x1b[2J";
  overview.hosts[0].cells = overview.types[0].next_version = "\x1b[2J";
  EXPECT_THAT(top_page(overview, {}), Not(HasSubstr("\x1b")));
}

}  // namespace
}  // namespace shoal::command
