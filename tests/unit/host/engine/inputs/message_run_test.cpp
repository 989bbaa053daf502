// Goal: each ask gets one answer: the reply, or why there is none. Method: fakes, driven by hand.
#include "host/engine/inputs/message_run.hpp"

#include <array>
#include <cstdint>

#include "tests/unit/host/engine/lane_fakes.hpp"

namespace shoal::engine {
namespace {

using MessageRunPart = LanePartTest;

TEST_F(MessageRunPart, TheHostAnswersWhereTheBehaviourDoesNot) {
  add_shards();
  ask("a0", "silent");
  ask("a1", "reply");
  messages_.run();
  EXPECT_EQ(answers_, (Lines{"the behaviour gave no reply to message do", "a1"}));
  EXPECT_EQ(ctx_.shared_state.timers.size(), 0U);
}

TEST_F(MessageRunPart, AnAskThatIsLateHasNoTurn) {
  add_shards();
  ask("a0", "reply");
  pass_ms(1'000);
  messages_.run();
  EXPECT_THAT(answers_.at(0), testing::HasSubstr("the deadline passed"));
  EXPECT_EQ(turns_, Lines{});
}

TEST_F(MessageRunPart, AMessageFindsItsFunctionByItsNameWhereverThatStands) {
  static constexpr std::array<shoal_message_type, 2> reordered{
      {{sizeof(shoal_message_type), 0, "new", SHOAL_CODEC_BYTES, 0},
       {sizeof(shoal_message_type), 0, "do", SHOAL_CODEC_BYTES, 0}}};
  tell("a0", "");
  table_.messages = reordered.data();
  table_.message_count = 2;
  table_.receive = [](void* turns, void*, auto, std::uint32_t index, auto) -> shoal_status {
    static_cast<Lines*>(turns)->push_back(reordered.at(index).name);
    return SHOAL_STATUS_OK;
  };
  add_shards();
  messages_.run();
  EXPECT_EQ(turns_, Lines{"do"});
}

TEST_F(MessageRunPart, AMessageThatTheModuleHereLacksIsRefused) {
  table_.message_count = 0;
  add_shards();
  ask("a0", "reply");
  messages_.run();
  EXPECT_THAT(answers_.at(0), testing::HasSubstr("has no such message"));
}

TEST_F(MessageRunPart, ATurnAddressesATypeWhoseModuleIsNotHere) {
  table_.receive = [](void*, void*, const shoal_turn* turn, auto, shoal_bytes body) {
    const shoal_message far{sizeof far, 0,    to_bytes("far"), body, to_bytes("hello"), SHOAL_CODEC_JSON,
                            0,          body, null_bytes};
    return turn->effects->tell(turn, &far);
  };
  add_shards();
  const auto placement = std::make_shared<Placement>(1, [](shoal_bytes, std::uint32_t) { return 0U; });
  placement->set_lane(ShardId{0}, LaneIndex{1});
  const std::vector<modules::MessageType> hello{{"hello", SHOAL_CODEC_JSON}};
  ctx_.catalogue.add({std::make_shared<modules::KnownType>("far", hello), placement});
  Inbox other;
  outflow_.messages().connect({&ctx_.inbox, &other});
  tell("a0", "1");
  messages_.run();
  const auto message_batch = other.take_batch();
  ASSERT_TRUE(message_batch);
  EXPECT_EQ(message_batch->envelopes.at(0).type(), journal::type_number("far"));
  EXPECT_EQ(message_batch->envelopes.at(0).message(), modules::message_number("hello"));
}

}  // namespace
}  // namespace shoal::engine
