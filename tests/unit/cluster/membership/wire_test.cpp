// Goal: a message comes off the wire as it went on, and whatever
// else comes is refused by name. Method: messages with a value in every field, cut and changed at every byte.
#include "cluster/membership/wire.hpp"

#include <gtest/gtest.h>

#include <memory>
#include <string>

namespace shoal::cluster {
namespace {

Record wire_record(std::uint64_t uid, MemberState state) {
  Record record;
  record.member.profile = std::make_shared<const Profile>(
      Profile{"node-" + std::to_string(uid), "10.0.0.1:7000", Uid{uid}, {"frontend", "b"}, 9, "0.1.0"});
  record.member.state = state;
  record.member.up_number = 7;
  record.member.health.refutation = 3;
  record.member.health.unreachable_through = 5;
  record.member.health.observers.insert(Uid{11});
  record.member.health.observers.insert(Uid{12});
  record.removed_age_ms = 9'000;
  return record;
}

// With a value in each field that every message has.
Message headed(MessageKind kind) {
  Message message;
  message.kind = kind;
  message.is_view_agreed = true;
  message.from = Uid{0x0102030405060708};
  message.to = Uid{2};
  message.content = 3;
  message.view = 4;
  message.sequence = 5;
  message.subject = Uid{6};
  return message;
}

Message full_message() {
  Message message = headed(MessageKind::records);
  message.accepted = true;
  message.wanted = 0x8000000000000001;
  message.acknowledged = Bits(70);
  message.acknowledged.set(69);
  message.buckets = {1, UINT64_MAX};
  message.records = {wire_record(20, MemberState::up), wire_record(21, MemberState::removed)};
  message.metrics = {{.uid = Uid{20},
                      .sequence = 1,
                      .cpu_permille = 2,
                      .lanes_permille = 3,
                      .memory_mib = 4,
                      .shards = 5,
                      .lag = 6}};
  message.settings = {{"shards", "64"}, {"partitioner", "murmur2"}};
  message.reason = "no";
  return message;
}

std::string bytes_of(const Message& message) {
  std::string bytes;
  encode(message, bytes);
  return bytes;
}

std::string refusal_of(std::string_view bytes) {
  const auto message = decode(bytes);
  return message ? "" : message.error().message;
}

TEST(WireTest, EveryFieldComesAsItWent) {
  const Message sent = full_message();
  const std::string bytes = bytes_of(sent);
  EXPECT_EQ(bytes.size(), wire_bytes(sent));
  const Message message = decode(bytes).value();
  EXPECT_EQ(message.kind, sent.kind);
  EXPECT_TRUE(message.accepted);
  EXPECT_TRUE(message.is_view_agreed);
  EXPECT_EQ(message.from, sent.from);
  EXPECT_EQ(message.to, sent.to);
  EXPECT_EQ(message.content, sent.content);
  EXPECT_EQ(message.view, sent.view);
  EXPECT_EQ(message.sequence, sent.sequence);
  EXPECT_EQ(message.subject, sent.subject);
  EXPECT_EQ(message.wanted, sent.wanted);
  EXPECT_EQ(message.acknowledged.words(), sent.acknowledged.words());
  EXPECT_EQ(message.buckets, sent.buckets);
  EXPECT_EQ(message.metrics, sent.metrics);
  EXPECT_EQ(message.settings, sent.settings);
  EXPECT_EQ(message.reason, sent.reason);
  ASSERT_EQ(message.records.size(), 2U);
  for (std::size_t i = 0; i < 2; ++i) {
    const Member& member = message.records[i].member;
    const Member& expected = sent.records[i].member;
    EXPECT_EQ(member.profile->name, expected.profile->name);
    EXPECT_EQ(member.profile->address, expected.profile->address);
    EXPECT_EQ(member.profile->uid, expected.profile->uid);
    EXPECT_EQ(member.profile->roles, expected.profile->roles);
    EXPECT_EQ(member.profile->release, expected.profile->release);
    EXPECT_EQ(member.state, expected.state);
    EXPECT_EQ(member.up_number, expected.up_number);
    EXPECT_EQ(member.health, expected.health);
    EXPECT_EQ(message.records[i].removed_age_ms, 9'000);
  }
}

TEST(WireTest, TheGossipBudgetKnowsTheSizes) {
  Message message;
  const std::size_t empty = bytes_of(message).size();
  message.records = {wire_record(20, MemberState::up)};
  message.metrics.emplace_back();
  EXPECT_EQ(bytes_of(message).size(), empty + wire_bytes(message.records[0]) + wire_metrics_bytes);
}

TEST(WireTest, WhateverIsCutOffIsRefused) {
  const std::string bytes = bytes_of(full_message());
  for (std::size_t size = 0; size < bytes.size(); ++size) {
    EXPECT_NE(refusal_of(std::string_view(bytes).substr(0, size)), "") << size;
  }
  EXPECT_EQ(refusal_of(bytes + "a later field"), "");
  EXPECT_EQ(refusal_of(""), "an invalid membership message: version is truncated");
}

TEST(WireTest, WhateverIsChangedIsRefusedOrReadsBack) {
  const std::string bytes = bytes_of(full_message());
  for (std::size_t at = 0; at < bytes.size(); ++at) {
    for (int bit = 0; bit < 8; ++bit) {
      std::string changed = bytes;
      changed[at] = static_cast<char>(changed[at] ^ 1 << bit);
      if (const auto message = decode(changed)) {
        EXPECT_EQ(refusal_of(bytes_of(message.value())), "") << at;
      }
    }
  }
}

TEST(WireTest, WhatNoMemberWouldSayIsNamed) {
  std::string bytes = bytes_of(full_message());
  const auto with = [&bytes](std::size_t at, char value) {
    std::string changed = bytes;
    changed[at] = value;
    return refusal_of(changed);
  };
  const std::string invalid = "an invalid membership message: ";
  EXPECT_EQ(with(0, 2), invalid + "version is unknown to this release of Shoal");
  EXPECT_EQ(with(1, 12), invalid + "kind is invalid");
  EXPECT_EQ(with(2, 4), invalid + "accepted is invalid");
  const std::size_t name = bytes.find("node-20");
  EXPECT_EQ(with(name - 10, 0), invalid + "uid of a record is 0");
  EXPECT_EQ(with(name - 1, '\x7f'), invalid + "name is too long");
  const std::size_t state = bytes.find("0.1.0") + 25;
  EXPECT_EQ(with(state, 7), invalid + "state is invalid");
  EXPECT_EQ(with(state + 1, 5), invalid + "number of observers is invalid");
  EXPECT_EQ(with(state + 10, 11), invalid + "observer is out of order");
  EXPECT_EQ(refusal_of(std::string(wire_message_bytes_max + 1, '\1')), invalid + "it is too long");
}

TEST(WireTest, ACountAloneMakesNothing) {
  Message message;
  std::string bytes = bytes_of(message);
  for (const std::size_t list : {56U, 58U, 60U, 62U, 64U}) {
    std::string changed = bytes;
    changed[list] = changed[list + 1] = '\xfe';
    EXPECT_NE(refusal_of(changed).find("is truncated"), std::string::npos) << list;
  }
}

TEST(WireTest, AnAgeIsInSecondsAndStopsAtTheLongest) {
  Message message;
  message.records = {wire_record(20, MemberState::removed)};
  message.records[0].removed_age_ms = 1'999;
  EXPECT_EQ(decode(bytes_of(message)).value().records[0].removed_age_ms, 1'000);
  message.records[0].removed_age_ms = INT64_MAX;
  EXPECT_EQ(decode(bytes_of(message)).value().records[0].removed_age_ms, std::int64_t{UINT32_MAX} * 1'000);
}

}  // namespace
}  // namespace shoal::cluster
