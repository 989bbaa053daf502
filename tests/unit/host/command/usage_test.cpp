// Goal: the command line's own answers: help, version, usage errors (2), configuration errors (78). Method:
// runs the built program.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fstream>

#include "tests/unit/host/command/shoal_process.hpp"

namespace shoal::command {
namespace {

using testing::HasSubstr;
using testing::Not;
using testing::StartsWith;

const std::vector<std::vector<std::string>> commands = {{"run"},
                                                        {"check-config"},
                                                        {"print-config"},
                                                        {"demo"},
                                                        {"new"},
                                                        {"pack"},
                                                        {"dev", "kafka"},
                                                        {"feed", "csv"},
                                                        {"kafka", "requirements"},
                                                        {"ask"},
                                                        {"tell"},
                                                        {"entity", "show"},
                                                        {"entity", "list"},
                                                        {"entity", "history"},
                                                        {"entity", "parked"},
                                                        {"entity", "park"},
                                                        {"entity", "unpark"},
                                                        {"entity", "erase"},
                                                        {"dead-letters"},
                                                        {"replica", "list"},
                                                        {"source", "pause"},
                                                        {"source", "resume"},
                                                        {"source", "seek"},
                                                        {"shard", "list"},
                                                        {"shard", "explain"},
                                                        {"strategy", "plan"},
                                                        {"type", "resume"},
                                                        {"journal", "ls"},
                                                        {"journal", "stat"},
                                                        {"journal", "dump"},
                                                        {"journal", "verify"},
                                                        {"journal", "compact"},
                                                        {"journal", "export"},
                                                        {"journal", "sign"},
                                                        {"journal", "import"},
                                                        {"journal", "delete"},
                                                        {"module", "check"},
                                                        {"module", "openapi"},
                                                        {"module", "load"},
                                                        {"module", "share"},
                                                        {"module", "rollback"},
                                                        {"module", "unload"},
                                                        {"apply"},
                                                        {"app", "show"},
                                                        {"app", "save"},
                                                        {"app", "history"},
                                                        {"app", "rollback"},
                                                        {"module", "show"},
                                                        {"dev", "module"},
                                                        {"module", "list"},
                                                        {"why"},
                                                        {"status"},
                                                        {"top"},
                                                        {"completion"}};

TEST(Usage, EveryCommandHasHelp) {
  EXPECT_EQ(run_shoal({"--help"}).exit_code, 0);
  for (std::vector<std::string> command : commands) {
    command.emplace_back("--help");
    const Outcome outcome = run_shoal(command);
    EXPECT_EQ(outcome.exit_code, 0) << command[0];
    EXPECT_THAT(outcome.out, HasSubstr("Usage: ")) << command[0];
    EXPECT_EQ(outcome.err, "") << command[0];
  }
}

TEST(Usage, VersionNamesTheModuleAbiAndTheKafkaClient) {
  const Outcome outcome = run_shoal({"--version"});
  EXPECT_EQ(outcome.exit_code, 0);
#if defined(__OPTIMIZE__) || defined(NDEBUG)  // a release build does not optimize this test
  const std::string notice;
#else
  const std::string notice = "this build is unoptimized.*\\./dev build.*\n";
#endif
  EXPECT_THAT(outcome.out,
              testing::MatchesRegex("shoal [0-9]+\\.[0-9]+\\.[0-9]+ \\(module ABI [0-9]+, cluster versions "
                                    "[0-9]+ to [0-9]+, librdkafka 2\\.[0-9]+\\..*\\)\n" +
                                    notice));
}

TEST(Usage, MistakesEndWithTwo) {
  const std::vector<std::vector<std::string>> mistakes = {
      {},
      {"rnu"},
      {"strategy", "pause"},
      {"strategy", "resume", ""},
      {"strategy", "plan", "aircraft", "--set", "threshold"},
      {"shard", "move", "aircraft", "N1", "a"},
      {"shard", "pin", "aircraft", "1", ""},
      {"module", "load", "a.so", "--share", "0"},
      {"module", "load", "a.so", "--steps", "25,5"},
      {"module", "load", "a.so", "--steps", "5,"},
      {"module", "load", "a.so", "--steps", "5,101"},
      {"module", "load", "a.so", "--steps", "5,100", "--share", "5"},
      {"module", "load", "a.so", "--hold", "2m"},
      {"module", "load", "a.so", "--allow", "all"},
      {"module", "share", "aircraft", "101"},
      {"module", "share", "aircraft"},
      {"module", "rollback", ""},
      {"apply"},
      {"apply", "app.toml", "--allow", "all"},
      {"apply", "app.toml", "--share", "0"},
      {"app", "rollback", "0"},
      {"dev"},
      {"entity"},
      {"run", "--no-such-option"},
      {"run", "extra"},
      {"ask", "aircraft", "N1"},
      {"ask", "aircraft", "N1", "summary", "{not json"},
      {"ask", "aircraft", "N1", "summary", "--timeout", "5"},
      {"status", "--management", "host:port"},
      {"status", "--format", "xml"},
      {"status", "--watch", "often"},
      {"entity", "show", "aircraft", "N1", "--watch", "often"},
      {"top", "--interval", "0s"},
      {"top", "--format", "json"},
      {"top", "--by", "colour"},
      {"completion"},
      {"completion", "tcsh"},
      {"entity", "list", "aircraft", "--limit", "0"},
      {"entity", "history", "aircraft"},
      {"entity", "history", "aircraft", "N1", "--limit", "0"},
      {"entity", "history", "aircraft", "N1", "--from", "x"},
      {"dev", "kafka"},
      {"dev", "kafka", "--topic", "flights"},
      {"feed", "csv", "a.csv", "--topic", "t", "--key", "k"},
      {"feed", "csv", "a.csv", "--topic", "t", "--key", "k", "--bootstrap", "http://b:1"},
      {"feed", "csv", "a.csv", "--topic", "t", "--key", "k", "--bootstrap", "b:1", "--rate", "0"}};
  for (const auto& mistake : mistakes) {
    const Outcome outcome = run_shoal(mistake);
    EXPECT_EQ(outcome.exit_code, 2) << testing::PrintToString(mistake);
    EXPECT_THAT(outcome.err, StartsWith("shoal: ")) << testing::PrintToString(mistake);
    EXPECT_EQ(outcome.out, "") << testing::PrintToString(mistake);
  }
}

class ConfigCommands : public testing::Test {
 protected:
  ~ConfigCommands() override { std::filesystem::remove(file_); }

