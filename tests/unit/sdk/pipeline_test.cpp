// Goal: a Pipeline delivers messages between a module's types as a host does, and common mistakes in a module
// produce errors that name the fix. Method: `client` sends what the test tells it to, and emits each outcome.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <cstddef>
#include <string>
#include <vector>

#include "shoal/json.hpp"
#include "shoal/shoal.hpp"
#include "shoal/testkit.hpp"

namespace {

using namespace std::chrono_literals;
using namespace shoal::testkit;
using shoal::Context;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

struct Do {
  std::string what;
  SHOAL_FIELDS(Do, what)
};

int instances = 0;
struct Shared {
  explicit Shared(const shoal::Config&) { ++instances; }
};

// Its message is "HOW TYPE WHAT".
struct Client {
  void on(Context& ctx, const shoal::Raw& raw) {
    const std::string_view how = raw.data.substr(0, raw.data.find(' '));
    const std::size_t last = raw.data.rfind(' ');
    const shoal::Address to{raw.data.substr(how.size() + 1, last - how.size() - 1), "s"};
    const Do message{std::string(raw.data.substr(last + 1))};
    if (how == "tell") ctx.tell(to, "do", message);
    if (how == "ask" || how == "leave") ctx.ask(to, "do", message);
    if (how == "ordered") ctx.ask(to, "do", message, {.parallelism = 2});
    if (how == "unbounded") ctx.ask(to, "do", message, {.parallelism = 1'000'000});
    if (how == "retry") ctx.ask(to, "do", message, {.timeout = 1s, .retry_for = 1min});
    if (how == "leave") ctx.passivate();
    if (how == "probe") ctx.ask(to, "do", message, {.activation = shoal::Activation::only_if_active});
    if (how == "processed") ctx.tell(to, "do", message, {}, shoal::ReceiptOptions{});
    if (how == "accepted") ctx.tell(to, "do", message, {}, {.level = shoal::Receipt::accepted});
    if (how == "forward") ctx.forward(to, "do", message);
    if (how == "reply") ctx.reply(message);
  }
  void on_reply(Context& ctx, const shoal::Reply& reply) {
    const bool has_body = reply.ok() && !reply.body().empty();
    const std::string outcome = has_body ? reply.as<Do>().what : std::string(to_string(reply.status()));
    const std::string offset = ctx.record() ? std::to_string(ctx.record()->offset()) + " " : "";
    const bool has_detail = reply.error().find("last error") != std::string_view::npos;
    ctx.emit("out", ctx.id(), shoal::Raw{has_detail ? std::string(reply.error()) : offset + outcome});
  }
};

bool is_database_down = false;

struct Server {
  shoal::ReplyToken waiting;
  bool is_open = false;
  SHOAL_FIELDS(Server, waiting, is_open)

  static std::vector<std::string> configure(const shoal::Config& config) {
    return config.get<std::vector<std::string>>("words").value_or(std::vector<std::string>{"pong"});
  }
  void on(Context& ctx, const Do& message) {
    if (message.what == "gate" && !is_open) return ctx.stash();
    if (message.what == "ping" || message.what == "gate")
      ctx.reply(Do{ctx.settings<std::vector<std::string>>().back()});
    if (message.what == "key" && !is_open) return ctx.reply_error("closed", shoal::Status::unavailable);
    if (message.what == "key") ctx.reply(Do{std::string(ctx.request_id().value_or("none"))});
    if (message.what == "fail") throw std::runtime_error("told to fail");
    if (message.what == "query") {
      ctx.reply(Do{"found"});
      if (is_database_down) throw shoal::Retry("the database is down");
    }
    if (message.what == "loop") ctx.tell({"server", "s"}, "do", message);
    if (message.what == "open") {
      is_open = true;
      ctx.unstash();
    }
    if (message.what == "later" || message.what == "late") {
      waiting = ctx.reply_token();
      ctx.set_timer("reply", message.what == "later" ? 1s : 6s);
    }
  }
  void on_timer(Context& ctx, const shoal::Timer&) const { ctx.reply_to(waiting, Do{"delayed"}); }
};

std::vector<std::string> outcomes(const Trace& trace) {
  std::vector<std::string> values;
  for (const Emit& emit : trace.emits) values.push_back(emit.value.value());
  return values;
}

class PipelineTest : public testing::Test {
 protected:
  Trace send(const std::string& command) {
    return pipeline_.record("client", "text", {.key = "c", .value = command});
  }

