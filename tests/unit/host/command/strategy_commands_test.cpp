// Goal: what the commands of strategies and single shards ask, print and end with. Method: runs the built
// program against a real management server over a fake coordinator.
#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <iterator>

#include "shoal/allocation_json.hpp"
#include "tests/paths.hpp"
#include "tests/unit/host/command/client_commands.hpp"
#include "tests/unit/host/http/fake_coordinator.hpp"

namespace shoal::command {
namespace {

using testing::HasSubstr;

class StrategyCommands : public ClientCommands {
 protected:
  StrategyCommands() { host_.fake_shards.coordinator_api = &coordinator_; }
  ~StrategyCommands() override {
    server_.reset();
    std::filesystem::remove(view_file_);
  }

  std::string text_of(std::vector<std::string> arguments) {
    const Outcome outcome = run(std::move(arguments));
    EXPECT_EQ(outcome.exit_code, 0) << outcome.err;
    return outcome.out;
  }
  template <class Kind>
  const Kind& asked(std::size_t index) {
    stopped_host();
    return std::get<Kind>(coordinator_.asked.at(index));
  }
  AllocationView saved_view() const {
    std::ifstream file(view_file_);
    return view_from_json(std::string(std::istreambuf_iterator<char>(file), {}));
  }

  management::FakeCoordinator coordinator_;
  const std::string view_file_ = testing::TempDir() + "view-" + std::to_string(::getpid()) + ".json";
};

TEST_F(StrategyCommands, ListNamesWhatIsWrongWithEachType) {
  EXPECT_EQ(text_of({"strategy", "list"}), R"(coordinator: a

STRATEGY      VERSION  HOSTS
least-shards  -        a,b
mine          1.0      a

TYPE      STRATEGY            SINCE                 PINS  MOVES LEFT  PAUSED UNTIL
aircraft  mine (threshold=2)  2023-11-14T22:13:20Z  3     2           2023-11-14T23:13:20Z
crew      least-shards        -                     0     0           -

aircraft: mine has failed 2 times (timeout): it hangs; next retry at 2023-11-14T22:14:20Z
aircraft: mine is missing on b: deploy it with 'shoal module load'
aircraft: rebalancing is blocked: b is joining
)");
}

TEST_F(StrategyCommands, APlanShowsHostsMovesCostsAndTheNextStep) {
  EXPECT_EQ(text_of({"strategy", "plan", "--set", "n=2", "--set", "zone=a b", "--leave", "b", "aircraft",
                     "mine", "--leave", "c", "--join", "010", "--save", view_file_}),
            R"(plan 7 for aircraft: mine (threshold=2)

HOST  LANES  SHARDS  WORK            OTHER WORK
a     2      3 -> 2  37.5% -> 25.0%  0.0%
b     2      0 -> 2  0.0% -> 12.5%   3.2%

SHARD  FROM  TO  WORK   MEMORY   LOG      REASON
2      a     b   12.5%  1.5 MiB  2.0 KiB  a had more
3      -     b   0.0%   0 B      0 B      -

2 moves: 1.5 MiB of memory, 2.0 KiB of log to read
1 shard is pinned
nothing has changed; next: shoal strategy apply 7
)");
  const auto& plan = asked<sharding::PlanRequest>(0);
  EXPECT_EQ(std::tuple(plan.type, plan.mode, plan.strategy, plan.joining),
            std::tuple("aircraft", sharding::PlanRequest::Mode::show, "mine", 10U));
  EXPECT_EQ(plan.settings, (std::vector<sharding::Setting>{{"n", "2"}, {"zone", "\"a b\""}}));
  EXPECT_THAT(plan.leaving, testing::ElementsAre("b", "c"));
  EXPECT_EQ(saved_view(), coordinator_.plan.view);
}

TEST_F(StrategyCommands, APlanThatCannotBeAppliedDoesNotSayToApplyIt) {
  coordinator_.plan.may_apply = false;
  coordinator_.plan.moves.clear();
  coordinator_.plan.notes.clear();
  EXPECT_THAT(text_of({"strategy", "plan", "aircraft"}),
              testing::EndsWith("no moves\nnothing has changed\n"));
  const auto plan = nlohmann::json::parse(text_of({"strategy", "plan", "aircraft", "--format", "json"}));
  EXPECT_EQ(plan["number"], 7);
  EXPECT_FALSE(plan.contains("view"));
  const Outcome unsaved = run({"strategy", "plan", "aircraft", "--save", "/no/such/view.json"});
  EXPECT_EQ(unsaved.exit_code, 1);
  EXPECT_THAT(unsaved.err,
              HasSubstr("cannot write the cluster snapshot to /no/such/view.json: No such file"));
}

TEST_F(StrategyCommands, AFileRunsHereAndOnlyItsHomesAreSent) {
  const std::string text = text_of({"strategy", "plan", "aircraft", "fickle", "--module",
                                    tests::in_build("test-modules/misbehaving.so"), "--set", "does=prints",
                                    "--plan-timeout", "20s"});
  EXPECT_THAT(text, testing::StartsWith("plan 7 for aircraft: fickle (does=\"prints\")\n"));
  EXPECT_THAT(text, HasSubstr("0 B      it is this member's turn\n"));
  EXPECT_THAT(text, testing::EndsWith(".so, then shoal strategy use aircraft fickle with the same --set\n"));
  EXPECT_THAT(text, testing::Not(HasSubstr("homes")));
  EXPECT_EQ(asked<sharding::PlanRequest>(0).mode, sharding::PlanRequest::Mode::trial);
  EXPECT_EQ(asked<sharding::TrialRequest>(1).plan, 7U);
  EXPECT_EQ(asked<sharding::TrialRequest>(1).answer, (AllocationAnswer{{0, 1, 0, 1}}));
}

TEST_F(StrategyCommands, AFileWithTheTypesStrategyGetsTheTypesSettings) {
  coordinator_.plan.choice = {"fickle", {{"does", "\"throws\""}, {"old", "1"}}};
  const Outcome failed =
      run({"strategy", "plan", "aircraft", "fickle", "--module",
           tests::in_build("test-modules/misbehaving.so"), "--set", "old=null", "--plan-timeout", "20s"});
  EXPECT_THAT(failed.err, HasSubstr("always throws"));
}

TEST_F(StrategyCommands, AFileThatFailsIsNamedAndItsViewIsSaved) {
  const Outcome failed =
      run({"strategy", "plan", "aircraft", "throws", "--module",
           tests::in_build("test-modules/misbehaving.so"), "--save", view_file_, "--plan-timeout", "20s"});
  EXPECT_EQ(std::pair(failed.exit_code, failed.out), std::pair(1, std::string()));
  EXPECT_THAT(failed.err, testing::ContainsRegex("strategy throws of .*misbehaving.so .* always throws"));
  EXPECT_EQ(saved_view(), coordinator_.plan.view);
  const Outcome missing = run({"strategy", "plan", "aircraft", "--module", "/no/such.so"});
  EXPECT_EQ(missing.exit_code, 1);
  EXPECT_THAT(missing.err, HasSubstr("/no/such.so"));
}

TEST_F(StrategyCommands, TheViewOfAHostsStrategyThatFailsIsSaved) {
  coordinator_.result = error(ErrorCode::refused, "strategy mine has failed");
  const Outcome outcome = run({"strategy", "plan", "aircraft", "--save", view_file_});
  EXPECT_EQ(outcome.exit_code, 1);
  EXPECT_THAT(outcome.err, HasSubstr("strategy mine has failed"));
  EXPECT_EQ(saved_view(), coordinator_.plan.view);
}

TEST_F(StrategyCommands, UseAndApplySayThatThePlanIsApplied) {
  EXPECT_THAT(text_of({"strategy", "use", "aircraft", "with:crew", "--set", "n=null"}),
              HasSubstr("\nplan 7 is applied"));
  EXPECT_THAT(text_of({"strategy", "apply", "7"}), HasSubstr("\nplan 7 is applied"));
  const auto& use = asked<sharding::PlanRequest>(0);
  EXPECT_EQ(std::tuple(use.mode, use.strategy, use.settings.at(0).value),
            std::tuple(sharding::PlanRequest::Mode::use, "with:crew", "null"));
  EXPECT_EQ(asked<sharding::ApplyRequest>(1).plan, 7U);
}

TEST_F(StrategyCommands, APauseSaysWhenItEnds) {
  EXPECT_EQ(text_of({"strategy", "pause", "--for", "1h"}),
            "aircraft: paused until 2023-11-14T23:13:20Z\ncrew: not paused\n");
  EXPECT_EQ(text_of({"strategy", "resume", "crew"}), "crew: not paused\n");
  const auto& pause = asked<sharding::PauseRequest>(0);
  const auto& resume = asked<sharding::PauseRequest>(1);
  EXPECT_EQ(std::tuple(pause.type, pause.for_ms, resume.type, resume.for_ms),
            std::tuple("", 3'600'000U, "crew", 0U));
}

TEST_F(StrategyCommands, MovesAndPinsSayHowLongTheyHold) {
  EXPECT_EQ(text_of({"shard", "move", "aircraft", "2", "b"}),
            "shard 2 of aircraft moves to b; the strategy leaves it there until 2023-11-14T22:23:20Z\n");
  EXPECT_EQ(text_of({"shard", "pin", "aircraft", "17", "b:1"}), "shard 17 of aircraft is pinned to b\n");
  EXPECT_EQ(text_of({"shard", "unpin", "aircraft", "3"}), "shard 3 of aircraft has no pin\n");
  const auto& move = asked<sharding::MoveRequest>(0);
  EXPECT_EQ(std::tuple(move.type, move.shard, move.host), std::tuple("aircraft", 2U, "b"));
  EXPECT_THAT(asked<sharding::PinsRequest>(1).pins, testing::ElementsAre(sharding::Pin{17, "b:1"}));
  EXPECT_THAT(asked<sharding::PinsRequest>(2).pins, testing::ElementsAre(sharding::Pin{3, ""}));
  EXPECT_EQ(asked<sharding::PinsRequest>(2).mode, sharding::PinsRequest::Mode::change);
}

TEST_F(StrategyCommands, ExplainTakesAnIdOrAShard) {
  coordinator_.shard.pin = coordinator_.shard.target = "c";
  coordinator_.shard.target_reason = "it is pinned";
  coordinator_.shard.waits_for = "a closes it";
  EXPECT_EQ(text_of({"shard", "explain", "aircraft", "N1/2"}), R"(N1%2F2 is in shard 2 of aircraft
home:      b, since 2023-11-14T22:13:20Z
former:    a
cause:     balance: a had more
strategy:  mine (threshold=2)
pinned:    to c
cooldown:  until 2023-11-14T22:23:20Z
target:    c: it is pinned
waiting:   a closes it
load:      12.5% of a lane, 1.5 MiB of memory, 0 B of log

HOST  ELIGIBLE
a     yes
c     no: it lacks the role

DECIDED               CLOSED  OPENED  FROM  TO  CAUSE    REASON
2023-11-14T22:13:19Z  -       +40 ms  -     a   first    -
2023-11-14T22:13:20Z  +12 ms  -       a     b   follows  crew is there
)");
  EXPECT_THAT(text_of({"shard", "explain", "aircraft", "42", "--id"}),
              testing::StartsWith("42 is in shard 2"));
  EXPECT_THAT(text_of({"shard", "explain", "aircraft", "5"}), testing::StartsWith("shard "));
  EXPECT_EQ(asked<sharding::ExplainRequest>(1).shard, 2U);
  EXPECT_EQ(asked<sharding::ExplainRequest>(2).shard, 5U);
  EXPECT_EQ(coordinator_.mapped_id, "42");
}

TEST_F(StrategyCommands, ANumberThatIsNoShardMayBeAnId) {
  coordinator_.result = error(ErrorCode::not_found, "aircraft has the shards 0 to 3");
  const Outcome outcome = run({"shard", "explain", "aircraft", "4711"});
  EXPECT_EQ(std::pair(outcome.exit_code, outcome.out), std::pair(1, std::string()));
  EXPECT_THAT(outcome.err, HasSubstr("0 to 3 (HTTP 404)\nshoal: if 4711 is the id of an entity, add --id"));
}

}  // namespace
}  // namespace shoal::command
