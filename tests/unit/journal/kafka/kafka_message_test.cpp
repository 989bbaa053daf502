// Goal: a message says what it was told, and nothing else is taken for one. Method: every kind there and
// back; every byte flipped; every length.
#include "journal/kafka/kafka_message.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <array>
#include <set>

#include "journal/crc32c.hpp"
#include "journal/fields.hpp"
#include "journal/record_codec.hpp"

namespace shoal::journal {
namespace {

using testing::HasSubstr;

KafkaHead claim_head() {
  return {KafkaMessageKind::claim,
          {1, 2, 3},
          {TypeNumber(7), ShardId(3)},
          {},
          OwnerId(9),
          {4, 5},
          6,
          {},
          0,
          2'500};
}

std::string message_of(KafkaHead head, std::initializer_list<RecordBody> bodies,
                       std::string_view writer = "") {
  std::string bytes(kafka_head_bytes, '\0');
  for (const RecordBody& body : bodies) {
    const std::size_t at = bytes.size();
    bytes.resize(at + encoded_bytes(body));
    encode({head.shard, head.epoch, Sequence(head.first.value + head.count++), kind_of(body)}, body,
           bytes.data() + at);
  }
  seal_kafka_message(head, writer, bytes);
  return bytes;
}

KafkaHead records_head(std::uint64_t first) {
  KafkaHead head = claim_head();
  head.kind = KafkaMessageKind::records;
  head.epoch = Epoch(11);
  head.first = Sequence(first);
  head.earlier_lease_ms = 9'000;
  return head;
}

std::string refusal(std::string_view bytes) {
  const auto message = decode_kafka_message(bytes);
  EXPECT_FALSE(message);
  return message ? "" : message.error().message;
}

// A message whose sum holds, with another number at a place.
std::string changed(std::string bytes, std::size_t at, std::uint32_t number) {
  store(bytes.data() + at, number);
  store(bytes.data() + 4, crc32c(std::string_view(bytes).substr(8)));
  return bytes;
}

TEST(KafkaMessageTest, NoTwoMessagesOfAPartitionHaveOneKey) {
  KafkaHead other_claim = claim_head();
  ++other_claim.attempt;
  std::set<std::string> keys;
  for (const std::string& message :
       {message_of(claim_head(), {}), message_of(other_claim, {}), message_of(records_head(1), {Closed{}}),
        message_of(records_head(2), {Closed{}}), message_of(records_head(2), {Closed{}, Closed{}})})
    keys.emplace(kafka_key_of(message));
  EXPECT_EQ(keys.size(), 5U);
}

TEST(KafkaMessageTest, AClaimGoesThereAndBack) {
  const KafkaHead head = claim_head();
  const std::string bytes = message_of(head, {}, "host\ntopic");
  const auto message = decode_kafka_message(bytes);
  ASSERT_TRUE(message) << message.error().message;
  EXPECT_EQ(message.value().head, head);
  EXPECT_EQ(message.value().marks, KafkaMarks{});
  EXPECT_EQ(message.value().records, "");
  EXPECT_EQ(message.value().writer, "host\ntopic");
}

TEST(KafkaMessageTest, RecordsGoThereAndBackWithWhatMatters) {
  const std::string bytes = message_of(
      records_head(20), {CheckpointBegin{}, Renew{}, CheckpointEnd{Sequence(20)}, Closed{}}, "host");
  const auto message = decode_kafka_message(bytes);
  ASSERT_TRUE(message) << message.error().message;
  EXPECT_EQ(message.value().head.first, Sequence(20));
  EXPECT_EQ(message.value().head.count, 4U);
  EXPECT_EQ(message.value().head.lease_ms, 2'500U);
  EXPECT_EQ(message.value().head.earlier_lease_ms, 9'000U);
  EXPECT_EQ(message.value().writer, "host");
  KafkaMarks marks;
  marks.begins_checkpoint = Sequence(20);
  marks.ends_checkpoint = Sequence(20);
  marks.closes = true;
  EXPECT_EQ(message.value().marks, marks);
  KafkaMarks noted;
  note(noted, Sequence(20), CheckpointBegin{});
  note(noted, Sequence(22), CheckpointEnd{Sequence(20)});
  note(noted, Sequence(23), Closed{});
  EXPECT_EQ(noted, marks);
}

TEST(KafkaMessageTest, NoFlippedByteAndNoOtherLengthIsBelieved) {
  const std::string bytes = message_of(records_head(1), {Renew{}, Closed{}});
  for (std::size_t at = 0; at < bytes.size(); ++at) {
    std::string flipped = bytes;
    flipped[at] = static_cast<char>(flipped[at] ^ 0x10);
    EXPECT_FALSE(decode_kafka_message(flipped)) << at;
    const bool has_magic_bytes = at >= 4;
    EXPECT_NE(decode_kafka_message(std::string_view(bytes).substr(0, at)).has_value(), has_magic_bytes) << at;
  }
  EXPECT_FALSE(decode_kafka_message(bytes + "x"));
}

TEST(KafkaMessageTest, ARecordWithoutTheMagicBytesIsForeign) {
  for (const std::string& bytes : {std::string(), std::string(8, '\0'), std::string(200, 'x')}) {
    const auto message = decode_kafka_message(bytes);
    ASSERT_TRUE(message);
    EXPECT_EQ(message.value().head.kind, KafkaMessageKind::foreign);
  }
}

TEST(KafkaMessageTest, WhatIsNotOursIsNamed) {
  const std::string records = message_of(records_head(1), {Renew{}});
  EXPECT_THAT(refusal(changed(records, 8, 3)), HasSubstr("another version"));
  const std::string shorter = records.substr(0, 100);  // as the head of version 1
  EXPECT_THAT(refusal(changed(shorter, 8, 1)), HasSubstr("another version"));
  EXPECT_THAT(refusal(changed(shorter, 8, 2)), HasSubstr("truncated"));
  EXPECT_THAT(refusal(changed(records, 12, 4)), HasSubstr("kind that this version"));
  EXPECT_THAT(refusal(changed(records, 12, 2)), HasSubstr("does not match its kind"));
  EXPECT_THAT(refusal(changed(records, 88, 2)), HasSubstr("wrong record count"));
  EXPECT_THAT(refusal(changed(records, 80, 2)), HasSubstr("wrong epoch"));
  EXPECT_THAT(refusal(changed(records, kafka_head_bytes, 400)), HasSubstr("truncated"));
  EXPECT_THAT(refusal(changed(records, 100, 400)), HasSubstr("truncated"));
  EXPECT_THAT(refusal(changed(records, kafka_head_bytes + 32, 99)), HasSubstr("kind that this version"));
  EXPECT_THAT(refusal(message_of(claim_head(), {Renew{}})), HasSubstr("does not match its kind"));
  std::string end = message_of(records_head(1), {CheckpointEnd{Sequence(1)}});
  end.back() = static_cast<char>(0x80);
  store(end.data() + 4, crc32c(std::string_view(end).substr(8)));
  EXPECT_THAT(refusal(end), HasSubstr("malformed checkpoint_end"));
}

}  // namespace
}  // namespace shoal::journal
