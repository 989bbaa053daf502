// Goal: an effect accepts a module's struct from its minimum size on. Method: a turn on fakes passes structs
// whose `size` is below, at and above the number in sdk/ABI.md.
#include "host/engine/turns/turn_effects.hpp"

#include <cstdint>
#include <string>

#include "tests/unit/host/engine/lane_fakes.hpp"

namespace shoal::engine {
namespace {

using TurnEffectsPart = LanePartTest;

// Notes the effects that succeed. The body is the number of bytes by which the structs exceed their minimum.
shoal_status call_resized_effects(void* turns, void*, const shoal_turn* turn, std::uint32_t,
                                  shoal_bytes body) {
  std::string line(to_view(body));
  const auto size = [extra = std::stoi(line)](int min) { return static_cast<std::uint32_t>(min + extra); };
  const shoal_reply reply{size(32), SHOAL_STATUS_OK, SHOAL_CODEC_BYTES, 0, body};
  const shoal_message message{size(96),
                              SHOAL_MESSAGE_ONLY_IF_ACTIVE,
                              to_bytes("fake"),
                              to_bytes("b1"),
                              to_bytes("do"),
                              SHOAL_CODEC_BYTES,
                              0,
                              body,
                              null_bytes};
  const shoal_timer timer{size(64), 0, body, 10, 0, {}};
  const shoal_reminder reminder{size(64), 0, body, 10, 0, {}};
  if (turn->effects->reply(turn, &reply) == SHOAL_STATUS_OK) line += " reply";
  if (turn->effects->tell(turn, &message) == SHOAL_STATUS_OK) line += " tell";
  if (turn->effects->set_timer(turn, &timer) == SHOAL_STATUS_OK) line += " timer";
  if (turn->effects->set_reminder(turn, &reminder) == SHOAL_STATUS_OK) line += " reminder";
  static_cast<Lines*>(turns)->push_back(line);
  return SHOAL_STATUS_OK;
}

TEST_F(TurnEffectsPart, AStructNeedsOnlyItsMinimumSize) {
  table_.receive = call_resized_effects;
  open_durable();
  for (const char* extra : {"-1", "0", "8"}) ask("a0", extra);
  messages_.run();
  EXPECT_EQ(turns_, (Lines{"-1", "0 reply tell timer reminder", "8 reply tell timer reminder"}));
}

}  // namespace
}  // namespace shoal::engine
