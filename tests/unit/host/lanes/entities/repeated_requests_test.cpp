// Goal: a request runs again only after it has failed. Method: one tell, with turns that end in both ways.

#include "host/lanes/entities/repeated_requests.hpp"

#include "tests/unit/host/lanes/entities/shard_fakes.hpp"

namespace shoal::lanes::shard_fakes {
namespace {

TEST(RepeatedRequestsPart, ARequestRunsAgainOnlyAfterAFailure) {
  FakeContext fake;
  const Retained request = tell_of("", "r1");
  RequestKey key;
  TurnResult result;
  const auto is_repeated = [&] {
    return answer_repeated(fake.context, fake.turn, request.envelope(), key, result);
  };
  EXPECT_FALSE(is_repeated());
  remember_reply(fake.context, fake.turn, key, {DeadLetterReason::turn_failed});
  EXPECT_FALSE(is_repeated());
  remember_reply(fake.context, fake.turn, key, {});
  EXPECT_TRUE(is_repeated());
  EXPECT_EQ(result.reason, DeadLetterReason::none);
}

}  // namespace
}  // namespace shoal::lanes::shard_fakes
