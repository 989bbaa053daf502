// Goal: typed tells, asks and reminders reach their handlers, as the same calls by name would. Method: a
// module runs in the testkit, whose types send to each other, to themselves, and to another module.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <string>
#include <vector>

#include "shoal/json.hpp"
#include "shoal/msgpack.hpp"
#include "shoal/shoal.hpp"
#include "shoal/testkit.hpp"

namespace {

using namespace std::chrono_literals;
using shoal::testkit::Kit;
using shoal::testkit::Pipeline;
using testing::HasSubstr;

struct Ball {
  int left = 0;
  SHOAL_FIELDS(Ball, left)
};
struct Addressed {
  int player = 0;
  SHOAL_FIELDS(Addressed, player)
  int entity_id() const { return player; }
};
struct Get {};
struct Do {
  std::string step;
  SHOAL_FIELDS(Do, step)
};
struct Note {
  std::string text;
  SHOAL_FIELDS(Note, text)
};

// No type of this module uses its codec.
struct Remote {
  static constexpr auto protocol = shoal::protocol("remote").on<Get, Note>("read", shoal::msgpack);
};
struct Pongs {
  static constexpr auto protocol = shoal::protocol("pong")
                                       .on<Ball>("ball", shoal::json)
                                       .on<Addressed, int>("addressed", shoal::json)
                                       .on<Get, int>("get", shoal::json);
};

struct Ping {
  std::vector<std::string> seen;
  SHOAL_FIELDS(Ping, seen)

  void on(shoal::Context& ctx, const Ball& ball) const {
    if (ball.left > 0) ctx.tell<Pongs>(ctx.id(), Ball{ball.left - 1});
  }
  const std::vector<std::string>& on(shoal::Context&, const Get&) const { return seen; }
  void on(shoal::Context&, const Note& note) { seen.push_back("reminded of " + note.text); }
  void on(shoal::Context& ctx, const Do& action) const;

  void counted(shoal::Context&, const shoal::Answer<int>& hits, const Note& note) {
    seen.push_back(note.text + std::to_string(hits.value()));
  }
  void read(shoal::Context&, const shoal::Answer<Note>& note) noexcept {
    seen.emplace_back(note.ok() ? std::string_view(note->text) : to_string(note.status()));
  }
  void done(shoal::Context&, const shoal::Answer<void>& answer) {
    seen.emplace_back(to_string(answer.status()));
  }
  void bytes(shoal::Context&, const shoal::Answer<shoal::Raw>& answer) { seen.emplace_back(answer->data); }
};

struct Pong {
  int hits = 0;
  SHOAL_FIELDS(Pong, hits)

  void on(shoal::Context& ctx, const Ball& ball) {
    ++hits;
    ctx.tell<Ping>(ctx.id(), ball);
  }
  int on(shoal::Context&, const Addressed&) { return ++hits; }
  int on(shoal::Context&, const Get&) const { return hits; }
};

// It has both kinds of handler, and its state may change only in `apply`.
struct Mixed {
  int hits = 0;
  SHOAL_FIELDS(Mixed, hits)

  void apply(const Ball& ball) { hits += ball.left; }
  void on(shoal::Context& ctx, const Do& action) const {
    if (action.step == "typed") ctx.ask<Pongs, &Mixed::careless>("a", Get{});
    if (action.step == "by name") ctx.ask({"pong", "a"}, "get", Get{}, {}, shoal::then(5));
    if (action.step == "foreign") ctx.ask<Remote, &Ping::read>("a", Get{});
  }
  void careless(shoal::Context&, const shoal::Answer<int>&) { ++hits; }
  void on_reply(shoal::Context& ctx, const shoal::Reply&) const { ctx.persist(Ball{10}); }
};

void Ping::on(shoal::Context& ctx, const Do& action) const {
  const std::string& step = action.step;
  if (step == "self") ctx.tell<Ping>(ctx.id(), Ball{1});
  if (step == "own id") ctx.tell<Pong>(Addressed{7});
  if (step == "ask") ctx.ask<Pong, &Ping::counted>(Addressed{7}, {}, Note{"hits: "});
  if (step == "remote") ctx.ask<Remote, &Ping::read>("r", Get{}, {.timeout = 2s});
  if (step == "no reply") ctx.ask<Pong, &Ping::done>("b", Ball{});
  if (step == "receipt") ctx.tell<Pong, &Ping::done>("b", Ball{}, {}, {.level = shoal::Receipt::processed});
  if (step == "raw") ctx.ask<Pong, &Ping::bytes>("7", Get{});
  if (step == "forward") ctx.forward<Pong>("7", Get{});
  if (step == "remind") ctx.remind<Ping>("once", 1min, Note{"a"});
  if (step == "repeat") ctx.remind<Ping>("often", {shoal::DueTime(ctx.now() + 1s), 1s}, Note{"b"});
  if (step == "by name") ctx.ask({"pong", "a"}, "get", Get{});
}

}  // namespace

