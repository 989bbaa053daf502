// A pull and its answer: whatever is accepted survives being encoded again, and neither harms its receiver.
#include "host/engine/replicas/change_feed.hpp"
#include "host/engine/replicas/replica_follower.hpp"
#include "target.hpp"

namespace shoal::fuzz {

void run(std::string_view input) {
  engine::ChangeFeed feed(1, 1'024);
  if (const auto answer = engine::decode_pull_answer(input)) {
    require(engine::encode_pull_answer(*answer) == input, "an answer has one form");
    for (const engine::FeedChange& change : answer->changes) feed.apply(change);
  }
  feed.expire(0);
  if (const auto pull = engine::decode_pull(input)) {
    require(engine::encode_pull(*pull) == input, "a pull has one form");
    feed.answer(pull->cursor);
  }
  engine::ReplicaFollower follower(1, 1'024);
  for (int round = 0; round < 2; ++round) follower.on_answer(ShardId{0}, input, round);
  std::size_t count = 0;
  follower.table().for_each([&](const engine::SharedEntry& entry) {
    require(follower.table().find(entry->id) == entry.get(), "an entry is found");
    ++count;
  });
  require(count == follower.table().size(), "the size is right");
}

}  // namespace shoal::fuzz
