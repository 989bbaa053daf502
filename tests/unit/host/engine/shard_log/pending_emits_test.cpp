// Goal: an emit is done only when Kafka has taken it. Method: made-up reports and replayed emits.

#include "host/engine/shard_log/pending_emits.hpp"

#include <gtest/gtest.h>

#include "tests/unit/host/engine/shard_log/journal_fakes.hpp"

namespace shoal::engine::journal_parts_test {
namespace {

class PendingEmitsTest : public testing::Test {
 protected:
  PendingEmitsTest() { emits_.claimed(claim_at(5)); }
  std::uint64_t done() { return emits_.note_done().value().sequence.value; }

  const SinkNames outputs_{"out"};
  PendingEmits emits_{"note", {}, &outputs_};
  Outbox outbox_;
};

TEST_F(PendingEmitsTest, ARecordIsDoneWhenItsEmitsAndAllEarlierOnesAre) {
  emits_.add(journal::Sequence{5}, 2);
  emits_.add(journal::Sequence{6}, 1);
  emits_.acknowledged(1);
  emits_.acknowledged(0);
  EXPECT_EQ(done(), 4U);
  emits_.acknowledged(0);
  EXPECT_FALSE(emits_.is_done_noted());
  EXPECT_EQ(done(), 6U);
}

TEST_F(PendingEmitsTest, ARefusedEmitIsSentAgainAfterASecond) {
  const kafka::RecordCopy copy{{}, "v", {{std::string(emit_id_header), "j/note/0/5/0"}}};
  kafka::DeliveryReport report;
  report.tag = emits_.next_tag();
  report.reason = "no right to write";
  report.record = std::make_shared<kafka::RecordCopy>(copy);
  emits_.add(journal::Sequence{5}, 1);
  emits_.retain_refused(report);
  EXPECT_FALSE(emits_.awaits_reports());
  EXPECT_EQ(done(), 4U);
  emits_.send_refused(outbox_, 0);
  EXPECT_TRUE(outbox_.empty());
  emits_.send_refused(outbox_, 1'000'000'000);
  ASSERT_FALSE(outbox_.empty());
  emits_.acknowledged(ticket_of(outbox_.front().tag));
  EXPECT_EQ(done(), 5U);
}

TEST_F(PendingEmitsTest, ARecoverySendsWhatIsNotDoneAndNamesASinkThatIsMissing) {
  emits_.replay({journal::Sequence{1}, 0}, {"out", {}, "done", {}});
  emits_.replay({journal::Sequence{2}, 0}, {"out", {}, "pending", {}});
  emits_.replay({journal::Sequence{3}, 0}, {"gone", {}, "retained", {}});
  emits_.replay_done(journal::EmitId{journal::Sequence{1}, 0});
  emits_.recovered();
  Outbox full(1);
  EXPECT_FALSE(emits_.resend(full));
  ASSERT_TRUE(emits_.resend(outbox_));
  EXPECT_EQ(to_view(outbox_.front().value), "pending");
  emits_.acknowledged(ticket_of(outbox_.front().tag));
  EXPECT_EQ(done(), 2U);
  outbox_.pop();
  ASSERT_EQ(outbox_.front().output, foreign_sink);
  EXPECT_EQ(to_view(outbox_.front().take_foreign_sink()), "gone");
}

}  // namespace
}  // namespace shoal::engine::journal_parts_test
