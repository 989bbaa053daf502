// Goal: a retry leaves no log that a host of release 0.1.0 would make unreadable. Method: a topic in memory,
// from which the test deletes as that release does, and whose start offset then moves back.
#include <gtest/gtest.h>

#include "journal/kafka/kafka_chain.hpp"
#include "tests/unit/journal/kafka/kafka_side.hpp"

namespace shoal::journal {
namespace {

class OldSuccessor : public testing::Test {
 protected:
  OldSuccessor() {
    owner_.claim();
    owner_.append_and_commit(1);
  }

  KafkaChain read_from(std::int64_t start) const {
    KafkaChain chain(JournalId{1}, owner_.shard);
    for (std::int64_t offset = start; offset < kafka_.end(0); ++offset) {
      const KafkaMessage message = decode_kafka_message(kafka_.at(0, offset)).value();
      EXPECT_TRUE(chain.take(Offset(offset), message.head, message.marks).has_value());
    }
    return chain;
  }

  // A copy of one checkpoint's first message arrives just before the next checkpoint.
  void repeat_a_beginning() {
    const std::int64_t first = kafka_.end(0);
    const Sequence begin = owner_.log->append(owner_.shard, CheckpointBegin{});
    owner_.append_and_commit(1);
    owner_.log->append(owner_.shard, CheckpointEnd{begin});
    owner_.append_and_commit(1);
    owner_.checkpoint();
    kafka_.append(0, kafka_.at(0, first));
    while (owner_.land()) {
    }
    owner_.settle();
    EXPECT_EQ(owner_.failures.size(), 1U);
  }

  // Release 0.1.0 deletes all before the last checkpoint, and a broker's crash may undo any part of that.
  bool survives_deletion() const {
    const KafkaChain whole = read_from(0);
    for (std::int64_t start = 0; start <= whole.checkpoint()->offset.value; ++start) {
      const KafkaChain rest = read_from(start);
      if (!rest.is_whole() || rest.next() != whole.next()) return false;
    }
    return true;
  }

  sim::MemoryKafka kafka_{1};
  kafka_side::KafkaSide owner_{kafka_, 1};
};

TEST_F(OldSuccessor, FindsNoCheckpointBehindAFalseBase) {
  owner_.may_have_old_successor = true;
  repeat_a_beginning();
  EXPECT_TRUE(survives_deletion());
}

TEST_F(OldSuccessor, WouldDamageALogThatWasNotWrittenForIt) {
  repeat_a_beginning();
  EXPECT_FALSE(survives_deletion());
}

TEST_F(OldSuccessor, AWaitingEndIsSentWithoutAnotherSubmit) {
  for (const bool is_still_possible : {true, false}) {
    const std::int64_t first = kafka_.end(0);
    owner_.may_have_old_successor = true;
    owner_.checkpoint();
    owner_.may_have_old_successor = is_still_possible;
    owner_.settle();
    EXPECT_EQ(kafka_.low(0), first);
  }
}

}  // namespace
}  // namespace shoal::journal
