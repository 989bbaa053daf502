// Goal: a message's time may have several types, and a timed type's handler never gets the wall clock in its
// place. Method: the ABI's structs, made by hand.

#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>
#include <optional>
#include <stdexcept>
#include <string>

#include "shoal/context.hpp"
#include "shoal/detail/message_table.hpp"
#include "shoal/json.hpp"

namespace shoal {
namespace {

template <class Time>
struct MessageWithTime {
  Time event_time() const { return {}; }
};
static_assert(HasEventTime<MessageWithTime<std::optional<Timestamp>>>);
static_assert(!HasEventTime<MessageWithTime<std::int32_t>>, "it cannot hold milliseconds");

TEST(EventTime, AMessagesTimeIsRoundedDownToMilliseconds) {
  using namespace std::chrono_literals;
  EXPECT_EQ(detail::message_time_ms(std::optional(std::chrono::sys_seconds(2s))), 2'000);
  EXPECT_EQ(detail::message_time_ms(Timestamp() + 1'999us), 1);
  EXPECT_LT(detail::message_time_ms(Timestamp() - 1us), 0);
  EXPECT_LT(detail::message_time_ms(std::optional<std::int64_t>()), 0);
}

TEST(EventTime, AnIntegerOfUnixSecondsIsRefusedButATimePointIsNot) {
  constexpr std::int64_t seconds = 1'772'600'767;
  EXPECT_THROW(detail::message_time_ms(seconds), std::range_error);
  EXPECT_THROW(detail::message_time_ms(std::optional(seconds)), std::range_error);
  EXPECT_EQ(detail::message_time_ms(seconds * 1'000), seconds * 1'000);
  EXPECT_EQ(detail::message_time_ms(Timestamp(Milliseconds(seconds))), seconds);
}

struct NamedReading {
  std::int64_t at = 0;
  std::string name;
  SHOAL_FIELDS(NamedReading, at, name)
  std::int64_t event_time() const { return at; }
};

// The body changes in place, which shows whether a turn decodes it again.
TEST(EventTime, OnlyTheFirstTurnOfTheSameRecordReusesItsDecoding) {
  std::string body = R"({"at": 1, "name": "a name that is too long for the string itself"})";
  const std::string copy = body;
  detail::MessageEntry entry{}, other{};
  entry.codec = other.codec = &json;
  alignas(16) std::byte object[sizeof(NamedReading)];
  shoal_decoded decoded{sizeof decoded, sizeof object, object, nullptr, {}, nullptr};
  shoal_turn turn{};
  turn.decoded = &decoded;
  std::int64_t time_ms = 0;
  const auto examine = [&] {
    return detail::examine_message<NamedReading>(entry, detail::to_abi(body), &time_ms, nullptr, nullptr,
                                                 &decoded);
  };
  const auto time_in_turn = [&](const detail::MessageEntry& message, const std::string& text) {
    const auto* kept = detail::take_decoded<NamedReading>(turn.decoded, message, detail::to_abi(text));
    if (kept != nullptr) return kept->at;
    NamedReading reading;
    EXPECT_EQ(detail::decode_message(message, detail::to_abi(text), reading, &turn), SHOAL_STATUS_OK);
    return reading.at;
  };
  body[7] = '2';
  ASSERT_EQ(examine(), SHOAL_STATUS_OK);
  body[7] = '3';
  EXPECT_EQ(time_in_turn(entry, copy), 1) << "another record";
  EXPECT_EQ(time_in_turn(other, body), 3) << "another module";
  EXPECT_EQ(time_in_turn(entry, body), 2);
  EXPECT_EQ(time_in_turn(entry, body), 3) << "a repeated turn";
  decoded.destroy(object);

  decoded = {sizeof decoded, sizeof object - 1, object, nullptr, {}, nullptr};
  ASSERT_EQ(examine(), SHOAL_STATUS_OK);
  EXPECT_EQ(time_ms, 3);
  EXPECT_EQ(decoded.tag, nullptr) << "it does not fit";
}

TEST(EventTime, ATimedTypesHandlerDoesNotFallBackToTheWallClock) {
  shoal_turn turn{};
  turn.size = sizeof turn;
  turn.phase = SHOAL_PHASE_TIMER;
  turn.now_ns = 5'000'000;
  turn.event_time_ms = -1;
  const detail::TypeInfo type;
  const Context ctx(turn, type);
  EXPECT_EQ(ctx.event_time(), ctx.now());
  turn.timing = SHOAL_TIMING_UNTIMED;
  EXPECT_THROW(ctx.event_time(), EffectError);
  turn.phase = SHOAL_PHASE_CONSTRUCT;
  EXPECT_EQ(ctx.event_time(), ctx.now()) << "a recovery must not fail";
}

}  // namespace
}  // namespace shoal
