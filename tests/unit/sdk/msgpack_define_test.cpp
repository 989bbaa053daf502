// Goal: a type with MSGPACK_DEFINE is a message, a reply and an emit, within the codec's bounds. Method: a
// module in the testkit, and bytes written by hand.
#include "shoal/msgpack_define.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <array>
#include <deque>
#include <forward_list>
#include <list>
#include <map>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "shoal/json.hpp"
#include "shoal/shoal.hpp"
#include "shoal/testkit.hpp"

namespace {

using testing::HasSubstr;

struct Reading {
  std::string_view sensor;
  int value = 0;
  MSGPACK_DEFINE(sensor, value)
};

struct Total {
  int sum = 0;
  MSGPACK_DEFINE_MAP(sum)
};

struct Both {
  int x = 1;
  MSGPACK_DEFINE(x)
  SHOAL_FIELDS(Both, x)
};

struct Frame {
  int number = 0;
  std::array<char, 65'536> pixels{};
  MSGPACK_DEFINE(number, pixels)
};

template <class Frames>
struct Film {
  Frames frames;
  MSGPACK_DEFINE(frames)
};

struct Sensor {
  int sum = 0;
  SHOAL_FIELDS(Sensor, sum)

  void on(shoal::Context& ctx, const Reading& reading) {
    sum += reading.value;
    ctx.emit("out", ctx.id(), reading);
    ctx.reply(Total{sum});
  }
  void on(shoal::Context&, const Both& both) { sum += both.x; }
};

std::string error_of(const shoal::Codec& codec, const std::string& bytes) {
  try {
    shoal::decode<Reading>(codec, bytes);
  } catch (const shoal::DecodeError& error) {
    return error.what();
  }
  return "no error";
}

TEST(MsgpackDefine, IsAMessageAReplyAndAnEmit) {
  shoal::testkit::Kit kit("sensor");
  const auto turn = kit.ask("a", "reading", "\x92\xA1t\x07");
  ASSERT_TRUE(turn.reply.has_value());
  EXPECT_EQ(turn.reply->body, "\x81\xA3sum\x07");
  EXPECT_EQ(shoal::decode<Total>(shoal::msgpack, turn.reply->body).sum, 7);
  ASSERT_EQ(turn.emits.size(), 1U);
  EXPECT_EQ(turn.emits[0].value, "\x92\xA1t\x07");
  EXPECT_EQ(kit.ask("a", "reading", "").status, shoal::Status::undecodable);
}

TEST(MsgpackDefine, AStringViewRefersToTheInput) {
  const std::string bytes = "\x92\xA1t\x07";
  EXPECT_EQ(static_cast<const void*>(shoal::decode<Reading>(shoal::msgpack, bytes).sensor.data()), &bytes[2]);
}

TEST(MsgpackDefine, RejectsBadInputBeforeTheLibraryAllocates) {
  EXPECT_THAT(error_of(shoal::msgpack, "\xDD\xFF\xFF\xFF\xFF"), HasSubstr("exceeds the remaining input"));
  EXPECT_THAT(error_of(shoal::msgpack, std::string(1'000'000, '\x91')), HasSubstr("32 levels"));
  EXPECT_THAT(error_of(shoal::msgpack, "\x92\xA5t"), HasSubstr("unexpected end of input"));
  EXPECT_THAT(error_of(shoal::msgpack, "\x90\x01"), HasSubstr("trailing bytes"));
  EXPECT_EQ(error_of(shoal::msgpack, "\x92\x01\x02"),
            "the value does not match the MSGPACK_DEFINE of Reading");
}

template <class Frames>
void expect_bounded() {
  const auto film = shoal::decode<Film<Frames>>(shoal::msgpack, "\x91\x92\x91\x07\x91\x08");
  EXPECT_EQ(film.frames.front().number, 7);
  EXPECT_EQ(std::next(film.frames.begin())->number, 8);
  EXPECT_THROW(shoal::decode<Film<Frames>>(shoal::msgpack, "\x91\xDC\x01\x01" + std::string(257, '\x90')),
               shoal::DecodeError);
}

template <class Frames>
void expect_bounded_map() {
  const auto film = shoal::decode<Film<Frames>>(shoal::msgpack, "\x91\x82\x01\x91\x07\x02\x91\x08");
  EXPECT_EQ(film.frames.size(), 2U);
  EXPECT_EQ(film.frames.at(2).number, 8);
  std::string many = std::string("\x91\xDE") + '\0' + '\x7F';
  for (char key = 0; key < '\x7F'; ++key) many += {key, '\x90'};
  EXPECT_THAT([&] { shoal::decode<Film<Frames>>(shoal::msgpack, many); },
              testing::ThrowsMessage<shoal::DecodeError>(testing::HasSubstr("too much memory")));
}

TEST(MsgpackDefine, ASmallMessageCannotAllocateALargeMap) {
  expect_bounded_map<std::map<int, Frame>>();
  expect_bounded_map<std::unordered_map<int, Frame>>();
}

TEST(MsgpackDefine, ASmallMessageCannotAllocateALargeSequence) {
  expect_bounded<std::vector<Frame>>();
  expect_bounded<std::deque<Frame>>();
  expect_bounded<std::list<Frame>>();
  expect_bounded<std::forward_list<Frame>>();
  std::string nested = "\x91\x9F";
  for (int scene = 0; scene < 15; ++scene) nested += "\x9F" + std::string(15, '\x90');
  using Scenes = Film<std::vector<std::vector<Frame>>>;
  EXPECT_THROW(shoal::decode<Scenes>(shoal::msgpack, nested), shoal::DecodeError);
  EXPECT_EQ(msgpack::unpack(nested.data(), nested.size())->as<Scenes>().frames.size(), 15U)
      << "outside the SDK";
}

TEST(MsgpackDefine, ALargeMessageCanFillALargeSequence) {
  const std::string bytes = shoal::encode(shoal::msgpack, Film<std::vector<Frame>>{std::vector<Frame>(100)});
  EXPECT_EQ(shoal::decode<Film<std::vector<Frame>>>(shoal::msgpack, bytes).frames.size(), 100U);
}

TEST(MsgpackDefine, OnlyTheSdksOwnDecoderAsksForExactNumbers) {
  const shoal::testkit::Kit kit("sensor");
  EXPECT_EQ(kit.type().messages[0].flags, 0U);
  EXPECT_EQ(kit.type().messages[1].flags, SHOAL_MESSAGE_TYPE_EXACT_NUMBERS);
}

TEST(MsgpackDefine, NeedsTheMessagePackCodec) {
  EXPECT_THAT(error_of(shoal::json, "[]"), HasSubstr("needs the codec shoal::msgpack"));
  EXPECT_THROW(shoal::encode(shoal::json, Total{}), shoal::EncodeError);
}

TEST(MsgpackDefine, ShoalFieldsTakesPrecedence) {
  EXPECT_EQ(shoal::encode(shoal::msgpack, Both{}), "\x81\xA1x\x01");
}

}  // namespace

SHOAL_MODULE("sensors", "1",
             shoal::entity<Sensor>("sensor")
                 .on<Reading, Total>("reading", shoal::msgpack)
                 .on<Both>("both", shoal::msgpack))