  Pipeline pipeline_;
};

TEST_F(PipelineTest, OrderedAsksHoldBackLaterRepliesAndRecords) {
  EXPECT_THAT(outcomes(send("ordered server late")), IsEmpty());
  EXPECT_TRUE(send("ordered server ping").steps.back().turn.waits);
  const Trace third = send("ordered server ping");
  ASSERT_EQ(third.steps.size(), 1U);
  EXPECT_TRUE(third.steps[0].turn.waits);
  EXPECT_THAT(outcomes(pipeline_.advance(5s)), ElementsAre("0 the deadline passed", "1 pong", "2 pong"));
}

TEST_F(PipelineTest, AnAskWithRetryForIsRepeatedUntilItIsAnswered) {
  const Ask ask = send("retry server key").steps.at(0).turn.asks.at(0);
  EXPECT_EQ(pipeline_.advance(2s).steps.size(), 3U);  // after 250, 750 and 1750 ms
  send("tell server open");
  EXPECT_THAT(outcomes(pipeline_.advance(1h)), ElementsAre(ask.request_id.value()));
}

TEST_F(PipelineTest, AnAskWithRetryForEndsWithTheLastError) {
  const Ask ask = send("retry http get").external_asks.at(0);
  EXPECT_THAT(pipeline_.refuse(ask, shoal::Status::overloaded, "busy").steps, IsEmpty());
  EXPECT_EQ(pipeline_.advance(59s).external_asks.at(0).request_id, ask.request_id);
  EXPECT_THAT(outcomes(pipeline_.advance(1s)), ElementsAre("the deadline passed; the last error was: busy"));
}

TEST(RetryingAsks, StayPendingInAKitUntilAFinalReply) {
  Kit kit("client");
  const Ask first = kit.tell("c", "text", "retry server a").asks.at(0);
  const Ask second = kit.tell("c", "text", "retry server b").asks.at(0);
  EXPECT_EQ(first.retry_for, 1min);
  EXPECT_NE(first.request_id, second.request_id);
  kit.stop("c", shoal::StopReason::passivated);
  EXPECT_TRUE(kit.refuse(first, shoal::Status::unavailable, "down").waits);
  EXPECT_THAT(kit.advance(59s), IsEmpty());
  EXPECT_EQ(kit.refuse(second, shoal::Status::failed, "no").emits.at(0).value, "failed");
  EXPECT_THAT(kit.advance(1s).at(0).emits.at(0).value.value(), HasSubstr("the last error was: down"));
}

TEST(RetryingAsks, ATestChoosesTheRequestIdOfItsAsk) {
  Kit kit("server");
  kit.tell("s", "do", R"({"what":"open"})");
  EXPECT_EQ(kit.ask("s", "do", R"({"what":"key"})", {}, "k1").reply.value().body, R"({"what":"k1"})");
  EXPECT_EQ(kit.ask("s", "do", R"({"what":"key"})").reply.value().body, R"({"what":"none"})");
}

TEST(OrderedAsks, OutliveTheirEntityInAKit) {
  Kit kit("client");
  const Ask first = kit.record("text", {.key = "c", .value = "ordered server a"}).asks.at(0);
  const Ask second = kit.record("text", {.key = "c", .value = "ordered server b"}).asks.at(0);
  EXPECT_EQ(first.parallelism, 2U);
  kit.stop("c", shoal::StopReason::passivated);
  EXPECT_TRUE(kit.answer(second, R"({"what":"b"})", shoal::json).waits);
  const Turn turn = kit.answer(first, R"({"what":"a"})", shoal::json);
  EXPECT_EQ(turn.emits.at(0).value, "0 a");
  EXPECT_EQ(turn.caused.at(0).emits.at(0).value, "1 b");
  EXPECT_THAT(kit.tell("c", "text", "unbounded server a").error, HasSubstr("at most 16384"));
}

TEST_F(PipelineTest, DeliversTellsAsksAndReplies) {
  const Trace told = send("tell server open");
  ASSERT_EQ(told.steps.size(), 2U);
  EXPECT_EQ(told.steps[1].type, "server");
  EXPECT_THAT(pipeline_.kit("server").describe("s"), HasSubstr(R"("is_open":true)"));
  EXPECT_THAT(outcomes(send("ask server ping")), ElementsAre("pong"));
  EXPECT_THAT(outcomes(send("leave server ping")), ElementsAre("pong"));
  EXPECT_EQ(pipeline_.ask("client", "c", "text", "forward server ping").reply.value().body,
            R"({"what":"pong"})");
}

TEST_F(PipelineTest, EndsEveryAsk) {
  EXPECT_THAT(outcomes(send("probe server ping")), ElementsAre("the entity is not active"));
  EXPECT_THAT(outcomes(send("ask server nothing")), ElementsAre("no reply"));
  const Trace failed = send("ask server fail");
  EXPECT_FALSE(failed.ok());
  EXPECT_THAT(outcomes(failed), ElementsAre("failed"));
}

TEST_F(PipelineTest, RepliesFollowTheClock) {
  EXPECT_THAT(outcomes(send("ask server later")), IsEmpty());
  EXPECT_THAT(outcomes(pipeline_.advance(999ms)), IsEmpty());
  EXPECT_THAT(outcomes(pipeline_.advance(1min)), ElementsAre("delayed"));

  send("ask server late");
  const Trace late = pipeline_.advance(1min);
  EXPECT_TRUE(late.ok());
  EXPECT_THAT(outcomes(late), ElementsAre("the deadline passed"));

  const Trace pending = pipeline_.ask("server", "s", "do", R"({"what":"later"})");
  EXPECT_FALSE(pending.reply);
  pipeline_.advance(1s);
  EXPECT_EQ(pipeline_.reply_to(pending).value().body, R"({"what":"delayed"})");
}

TEST_F(PipelineTest, ReceiptsWaitForTheirLevel) {
  EXPECT_THAT(outcomes(send("accepted server fail")), ElementsAre("ok"));
  EXPECT_THAT(outcomes(send("processed server fail")), ElementsAre("failed"));
  EXPECT_THAT(outcomes(send("processed server gate")), IsEmpty());
  EXPECT_THAT(outcomes(send("ask server gate")), IsEmpty());
  EXPECT_THAT(outcomes(send("tell server open")), ElementsAre("ok", "pong"));
}

TEST_F(PipelineTest, TheTestStandsInForOtherModules) {
  EXPECT_EQ(send("tell other ping").external_tells.at(0).type, "other");
  const Ask ask = send("ask other ping").external_asks.at(0);
  EXPECT_THAT(outcomes(pipeline_.answer(ask, R"({"what":"mine"})", shoal::json)), ElementsAre("mine"));
  EXPECT_THROW(pipeline_.refuse(ask, shoal::Status::failed, ""), Misuse);
}

TEST_F(PipelineTest, AnEndlessChainIsAnError) { EXPECT_THROW(send("tell server loop"), Misuse); }

TEST_F(PipelineTest, ARawTypeRepliesWithTheCodecThatItSends) {
  EXPECT_EQ(pipeline_.ask("client", "c", "text", "reply - hello").reply.value().body, R"({"what":"hello"})");
}

TEST(Pipeline, InitializesTheModuleOnceAndConfiguresEachType) {
  instances = 0;
  Pipeline pipeline({.configs = {{"server", {{"words", Json{R"(["a", "b\n"])"}}}}}});
  EXPECT_EQ(instances, 1);
  EXPECT_EQ(pipeline.ask("server", "s", "do", R"({"what":"ping"})").reply.value().body, R"({"what":"b\n"})");
  EXPECT_THROW(Pipeline({.configs = {{"sever", {}}}}), Misuse);
}

template <class Body>
std::string error_of(Body body) {
  try {
    body();
    return "";
  } catch (const std::exception& error) {
    return error.what();
  }
}

TEST(ConfigArrays, ConvertEachElement) {
  const FakeHost fake;
  const shoal::Host host(fake.abi());
  const TableView table({{"flags", Json{"[true,false]"}}, {"rows", Json{"[[1, -2.5e1], []]"}}, {"one", 1}});
  const shoal::Config config(table.abi(), host);
  EXPECT_THAT(config.get<std::vector<bool>>("flags").value(), ElementsAre(true, false));
  EXPECT_THAT(config.get<std::vector<std::vector<double>>>("rows").value(),
              ElementsAre(ElementsAre(1, -25), IsEmpty()));
  EXPECT_FALSE(config.get<std::vector<int>>("absent"));
  EXPECT_EQ(error_of([&] { config.get<std::vector<std::vector<int>>>("rows"); }),
            "config key 'rows[0][1]' must be an integer");
  EXPECT_EQ(error_of([&] { config.get<std::vector<int>>("one"); }), "config key 'one' must be an array");
}

struct Noted {};
struct Careless {
  int saved = 0;
  int forgotten = 0;
  SHOAL_FIELDS(Careless, saved)
  void on(Context& ctx, const shoal::Raw&) const { ctx.tell({"server", "s"}, "do", Do{}); }
};
constexpr auto careless = shoal::detail::define_module(
    "careless", "1", shoal::entity<Careless>("saving").on<shoal::Raw>("text", shoal::raw).state(shoal::json),
    shoal::entity<Careless>("plain").on<shoal::Raw>("text", shoal::raw));
const shoal_module& careless_module = shoal::detail::ModuleFunctions<careless>::table;

TEST(Mistakes, AnUnlistedMemberFailsInTheTestkit) {
  EXPECT_THAT(error_of([] { Kit("saving", {.module = &careless_module}); }),
              testing::AllOf(HasSubstr("type 'saving': Careless"), HasSubstr("SHOAL_TRANSIENT(Careless, ")));
}

TEST(Mistakes, ARawTypeThatTellsAStructIsPointedToSends) {
  EXPECT_THAT(Kit("plain", {.module = &careless_module}).tell("a", "text", "").error,
              HasSubstr(".sends(shoal::json)"));
}

TEST(Mistakes, RetryForNeedsALog) {
  shoal_effects effects{};
  effects.retrying_ask = [](auto...) -> shoal_status { return SHOAL_STATUS_UNSUPPORTED; };
  shoal_turn turn{};
  turn.effects = &effects;
  shoal::detail::TypeInfo type;
  type.name = "cart";
  type.codec = &shoal::json;
  type.hooks.on_reply = true;
  const auto ask = [&] { Context(turn, type).ask({"server", "s"}, "do", Do{}, {.retry_for = 1s}); };
  EXPECT_THAT(error_of(ask), HasSubstr("set types.cart.durability"));
}

TEST(Retries, ATurnThatThrowsRetryHasNoEffectsAndIsNotOvertaken) {
  Pipeline pipeline;
  is_database_down = true;
  const Trace first = pipeline.tell("client", "c", "text", "ask server query");
  EXPECT_EQ(first.steps.back().turn.status, shoal::Status::retry);
  EXPECT_EQ(first.steps.back().turn.error, "the database is down");
  EXPECT_THAT(outcomes(first), IsEmpty());
  EXPECT_TRUE(pipeline.tell("client", "c", "text", "ask server ping").steps.back().turn.waits);
  EXPECT_THAT(outcomes(pipeline.repeat("server", "s")), IsEmpty());
  is_database_down = false;
  EXPECT_THAT(outcomes(pipeline.repeat("server", "s")), ElementsAre("found", "pong"));
  EXPECT_THROW(pipeline.repeat("server", "s"), Misuse);
}

TEST(Mistakes, PersistWithoutEventsNamesTheKey) {
  shoal_effects effects{};
  effects.persist = [](const shoal_turn*, std::uint32_t, shoal_bytes) -> shoal_status {
    return SHOAL_STATUS_UNSUPPORTED;
  };
  shoal_turn turn{};
  turn.effects = &effects;
  const shoal::detail::EventEntry event{"noted", 1, &shoal::json, &shoal::detail::type_tag<Noted>};
  shoal::detail::TypeInfo type;
  type.name = "cart";
  type.events = {&event, 1};
  EXPECT_EQ(error_of([&] { Context(turn, type).persist(Noted{}); }),
            R"(persist 'noted': set types.cart.durability = "events" in the application)");
}

}  // namespace

SHOAL_MODULE(
    "stages", "1", shoal::shared<Shared>(),
    shoal::entity<Client>("client").on<shoal::Raw>("text", shoal::raw).sends(shoal::json).state(shoal::raw),
    shoal::entity<Server>("server").on<Do>("do", shoal::json))
