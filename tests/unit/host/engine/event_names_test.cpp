// Goal: an event of a log is read as the one of its name by any version of its module, and where that has
// no such event, its entity alone is unreadable. Method: lanes one after another on one log in memory,
// each with another version of the module `wallet`. So with its state.

#include "tests/unit/host/engine/durable_host.hpp"

namespace shoal::engine {
namespace {

using durable_test::Host;

constexpr std::size_t checkpoint_bytes_here = 2'000;

// A version of the module.
struct WalletModule {
  explicit WalletModule(int version) {
    const auto loaded = registry.load(tests::test_module("wallet_" + std::to_string(version)), {}, {});
    EXPECT_TRUE(loaded.has_value()) << loaded.error().message;
  }

  tests::TestDirectory directory;
  tests::LogLines log;
  modules::Registry registry{{directory / "copies", log.function(), "0.1.0"}};
};

// A host's lane with one shard of wallets: it ends with this.
class WalletHost : private WalletModule, public Host {
 public:
  WalletHost(MemoryJournal& journal, int module_version)
      : WalletModule(module_version),
        Host(journal, registry,
             {.type = "wallet",
              .policy = durable_test::policy_of(Durability::events),
              .shards = 1,
              .checkpoint_bytes = checkpoint_bytes_here}) {}

  std::string change(const std::string& id, const std::string& what, int by) {
    return ask(id, "change", R"({"what":")" + what + R"(","by":)" + std::to_string(by) + "}");
  }
};

class PurseHost : private WalletModule, public Host {
 public:
  PurseHost(MemoryJournal& journal, int module_version)
      : WalletModule(module_version),
        Host(journal, registry,
             {.type = "purse", .policy = durable_test::policy_of(Durability::state), .shards = 1}) {}

