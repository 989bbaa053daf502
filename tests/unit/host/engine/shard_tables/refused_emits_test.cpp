// Goal: what Kafka refuses is sent again with growing pauses, each sometimes alone, until all is taken.
// Method: the pure object, with a broker that refuses batches for the sake of one record, and a clock by
// hand.

#include "host/engine/shard_tables/refused_emits.hpp"

#include <gtest/gtest.h>

#include <set>
#include <string>
#include <utility>

#include "shoal/base/bytes.hpp"

namespace shoal::engine {
namespace {

constexpr std::int64_t tick_ns = 100'000'000;
constexpr std::int64_t ten_ticks_ns = 10 * tick_ns;

journal::EmitId id_at(std::uint64_t sequence) { return {journal::Sequence{sequence}, 0}; }

class RefusedEmitsTest : public testing::Test {
 protected:
  void add(std::uint64_t sequence, std::optional<OutputIndex> output = 0) {
    emits_.add(id_at(sequence), {{"out", {"key", std::to_string(sequence), {}, -1}}, output, "too large"});
  }
  // What is sent with this tick. A batch with one of `refused_` in it is refused whole.
  std::vector<std::string> tick() {
    now_ns_ += tick_ns;
    std::vector<std::string> sent;
    bool is_refused = false;
    emits_.send_again(now_ns_, [&](const RefusedEmits::Refused& refused, std::size_t number) {
      EXPECT_EQ(number, sent.size());
      sent.push_back(*refused.emit.record.value);
      is_refused = is_refused || refused_.contains(sent.back());
      return true;
    });
    for (std::size_t i = 0; i < sent.size(); ++i) {
      if (is_refused) {
        kafka::DeliveryReport report;
        report.permanent = true;
        report.shares_batch = is_busy_ || sent.size() > 1;
        report.reason = "too large";
        emits_.refused_again(i, report);
      } else {
        emits_.taken(i);
      }
    }
    return sent;
  }
  // How long nothing is sent; then it was `sent_`.
  std::int64_t pause() {
    const std::int64_t begin_ns = now_ns_;
    do {
      sent_ = tick();
    } while (sent_.empty() && now_ns_ - begin_ns < 100 * ten_ticks_ns);
    return (now_ns_ - begin_ns + tick_ns) / ten_ticks_ns;
  }

