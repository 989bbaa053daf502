// Goal: a host's answers become tables for people, whatever is missing in them. Method: documents as a host
// sends them.
#include "host/command/output/status_text.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "host/api/json_codec.hpp"
#include "host/command/output/module_text.hpp"

namespace shoal::command {
namespace {

using Json = nlohmann::ordered_json;
using testing::HasSubstr;

TEST(StatusText, ShowsHostSourcesSinksAndTypes) {
  const std::string text = status_text(Json::parse(R"({
    "ready": true, "reasons": [], "node": "a", "version": "0.1.0", "entities": 4043,
    "record_latency": {"p50_us": 1.5, "p99_us": 20},
    "sources": [{"name": "flights", "type": "aircraft", "topics": ["flights", "more"], "state": "running",
                 "reason": null, "lag": null, "in_total": 100, "done_total": 90, "dead_letters_total": 7,
                 "in_flight": 3, "partitions": []}],
    "sinks": [{"name": "alerts", "topic": "out", "emitted_total": 5,
     "acknowledged_total": 4, "failed_total": 0,
               "in_flight": 1}],
    "types": [{"name": "aircraft", "module": "m", "generation": 1, "shards": 8, "shards_here": 3,
               "entities": 4043,
               "parked": 2}]})"));
  EXPECT_EQ(text,
            "host a: ready, version 0.1.0, 4043 entities active\n"
            "\n"
            "SOURCE   TYPE      TOPICS        STATE    IN   DONE  DEAD LETTERS  IN FLIGHT  LAG\n"
            "flights  aircraft  flights,more  running  100  90    7             3          -\n"
            "\n"
            "SINK    TOPIC  EMITTED  ACKNOWLEDGED  FAILED  IN FLIGHT\n"
            "alerts  out    5        4             0       1\n"
            "\n"
            "TYPE      MODULE  GENERATION  SHARDS  HERE  ENTITIES  PARKED\n"
            "aircraft  m       1           8       3     4043      2\n"
            "\n"
            "IN, DONE and DEAD LETTERS count since this host started, or an apply reopened the source\n"
            "record latency: p50 1.5 us, p99 20 us\n");
}

TEST(StatusText, ALatencyHasAReadableUnit) {
  const auto text = [](double p50, double p99) {
    return status_text({{"record_latency", {{"p50_us", p50}, {"p99_us", p99}}}});
  };
  EXPECT_THAT(text(54525.952, 2'500'000), HasSubstr("p50 54.5 ms, p99 2.5 s\n"));
  EXPECT_THAT(text(999.7, 999'700), HasSubstr("p50 1 ms, p99 1.0 s\n"));
}

TEST(StatusText, AnIdleHostHasNoLatency) {
  const std::string text = status_text(Json::parse(R"({"record_latency": {"p50_us": 0.0, "p99_us": 0.0}})"));
  EXPECT_TRUE(text.ends_with("record latency: no recent records\n")) << text;
}

TEST(StatusText, SaysWhyAHostIsNotReady) {
  const std::string text =
      status_text(Json::parse(R"({"ready": false, "reasons": ["source flights: no broker"], "node": "a"})"));
  EXPECT_THAT(text, HasSubstr("host a: not ready"));
  EXPECT_THAT(text, HasSubstr("\n  source flights: no broker\n"));
}

TEST(StatusText, SaysHowMuchWasLost) {
  const std::string text = status_text(
      Json::parse(R"({"sources": [5, {"name": "a", "lost_total": 0}, {"name": "b", "lost_total": 95}]})"));
  EXPECT_THAT(text, HasSubstr("\n  source b: at most 95 records were deleted before they were read\n"));
  EXPECT_THAT(text, testing::Not(HasSubstr("source a")));
}

TEST(StatusText, SaysWhatPeopleShouldKnow) {
  const std::string text = status_text(Json::parse(R"({"ready": true, "issues": [
      {"severity": "error", "message": "among the reasons"},
      {"severity": "warning", "message": "a", "cause": "b", "next_step": "c", "command": ""},
      {"severity": "warning", "message": "d", "cause": "e", "next_step": "f", "command": "shoal top"}]})"));
  EXPECT_THAT(text, testing::EndsWith("active\n  warning: a: b: c\n  warning: d: e: run 'shoal top'\n"));
}

TEST(StatusText, TakesAnyDocument) {
  for (const char* document :
       {"{}", R"({"ready": "yes", "reasons": 5, "sources": [5], "sinks": {}})", "[]", "5"}) {
    EXPECT_THAT(status_text(Json::parse(document)), HasSubstr("not ready")) << document;
  }
}

TEST(StatusText, CannotSteerATerminal) {
  EXPECT_EQ(status_text(Json::parse("{\"node\": \"a\\u001b[2J\"}")).find('\x1b'), std::string::npos);
  EXPECT_EQ(status_text(Json::parse("{\"node\": {\"a\": \"\\u007f\"}}")).find('\x7f'), std::string::npos)
      << "also where it stands in what is no text";
}

TEST(ModulesText, ListsModules) {
  const auto list = [](const char* text) { return management::read_reply<management::ModuleList>(text); };
  EXPECT_EQ(modules_text(list(R"({"modules": [{"id": "aircraft", "version": "1", "built_with": "g++",
      "sha256": "00", "path": "/m/aircraft.so", "generation": 1, "types": ["aircraft", "other"]},
      {"id": "mine", "version": "2", "path": "/m/mine.so", "generation": 2, "strategies": ["a", "b"]}]})")
                             .value()),
            "MODULE    VERSION  GENERATION  TYPES           STRATEGIES  FORMATS  PATH\n"
            "aircraft  1        1           aircraft,other  -           -        /m/aircraft.so\n"
            "mine      2        2           -               a,b         -        /m/mine.so\n");
  EXPECT_EQ(modules_text({}), "no modules\n");
  EXPECT_FALSE(list("5"));
}

}  // namespace
}  // namespace shoal::command
