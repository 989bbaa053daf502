// Goal: what waits goes in the order of channels, in its own order, and in frames that are no larger than
// they should be; what the other side claims is checked. Method: batches of known sizes put in and frames
// taken out.
#include "cluster/transport/outbox.hpp"

#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace shoal::transport {
namespace {

void put_text(Outbox& outbox, Channel channel, const std::string& text, cluster::Uid to = {}) {
  Batch batch(channel);
  batch.add(text);
  outbox.put(std::move(batch), to);
}

// Of the channel user: so many frames are received, and none is taken.
Welcome welcome_with(std::uint64_t received) {
  Welcome welcome{{"b", "h:1", cluster::Uid{1}}};
  welcome.progress[index_of(Channel::user)].received = FrameNumber{received};
  return welcome;
}

Outbox welcomed_outbox() {
  Outbox outbox;
  outbox.welcome(welcome_with(0));
  return outbox;
}

std::vector<std::string> next_frame(Outbox& outbox) {
  std::string frame;
  outbox.send_frame([&](auto pieces) {
    for (const std::string_view piece : pieces) frame += piece;
    return true;
  });
  const Batch batch = Batch::decode(frame).value();
  std::vector<std::string> texts;
  for (const std::string_view text : batch) texts.emplace_back(text);
  return texts;
}

std::vector<Outcome> outcomes_of(Outbox& outbox) {
  std::vector<Settled> settled;
  outbox.take_settled(settled);
  std::vector<Outcome> outcomes;
  for (const Settled& each : settled) outcomes.push_back(each.outcome);
  return outcomes;
}

TEST(OutboxTest, MembershipThenShardingThenUser) {
  Outbox outbox = welcomed_outbox();
  EXPECT_TRUE(outbox.empty());
  put_text(outbox, Channel::user, "u1");
  put_text(outbox, Channel::sharding, "s1");
  put_text(outbox, Channel::membership, "m1");
  put_text(outbox, Channel::user, "u2");
  EXPECT_EQ(next_frame(outbox), std::vector<std::string>{"m1"});
  EXPECT_EQ(next_frame(outbox), std::vector<std::string>{"s1"});
  put_text(outbox, Channel::membership, "m2");
  EXPECT_EQ(next_frame(outbox), std::vector<std::string>{"m2"}) << "before what has waited longer";
  EXPECT_EQ(next_frame(outbox), (std::vector<std::string>{"u1", "u2"}));
  EXPECT_FALSE(outbox.has_frame());
}

TEST(OutboxTest, AFrameIsFilledAndNotMore) {
  Outbox outbox = welcomed_outbox();
  const std::size_t third = Outbox::frame_bytes_joined / 3;
  for (const char* text : {"a", "b", "c", "d"})
    put_text(outbox, Channel::user, text + std::string(third, '.'));
  EXPECT_EQ(next_frame(outbox).size(), 2);
  EXPECT_EQ(next_frame(outbox).size(), 2);
  put_text(outbox, Channel::user, "small");
  put_text(outbox, Channel::user, std::string(10 * third, 'x'));
  put_text(outbox, Channel::user, "after");
  EXPECT_EQ(next_frame(outbox), std::vector<std::string>{"small"});
  EXPECT_EQ(next_frame(outbox), std::vector<std::string>{std::string(10 * third, 'x')})
      << "a large one alone";
  EXPECT_EQ(next_frame(outbox), std::vector<std::string>{"after"});
}

TEST(OutboxTest, OnlyMembershipGetsStale) {
  Outbox outbox = welcomed_outbox();
  put_text(outbox, Channel::membership, "m");
  put_text(outbox, Channel::user, "u");
  outbox.drop_stale();
  EXPECT_EQ(outcomes_of(outbox), std::vector{Outcome::stale});
  EXPECT_EQ(next_frame(outbox), std::vector<std::string>{"u"});
}

TEST(OutboxTest, MembershipGoesBeforeWhatIsRepeated) {
  Outbox outbox = welcomed_outbox();
  for (const char* text : {"u1", "u2"}) {
    put_text(outbox, Channel::user, text);
    next_frame(outbox);
  }
  put_text(outbox, Channel::membership, "m");
  EXPECT_FALSE(outbox.welcome(welcome_with(3))) << "it was never sent";
  EXPECT_FALSE(outbox.acknowledge(welcome_with(3).progress));
  ASSERT_TRUE(outbox.welcome(welcome_with(1)));
  EXPECT_EQ(next_frame(outbox), std::vector<std::string>{"m"});
  EXPECT_EQ(next_frame(outbox), std::vector<std::string>{"u2"});
}

TEST(OutboxTest, NothingIsRepeatedToWhoHasForgottenTheSession) {
  Outbox outbox = welcomed_outbox();
  put_text(outbox, Channel::user, "received");
  next_frame(outbox);
  ASSERT_TRUE(outbox.acknowledge(welcome_with(1).progress));
  put_text(outbox, Channel::user, "waits");
  ASSERT_TRUE(outbox.welcome(welcome_with(0)));
  EXPECT_EQ(outcomes_of(outbox), std::vector{Outcome::forgotten});
  EXPECT_EQ(next_frame(outbox), std::vector<std::string>{"waits"});
}

TEST(OutboxTest, AnIncarnationThatIsGoneCostsOneConnection) {
  Outbox outbox = welcomed_outbox();
  put_text(outbox, Channel::user, "first", cluster::Uid{7});
  EXPECT_TRUE(outbox.is_in_doubt());
  outbox.connecting();
  ASSERT_TRUE(outbox.welcome(welcome_with(0)));
  put_text(outbox, Channel::user, "second", cluster::Uid{7});
  EXPECT_FALSE(outbox.is_in_doubt());
  EXPECT_EQ(outcomes_of(outbox), (std::vector{Outcome::replaced, Outcome::replaced}));
}

}  // namespace
}  // namespace shoal::transport