  void write(const std::string& text) { std::ofstream(file_) << text; }

  const std::string file_ = testing::TempDir() + "shoal_config_" + std::to_string(::getpid()) + ".toml";
};

TEST_F(ConfigCommands, AGoodFileIsOk) {
  write("[node]\nlanes = 2\nmanagement_port = 0\n");
  const Outcome outcome = run_shoal({"check-config", "--config", file_});
  EXPECT_EQ(outcome.exit_code, 0) << outcome.err;
  EXPECT_EQ(outcome.out, file_ + ": ok\n");
}

TEST_F(ConfigCommands, EveryMistakeIsNamedAndEndsWith78) {
  write("[node]\nlane = 2\n[log]\nlevel = 5\n");
  for (const char* command : {"run", "check-config", "print-config"}) {
    const Outcome outcome = run_shoal({command, "--config", file_, "--set", "node.lanes=0"});
    EXPECT_EQ(outcome.exit_code, 78) << command;
    EXPECT_EQ(outcome.err, "shoal: " + file_ + ":2:1: unknown key 'node.lane': did you mean 'node.lanes'?\n" +
                               "shoal: " + file_ +
                               ":4:9: 'log.level' must be a quoted string, not an integer\n" +
                               "shoal: --set node.lanes: 'node.lanes' must be 1 to 1024 threads, not 0\n")
        << command;
    EXPECT_EQ(outcome.out, "") << command;
  }
}

TEST_F(ConfigCommands, AKeyThatBreaksAlignmentIsRefused) {
  const Outcome outcome = run_shoal({"check-config", "--set", "kafka.client.enable.auto.commit=true"});
  EXPECT_EQ(outcome.exit_code, 78);
  EXPECT_THAT(outcome.err, HasSubstr("enable.auto.commit"));
}

TEST_F(ConfigCommands, KafkaRequirementsCoverPatternsAndAHostThatOnlyReads) {
  write(R"([kafka]
bootstrap_servers = "broker:9092"
[[modules]]
path = "shop.so"
[types.order]
durability = "none"
[[sources]]
name = "orders"
topics = ["plain", '^eu\.(de|fr)', "^orders?-", "^a|b"]
type = "order"
message = "add"
offsets = "none"
start = "latest"
dead_letter_topic = ""
)");
  const Outcome outcome = run_shoal({"kafka", "requirements", "--config", file_});
  EXPECT_EQ(outcome.exit_code, 0) << outcome.err;
  for (const char* row : {"source orders +same as plain", "topic +plain +literal +Read",
                          "topic +eu[.] +prefixed", "topic +order +prefixed", "topic +[*] +literal",
                          "group +order +literal +Describe", "cluster +literal +IdempotentWrite"})
    EXPECT_THAT(outcome.out, testing::ContainsRegex(row));
}

TEST_F(ConfigCommands, WhatAHostWouldRefuseAtItsStartIsNamedAtOnce) {
  write(
      "[node]\nmanagement_port = 0\ndata_dir = \"/dev/null/data\"\n[[modules]]\npath = "
      "\"/no/such/module.so\"\n");
  const Outcome outcome = run_shoal({"check-config", "--config", file_});
  EXPECT_EQ(outcome.exit_code, 78);
  EXPECT_EQ(outcome.err,
            "shoal: node.data_dir /dev/null/data cannot be created: /dev/null is not a directory: choose "
            "another path\n"
            "shoal: journal.directory: /dev/null: cannot be opened: Not a directory\n"
            "shoal: module file /no/such/module.so: cannot be read: No such file or directory\n");
  EXPECT_EQ(run_shoal({"run", "--config", file_}).exit_code, 78);
}

TEST_F(ConfigCommands, ABrokerHasNoProtocolBeforeItsName) {
  const Outcome outcome = run_shoal({"check-config", "--set", "kafka.bootstrap_servers=http://b:9092"});
  EXPECT_EQ(outcome.exit_code, 78);
  EXPECT_THAT(outcome.err, HasSubstr("HOST:PORT,HOST:PORT… without a scheme such as http://"));
}

TEST_F(ConfigCommands, AFileThatIsNotThereEndsWith78) {
  const Outcome outcome = run_shoal({"run", "--config", "/no/such/file.toml"});
  EXPECT_EQ(outcome.exit_code, 78);
  EXPECT_THAT(outcome.err, HasSubstr("/no/such/file.toml cannot be read"));
}

TEST_F(ConfigCommands, ExplainSaysWhatAKeyMeansAndReadsNoFile) {
  const Outcome outcome = run_shoal({"print-config", "--explain", "node.lanes"}, {"SHOAL_NODE__LANES=none"});
  EXPECT_EQ(outcome.exit_code, 0) << outcome.err;
  EXPECT_THAT(outcome.out, StartsWith("node.lanes: The number of worker threads that run entities.\n"));
  EXPECT_THAT(outcome.out, HasSubstr("an integer, 1 to 1024 threads\n"));
  const Outcome unknown = run_shoal({"print-config", "--explain", "node.lane"});
  EXPECT_EQ(unknown.exit_code, 78);
  EXPECT_EQ(unknown.out, "");
  EXPECT_EQ(unknown.err, "shoal: unknown key 'node.lane': did you mean 'node.lanes'?\n");
}

TEST_F(ConfigCommands, PrintConfigShowsOriginsAndMasksSecrets) {
  write("[node]\nlanes = 2\n[kafka.client]\nsasl.password = \"hunter2\"\n");
  const Outcome outcome =
      run_shoal({"print-config", "--config", file_, "--set", "log.level=debug"},
                {"SHOAL_LOG__FORMAT=json", "SHOAL_KAFKA__CLIENT__SSL__KEY__PASSWORD=hunter2"});
  EXPECT_EQ(outcome.exit_code, 0) << outcome.err;
  EXPECT_THAT(outcome.out, HasSubstr("lanes = 2  # " + file_ + ":2:1\n"));
  EXPECT_THAT(outcome.out, HasSubstr("level = \"debug\"  # --set log.level\n"));
  EXPECT_THAT(outcome.out, HasSubstr("format = \"json\"  # environment SHOAL_LOG__FORMAT\n"));
  EXPECT_THAT(outcome.out, HasSubstr("shutdown_grace = \"20s\"  # default\n"));
  EXPECT_THAT(outcome.out, HasSubstr("\"sasl.password\" = \"********\""));
  EXPECT_THAT(outcome.out, Not(HasSubstr("hunter2")));
}

}  // namespace
}  // namespace shoal::command
