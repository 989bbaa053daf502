// Goal: what the client commands send, print and end with. Method: runs the built program against a real
// management server over a fake host, and against nothing at all.
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <netinet/in.h>
#include <sys/socket.h>

#include <algorithm>
#include <fstream>
#include <nlohmann/json.hpp>
#include <optional>
#include <utility>

#include "tests/paths.hpp"
#include "tests/unit/host/command/client_commands.hpp"

namespace shoal::command {
namespace {

using nlohmann::json;
using testing::HasSubstr;

TEST_F(ClientCommands, AskPrintsTheReplyAsOneLine) {
  host_.ask_result =
      management::Reply{SHOAL_STATUS_OK, SHOAL_CODEC_JSON, "{\n \"flights\": 3, \"x\": 1.0\n}", ""};
  const Outcome outcome = run({"ask", "aircraft", "N14228", "summary"});
  EXPECT_EQ(outcome.exit_code, 0) << outcome.err;
  EXPECT_EQ(outcome.out, "{\"flights\":3,\"x\":1.0}\n");
  EXPECT_EQ(outcome.err, "");
}

TEST_F(ClientCommands, AskSendsIdBodyAndTimeoutAsTheyAre) {
  const std::string id = "a/b c%\xc3\xa9?#\xff";
  EXPECT_EQ(
      run({"ask", "aircraft", id, "fly \"far\"", "{\"miles\": 18446744073709551615}", "--timeout", "3s"})
          .exit_code,
      0);
  const auto& asked = stopped_host().asked;
  ASSERT_EQ(asked.size(), 1U);
  EXPECT_EQ(asked[0].type, "aircraft");
  EXPECT_EQ(asked[0].id, id);
  EXPECT_EQ(asked[0].message, "fly \"far\"");
  EXPECT_EQ(asked[0].body, "{\"miles\": 18446744073709551615}");
  EXPECT_EQ(asked[0].timeout_ms, 3'000U);
}

TEST_F(ClientCommands, AnIdIsTakenAsTheListPrintsIt) {
  host_.list_result = std::vector<std::string>{"a b/%41"};
  std::string listed = run({"entity", "list", "aircraft"}).out;
  ASSERT_EQ(listed, "a%20b%2F%2541\n");
  listed.pop_back();
  EXPECT_EQ(run({"ask", "aircraft", listed, "summary"}).exit_code, 0);
  const auto& asked = stopped_host().asked;
  ASSERT_EQ(asked.size(), 1U);
  EXPECT_EQ(asked[0].id, "a b/%41");
}

TEST_F(ClientCommands, TheEnvironmentNamesTheHostUnlessTheOptionDoes) {
  const std::vector<std::string> tell{"tell", "aircraft", "N1", "flight"};
  ASSERT_EQ(run(tell).exit_code, 0);
  const std::string address = "127.0.0.1:" + std::to_string(server_->port());
  EXPECT_EQ(run_shoal(tell, {"SHOAL_MANAGEMENT=" + address}).out, "accepted\n");
  std::vector<std::string> with_option = tell;
  with_option.insert(with_option.end(), {"--management", address});
  EXPECT_EQ(run_shoal(with_option, {"SHOAL_MANAGEMENT=127.0.0.1:1"}).out, "accepted\n");

  const Outcome invalid = run_shoal(tell, {"SHOAL_MANAGEMENT=host:port"});
  EXPECT_EQ(invalid.exit_code, 2);
  EXPECT_THAT(invalid.err, HasSubstr("SHOAL_MANAGEMENT"));
  EXPECT_EQ(run_shoal({"print-config"}, {"SHOAL_MANAGEMENT=host:port"}).exit_code, 0);
}

TEST_F(ClientCommands, AskWithoutABodySendsNoneAndWaitsFiveSeconds) {
  run({"ask", "aircraft", "--", "-1", "summary"});
  const auto& asked = stopped_host().asked;
  ASSERT_EQ(asked.size(), 1U);
  EXPECT_EQ(asked[0].id, "-1");
  EXPECT_EQ(asked[0].body, "");
  EXPECT_EQ(asked[0].timeout_ms, 5'000U);
}

TEST_F(ClientCommands, AnAskThatIsRefusedEndsWithOneAndTheHostsWords) {
  host_.ask_result = error(ErrorCode::not_found, "type aircraft has no message summary: see module list");
  const Outcome outcome = run({"ask", "aircraft", "N1", "summary"});
  EXPECT_EQ(outcome.exit_code, 1);
  EXPECT_EQ(outcome.out, "");
  EXPECT_THAT(outcome.err, testing::StartsWith("shoal: host 127.0.0.1:"));
  EXPECT_THAT(outcome.err, HasSubstr("type aircraft has no message summary: see module list (HTTP 404)"));
}

TEST_F(ClientCommands, AnAskThatIsNotAnsweredInTimeEndsWithOne) {
  host_.ask_result = error(ErrorCode::deadline, "the deadline passed before the entity's turn");
  const Outcome outcome = run({"ask", "aircraft", "N1", "summary", "--timeout", "20s"});
  EXPECT_EQ(outcome.exit_code, 1);
  EXPECT_THAT(outcome.err, HasSubstr("(HTTP 504)"));
}

TEST_F(ClientCommands, TellIsAccepted) {
  EXPECT_EQ(run({"tell", "aircraft", "N1", "flight", "{\"a\":1}"}).out, "accepted\n");
  const Outcome outcome = run({"tell", "aircraft", "N1", "flight", "--format", "json"});
  EXPECT_EQ(outcome.exit_code, 0);
  EXPECT_EQ(json::parse(outcome.out), json::parse("{\"accepted\": true}"));
  const auto& told = stopped_host().told;
  ASSERT_EQ(told.size(), 2U);
  EXPECT_EQ(told[0].body, "{\"a\":1}");
  EXPECT_EQ(told[1].body, "");
}

TEST_F(ClientCommands, TellWaitsForItsReceipt) {
  EXPECT_EQ(run({"tell", "aircraft", "N1", "flight", "--receipt", "processed", "--timeout", "7s"}).out,
            "processed\n");
  EXPECT_EQ(run({"tell", "aircraft", "N1", "flight", "1", "--receipt", "accepted", "--format", "json"}).out,
            "{\"receipt\":\"accepted\"}\n");
  EXPECT_EQ(run({"tell", "aircraft", "N1", "flight", "--receipt", "done"}).exit_code, 2);
  EXPECT_EQ(run({"tell", "aircraft", "N1", "flight", "--receipt", "none"}).out, "accepted\n");
  const auto& asked = stopped_host().asked;
  ASSERT_EQ(asked.size(), 2U);
  EXPECT_EQ(asked[0].receipt, "processed");
  EXPECT_EQ(asked[0].timeout_ms, 7'000U);
  EXPECT_EQ(asked[1].body, "1");
  EXPECT_EQ(host_.told.size(), 1U);
}

TEST_F(ClientCommands, AskAndTellSendTheirKey) {
  EXPECT_EQ(run({"ask", "aircraft", "N1", "flight", "--key", " \"a\\"}).exit_code, 0);
  EXPECT_EQ(run({"tell", "aircraft", "N1", "flight", "--key", "b", "--timeout", "7s"}).out, "accepted\n");
  for (const std::string& key : {std::string(), std::string("a\r\nb"), std::string(256, 'k')})
    EXPECT_EQ(run({"ask", "aircraft", "N1", "flight", "--key", key}).exit_code, 2) << key;
  const auto& asked = stopped_host().asked;
  ASSERT_EQ(asked.size(), 2U);
  EXPECT_EQ(asked[0].idempotency_key, " \"a\\");
  EXPECT_EQ(asked[1].idempotency_key, "b");
  EXPECT_EQ(asked[1].timeout_ms, 7'000U);
}

TEST_F(ClientCommands, AskPrintsNothingForATurnWithoutAReply) {
  host_.ask_result = management::Reply{SHOAL_STATUS_NO_REPLY, SHOAL_CODEC_BYTES, "", ""};
  const Outcome outcome = run({"ask", "aircraft", "N1", "flight"});
  EXPECT_EQ(outcome.exit_code, 0);
  EXPECT_EQ(outcome.out + outcome.err, "");
}

TEST_F(ClientCommands, AReceiptThatCannotBeHadEndsWithOneAndTheHostsWords) {
  host_.ask_result =
      management::Reply{SHOAL_STATUS_UNSUPPORTED, SHOAL_CODEC_JSON, "", "the type is not durable"};
  const Outcome outcome = run({"tell", "aircraft", "N1", "flight", "--receipt", "persisted"});
  EXPECT_EQ(outcome.exit_code, 1);
  EXPECT_EQ(outcome.out, "");
  EXPECT_THAT(outcome.err, HasSubstr("the type is not durable (HTTP 501)"));
  EXPECT_EQ(stopped_host().asked.at(0).receipt, "persisted");
}

TEST_F(ClientCommands, EntityShowPrintsTheState) {
  host_.describe_result = std::string{R"({"flights":3})"};
  EXPECT_EQ(run({"entity", "show", "aircraft", "N1"}).out, "{\n  \"flights\": 3\n}\n");
  const Outcome outcome = run({"entity", "show", "aircraft", "N 1", "--format", "json"});
  EXPECT_EQ(json::parse(outcome.out),
            json::parse(R"({"type":"aircraft","id":"N%201","state":{"flights":3},"etag":"e1",
    "reminders":[],"asks":[],"queued":[],"queued_count":0,"truncated":false})"));
  EXPECT_EQ(stopped_host().described_id, "N 1");
}

TEST_F(ClientCommands, EntityListPrintsOneIdALine) {
  host_.list_result = std::vector<std::string>{"a", "b c", "d"};
  const Outcome all = run({"entity", "list", "aircraft"});
  EXPECT_EQ(all.out, "a\nb%20c\nd\n");
  EXPECT_THAT(all.err, testing::Not(HasSubstr("--cursor")));
  const Outcome some = run({"entity", "list", "aircraft", "--limit", "2"});
  EXPECT_EQ(some.exit_code, 0);
  EXPECT_EQ(some.out, "a\nb%20c\n");
  const std::string cursor = management::write_listing_cursor({3, 2});
  EXPECT_THAT(some.err, HasSubstr("--cursor " + cursor));
  EXPECT_EQ(run({"entity", "list", "aircraft", "--cursor", cursor, "--format", "json"}).out,
            "{\"id\":\"d\"}\n");
}

TEST_F(ClientCommands, EntityListWaitsForAMovingShard) {
  host_.list_result = std::vector<std::string>{"a"};
  host_.fake_shards.moving_lookups = 2;
  EXPECT_EQ(run({"entity", "list", "aircraft"}).out, "a\n");
}

TEST_F(ClientCommands, EntityParkedPrintsATable) {
  EXPECT_EQ(run({"entity", "parked", "aircraft"}).out, "no parked entities\n");
  stopped_host().parked_result = std::vector<management::ParkedEntity>{
      {"a b", 1'384'000'000'250, 3, "told\x1b so"}, {"c", 0, 1, "again"}};
  server_.reset();
  EXPECT_EQ(run({"entity", "parked", "aircraft"}).out,
            "ENTITY  SINCE                 FAILURES  REASON\n"
            "a%20b   2013-11-09T12:26:40Z  3         told? so\n"
            "c       -                     1         again\n");
  const Outcome some = run({"entity", "parked", "aircraft", "--limit", "1"});
  EXPECT_THAT(some.err, HasSubstr("there are more"));
  const Outcome as_json = run({"entity", "parked", "aircraft", "--limit", "1", "--format", "json"});
  EXPECT_EQ(json::parse(as_json.out).at("parked").at(0).at("since_ms"), 1'384'000'000'250);
  EXPECT_EQ(json::parse(as_json.out).at("truncated"), true);
}

TEST_F(ClientCommands, EntityShowListsRowsPageByPage) {
  const Outcome first = run({"entity", "show", "aircraft", "a", "--rows", "--limit", "1"});
  EXPECT_EQ(first.out, "{\"map\":\"m\",\"key\":1,\"value\":\"a\"}\n");
  EXPECT_THAT(first.err, HasSubstr("there is more: --from 02"));
  const Outcome last = run({"entity", "show", "aircraft", "a", "--rows", "--from", "02"});
  EXPECT_EQ(last.out, "{\"map\":\"m\",\"key\":2,\"value\":\"b\"}\n");
  EXPECT_EQ(last.err, "");
}

TEST_F(ClientCommands, EntityHistoryPrintsALineARecordPageAfterPage) {
  host_.history_result = std::vector<std::string>{R"({"sequence":8})", R"({ "sequence" : 9 })"};
  host_.history_next = 12;
  const Outcome all = run({"entity", "history", "aircraft", "a b", "--from", "7"});
  EXPECT_EQ(all.exit_code, 0);
  EXPECT_EQ(all.out, "{\"sequence\":8}\n{\"sequence\":9}\n{\"sequence\":8}\n{\"sequence\":9}\n");
  EXPECT_EQ(all.err, "");
  ASSERT_EQ(stopped_host().history_queries.size(), 2U);
  EXPECT_EQ(host_.history_id, "a b");
  EXPECT_EQ(host_.history_queries[0].from, 7U);
  EXPECT_EQ(host_.history_queries[0].limit, 1000U);
  EXPECT_EQ(host_.history_queries[1].from, 12U);
  EXPECT_EQ(host_.history_queries[1].limit, 998U);
  host_.history_next = 12;
  server_.reset();
  const Outcome some = run({"entity", "history", "aircraft", "a", "--limit", "2"});
  EXPECT_EQ(some.exit_code, 0);
  EXPECT_THAT(some.err, HasSubstr("there is more: --from 12"));
}

TEST_F(ClientCommands, EntityHistorySaysWhyThereIsNone) {
  host_.history_result = error(ErrorCode::refused, "its durability is none");
  const Outcome outcome = run({"entity", "history", "aircraft", "a"});
  EXPECT_EQ(outcome.exit_code, 1);
  EXPECT_EQ(outcome.out, "");
  EXPECT_THAT(outcome.err, HasSubstr("its durability is none (HTTP 422)"));
}

TEST_F(ClientCommands, EntityParkSaysSo) {
  EXPECT_EQ(run({"entity", "park", "aircraft", "a b"}).out, "parked\n");
  EXPECT_EQ(stopped_host().parked_entity, "aircraft/a b");
}

TEST_F(ClientCommands, EntityUnparkSaysSoOrWhyNot) {
  EXPECT_EQ(run({"entity", "unpark", "aircraft", "a b"}).out, "unparked\n");
  EXPECT_EQ(stopped_host().unparked_id, "a b");
  host_.unpark_result = error(ErrorCode::not_found, "the entity is not parked");
  server_.reset();
  const Outcome outcome = run({"entity", "unpark", "aircraft", "c", "--format", "json"});
  EXPECT_EQ(outcome.exit_code, 1);
  EXPECT_EQ(outcome.out, "");
  EXPECT_THAT(outcome.err, HasSubstr("the entity is not parked (HTTP 404)"));
}

TEST_F(ClientCommands, EntityEraseConfirmsTheErasure) {
  EXPECT_EQ(run({"entity", "erase", "aircraft", "a b", "--format", "json"}).out, "{\"erased\":true}\n");
  EXPECT_EQ(stopped_host().erased, "aircraft/a b");
}

TEST_F(ClientCommands, TypeResumePassesKeepRejecting) {
  EXPECT_EQ(run({"type", "resume", "aircraft", "--keep-rejecting"}).out, "resumed\n");
  EXPECT_TRUE(stopped_host().resumed.keep_rejecting);
}

TEST_F(ClientCommands, DeadLettersAreLinesOrJson) {
  management::DeadLetter ask{
      9, 1'384'000'000'250, "ask", "parked", "told\x1b so", "aircraft", "a b", "summary", 12, {}, {}};
  ask.sender = {"aircraft", "N1"};
  management::DeadLetter record{12, 0, "record", "key_missing", "", "aircraft", "", "flight", 3, {}, {}};
  record.position = {"flights", 3, 40};
  const management::DeadLetterPage page{{ask, record}, 12, 0};
  host_.dead_letter_page = page;
  EXPECT_EQ(
      run({"dead-letters", "recent", "--limit", "7"}).out,
      "2013-11-09T12:26:40Z ask aircraft/a%20b summary, 12 bytes: parked: told? so, from aircraft/N1\n"
      "1970-01-01T00:00:00Z record aircraft/- flight, 3 bytes: key_missing, from flights/3 offset 40\n");
  stopped_host().dead_letter_page = page;
  EXPECT_EQ(host_.dead_letters_limit, 7U);
  server_.reset();
  const json document = json::parse(run({"dead-letters", "recent", "--format", "json"}).out);
  EXPECT_EQ(document.at("last"), "12");
  EXPECT_EQ(document.at("dead_letters").at(1).at("position").at("offset"), 40);
  EXPECT_EQ(run({"dead-letters", "recent"}).out, "");
  EXPECT_EQ(run({"dead-letters", "recent", "--limit", "0"}).exit_code, 2);
}

TEST_F(ClientCommands, ShardListShowsHomesAndWhatKeepsShardsFromRunning) {
  management::FakeShards& shards = host_.fake_shards;
  const auto a = shards.add_member("a", management::MemberAnswer{200, R"({"shards": [
    {"type": "t", "shard": 0, "phase": "open", "since_ms": 1384000000250, "entities": 12}]})"});
  const auto b = shards.add_member("b", error(ErrorCode::unreachable, "it is unreachable"));
  shards.table_result = management::ShardTable{
      a,
      {{"t", 0, a}, {"t", 1, a, b, 0, "leaving", "b leaves"}, {"t", 2, {}, {}, 0, "", "nobody", "c"}},
      {{"no_home", "oh"}}};
  const Outcome outcome = run({"shard", "list", "t"});
  EXPECT_EQ(outcome.exit_code, 0);
  EXPECT_EQ(outcome.out,
            "coordinator: a (a:1)\n"
            "  oh\n"
            "\n"
            "TYPE  SHARD  HOME  ADDRESS  PHASE     SINCE                 ENTITIES  PIN  REASON\n"
            "t     0      a     a:1      open      2013-11-09T12:26:40Z  12        -    -\n"
            "t     1      a     a:1      moving    -                     -         -    waits for b (b:1): b "
            "leaves\n"
            "t     2      -     -        homeless  -                     0         c    nobody\n");
  EXPECT_THAT(outcome.err, HasSubstr("no answer from b (b:1): it is unreachable"));
  EXPECT_EQ(json::parse(run({"shard", "list", "--format", "json"}).out)["shards"].size(), 3U);
  EXPECT_EQ(stopped_host().fake_shards.called.at(0).target, "/v1/shards/t");
  EXPECT_EQ(shards.called.back().target, "/v1/shards");
}

TEST_F(ClientCommands, ShardListShowsStandbysAndWarmUps) {
  management::FakeShards& shards = host_.fake_shards;
  const auto a = shards.add_member("a", management::MemberAnswer{200, R"({"shards": [], "readers": [
    {"type": "t", "shard": 0, "status": {"state": "caught_up", "lag_bytes": 0, "lag_ms": 4}},
    {"type": "t", "shard": 1, "status": {"state": "blocked", "problem": "the disk is full"}}]})"});
  shards.table_result = management::ShardTable{
      a, {{.type = "t", .shard = 0, .standby_hosts = {a}}, {.type = "t", .shard = 1, .warming_host = a}}, {}};
  EXPECT_THAT(run({"shard", "list", "t"}).out,
              testing::AllOf(HasSubstr("STANDBYS"), HasSubstr("a (caught up, lag 0 B, 4 ms)"),
                             HasSubstr("warming up a (blocked: the disk is full)")));
}

TEST_F(ClientCommands, AMemberThatDoesNotAnswerIsNamedAndFailsAChange) {
  host_.fake_shards.add_member(
      "a", management::MemberAnswer{200, R"({"type": "t", "parked": [], "truncated": true})"});
  host_.fake_shards.add_member("b", error(ErrorCode::deadline, "it is silent"));
  const Outcome listed = run({"entity", "parked", "t"});
  EXPECT_EQ(listed.exit_code, 0);
  EXPECT_THAT(listed.err, HasSubstr("no answer from b (b:1): it is silent; there are more"));
  const Outcome changed = run({"type", "resume", "t"});
  EXPECT_EQ(changed.exit_code, 1);
  EXPECT_THAT(changed.err, HasSubstr("no answer from b (b:1): it is silent"));
}

TEST_F(ClientCommands, StatusEndsWithTenUntilTheHostIsReady) {
  host_.status_value.node = "a";
  host_.status_value.reasons = {"source flights: no broker"};
  const Outcome waiting = run({"status"});
  EXPECT_EQ(waiting.exit_code, 10);
  EXPECT_THAT(waiting.out, HasSubstr("host a: not ready"));
  EXPECT_THAT(waiting.out, HasSubstr("source flights: no broker"));
  const Outcome as_json = run({"status", "--format", "json"});
  EXPECT_EQ(as_json.exit_code, 10);
  EXPECT_EQ(json::parse(as_json.out).at("ready"), false);
}

TEST_F(ClientCommands, StatusEndsWithTenIfAReadyHostIsUnhealthy) {
  host_.status_value.ready = true;
  host_.status_value.reasons = {"sharding: no home"};
  const Outcome outcome = run({"status"});
  EXPECT_EQ(outcome.exit_code, 10);
  EXPECT_THAT(outcome.out, HasSubstr("ready but unhealthy"));
}

TEST_F(ClientCommands, StatusOfAReadyHostEndsWithZero) {
  host_.status_value.ready = true;
  host_.status_value.entities = 4'043;
  const Outcome outcome = run({"status", "--format", "json"});
  EXPECT_EQ(outcome.exit_code, 0) << outcome.err;
  EXPECT_EQ(json::parse(outcome.out).at("entities"), 4'043);
  EXPECT_EQ(std::count(outcome.out.begin(), outcome.out.end(), '\n'), 1);
}

TEST_F(ClientCommands, ModuleLoadUploadsTheFileInParts) {
  std::string bytes(2 * management::upload_chunk_bytes + 5, '\xff');
  bytes[management::upload_chunk_bytes] = '\0';
  const std::filesystem::path folder = testing::TempDir() + "shoal_upload_" + std::to_string(::getpid());
  std::filesystem::create_directory(folder);
  std::ofstream(folder / "a.so", std::ios::binary) << bytes;
  host_.load_result = management::ModuleAnswer{management::ModuleAnswer::Outcome::created, {"aircraft"}};
  const Outcome outcome = run({"module", "load", (folder / "a.so").string()});
  std::filesystem::remove_all(folder);
  EXPECT_EQ(outcome.exit_code, 0) << outcome.err;
  EXPECT_THAT(outcome.out, HasSubstr("aircraft: steady\n"));
  EXPECT_EQ(stopped_host().loaded_path, "a.so");
  EXPECT_TRUE(host_.fake_application.files.at(host_.module_commands.at(0).sha256) == bytes);
}

TEST_F(ClientCommands, AModuleThatIsRefusedEndsWithOne) {
  host_.fake_application.next_failure = error(ErrorCode::refused, "set node.accept_modules");
  const Outcome outcome = run({"module", "load", tests::in_build("test-modules/misbehaving.so")});
  EXPECT_EQ(outcome.exit_code, 1);
  EXPECT_THAT(outcome.err, HasSubstr("set node.accept_modules (HTTP 422)"));
}

TEST_F(ClientCommands, ModuleListShowsModules) {
  host_.module_list = {{"aircraft", "1", "g++", "00", "/m/a.so", 1, {"aircraft"}}};
  EXPECT_THAT(run({"module", "list"}).out, HasSubstr("/m/a.so"));
  const Outcome outcome = run({"module", "list", "--format", "json"});
  EXPECT_EQ(json::parse(outcome.out).at("modules").at(0).at("id"), "aircraft");
}

TEST(WithoutAHost, EveryClientCommandEndsWith69AndNamesTheHost) {
  const std::vector<std::vector<std::string>> commands = {
      {"status"},
      {"ask", "a", "1", "m"},
      {"tell", "a", "1", "m"},
      {"entity", "show", "a", "1"},
      {"entity", "list", "a"},
      {"entity", "history", "a", "1"},
      {"entity", "parked", "a"},
      {"entity", "unpark", "a", "1"},
      {"module", "load", tests::in_build("test-modules/misbehaving.so")},
      {"module", "list"}};
  for (std::vector<std::string> command : commands) {
    // Nothing listens on port 1.
    command.insert(command.end(), {"--management", "127.0.0.1:1"});
    const Outcome outcome = run_shoal(command);
    EXPECT_EQ(outcome.exit_code, 69) << command[0];
    EXPECT_THAT(outcome.err, testing::StartsWith("shoal: ")) << command[0];
    EXPECT_THAT(outcome.err, HasSubstr("127.0.0.1:1")) << command[0];
    EXPECT_EQ(outcome.out, "") << command[0];
  }
}

TEST(WithoutAHost, AHostThatSaysNothingIsUnreachable) {
  // The kernel accepts the connection, nobody answers.
  const int listener = ::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  socklen_t size = sizeof(address);
  ASSERT_EQ(::bind(listener, reinterpret_cast<sockaddr*>(&address), size), 0);
  ASSERT_EQ(::listen(listener, 1), 0);
  ASSERT_EQ(::getsockname(listener, reinterpret_cast<sockaddr*>(&address), &size), 0);
  const std::string name = "127.0.0.1:" + std::to_string(ntohs(address.sin_port));
  const Outcome outcome = run_shoal({"status", "--timeout", "1ms", "--management", name});
  ::close(listener);
  EXPECT_EQ(outcome.exit_code, 69);
  EXPECT_THAT(outcome.err, HasSubstr(name));
}

TEST(LocalCommands, ModuleCheckOfWhatIsNoModuleEndsWithOne) {
  const std::string file = testing::TempDir() + "shoal_no_module_" + std::to_string(::getpid()) + ".so";
  std::ofstream(file) << "not a shared library";
  const Outcome outcome = run_shoal({"module", "check", file});
  EXPECT_EQ(outcome.exit_code, 1);
  EXPECT_THAT(outcome.out, HasSubstr("problem:"));
  const Outcome as_json = run_shoal({"module", "check", file, "--format", "json"});
  EXPECT_EQ(as_json.exit_code, 1);
  EXPECT_EQ(json::parse(as_json.out).at("passed"), false);
  std::filesystem::remove(file);
}

TEST(LocalCommands, FeedOfAFileThatIsNotThereEndsWithOne) {
  const Outcome outcome =
      run_shoal({"feed", "csv", "/no/such.csv", "--topic", "t", "--key", "k", "--bootstrap", "127.0.0.1:1"});
  EXPECT_EQ(outcome.exit_code, 1);
  EXPECT_THAT(outcome.err, HasSubstr("/no/such.csv"));
}

}  // namespace
}  // namespace shoal::command
