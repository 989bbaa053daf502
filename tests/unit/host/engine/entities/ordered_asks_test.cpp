// Goal: ordered asks get their replies in order and with their records, and hold back further records,
// whatever happens to the asker and its shard. A flow does not pause after a failure. Method: fakes, driven
// by hand.
#include "host/engine/entities/ordered_asks.hpp"

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "host/features/repair/lane/source_commands.hpp"
#include "host/kafka/group_assignment.hpp"
#include "tests/unit/host/engine/inputs/delivery_part.hpp"

namespace shoal::engine {
namespace {

// The fake type learns these commands:
//   order N [fail]   asks "b1" with parallelism N; `on_reply` emits "OFFSET=BODY" or "OFFSET!STATUS", or
//   fails spray N          makes ordered asks until one is refused, and emits the status give I makes "b1"
//   answer the I-th ask that it has received count            emits the number of messages in the entity's
//   state leave            passivates the entity
class OrderedAskPart : public DeliveryPart {
 protected:
  OrderedAskPart() {
    tokens.clear();
    fake_receive = std::exchange(table_.receive, receive);
    table_.on_reply = on_ordered_reply;
  }

  static TypePolicy flow() {
    TypePolicy policy;
    policy.has_workers = policy.is_flow = true;
    return policy;
  }
  void give(std::initializer_list<int> asks) {
    for (const int ask : asks) tell("b1", "give " + std::to_string(ask));
    run_for_ms(0);
  }

  // Ticks the sources as a lane does, and plays the group's member.
  void tick_sources() {
    for (int round = 0; round < 3; ++round) {
      run_for_ms(0);
      sources_.readers().front()->tick(ctx_.options.clock.now());
      sources_.follow_groups(nullptr);
      sources_.follow_pauses(nullptr);
      for (const auto& commit : group_->take_commits()) {
        topic_.committed = commit->next.value;
        group_->finish(*commit, "");
      }
    }
  }
  void feed_in_group(const Lines& values) {
    topic_.values.assign(values.begin(), values.end());
    SourcePlan plan = source_plan();
    plan.assignment = group_;
    ASSERT_TRUE(sources_.open(plan));
    assign(0);
  }
  void assign(std::int64_t committed) {
    group_->assign(keys_);
    tick_sources();
    sources_.begin({{}, partition().assignment_id(), Offset{committed}, "", Offset{committed}});
    tick_sources();
  }
  std::string undrained() {
    tick_sources();
    commands_.inspect({});  // starts the offset commit
    return commands_.inspect({}).at(0).undrained;
  }

  SourceCommands commands_{ctx_, outflow_, sources_};
  const std::shared_ptr<kafka::GroupAssignment> group_ = std::make_shared<kafka::GroupAssignment>();
  const kafka::GroupAssignment::Keys keys_{{"in", Partition{0}}};
  static inline std::vector<shoal_reply_token> tokens;

 private:
  static shoal_status emit(const shoal_turn* turn, const std::string& value) {
    const shoal_emit abi{sizeof abi, 0,  to_bytes("out"),   null_bytes, to_bytes(value),
                         nullptr,    -1, SHOAL_CODEC_BYTES, 0};
    return turn->effects->emit(turn, &abi);
  }

