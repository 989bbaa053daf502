// Goal: whatever the owners of a shared topic do to each other, and Kafka to their messages, what counts is
// read by every later owner. Method: long runs drawn by seed over the production Kafka log, each of which can
// be run again (SHOAL_SIM_SEED).
#include "tests/sim/journal/kafka_world.hpp"

#include <gtest/gtest.h>

#include <iostream>

#include "tests/sim/journal/log_scenarios.hpp"
#include "tests/sim/seeds.hpp"

namespace shoal::sim {
namespace {

TEST(KafkaWorld, HoldsOverManySeeds) {
  if (const auto seed = seed_to_trace()) {
    const KafkaRun run = run_kafka_seed(*seed, KafkaBug::none, &std::cout);
    ASSERT_TRUE(run.breaches.empty()) << run.breaches.front();
    return;
  }
  KafkaRun all;
  for (const std::uint64_t seed : seed_batch(seeds_of_a_run())) {
    const KafkaRun run = run_kafka_seed(seed, KafkaBug::none);
    ASSERT_TRUE(run.breaches.empty()) << "seed " << seed << ": " << run.breaches.front();
    all.known += run.known;
    all.owners += run.owners;
    all.deleted += run.deleted;
    all.copies_refused += run.copies_refused;
  }
  std::cout << seeds_of_a_run() << " seeds, " << all.owners << " owners, " << all.known << " texts, "
            << all.deleted << " messages deleted, " << all.copies_refused << " copies refused\n";
  // That something happened in them.
  EXPECT_GT(all.known, 10 * seeds_of_a_run());
  EXPECT_GT(all.owners, 4 * seeds_of_a_run());
  EXPECT_GT(all.deleted, 10 * seeds_of_a_run());
  EXPECT_GT(all.copies_refused, seeds_of_a_run() / 2);
}

TEST(KafkaWorld, ReadersBelieveOnlyWhatLaterOwnersRecover) {
  if (const auto seed = seed_to_trace()) {
    const KafkaRun run = run_kafka_seed_with_readers(*seed, &std::cout);
    ASSERT_TRUE(run.breaches.empty()) << run.breaches.front();
    return;
  }
  std::uint64_t continued = 0;
  for (const std::uint64_t seed : seed_batch(seeds_of_a_run() / 8)) {
    const KafkaRun run = run_kafka_seed_with_readers(seed);
    ASSERT_TRUE(run.breaches.empty()) << "seed " << seed << ": " << run.breaches.front();
    continued += run.continued;
  }
  EXPECT_GT(continued, seeds_of_a_run() / 8);
}

TEST(KafkaWorld, BookmarksSaveReadingAndChangeNoResult) {
  if (const auto seed = seed_to_trace()) {
    const KafkaRun run = run_kafka_seed_with_bookmarks(*seed, KafkaBug::none, &std::cout);
    ASSERT_TRUE(run.breaches.empty()) << run.breaches.front();
    return;
  }
  std::uint64_t resumed = 0;
  for (const std::uint64_t seed : seed_batch(seeds_of_a_run() / 4)) {
    const KafkaRun run = run_kafka_seed_with_bookmarks(seed);
    ASSERT_TRUE(run.breaches.empty()) << "seed " << seed << ": " << run.breaches.front();
    resumed += run.resumed;
  }
  std::cout << resumed << " reads from a bookmark\n";
  EXPECT_GT(resumed, seeds_of_a_run() / 4);
}

TEST(KafkaWorld, ClaimsThatSkipTheirScanChangeNoResult) {
  if (const auto seed = seed_to_trace()) {
    const KafkaRun run = run_kafka_seed_with_skips(*seed, &std::cout);
    ASSERT_TRUE(run.breaches.empty()) << run.breaches.front();
    return;
  }
  std::uint64_t skipped = 0;
  for (const std::uint64_t seed : seed_batch(seeds_of_a_run() / 2)) {
    const KafkaRun run = run_kafka_seed_with_skips(seed);
    ASSERT_TRUE(run.breaches.empty()) << "seed " << seed << ": " << run.breaches.front();
    skipped += run.skipped;
  }
  std::cout << skipped << " claims from a bookmark in the log\n";
  EXPECT_GT(skipped, seeds_of_a_run() / 4);
}

// These seeds have found bugs. A change to the world's draws makes them ordinary seeds.
TEST(KafkaWorld, HoldsWhereItOnceBroke) {
  for (const KafkaRun& run : {
           run_kafka_seed(2213, KafkaBug::none),  // a repeated claim hid a void base
           run_kafka_seed_with_readers(506),      // likewise
           run_kafka_seed_with_skips(1499),       // likewise
           run_kafka_seed_with_bookmarks(1943),   // a copy at higher offsets began at a void checkpoint
           run_kafka_seed(3677, KafkaBug::none),  // a copy had a repeated claim at the original one's offset
           run_kafka_seed_with_skips(3062),       // and a claim took it for a bookmark's anchor
           run_kafka_seed(7751, KafkaBug::none),  // a checkpoint that was not submitted emptied a read
           run_kafka_seed_with_readers(22103),    // a standby ended its scan before a void base was disproved
       })
    EXPECT_TRUE(run.breaches.empty()) << run.breaches.front();
}

TEST(KafkaWorld, ReplaysToTheBit) {
  for (std::uint64_t seed = 1; seed <= seeds_to_replay(); ++seed) {
    const KafkaRun once = run_kafka_seed(seed, KafkaBug::none);
    EXPECT_EQ(once.hash, run_kafka_seed(seed, KafkaBug::none).hash) << "seed " << seed;
    EXPECT_NE(once.hash, run_kafka_seed(seed + 1, KafkaBug::none).hash);
  }
}

}  // namespace
}  // namespace shoal::sim
