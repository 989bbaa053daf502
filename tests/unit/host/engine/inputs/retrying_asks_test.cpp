// Goal: an ask with `retry_for` is repeated under one request id until it is answered or its time is over,
// and a service that is down causes back-pressure instead of dead letters. Method: fakes, driven by hand.
#include "host/engine/inputs/retrying_asks.hpp"

#include <algorithm>
#include <cstdint>
#include <memory>
#include <set>
#include <sstream>
#include <string>
#include <utility>
#include <vector>

#include "tests/unit/host/engine/inputs/delivery_part.hpp"

namespace shoal::engine {
namespace {

// The fake type, and the non-durable type "service", learn these commands:
//   call TYPE MS [KIB]   asks "b1" of that type to `serve`, for so long; emits the status if that is refused
//   keyed TYPE ID BODY   asks likewise with that request id and body; fails if that is refused
//   relay COMMAND        tells "b1" the command
//   serve                changes the state, and answers as `service` says
//   give                 answers the first attempt that `serve` has left unanswered
//   erase                erases the entity
// `on_reply` emits "STATUS BODY".
class RetryingAskPart : public DeliveryPart {
 protected:
  enum class Service : std::uint8_t { up, down, slow };
  struct Attempt {
    std::string request_id;
    std::int64_t time_ms;
  };

  RetryingAskPart() {
    service = Service::down;
    attempts.clear();
    tokens.clear();
    fake_receive = std::exchange(table_.receive, receive);
    table_.on_reply = [](void*, void*, const shoal_turn* turn, const shoal_reply* reply, auto) {
      return emit(turn, std::to_string(reply->status) + " " + std::string(to_view(reply->body)));
    };
    service_table = table_;
    service_table.name = "service";
  }

  void open_service() {
    LaneType& type =
        ctx_.shards.add_type({std::make_shared<Placement>(1, [](shoal_bytes, std::uint32_t) { return 0U; }),
                              std::make_shared<modules::EntityType>(nullptr, service_table, &turns_),
                              TypePolicy{}, std::make_shared<TypeCounters>(), nullptr, nullptr});
    ctx_.catalogue.add(type.catalogue_entry());
    ctx_.shards.add(type.name->number, ShardId{0}, nullptr, now_ns_);
  }
  void open_all() {
    open_durable();
    open_service();
  }
  const TypeCounters& type_counters() const { return *ctx_.shards.find(type_)->plan.counters; }
  static std::size_t request_id_count() {
    std::set<std::string> ids;
    for (const Attempt& attempt : attempts) ids.insert(attempt.request_id);
    return ids.size();
  }
  void expect_no_dead_letters() const {
    EXPECT_EQ(counters_->dead_letters, 0U);
    for (const auto& of_reason : ctx_.counters.message_dead_letters_by_reason) EXPECT_EQ(of_reason, 0U);
  }

  static inline Service service = Service::down;
  static inline std::vector<Attempt> attempts;

 private:
  static shoal_status emit(const shoal_turn* turn, const std::string& value) {
    const shoal_emit abi{sizeof abi, 0,  to_bytes("out"),   null_bytes, to_bytes(value),
                         nullptr,    -1, SHOAL_CODEC_BYTES, 0};
    return turn->effects->emit(turn, &abi);
  }
  static shoal_message message_to(std::string_view type, std::uint32_t timeout_ms, std::string_view body) {
    return {sizeof(shoal_message), 0,          to_bytes(type), to_bytes("b1"), to_bytes("do"),
            SHOAL_CODEC_BYTES,     timeout_ms, to_bytes(body), null_bytes};
  }