  static shoal_status order(const shoal_turn* turn, const std::string& command) {
    const shoal_message ask{sizeof ask,        0,     to_bytes("fake"), to_bytes("b1"), to_bytes("do"),
                            SHOAL_CODEC_BYTES, 1'000, to_bytes("keep"), null_bytes};
    const shoal_continuation continuation{7, 0, to_bytes(command.ends_with("fail") ? "fail" : "")};
    const auto parallelism = static_cast<std::uint32_t>(std::stoul(command.substr(6)));
    return turn->effects->ordered_ask(turn, &ask, &continuation, parallelism);
  }

  static shoal_status receive(void* type, void* slot, const shoal_turn* turn, std::uint32_t index,
                              shoal_bytes body) {
    const std::string command(to_view(body));
    if (command.starts_with("order ")) return order(turn, command);
    if (command.starts_with("spray ")) {
      shoal_status status = SHOAL_STATUS_OK;
      while (status == SHOAL_STATUS_OK) status = order(turn, command);
      return emit(turn, std::to_string(status));
    }
    if (command == "keep") return turn->effects->reply_token(turn, &tokens.emplace_back());
    if (command == "leave") return turn->effects->passivate(turn);
    if (command == "count") return emit(turn, std::to_string(*static_cast<std::uint32_t*>(slot)));
    if (!command.starts_with("give ")) return fake_receive(type, slot, turn, index, body);
    const std::string number = command.substr(5);
    const shoal_reply reply{sizeof reply, SHOAL_STATUS_OK, SHOAL_CODEC_BYTES, 0, to_bytes(number)};
    return turn->effects->reply_to(turn, &tokens.at(std::stoul(number)), &reply);
  }

  static shoal_status on_ordered_reply(void*, void*, const shoal_turn* turn, const shoal_reply* reply,
                                       const shoal_continuation* continuation) {
    if (to_view(continuation->payload) == "fail") return SHOAL_STATUS_FAILED;
    const std::string outcome = reply->status == SHOAL_STATUS_OK ? "=" + std::string(to_view(reply->body))
                                                                 : "!" + std::to_string(reply->status);
    return emit(turn, (turn->record == nullptr ? "" : std::to_string(turn->record->offset)) + outcome);
  }

  static inline decltype(shoal_entity_type::receive) fake_receive = nullptr;
};

struct Asker {
  const char* name;
  bool is_durable;
  bool is_flow;
};

class OrderedAsksOf : public OrderedAskPart, public testing::WithParamInterface<Asker> {
 protected:
  OrderedAsksOf() {
    const TypePolicy policy = GetParam().is_flow ? flow() : TypePolicy{};
    GetParam().is_durable ? open_durable(policy) : add_shards(policy);
  }
  const std::string asker_ = GetParam().is_flow ? "0" : "a0";
};

INSTANTIATE_TEST_SUITE_P(All, OrderedAsksOf,
                         testing::Values(Asker{"Entity", false, false}, Asker{"DurableEntity", true, false},
                                         Asker{"Flow", false, true}, Asker{"DurableFlow", true, true}),
                         [](const auto& asker) { return asker.param.name; });

TEST_P(OrderedAsksOf, RepliesRunInOrderAndRecordsWaitForThem) {
  feed(Lines(5, "order 3"));
  run_for_ms(0);
  EXPECT_EQ(tokens.size(), 3U);
  give({2, 1});
  EXPECT_EQ(producer_.values, Lines{});
  EXPECT_EQ(tokens.size(), 3U);
  give({0});
  EXPECT_EQ(producer_.values, (Lines{"0=0", "1=1", "2=2"}));
  give({4, 3});
  EXPECT_EQ(producer_.values, (Lines{"0=0", "1=1", "2=2", "3=3", "4=4"}));
  EXPECT_EQ(counters_->next_commit, 5);
  EXPECT_EQ(ctx_.shared_state.ordered_ask_bytes, 0U);
}

TEST_P(OrderedAsksOf, ATimeoutTakesItsPlaceInTheOrder) {
  feed(Lines(3, "order 3"));
  run_for_ms(0);
  give({0, 2});
  EXPECT_EQ(producer_.values, Lines{"0=0"});
  run_for_ms(1'100);
  EXPECT_EQ(producer_.values, (Lines{"0=0", "1!" + std::to_string(SHOAL_STATUS_DEADLINE), "2=2"}));
}

TEST_P(OrderedAsksOf, MessagesPassTheRecordsThatWait) {
  feed({"order 1", "order 1" + std::string(2 * retained_bytes_max, ' ')});
  run_for_ms(0);
  ask(asker_, "reply");
  run_for_ms(0);
  EXPECT_EQ(answers_, Lines{asker_});
  EXPECT_EQ(tokens.size(), 1U);
}

TEST_P(OrderedAsksOf, TheOrderOutlivesTheAskersIncarnations) {
  feed({"order 2 fail", "order 2", "order 2", "order 2"});
  run_for_ms(0);
  tell(asker_, "leave");
  give({1, 0});
  run_for_ms(500);  // a worker backs off after it has left
  tell(asker_, "fail");
  give({3, 2});
  EXPECT_EQ(producer_.values, (Lines{"1=1", "2=2", "3=3"}));
  EXPECT_EQ(ctx_.counters.message_dead_letters, 2U);
  EXPECT_EQ(counters_->next_commit, 4);
}

TEST_P(OrderedAsksOf, StashedRecordsStayAheadOfThoseThatWait) {
  feed({"stash", "order 1", "emit"});
  run_for_ms(0);
  tell(asker_, "unstash");
  run_for_ms(0);
  EXPECT_EQ(turns_, Lines{asker_ + " unstash"});
  give({0});
  EXPECT_EQ(turns_, (Lines{asker_ + " unstash", asker_ + " stash", asker_ + " emit"}));
}

TEST_P(OrderedAsksOf, APauseAwaitsTheOpenAsksAndReturnsTheRecordsThatWait) {
  feed(Lines(4, "order 2"));
  run_for_ms(0);
  sources_.set_paused({""});
  EXPECT_NE(undrained(), "");
  give({0});
  EXPECT_NE(undrained(), "");
  give({1});
  EXPECT_EQ(undrained(), "");
  EXPECT_EQ(tokens.size(), 2U);
  EXPECT_EQ(topic_.committed, 2);
  sources_.set_paused({});
  run_for_ms(0);
  give({2, 3});
  EXPECT_EQ(producer_.values, (Lines{"0=0", "1=1", "2=2", "3=3"}));
  EXPECT_EQ(counters_->in, 4U);
  EXPECT_EQ(partition().retained_memory(), 0U);
}

TEST_P(OrderedAsksOf, APauseReturnsNoRecordThatPrecedesAFinishedOne) {
  feed(Lines(2, "order 1"));
  run_for_ms(0);
  partition().ledger().add(Offset{2}, 0, RecordEnd::done);  // as if another key had run
  sources_.set_paused({""});
  tick_sources();
  give({0});
  give({1});
  EXPECT_EQ(undrained(), "");
  EXPECT_EQ(topic_.committed, 3);
}

TEST_P(OrderedAsksOf, ARevokeReturnsTheRecordsThatWait) {
  feed_in_group(Lines(4, "order 1"));
  group_->revoke(keys_);
  tick_sources();
  give({0});
  tick_sources();
  EXPECT_TRUE(group_->revoked().empty());
  EXPECT_EQ(tokens.size(), 1U);
  EXPECT_EQ(topic_.committed, 1);
  assign(3);
  give({1});
  EXPECT_EQ(producer_.values, (Lines{"0=0", "3=1"}));
}

TEST_P(OrderedAsksOf, TheRecordsThatWaitDoNotRunAfterTheirPartitionIsLost) {
  feed_in_group(Lines(4, "order 1"));
  group_->lose(keys_);
  tick_sources();
  give({0});
  EXPECT_EQ(tokens.size(), 1U);
  assign(1);
  give({1});
  EXPECT_EQ(producer_.values, (Lines{"0=0", "1=1"}));
}

TEST_P(OrderedAsksOf, AnAskOfAMessageDoesNotDelayAPauseButPreventsAReset) {
  feed({"x"});
  tell(asker_, "order 1");
  run_for_ms(0);
  sources_.set_paused({""});
  EXPECT_EQ(undrained(), "");
  EXPECT_FALSE(commands_.begin_reset(type_, ShardId{0}));
  give({0});
  EXPECT_TRUE(commands_.begin_reset(type_, ShardId{0}));
}

TEST_F(OrderedAskPart, AReplyToAnEarlierRunOfTheHostIsDropped) {
  add_shards();
  feed({"order 1"});
  run_for_ms(0);
  tokens.at(0).bytes[0] ^= 1U;  // a token begins with the number of its host's run
  give({0});
  EXPECT_EQ(producer_.values, Lines{});
  EXPECT_EQ(ctx_.counters.message_dead_letters, 0U);
}

TEST_F(OrderedAskPart, ARecordThatIsTooLargeForTheLogIsNamedAsTheCause) {
  open_durable(flow());
  feed({"order 1" + std::string(ctx_.options.turn_limit.bytes_max, ' ')});
  records_.run();
  EXPECT_NE(ctx_.turn.error().find("a copy of the turn's Kafka record"), std::string::npos)
      << ctx_.turn.error();
}

TEST_F(OrderedAskPart, TheBacklogOfAFlowStaysInKafka) {
  add_shards(flow());
  feed(Lines(40, "order 40"));
  run_for_ms(0);
  topic_.values.resize(1'000, "order 40");
  run_for_ms(0);
  EXPECT_EQ(counters_->in, 40U);
  give({0, 1, 5});
  EXPECT_EQ(counters_->in, 42U);
  EXPECT_EQ(partition().retained_records(), 0U);
}

TEST_F(OrderedAskPart, OtherAskersAreNotHeldUp) {
  add_shards();
  for (const char* asker : {"a0", "b0"}) tell(asker, "order 1");
  run_for_ms(0);
  give({1});
  EXPECT_EQ(producer_.values, Lines{"=1"});
}

TEST_F(OrderedAskPart, TheLogHasTheOrderAndTheRecords) {
  open_durable(flow());
  feed(Lines(3, "order 3"));
  run_for_ms(0);
  give({2, 1});
  reopen_from_checkpoint(0);
  tell("0", "order 3");  // before the lane has taken up the recovered asks
  run_for_ms(200);
  give({3});
  EXPECT_EQ(producer_.values, Lines{});
  give({0});
  run_for_ms(500);
  EXPECT_EQ(producer_.values, (Lines{"0=0", "1=1", "2=2", "=3"}));
  EXPECT_EQ(tokens.size(), 4U);
}

TEST_F(OrderedAskPart, AClosingShardRunsNoReplyForTheRecordsThatAreReadAgain) {
  add_shards(flow());
  feed(Lines(4, "order 4"));
  run_for_ms(0);
  give({0, 2});
  tell("0", "order 4");
  run_for_ms(0);
  close(0);
  const std::string in_doubt = "!" + std::to_string(SHOAL_STATUS_IN_DOUBT);
  EXPECT_EQ(producer_.values, (Lines{"0=0", in_doubt}));
  EXPECT_EQ(closed_.sources.at(0).partitions.at(0).start, Offset{1});
}

TEST_F(OrderedAskPart, AClosingFlowAwaitsItsOpenAskAndLeavesTheRecordsThatWait) {
  add_shards(flow());
  feed(Lines(5, "order 1"));
  run_for_ms(0);
  closing_.close(shard(), std::chrono::seconds(10),
                 [this](ClosedShard closed) { closed_ = std::move(closed); });
  give({0});
  run_for_ms(0);
  EXPECT_EQ(producer_.values, Lines{"0=0"});
  EXPECT_EQ(tokens.size(), 1U);
  EXPECT_EQ(closed_.sources.at(0).partitions.at(0).start, Offset{1});
}

TEST_F(OrderedAskPart, TheParallelismAndTheCopiesOfARecordAreBounded) {
  add_shards(flow());
  feed({"spray 0", "spray 16385", "spray 100" + std::string(1024 * 1024, ' '), "emit"});
  run_for_ms(0);
  const std::string invalid = std::to_string(SHOAL_STATUS_INVALID_ARGUMENT);
  EXPECT_EQ(producer_.values, (Lines{invalid, invalid, std::to_string(SHOAL_STATUS_TOO_LARGE), "0"}));
  EXPECT_EQ(tokens.size(), 16U);
  EXPECT_TRUE(shard().blockers<Work::record>().has(Blocker::ordered_asks_full));
}

TEST_F(OrderedAskPart, NobodyAsksWhileTheLaneHoldsTooMuch) {
  add_shards();
  ctx_.shared_state.ordered_ask_bytes = lane_ordered_bytes_max;
  outflow_.messages().share_ask_capacity();
  tell("a0", "spray 1");
  run_for_ms(0);
  EXPECT_EQ(producer_.values, Lines{std::to_string(SHOAL_STATUS_OVERLOADED)});
}

TEST_F(OrderedAskPart, AFlowContinuesAtOnceAfterAFailedTurn) {
  add_shards(flow());
  feed({"x", "fail", "fail", "count"});
  records_.run();
  EXPECT_EQ(producer_.values, Lines{"0"});
  EXPECT_EQ(counters_->dead_letters, 2U);
}

TEST_F(OrderedAskPart, AFlowWhoseConstructorFailsBacksOff) {
  table_.construct = [](void*, void*, const shoal_turn*) -> shoal_status { return SHOAL_STATUS_FAILED; };
  add_shards(flow());
  feed(Lines(10, "x"));
  run_for_ms(0);
  EXPECT_EQ(counters_->dead_letters, 1U);
}

TEST_F(OrderedAskPart, ADurableFlowRevertsWithoutReadingItsLog) {
  open_durable(flow());
  feed({"x", "x"});
  run_for_ms(0);
  for (int reopened = 0; reopened < 2; ++reopened) {
    journal_.holds_reads = true;
    for (const char* command : {"fail", "fail", "count"}) tell("0", command);
    run_for_ms(0);
    journal_.holds_reads = false;
    close(0);
    open(0);
  }
  EXPECT_EQ(producer_.values, (Lines{"2", "2"}));
}

TEST_F(OrderedAskPart, AFullTellWindowHoldsTheFlowsPartition) {
  open_durable(flow());
  close(1);
  feed(Lines(3 * tell_window_max, "tell"));
  run_for_ms(2'000);
  EXPECT_LT(counters_->in, 2 * tell_window_max);
  open(1);
  run_for_ms(10'000);
  EXPECT_EQ(turns_of("b1 told"), static_cast<std::ptrdiff_t>(3 * tell_window_max));
  EXPECT_EQ(counters_->dead_letters + ctx_.counters.message_dead_letters, 0U);
}

}  // namespace
}  // namespace shoal::engine
