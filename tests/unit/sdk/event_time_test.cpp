// Goal: a message's time may have several types, and a timed type's handler never gets the wall clock in its
// place. Method: the ABI's structs, made by hand.

#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>
#include <optional>

#include "shoal/context.hpp"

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
