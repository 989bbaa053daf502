// Goal: an output that Kafka refuses holds its partition, and a dead letter is sent again. Method: fakes,
// driven by hand.
#include "host/engine/outputs/output_sender.hpp"
#include "tests/unit/host/engine/lane_fakes.hpp"

namespace shoal::engine {
namespace {

class OutputSenderPart : public LanePartTest {
 protected:
  void send_refused(OutputIndex output) {
    add_shards();
    feed({});
    const Ticket ticket = partition().ledger().add(Offset{0}, 1, RecordEnd::done);
    ctx_.outbox().add(
        {output, tag_of(partition().origin(), ticket.value), null_bytes, to_bytes("value"), {}, -1});
    producer_.status = kafka::SendStatus::queue_full;
    EXPECT_FALSE(sender_.send(ctx_.outbox()));
    producer_.status = kafka::SendStatus::refused;
    EXPECT_TRUE(sender_.send(ctx_.outbox()));
  }

  OutputSender& sender_ = outflow_.outputs();
};

TEST_F(OutputSenderPart, ARefusedOutputHoldsItsPartitionByName) {
  send_refused(0);
  EXPECT_THAT(issues_.at(0).reason, testing::HasSubstr("an output to topic out was rejected: told to"));
  EXPECT_EQ(partition().ledger().committable(), Offset{0});
}

TEST_F(OutputSenderPart, ARefusedDeadLetterIsSentAgainAndItsRecordFinishesThen) {
  send_refused(1);
  EXPECT_EQ(partition().retained_records(), 1U);
  producer_.status = kafka::SendStatus::sent;
  for (int ticks = 0; ticks < 2; ++ticks, pass_ms(60'000)) sender_.retry_refused();
  EXPECT_TRUE(sender_.send(ctx_.outbox()));
  acknowledge();
  EXPECT_EQ(producer_.values, Lines{"value"});
  EXPECT_EQ(partition().ledger().committable(), Offset{1});
  EXPECT_TRUE(issues_.empty());
}

TEST_F(OutputSenderPart, AnOutputBeyondTheSlotsOfATagTakesOneThatHasNothingInFlight) {
  OutputTable table = ctx_.table;
  table.outputs.resize(output_slots + 1, table.outputs.front());
  ctx_.set_outputs(table);
  for (OutputIndex output = 0; output <= output_slots; ++output)
    ctx_.outbox().add({output, 0, null_bytes, to_bytes("value"), {}, -1});
  EXPECT_FALSE(sender_.send(ctx_.outbox()));
  acknowledge();
  ctx_.outbox().add({0, 0, null_bytes, to_bytes("value"), {}, -1});
  EXPECT_TRUE(sender_.send(ctx_.outbox()));
  acknowledge();
  for (OutputIndex output = 0; output <= output_slots; ++output)
    EXPECT_EQ(ctx_.counters.outputs[output].acknowledged, output == 0 ? 2U : 1U) << output;
}

}  // namespace
}  // namespace shoal::engine