  static shoal_status call(const shoal_turn* turn, const std::string& arguments) {
    const std::string type = arguments.substr(0, arguments.find(' '));
    const std::string numbers = arguments.substr(type.size()) + " 0";
    std::size_t end = 0;
    const std::uint64_t retry_for_ms = std::stoull(numbers, &end);
    const std::string body = "serve" + std::string(1024 * std::stoul(numbers.substr(end)), ' ');
    const shoal_message ask = message_to(type, 1'000, body);
    const shoal_continuation continuation{7, 0, null_bytes};
    const shoal_status status = turn->effects->retrying_ask(turn, &ask, &continuation, 0, retry_for_ms);
    return status == SHOAL_STATUS_OK ? status : emit(turn, std::to_string(status));
  }

  static shoal_status call_with_id(const shoal_turn* turn, const std::string& arguments) {
    std::string type, id, body;
    std::istringstream(arguments) >> type >> id >> body;
    shoal_message ask = message_to(type, 1'000, body);
    ask.request_id = to_bytes(id);
    const shoal_continuation continuation{7, 0, null_bytes};
    const shoal_status status = turn->effects->retrying_ask(turn, &ask, &continuation, 0, 60'000);
    if (status != SHOAL_STATUS_OK) turn->effects->set_error(turn, to_bytes("refused"));
    return status;
  }

  static shoal_status serve(const shoal_turn* turn, void* slot) {
    shoal_bytes id{};
    EXPECT_EQ(turn->effects->request_id(turn, &id), SHOAL_STATUS_OK);
    attempts.push_back({std::string(to_view(id)), turn->now_ns / ns_per_ms});
    ++*static_cast<std::uint32_t*>(slot);
    if (service == Service::slow) return turn->effects->reply_token(turn, &tokens.emplace_back());
    const shoal_reply down{sizeof down, SHOAL_STATUS_OVERLOADED, SHOAL_CODEC_BYTES, 0, to_bytes("HTTP 503")};
    const shoal_reply up = done();
    return turn->effects->reply(turn, service == Service::up ? &up : &down);
  }
  static shoal_reply done() {
    return {sizeof(shoal_reply), SHOAL_STATUS_OK, SHOAL_CODEC_BYTES, 0, to_bytes("done")};
  }

  static shoal_status receive(void* type, void* slot, const shoal_turn* turn, std::uint32_t index,
                              shoal_bytes body) {
    const std::string_view command = to_view(body);
    if (command.starts_with("call ")) return call(turn, std::string(command.substr(5)));
    if (command.starts_with("keyed ")) return call_with_id(turn, std::string(command.substr(6)));
    if (command.starts_with("serve")) return serve(turn, slot);
    if (command == "erase") return turn->effects->erase(turn);
    if (command == "give") {
      const shoal_reply reply = done();
      return turn->effects->reply_to(turn, &tokens.front(), &reply);
    }
    if (!command.starts_with("relay ")) return fake_receive(type, slot, turn, index, body);
    const shoal_message tell = message_to("fake", 0, command.substr(6));
    return turn->effects->tell(turn, &tell);
  }

  static inline std::vector<shoal_reply_token> tokens;
  static inline shoal_entity_type service_table{};
  static inline decltype(shoal_entity_type::receive) fake_receive = nullptr;
};

TEST_F(RetryingAskPart, PausesGrowUpToAMinuteAndTheReplyRunsOnce) {
  open_all();
  feed({"call service 3600000"});
  run_for_ms(200'000);
  ASSERT_GE(attempts.size(), 11U);
  std::int64_t pause_ms = 250;
  for (std::size_t i = 1; i < attempts.size(); ++i, pause_ms = std::min<std::int64_t>(2 * pause_ms, 60'000)) {
    EXPECT_GE(attempts[i].time_ms - attempts[i - 1].time_ms, pause_ms * 4 / 5);
    EXPECT_LE(attempts[i].time_ms - attempts[i - 1].time_ms, pause_ms + 200);  // two ticks
  }
  EXPECT_EQ(counters_->done, 1U);
  EXPECT_EQ(type_counters().retrying_asks, 1U);
  EXPECT_EQ(type_counters().retrying_ask_age_ms, 200'000);
  EXPECT_EQ(type_counters().retrying_ask_error.text(), "HTTP 503");
  service = Service::up;
  run_for_ms(130'000);
  EXPECT_EQ(producer_.values, Lines{"0 done"});
  EXPECT_EQ(request_id_count(), 1U);
  EXPECT_EQ(type_counters().ask_retries, attempts.size() - 1);
  EXPECT_EQ(type_counters().retrying_asks, 0U);
  EXPECT_EQ(ctx_.shared_state.timers.size(), 0U);
  expect_no_dead_letters();
}

TEST_F(RetryingAskPart, EndsAtItsDeadlineWithTheLastError) {
  open_all();
  feed({"call service 5000"});
  run_for_ms(4'900);
  EXPECT_EQ(producer_.values, Lines{});
  run_for_ms(100);
  EXPECT_EQ(producer_.values, Lines{"10 retry_for has passed; the last error was: HTTP 503"});
  const std::size_t attempt_count = attempts.size();
  run_for_ms(10'000);
  EXPECT_EQ(attempts.size(), attempt_count);
}

TEST_F(RetryingAskPart, NeedsALog) {
  add_shards();
  feed({"call fake 5000"});
  run_for_ms(0);
  EXPECT_EQ(producer_.values, Lines{std::to_string(SHOAL_STATUS_UNSUPPORTED)});
}

TEST_F(RetryingAskPart, LastsFromOneMillisecondToSevenDays) {
  open_all();
  feed({"call service 0", "call service 604800001", "call service 604800000"});
  run_for_ms(0);
  EXPECT_EQ(producer_.values, Lines(2, std::to_string(SHOAL_STATUS_INVALID_ARGUMENT)));
  EXPECT_EQ(attempts.size(), 1U);
}

TEST_F(RetryingAskPart, KeepsItsRequestIdInACheckpoint) {
  open_all();
  feed({"call service 60000", "call service 60000"});
  run_for_ms(1'000);
  reopen_from_checkpoint(0);
  attempts.resize(2);
  service = Service::up;
  run_for_ms(5'000);
  EXPECT_EQ(attempts.size(), 4U);
  EXPECT_EQ(request_id_count(), 2U);
  EXPECT_EQ(producer_.values, Lines(2, "0 done"));
}

// The service may have forgotten the request id by then.
TEST_F(RetryingAskPart, IsNotSentIfItsTimeHasPassedWhileTheShardWasClosed) {
  open_all();
  feed({"call service 60000"});
  run_for_ms(0);
  close(0);
  pass_ms(60'000);
  open(0);
  run_for_ms(1'000);
  EXPECT_EQ(attempts.size(), 1U);
  EXPECT_THAT(producer_.values, testing::ElementsAre(testing::StartsWith("10 retry_for has passed")));
}

TEST_F(RetryingAskPart, TakesALateReplyOfASlowService) {
  open_all();
  service = Service::slow;
  feed({"call service 60000"});
  run_for_ms(3'500);
  EXPECT_EQ(attempts.size(), 3U);
  EXPECT_EQ(type_counters().retrying_ask_error.text(), "no reply came before the deadline");
  tell("b1", "give");
  run_for_ms(0);
  EXPECT_EQ(producer_.values, Lines{"0 done"});
}

TEST_F(RetryingAskPart, ALoggedRefusalDoesNotAnswerLaterAttempts) {
  open_durable();
  feed({"call fake 60000"});
  run_for_ms(1'000);
  close(1);
  open(1);
  service = Service::up;
  attempts.clear();
  run_for_ms(10'000);
  EXPECT_EQ(attempts.size(), 1U);
  EXPECT_EQ(producer_.values, Lines{"0 done"});
}

TEST_F(RetryingAskPart, ALoggedRefusalAnswersTheRepeatsOfAnOrdinaryRequest) {
  open_durable();
  ask("b1", "serve", "key");
  run_for_ms(100);
  service = Service::up;
  ask("b1", "serve", "key");
  run_for_ms(100);
  reopen_from_checkpoint(1);
  ask("b1", "serve", "key");
  run_for_ms(100);
  EXPECT_EQ(answers_, Lines(3, "HTTP 503"));
  ASSERT_EQ(attempts.size(), 1U);
  EXPECT_EQ(attempts[0].request_id, "key");
}

TEST_F(RetryingAskPart, ARequestIdThatIsTooLongIsNamed) {
  open_all();
  ask("a0", "keyed service " + std::string(65, 'x') + " serve", "key");
  run_for_ms(100);
  EXPECT_THAT(answers_,
              testing::ElementsAre(testing::HasSubstr("request_id has 65 bytes, but the limit is 64")));
}

// The receiver is not durable, or durable.
class RetryingAskWithId : public RetryingAskPart, public testing::WithParamInterface<std::string> {};
INSTANTIATE_TEST_SUITE_P(All, RetryingAskWithId, testing::Values("service", "fake"));

TEST_P(RetryingAskWithId, RunsAgainAfterARefusal) {
  open_all();
  feed({"keyed " + GetParam() + " order-1 serve"});
  run_for_ms(1'000);
  service = Service::up;
  run_for_ms(5'000);
  EXPECT_EQ(producer_.values, Lines{"0 done"});
}

TEST_P(RetryingAskWithId, AnotherRequestUnderTheSameIdIsRejected) {
  open_all();
  service = Service::up;
  for (const char* body : {"serve-charge", "serve-parcel", "serve-charge"}) {
    tell("a0", "keyed " + GetParam() + " order-1 " + body);
    run_for_ms(1'000);
  }
  const std::string key_reused = std::to_string(SHOAL_STATUS_KEY_REUSED) + " ";
  EXPECT_THAT(producer_.values, testing::ElementsAre("0 done", testing::StartsWith(key_reused), "0 done"));
  EXPECT_EQ(attempts.size(), 1U);
  EXPECT_EQ(type_counters().ask_retries, 0U);
}

TEST_F(RetryingAskPart, ADurableReceiverRunsItOnceThoughAttemptsTimeOut) {
  open_durable();
  service = Service::slow;
  feed({"call fake 60000"});
  run_for_ms(5'000);
  tell("b1", "give");
  run_for_ms(0);
  EXPECT_EQ(attempts.size(), 1U);
  EXPECT_EQ(producer_.values, Lines{"0 done"});
  expect_no_dead_letters();
}

TEST_F(RetryingAskPart, OutlivesTheErasureOfItsAsker) {
  open_all();
  feed({"call service 60000", "erase"});
  run_for_ms(1'000);
  reopen_from_checkpoint(0);
  service = Service::up;
  run_for_ms(1'000);
  EXPECT_EQ(producer_.values, Lines{"0 done"});
  EXPECT_EQ(request_id_count(), 1U);
}

// The records reach the asker directly, or through reliable tells.
class RetryingAskFlood : public RetryingAskPart, public testing::WithParamInterface<const char*> {};
INSTANTIATE_TEST_SUITE_P(All, RetryingAskFlood, testing::Values("", "relay "));

TEST_P(RetryingAskFlood, AServiceThatIsDownPausesTheSource) {
  constexpr std::size_t count = 400;
  constexpr std::size_t ask_bytes = 2 * 64 * 1024;
  open_all();
  feed({});
  for (std::size_t i = 0; i < count; i += 10) {
    topic_.values.insert(topic_.values.end(), 10, GetParam() + std::string("call service 600000 64"));
    run_for_ms(100);
  }
  EXPECT_GT(type_counters().retrying_asks * ask_bytes, shard_retrying_bytes_max / 3);
  EXPECT_LT(type_counters().retrying_asks * ask_bytes, shard_retrying_bytes_max + 10 * ask_bytes);
  service = Service::up;
  run_for_ms(20'000);
  EXPECT_EQ(producer_.values, Lines(count, "0 done"));
  EXPECT_EQ(request_id_count(), count);
  expect_no_dead_letters();
}

TEST_F(RetryingAskPart, CountsTheShardsThatItBlocks) {
  open_all();
  for (std::size_t bytes = 0; bytes < shard_retrying_bytes_max; bytes += 2 * 256 * 1024) {
    EXPECT_EQ(type_counters().shards_blocked, 0U);
    tell("a0", "call service 600000 256");
    run_for_ms(100);
  }
  EXPECT_EQ(type_counters().shards_blocked, 1U);
  service = Service::up;
  run_for_ms(10'000);
  EXPECT_EQ(type_counters().shards_blocked, 0U);
}

TEST_F(RetryingAskPart, PausedAsksLeaveTheAskWindow) {
  open_all();
  feed(Lines(3 * AskWindow::size_min, "call service 60000"));
  run_for_ms(100);
  topic_.values.emplace_back("emit");
  run_for_ms(100);
  EXPECT_EQ(producer_.values, Lines{"a0"});
}

}  // namespace
}  // namespace shoal::engine