SHOAL_MODULE("typed", "1.0.0",
             shoal::entity<Ping>("ping")
                 .on<Ball, void>("ball", shoal::json)
                 .on_reply<&Ping::counted>("counted")
                 .on<Get>("get", shoal::json)
                 .on<Do>("do", shoal::json)
                 .on_reply<&Ping::read>("read")
                 .on_reply<&Ping::read>(3)
                 .on_reply<&Ping::done>("done")
                 .on_reply<&Ping::bytes>("bytes")
                 .reminder<Note>("note"),
             shoal::entity<Pong>(Pongs::protocol),
             shoal::entity<Mixed>("mixed")
                 .on<Do>("do", shoal::json)
                 .event<Ball>("ball", shoal::json)
                 .on_reply<&Mixed::careless>("careless"))

using Seen = std::vector<std::string>;

static Seen seen_after(Pipeline& pipeline, std::initializer_list<const char*> steps) {
  for (const char* step : steps) EXPECT_TRUE(pipeline.tell<Ping>("a", Do{step}).ok()) << step;
  return pipeline.ask<Ping>("a", Get{}).value();
}

TEST(TypedMessages, TypesTellEachOtherAndThemselves) {
  Pipeline pipeline;
  EXPECT_TRUE(pipeline.tell<Ping>("a", Ball{3}).ok());
  seen_after(pipeline, {"self", "own id"});
  EXPECT_EQ(pipeline.ask<Pong>("a", Get{}).value(), 4);
  EXPECT_EQ(pipeline.ask<Pongs>("7", Get{}).value(), 1);
  EXPECT_EQ(pipeline.ask<Ping>("a", Do{"forward"}).reply.value().body, "1");
}

TEST(TypedMessages, EachReplyReachesItsHandler) {
  Pipeline pipeline;
  EXPECT_EQ(seen_after(pipeline, {"ask", "no reply", "receipt", "raw"}), (Seen{"hits: 1", "ok", "ok", "1"}));
}

TEST(TypedMessages, AnAskStoresTheHashOfItsHandlersNameAndUsesTheReceiversCodec) {
  Kit kit("ping");
  const auto ask = kit.tell<Ping>("a", Do{"remote"}).asks.at(0);
  EXPECT_EQ(ask.type + " " + ask.id + " " + ask.message, "remote r read");
  EXPECT_EQ(ask.codec, SHOAL_CODEC_MSGPACK);
  EXPECT_EQ(ask.continuation.id, shoal::event_number("read"));
  EXPECT_TRUE(kit.answer(ask, shoal::encode(shoal::msgpack, Note{"hello"}), shoal::msgpack).ok());
  EXPECT_EQ(kit.ask<Ping>("a", Get{}).value(), Seen{"hello"});
}

TEST(TypedMessages, ErrorsReachTheHandler) {
  Kit kit("ping");
  const auto ask = [&](const char* step) { return kit.tell<Ping>("a", Do{step}).asks.at(0); };
  kit.refuse(ask("remote"), shoal::Status::overloaded, "busy");
  kit.answer(ask("remote"), "7", shoal::json);
  ask("remote");
  kit.advance(2s);
  EXPECT_EQ(kit.ask<Ping>("a", Get{}).value(), (Seen{"overloaded", "undecodable", "the deadline passed"}));
  EXPECT_THAT(kit.refuse(ask("ask"), shoal::Status::failed, "broken").error, HasSubstr("failed: broken"));
}

TEST(TypedMessages, AReminderDeliversItsStruct) {
  Pipeline pipeline;
  seen_after(pipeline, {"remind"});
  EXPECT_TRUE(pipeline.advance(1min).ok());
  seen_after(pipeline, {"repeat"});
  EXPECT_TRUE(pipeline.advance(2s).ok());
  EXPECT_EQ(seen_after(pipeline, {}), (Seen{"reminded of a", "reminded of b", "reminded of b"}));
}

TEST(TypedMessages, AsksByNameStayWithOnReply) {
  Pipeline pipeline;
  EXPECT_TRUE(pipeline.tell<Mixed>("a", Do{"by name"}).ok());
  EXPECT_EQ(pipeline.kit("mixed").describe("a"), R"({"hits":10})");
  EXPECT_THAT(pipeline.tell<Mixed>("a", Do{"typed"}).steps.back().turn.error, HasSubstr("outside `apply`"));
  EXPECT_THAT(pipeline.tell<Ping>("a", Do{"by name"}).steps.back().turn.error,
              HasSubstr("no function on_reply"));
}

TEST(TypedMessages, MisuseIsNamed) {
  Kit kit("mixed");
  EXPECT_THAT(kit.tell<Mixed>("a", Do{"foreign"}).error,
              HasSubstr("type mixed does not declare this handler"));
  EXPECT_THROW(kit.tell<Ping>("a", Get{}), shoal::testkit::Misuse);
  EXPECT_THROW(kit.ask<Mixed>("a", Do{}).value(), std::runtime_error);
}

TEST(TypedMessages, AStoredIdNeedsItsHandler) {
  Kit kit("ping");
  auto ask = kit.tell<Ping>("a", Do{"remote"}).asks.at(0);
  ask.continuation.id = 3;
  EXPECT_TRUE(kit.answer(ask, R"({"text": "old"})", shoal::json).ok());
  EXPECT_EQ(kit.ask<Ping>("a", Get{}).value(), Seen{"old"});
  ask = kit.tell<Ping>("a", Do{"remote"}).asks.at(0);
  ask.continuation.id = 4;
  EXPECT_THAT(kit.answer(ask, "{}", shoal::json).error, HasSubstr("the handler with the id 4"));
}