  bool is_busy_ = false;  // other records join each batch
  RefusedEmits emits_;
  std::set<std::string> refused_;
  std::vector<std::string> sent_;
  std::int64_t now_ns_ = 1'000 * ten_ticks_ns;
};

using Sent = std::vector<std::string>;

TEST_F(RefusedEmitsTest, AnEmitThatAlwaysSharesItsBatchIsAtFaultOnlyAfterSeveralProbes) {
  is_busy_ = true;
  refused_ = {"1"};
  add(1);
  for (int ticks = 0; ticks < 2'000; ++ticks) tick();
  std::size_t probes = 0;
  for (int ticks = 0; ticks < 100; ++ticks) {
    EXPECT_EQ(emits_.may_skip(*emits_.all().begin()), probes == 20);
    emits_.hurry();
    probes += tick().size();
  }
  EXPECT_EQ(probes, 20U);
}

TEST_F(RefusedEmitsTest, PausesDoubleUpToAMinute) {
  refused_ = {"7"};
  add(7);
  for (const std::int64_t seconds : {1, 2, 4, 8, 16, 32, 60, 60}) EXPECT_EQ(pause(), seconds);
  refused_.clear();
  EXPECT_EQ(pause(), 60);
  EXPECT_TRUE(emits_.all().empty());
  EXPECT_EQ(tick(), Sent());
  add(9);
  EXPECT_EQ(pause(), 1) << "it is another trouble";
}

TEST_F(RefusedEmitsTest, MoreAndMoreGoAtOnceUntilOneIsTooLarge) {
  refused_ = {"5"};
  for (std::uint64_t sequence = 1; sequence <= 9; ++sequence) add(sequence);
  EXPECT_EQ(pause(), 1);
  EXPECT_EQ(sent_, Sent{"1"});
  EXPECT_EQ(tick(), (Sent{"2", "3"}));
  EXPECT_EQ(tick(), (Sent{"4", "5", "6", "7"}));
  EXPECT_EQ(tick(), Sent{"4"});
  EXPECT_EQ(tick(), (Sent{"5", "6"}));
  EXPECT_EQ(tick(), Sent{"5"});
  EXPECT_EQ(tick(), Sent{"6"});
  EXPECT_EQ(tick(), (Sent{"7", "8"}));
  EXPECT_EQ(tick(), Sent{"9"});
  EXPECT_EQ(emits_.all().size(), 1U);
  EXPECT_EQ(pause(), 2);
  EXPECT_EQ(sent_, Sent{"5"});
}

TEST_F(RefusedEmitsTest, OneWithoutASinkIsRetained) {
  add(1, std::nullopt);
  add(2);
  EXPECT_EQ(pause(), 1);
  EXPECT_EQ(sent_, Sent{"2"});
  EXPECT_EQ(pause(), 100) << "nothing goes";
  EXPECT_EQ(emits_.all().size(), 1U);
}

TEST_F(RefusedEmitsTest, NothingFollowsBeforeAllIsReported) {
  add(1);
  add(2);
  const auto send = [](const RefusedEmits::Refused&, std::size_t) { return true; };
  emits_.send_again(now_ns_, send);
  emits_.send_again(now_ns_ += ten_ticks_ns, send);
  add(1);
  EXPECT_EQ(pause(), 100);
  emits_.taken(0);
  EXPECT_EQ(tick(), Sent{"2"});
}

TEST_F(RefusedEmitsTest, CountsItsBytes) {
  const RetainedEmit emit{"out", {"key", std::string(1'000, 'x'), {}, -1}};
  emits_.add(id_at(1), {emit, 0, ""});
  emits_.add(id_at(1), {emit, 0, ""});
  EXPECT_EQ(emits_.bytes(), bytes_of(emit)) << "it is the same";
  emits_.add(id_at(2), {emit, 0, ""});
  EXPECT_EQ(emits_.bytes(), 2 * bytes_of(emit));
  EXPECT_EQ(pause(), 1);
  EXPECT_LT(emits_.bytes(), 2 * bytes_of(emit));
}

// A broker that takes letters of so many bytes.
class CutLetters : public testing::Test {
 protected:
  void add(std::string key, std::string value, bool too_large = true) {
    kafka::RecordCopy letter{std::move(key),
                             std::move(value),
                             {{"trace", std::string(500, 't')}, {"shoal-reason", "undecodable"}},
                             1'234};
    emits_.add(id_at(1), {{"dead-letters:letters", std::move(letter)}, 3, "larger than the topic takes"},
               too_large);
  }
  // How often it was sent until it was taken, or until it has to wait. What was taken is in `outbox_`.
  int run(std::size_t bytes_max) {
    int tries = 0;
    for (std::int64_t now_ns = ten_ticks_ns; now_ns < 3 * ten_ticks_ns; now_ns += tick_ns) {
      const auto send = [&](const RefusedEmits::Refused& refused, std::size_t) {
        ++tries;
        return refused.add_to(outbox_, 7);
      };
      emits_.send_again(now_ns, send);
      if (outbox_.empty()) continue;
      if (outbox_.bytes() <= bytes_max) return tries;
      outbox_.pop();
      kafka::DeliveryReport report;
      report.permanent = report.too_large = true;
      report.reason = "larger than the topic takes";
      emits_.refused_again(0, report);
    }
    return tries;
  }
  std::string header(std::size_t number) {
    const OutboxRecord letter = outbox_.front();
    return std::string(to_view(letter.headers[number].name)) + "=" +
           std::string(to_view(letter.headers[number].value));
  }

  RefusedEmits emits_;
  Outbox outbox_;
};

TEST_F(CutLetters, AQuarterIsLeftUntilItIsTaken) {
  add("key", std::string(100'000, 'x'));
  EXPECT_EQ(run(10'000), 2);
  const OutboxRecord letter = outbox_.front();
  EXPECT_EQ(letter.value.size, 6'250U);
  EXPECT_EQ(to_view(letter.key), "key");
  EXPECT_EQ(letter.timestamp_ms, -1) << "the time it is sent";
  ASSERT_EQ(letter.headers.size(), 2U) << "its record's own ones are gone";
  EXPECT_EQ(header(0), "shoal-cut=the first 6250 of 100000 bytes: larger than the topic takes");
  EXPECT_EQ(header(1), "shoal-reason=undecodable");
  EXPECT_EQ(emits_.stuck(), nullptr);
}

TEST_F(CutLetters, ItIsWholeWhereOnlyItsBatchWasTooLarge) {
  add("key", std::string(100'000, 'x'), false);
  EXPECT_EQ(run(200'000), 1);
  EXPECT_EQ(outbox_.front().value.size, 100'000U);
  EXPECT_EQ(outbox_.front().headers.size(), 2U);
  EXPECT_EQ(header(0).substr(0, 6), "trace=");
}

TEST_F(CutLetters, OfALongKeyAnEntityIdIsLeft) {
  add(std::string(900'000, 'k'), "");
  EXPECT_EQ(run(2'000), 1);
  EXPECT_EQ(outbox_.front().key.size, 1'024U);
}

TEST_F(CutLetters, WhereNothingHelpsSomebodyHasToKnow) {
  add("key", std::string(1'000, 'x'));
  EXPECT_EQ(run(10), 5) << "with 250, 62, 15, 3 and 0 bytes";
  ASSERT_NE(emits_.stuck(), nullptr);
  EXPECT_EQ(emits_.stuck()->reason, "larger than the topic takes");
}

}  // namespace
}  // namespace shoal::engine
