// Goal: every record, message and turn that comes to nothing is counted with its reason, and can be looked
// up; however many they are, only the newest are kept. Method: dead letters of each kind, without a lane.

#include "host/engine/outputs/dead_letters.hpp"

#include <gtest/gtest.h>

#include <string>

#include "shoal/base/bytes.hpp"

namespace shoal::engine {
namespace {

constexpr std::int64_t letter_time_ms = 1'234'567;

class DeadLettersTest : public testing::Test {
 protected:
  static const Envelope& message(EnvelopeBuffer& buffer, EnvelopeKind kind) {
    EnvelopeParts parts;
    parts.kind = kind;
    parts.id = "N1";
    parts.body = to_bytes(std::string_view("secret"));
    if (kind != EnvelopeKind::tell) parts.reply_to = {0, this_host, 3, 1};
    return buffer.add(parts);
  }

  DeadLetterEntry last() const { return log_.read(std::nullopt, 1).entries.at(0); }
  std::uint64_t messages(DeadLetterReason reason) const {
    return counters_.message_dead_letters_by_reason[static_cast<std::size_t>(reason)];
  }

  DeadLetterLog log_{1};
  LaneCounters counters_{0};
  DeadLetters letters_{{LaneIndex{0},
                        {.wall = [](void*) { return letter_time_ms * ns_per_ms; }},
                        &log_,
                        [](const Envelope&) {
                          return DeadLetterEntry::Sender{"account", "a7"};
                        }},
                       counters_};
  EnvelopeBuffer buffer_;
};

TEST_F(DeadLettersTest, ARecordIsKnownByItsPlace) {
  shoal_record record{};
  record.key = to_bytes(std::string_view("N14228"));
  record.value = to_bytes(std::string_view("secret"));
  record.partition = 3;
  record.offset = 17;
  record.topic = to_bytes(std::string_view("flights-2013"));
  letters_.add({to_view(record.key), RecordView{&record}},
               {"aircraft", "flight", DeadLetterReason::undecodable, "field 'dep': expected a number"});
  const DeadLetterEntry entry = last();
  EXPECT_EQ(entry.kind, DeadLetterKind::record);
  EXPECT_EQ(entry.reason, DeadLetterReason::undecodable);
  EXPECT_EQ(entry.time_ms, letter_time_ms);
  EXPECT_EQ(entry.type + "/" + entry.id + "/" + entry.message, "aircraft/N14228/flight");
  EXPECT_EQ(entry.detail, "field 'dep': expected a number");
  EXPECT_EQ(entry.body_bytes, 6U);
  ASSERT_TRUE(entry.position);
  EXPECT_EQ(entry.position->topic, "flights-2013");
  EXPECT_EQ(entry.position->offset, 17);
  const auto reason = static_cast<std::size_t>(DeadLetterReason::undecodable);
  EXPECT_EQ(counters_.record_dead_letters_by_reason[reason], 1U);
  EXPECT_EQ(counters_.message_dead_letters, 0U);
}

TEST_F(DeadLettersTest, AMessageIsKnownByWhoWasMeantAndWhoAsked) {
  letters_.add(Input::of(message(buffer_, EnvelopeKind::ask)), {"account", "get", DeadLetterReason::parked});
  EXPECT_EQ(last().kind, DeadLetterKind::ask);
  ASSERT_TRUE(last().sender);
  EXPECT_EQ(last().sender->id, "a7");
  letters_.add(Input::of(message(buffer_, EnvelopeKind::tell)), {"", "", DeadLetterReason::no_shard});
  EXPECT_EQ(last().kind, DeadLetterKind::tell);
  EXPECT_EQ(last().type, "");
  EXPECT_EQ(counters_.message_dead_letters, 2U);
  EXPECT_EQ(messages(DeadLetterReason::parked), 1U);
  EXPECT_EQ(messages(DeadLetterReason::no_shard), 1U);
}

TEST_F(DeadLettersTest, RepliesAndTurnsHaveAReasonToo) {
  letters_.add_late_reply(message(buffer_, EnvelopeKind::reply));
  EXPECT_EQ(last().kind, DeadLetterKind::reply);
  letters_.add({}, {"account", "", DeadLetterReason::turn_failed, "no coins"});
  EXPECT_EQ(last().kind, DeadLetterKind::turn);
  EXPECT_EQ(last().detail, "no coins");
  EXPECT_EQ(messages(DeadLetterReason::nobody_waits), 1U);
  EXPECT_EQ(messages(DeadLetterReason::turn_failed), 1U);
  EXPECT_EQ(counters_.message_dead_letters, 1U) << "a reply that comes late is no message that was lost";
}

TEST_F(DeadLettersTest, AFloodIsCountedAndItsFirstAreRetained) {
  const std::size_t sent = DeadLetterLog::entries_per_lane + 500;
  for (std::size_t i = 0; i < sent; ++i)
    letters_.add({}, {"account", "", DeadLetterReason::turn_failed, std::to_string(i)});
  EXPECT_EQ(last().detail, std::to_string(DeadLetterLog::entries_per_lane - 1));
  EXPECT_EQ(messages(DeadLetterReason::turn_failed), sent);
  letters_.tick();
  letters_.add({}, {"account", "", DeadLetterReason::turn_failed, "after the tick"});
  EXPECT_EQ(last().detail, "after the tick");
}

TEST(FramingError, NamesOnlyAFramedValue) {
  using std::string_view_literals::operator""sv;
  EXPECT_TRUE(framing_error(to_bytes("\0\0\0\0\x07\x02\x08"sv)));
  EXPECT_TRUE(framing_error(to_bytes("\0\0\0\0\x07{\"a\":1}"sv)));
  EXPECT_FALSE(framing_error(to_bytes("{\"a\":1}"sv)));
}

}  // namespace
}  // namespace shoal::engine
