// Goal: committed outputs that consumers cannot see are reported, and no others. Method: a scripted broker.
#include "host/transactions/output_audit.hpp"

#include <gtest/gtest.h>

namespace shoal::transactions {
namespace {

class OutputAuditTest : public testing::Test, OutputAudit::Broker {
 protected:
  void commit(std::int64_t offset) {
    const kafka::TransactionalProducer::Commit record{{"out", Partition{0}}, Offset{offset}};
    audit_.committed({&record, 1});
  }
  // Returns the codes of the issues after a check.
  std::string check(std::int64_t stable, std::int64_t now_ms) {
    stable_ = Offset{stable};
    audit_.check(*this, now_ms, 1'000);
    std::vector<management::HealthIssue> issues;
    audit_.add_warnings(issues);
    std::string codes;
    for (const management::HealthIssue& issue : issues) codes += issue.code;
    return codes;
  }

  Result<std::vector<Offset>> stable_offsets(std::span<const kafka::TopicPartition>) override {
    return std::vector<Offset>{stable_};
  }
  Result<bool> is_aborted(const kafka::TopicPartition&, Offset) override { return is_aborted_; }

  OutputAudit audit_;
  Offset stable_;
  bool is_aborted_ = false;
};

TEST_F(OutputAuditTest, AStableOffsetThatKeepsUpIsNoIssue) {
  for (std::int64_t round = 1; round < 5; ++round) {
    commit(10 * round);
    EXPECT_EQ(check(10 * round - 5, 2'000 * round), "");
  }
  audit_.producer_ended(9'000);
  EXPECT_EQ(check(42, 10'000), "");
  EXPECT_FALSE(audit_.has_work());
}

TEST_F(OutputAuditTest, AHangingTransactionIsReportedUntilItEnds) {
  commit(10);
  EXPECT_EQ(check(5, 0), "");
  EXPECT_EQ(check(5, 1'000), "outputs_hidden");
  is_aborted_ = true;
  EXPECT_EQ(check(12, 2'000), "outputs_lost");
}

TEST_F(OutputAuditTest, ACommitThatTheNextProducerAbortsIsReported) {
  commit(10);
  audit_.producer_ended(0);
  is_aborted_ = true;
  EXPECT_EQ(check(12, 100), "outputs_lost");
}

}  // namespace
}  // namespace shoal::transactions
