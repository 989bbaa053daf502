// Goal: a refused ask gets its reason, and a refused reliable tell is left to its sender. Method: fakes,
// driven by hand.
#include "host/engine/outputs/message_sender.hpp"
#include "tests/unit/host/engine/lane_fakes.hpp"

namespace shoal::engine {
namespace {

class MessageSenderPart : public LanePartTest {
 protected:
  MessageSender& sender_ = outflow_.messages();
  EnvelopeParts parts_;
  EnvelopeBuffer buffer_;
};

TEST_F(MessageSenderPart, ARefusedAskIsAnswered) {
  parts_.reply_to = sender_.open_ask([](const Result<Reply>&) {}, now_ns_ + 5);
  EXPECT_EQ(sender_.ask_capacity(), asks_max - 1);
  EXPECT_EQ(ctx_.shared_state.timers.next_due_ns(), now_ns_ + 5);
  sender_.refuse(buffer_.add(parts_), DeadLetterReason::overloaded, "full");
  sender_.send_own();
  const auto message_batch = sender_.router().take_local();
  ASSERT_TRUE(message_batch);
  EXPECT_EQ(message_batch->envelopes.at(0).reply_to(), parts_.reply_to);
  EXPECT_EQ(to_view(message_batch->envelopes.at(0).body()), "overloaded: full");
  EXPECT_EQ(ctx_.counters.message_dead_letters, 1U);
}

TEST_F(MessageSenderPart, ARefusedReliableTellIsNoDeadLetter) {
  const TellMark mark;
  parts_.tell = &mark;
  sender_.refuse(buffer_.add(parts_), DeadLetterReason::no_shard, "");
  EXPECT_EQ(ctx_.counters.message_dead_letters, 0U);
}

}  // namespace
}  // namespace shoal::engine
