// LetterLedger is compared with a plain set, also as a checkpoint copies it while it changes.
#include "host/engine/shard_tables/letter_ledger.hpp"

#include <gtest/gtest.h>

#include <random>
#include <set>

namespace shoal::engine {
namespace {

using journal::LetterEvent;

TEST(LetterLedger, AMillionSettledLettersAreOneRange) {
  LetterLedger ledger;
  for (std::uint64_t number = 0; number < 1'000'000; ++number)
    ledger.apply(letter_mark(LetterEvent::settled, {1, number ^ 3U}));
  EXPECT_EQ(ledger.ranges(), 1);
  EXPECT_FALSE(ledger.has(LetterEvent::settled, {1, 1'000'000}));
  EXPECT_FALSE(ledger.has(LetterEvent::issued, {1, 5}));
}

TEST(LetterLedger, AFullLedgerAcceptsNoNewRange) {
  LetterLedger ledger(1);
  ledger.apply(letter_mark(LetterEvent::settled, {1, 5}));
  EXPECT_TRUE(ledger.can_settle({1, 4}));
  EXPECT_TRUE(ledger.can_settle({1, 6}));
  EXPECT_FALSE(ledger.can_settle({1, 7}));
}

TEST(LetterLedger, AWalkAndTheConcurrentMarksRestoreIt) {
  for (std::uint64_t seed = 1; seed <= 50; ++seed) {
    std::mt19937_64 random(seed);
    LetterLedger ledger;
    LetterLedger copy;
    std::set<LetterId> model;
    const auto settle_one = [&] {
      const auto mark = letter_mark(LetterEvent::settled, *model.insert({random() % 2, random() % 40}).first);
      ledger.apply(mark);
      return mark;
    };
    for (int i = 0; i < 50; ++i) settle_one();
    for (ledger.begin_walk(); ledger.is_walking(); copy.apply(settle_one())) {
      for (const journal::LetterMark& mark : ledger.walk(1)) copy.apply(mark);
    }
    for (std::uint64_t i = 0; i < 90; ++i)
      ASSERT_EQ(copy.has(LetterEvent::settled, {i % 2, i / 2}), model.contains({i % 2, i / 2}))
          << "seed " << seed;
  }
}

}  // namespace
}  // namespace shoal::engine