  std::string hold(int coins) {
    return ask("a", "change", R"({"what":"","by":)" + std::to_string(coins) + "}");
  }
};

std::string seen(int sum, const std::string& replay) {
  return R"({"sum":)" + std::to_string(sum) + R"(,"replay":")" + replay + R"("})";
}

journal::LogShard wallets() { return {journal::type_number("wallet"), ShardId{0}}; }

// The log has of the entity `a` a state in a checkpoint, and an event behind that.
void leave_state_and_event(MemoryJournal& journal) {
  { EXPECT_EQ(WalletHost(journal, 2).change("a", "earn", 5), seen(5, "f5")); }
  WalletHost host(journal, 2);
  ASSERT_TRUE(journal.forget_before_checkpoint(wallets()));
  EXPECT_EQ(host.change("a", "spend", 2), seen(3, "f5s-2"));
}

void expect_no_checkpoint(MemoryJournal& journal, WalletHost& host) {
  const std::size_t before = journal.checkpoints_of(wallets());
  for (int i = 0; i < 300; ++i) host.change("b", "earn", 0);
  host.await_tick();  // in which a checkpoint would begin
  EXPECT_EQ(journal.checkpoints_of(wallets()), before);
}

TEST(EventNamesTest, AModuleWithItsEventsInAnotherOrderReadsTheSame) {
  MemoryJournal journal;
  {
    WalletHost host(journal, 1);
    EXPECT_EQ(host.change("a", "earn", 5), seen(5, "e5"));
    EXPECT_EQ(host.change("a", "spend", 2), seen(3, "e5s-2"));
    EXPECT_EQ(host.change("a", "earn", 1), seen(4, "e5s-2e1"));
    EXPECT_EQ(host.change("b", "spend", 1), seen(-1, "s-1"));
  }
  {
    // What was written as version 1 of the event `earned` is applied as such.
    WalletHost host(journal, 2);
    EXPECT_EQ(host.query("a"), seen(4, "e5s-2e1"));
    EXPECT_EQ(host.query("b"), seen(-1, "s-1"));
    EXPECT_EQ(host.change("a", "earn", 7), seen(11, "e5s-2e1f7"));
    EXPECT_EQ(host.change("b", "lose", 3), seen(-4, "s-1l-3"));
  }
  WalletHost host(journal, 2);
  EXPECT_EQ(host.query("a"), seen(11, "e5s-2e1f7"));
  EXPECT_EQ(host.query("b"), seen(-4, "s-1l-3"));
}

TEST(EventNamesTest, AnEventThatTheModuleHasNoMoreStopsOnlyItsEntity) {
  MemoryJournal journal;
  {
    WalletHost host(journal, 1);
    EXPECT_EQ(host.change("a", "earn", 5), seen(5, "e5"));
    EXPECT_EQ(host.change("a", "spend", 2), seen(3, "e5s-2"));
    EXPECT_EQ(host.change("a", "earn", 1), seen(4, "e5s-2e1"));
    EXPECT_EQ(host.change("b", "earn", 1), seen(1, "e1"));
  }
  {
    WalletHost host(journal, 3);
    EXPECT_EQ(host.query("a"),
              "unreadable: the entity could not be recovered: event 0xe486bb8d version 1 (revision 2) is "
              "unknown to "
              "module wallet 3.0.0: load a module that can read it");
    EXPECT_EQ(host.change("b", "earn", 1), seen(2, "e1f1"));
    EXPECT_EQ(host.change("c", "lose", 1), seen(-1, "l-1"));
  }
  WalletHost host(journal, 2);
  EXPECT_EQ(host.query("a"), seen(4, "e5s-2e1"));
  EXPECT_EQ(host.query("b"), seen(2, "e1f1"));
  EXPECT_EQ(host.query("c"), seen(-1, "l-1"));
}

TEST(EventNamesTest, AnEventOfANewerVersionStopsOnlyItsEntity) {
  MemoryJournal journal;
  {
    WalletHost host(journal, 2);
    EXPECT_EQ(host.change("a", "earn", 5), seen(5, "f5"));
    EXPECT_EQ(host.change("b", "spend", 1), seen(-1, "s-1"));
  }
  WalletHost host(journal, 1);
  EXPECT_EQ(host.query("a"),
            "unreadable: the entity could not be recovered: event earned version 2 (revision 1) is unknown "
            "to module "
            "wallet 1.0.0, which has version 1: load a module that can read it");
  EXPECT_EQ(host.change("b", "earn", 1), seen(0, "s-1e1"));
}

TEST(EventNamesTest, AStateIsWrittenWhereANewerVersionGivesTheSameBytesAnotherMeaning) {
  MemoryJournal journal;
  const journal::LogShard purses{journal::type_number("purse"), ShardId{0}};
  { EXPECT_EQ(PurseHost(journal, 1).hold(5), seen(5, "")); }
  {
    // The checkpoint holds the state as the older version wrote it.
    const std::size_t before = journal.checkpoints_of(purses);
    PurseHost host(journal, 2);
    EXPECT_TRUE(comes_true([&] { return journal.checkpoints_of(purses) > before; }));
    EXPECT_EQ(host.hold(5), seen(5, ""));
  }
  EXPECT_EQ(PurseHost(journal, 2).query("a"), seen(5, ""));
}

TEST(EventNamesTest, AFieldOfANewerModuleSurvivesTheTurnsOfAnOlderOne) {
  MemoryJournal journal;
  EXPECT_EQ(PurseHost(journal, 3).hold(5), seen(5, "h5"));
  EXPECT_EQ(PurseHost(journal, 2).hold(6), seen(6, ""));
  EXPECT_EQ(PurseHost(journal, 3).query("a"), seen(6, "h5"));
}

TEST(EventNamesTest, AnEventWithAnUnknownFieldStopsItsEntityWithTheFieldsName) {
  MemoryJournal journal;
  EXPECT_EQ(WalletHost(journal, 2).change("a", "lose", 1), seen(-1, "l-1"));
  {
    WalletHost host(journal, 3);
    const std::string answer = host.query("a");
    EXPECT_TRUE(answer.starts_with("unreadable: ")) << answer;
    EXPECT_NE(answer.find("field 'where'"), std::string::npos) << answer;
  }
  EXPECT_EQ(WalletHost(journal, 2).query("a"), seen(-1, "l-1"));
}

TEST(EventNamesTest, AStateOfANewerVersionSurvivesTheCheckpointOfAnOlderModule) {
  MemoryJournal journal;
  const journal::LogShard purses{journal::type_number("purse"), ShardId{0}};
  EXPECT_EQ(PurseHost(journal, 2).hold(5), seen(5, ""));
  {
    const std::size_t before = journal.checkpoints_of(purses);
    PurseHost host(journal, 1);
    EXPECT_TRUE(host.query("a").starts_with("unreadable: "));
    ASSERT_TRUE(comes_true([&] { return journal.checkpoints_of(purses) > before; }));
    ASSERT_TRUE(journal.forget_before_checkpoint(purses));
  }
  EXPECT_EQ(PurseHost(journal, 2).query("a"), seen(5, ""));
}

TEST(EventNamesTest, AMissingFieldIsReportedWithItsNameAndTheMacro) {
  MemoryJournal journal;
  PurseHost(journal, 1).hold(5);
  const std::string answer = PurseHost(journal, 3).query("a");
  EXPECT_TRUE(answer.starts_with("unreadable: ")) << answer;
  for (const char* part : {"field 'pockets'", "SHOAL_DEFAULTED"})
    EXPECT_NE(answer.find(part), std::string::npos) << answer;
}

// A checkpoint of its host would lack what that could not read.
TEST(EventNamesTest, AStateOfANewerVersionLosesNoEventsToAnOlderModule) {
  MemoryJournal journal;
  leave_state_and_event(journal);
  {
    WalletHost host(journal, 1);
    EXPECT_EQ(
        host.query("a"),
        "unreadable: the entity could not be recovered: its state has version 2, but module wallet 1.0.0 "
        "reads only up to version 1: load a module that can read it");
    expect_no_checkpoint(journal, host);
  }
  EXPECT_EQ(WalletHost(journal, 2).query("a"), seen(3, "f5s-2"));
}

// It would begin anew as if it had never been, and a checkpoint would delete what is left of it.
TEST(EventNamesTest, EventsWithoutTheStateBeforeThemStopOnlyTheirEntity) {
  MemoryJournal journal;
  leave_state_and_event(journal);
  journal.forget_snapshots(wallets());
  WalletHost host(journal, 2);
  EXPECT_EQ(
      host.query("a"),
      "unreadable: the entity could not be recovered: the log has its events, but not the snapshot that "
      "precedes them: restore a backup of the journal (docs/operations/backup.md)");
  expect_no_checkpoint(journal, host);
}

}  // namespace
}  // namespace shoal::engine
