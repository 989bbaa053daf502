// Goal: a section carries every field of every kind, and a reader takes nothing that breaks a rule. Method:
// two hosts' numbers, one writer and one reader; bytes changed by hand.
#include "host/engine/remote/wire.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "host/engine/messages/lane_clock.hpp"
#include "shoal/base/bytes.hpp"

namespace shoal::engine {
namespace {

class SectionTest : public testing::Test {
 protected:
  static constexpr std::int64_t sent_ns = 5'000 * ns_per_ms;
  static constexpr std::int64_t came_ns = 90 * ns_per_ms;

  SectionTest() { writer_.begin(sent_ns); }

  void add(const EnvelopeParts& parts) {
    Envelope& envelope = envelopes_.add(parts);
    envelope.set_route({5, this_host}, 77);
    writer_.add(envelope);
  }

  // "taken" or the error, for each entry.
  std::vector<std::string> read(std::string_view bytes) {
    auto reader = SectionReader::open(bytes, there_, came_ns);
    if (!reader) return {reader.error().message};
    std::vector<std::string> outcomes;
    for (SectionEntry entry;;) {
      const Result<bool> next = reader.value().next(entry);
      if (next && !next.value()) return outcomes;
      outcomes.push_back(next ? "taken" : next.error().message);
    }
  }

  void read_first() {
    auto reader = SectionReader::open(writer_.bytes(), there_, came_ns);
    ASSERT_TRUE(reader.has_value());
    EXPECT_EQ(reader.value().lane(), 3);
    const Result<bool> next = reader.value().next(entry_);
    ASSERT_TRUE(next.has_value() && next.value());
  }

  Hosts here_{11};
  Hosts there_{22};
  SectionWriter writer_{here_, 3};
  EnvelopeBuffer envelopes_;
  SectionEntry entry_;
};

TEST_F(SectionTest, AReliableTellKeepsItsEventTime) {
  const TellMark mark{.number = 3};
  add({.hops = 255,
       .id = "to",
       .request_id = "key",
       .tell = &mark,
       .sender_id = "from",
       .event_time_ms = 1'234});
  read_first();
  EXPECT_EQ(entry_.parts.event_time_ms, 1'234);
  EXPECT_EQ(entry_.parts.hops, 255);
  EXPECT_EQ(entry_.parts.request_id, "key");
  EXPECT_EQ(entry_.parts.sender_id, "from");
}

TEST_F(SectionTest, AnAcknowledgementKeepsTheAgeOfItsWaiter) {
  const TellMark mark{.number = 3, .wait = ForwardWait::stashed, .unawaited_s = 10};
  add({.kind = EnvelopeKind::acknowledgement, .tell = &mark});
  read_first();
  EXPECT_EQ(entry_.parts.tell->wait, mark.wait);
  EXPECT_EQ(entry_.parts.tell->unawaited_s, mark.unawaited_s);
}

TEST_F(SectionTest, WatermarksKeepTheirFieldsUnlessTheyAreInconsistent) {
  const WatermarkReport report{
      TypeNumber{UINT32_MAX}, ShardId{9}, {4, no_watermark, INT64_MAX, 7}, false, true, 8};
  writer_.add(report);
  read_first();
  EXPECT_EQ(entry_.report, report);
  writer_.add(WatermarkReport{.watermarks = {.input_ms = 5, .output_ms = 6}});
  EXPECT_THAT(read(writer_.bytes()), testing::ElementsAre("taken", testing::HasSubstr("malformed")));
}

TEST_F(SectionTest, AFrontierKeepsItsFieldsUnlessTheyAreInconsistent) {
  Frontier frontier{TypeNumber{UINT32_MAX}, 7, Partition{3}, true, admits_all, admits_none, Offset{9}, 5};
  for (std::uint32_t shard = 0; shard < 16'384; ++shard)
    frontier.sent.push_back({ShardId{UINT32_MAX - 16'384 + shard}, UINT32_MAX, UINT64_MAX});
  writer_.add(frontier);
  read_first();
  EXPECT_EQ(entry_.frontier, frontier);
  writer_.add(Frontier{.until_ms = -2});
  writer_.add(Frontier{.sent = {{ShardId{1}}, {ShardId{0}}}});
  EXPECT_THAT(read(writer_.bytes()), testing::ElementsAre("taken", testing::HasSubstr("malformed"),
                                                          testing::HasSubstr("malformed")));
}

TEST_F(SectionTest, WatermarksWithoutAnAwaitedTimeAwaitAnyAdvance) {
  const std::size_t size_at = writer_.bytes().size();
  writer_.add(WatermarkReport{.awaited_ms = 5});
  std::string bytes(writer_.bytes());
  bytes.pop_back();
  --bytes[size_at];
  auto reader = SectionReader::open(bytes, there_, came_ns);
  ASSERT_TRUE(reader.value().next(entry_).value());
  EXPECT_EQ(entry_.report, WatermarkReport{.awaited_ms = awaits_any_advance});
}

TEST_F(SectionTest, TheLargestAskKeepsItsFieldsAndTheTimeThatIsLeft) {
  const std::string id(SHOAL_ENTITY_ID_BYTES_MAX, 'i');
  const std::string body(body_bytes_max, 'b');
  add({.kind = EnvelopeKind::ask,
       .only_if_active = true,
       .receipt = Receipt::processed,
       .type = TypeNumber{UINT32_MAX},
       .shard = ShardId{9},
       .message = MessageNumber{4},
       .id = id,
       .body = to_bytes(body),
       .traceparent = "trace",
       .request_id = "request",
       .reply_to = {1, here_.add(33), 6, 7},
       .deadline_ns = sent_ns + 250 * ns_per_ms,
       .codec = SHOAL_CODEC_JSON});
  EXPECT_LT(writer_.bytes().size(), 2U * 1024 * 1024);
  there_.add(44);
  read_first();
  const EnvelopeParts& parts = entry_.parts;
  EXPECT_TRUE(parts.kind == EnvelopeKind::ask && parts.only_if_active && parts.receipt == Receipt::processed);
  EXPECT_TRUE(parts.type == TypeNumber{UINT32_MAX} && parts.shard == ShardId{9} &&
              parts.message == MessageNumber{4});
  EXPECT_TRUE(parts.id == id && to_view(parts.body) == body && parts.hash == hash_of(id));
  EXPECT_TRUE(parts.traceparent == "trace" && parts.request_id == "request" &&
              parts.codec == SHOAL_CODEC_JSON);
  EXPECT_EQ(parts.reply_to, (ReplyAddress{1, there_.add(33), 6, 7}));
  EXPECT_EQ(parts.deadline_ns, came_ns + 250 * ns_per_ms);
  EXPECT_EQ(entry_.decision, 77U);
}

TEST_F(SectionTest, AReturnedAskIsAtHomeAgainAndStaysLate) {
  add({.kind = EnvelopeKind::returned, .id = "a", .reply_to = {1, here_.add(22), 6, 7}, .deadline_ns = 1});
  read_first();
  EXPECT_EQ(entry_.lane, 5);
  EXPECT_EQ(entry_.parts.reply_to.host, this_host);
  EXPECT_EQ(entry_.parts.deadline_ns, came_ns);
  EXPECT_TRUE(is_null(entry_.parts.body));
}

TEST_F(SectionTest, AnEntryThatBreaksARuleIsDroppedAlone) {
  const std::string body(body_bytes_max + 1, 'b');
  add({.kind = EnvelopeKind::tell});
  add({.kind = EnvelopeKind::ask, .id = "a"});
  add({.kind = EnvelopeKind::ask, .id = "a", .reply_to = {ReplyAddress::callback_lane, this_host, 0, 0}});
  add({.kind = EnvelopeKind::acknowledgement});
  add({.kind = EnvelopeKind::forwarded, .reply_to = {1, this_host, 0, 1}});
  add({.id = "a", .body = to_bytes(body)});
  add({.id = "a"});
  const auto is_wrong = testing::HasSubstr("malformed");
  EXPECT_THAT(read(writer_.bytes()),
              testing::ElementsAre(is_wrong, is_wrong, is_wrong, is_wrong, is_wrong, is_wrong, "taken"));
}

TEST_F(SectionTest, NoBeginningOfASectionIsTakenForAnEntry) {
  add({.id = "a", .body = to_bytes(std::string_view("body"))});
  for (std::size_t size = 0; size < writer_.bytes().size(); ++size)
    EXPECT_THAT(read(writer_.bytes().substr(0, size)), testing::Each(testing::HasSubstr("truncated")))
        << size;
}

TEST_F(SectionTest, ALaterVersionMayAddKindsAndFieldsButIsRefusedByItsNumber) {
  writer_.add(2, Credit{100, 1});
  std::string bytes(writer_.bytes());
  ++bytes[3];
  bytes += "x";
  bytes += std::string("\6\0\0\0\77y", 6);
  EXPECT_THAT(read(bytes), testing::ElementsAre("taken"));
  ++bytes[0];
  EXPECT_THAT(read(bytes), testing::ElementsAre(testing::HasSubstr("run the same release")));
}

TEST(HostsTest, AMemberKeepsItsNumberWhileOthersComeAndGo) {
  Hosts hosts(1);
  hosts.keep({2});
  const HostIndex member = hosts.add(2);
  for (std::uint64_t uid = 3; uid < Hosts::hosts_max + 10; ++uid)
    ASSERT_EQ(hosts.uid_of(hosts.add(uid)), uid);
  EXPECT_EQ(hosts.find(2), member);
  EXPECT_EQ(hosts.find(1), this_host);
  EXPECT_EQ(hosts.find(3), std::nullopt);
}

}  // namespace
}  // namespace shoal::engine
