// A durable entity keeps its tells to a type without a log until they have run or are dead letters, while
// hosts die and the receiving type changes.
#include "tests/sim/lanes/kept/kept_world.hpp"

#include <fmt/core.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>

#include "host/features/repair/lane/skip_run.hpp"
#include "tests/sim/seeds.hpp"

namespace shoal::sim::kept {
namespace {

using Notes = std::vector<std::uint64_t>;
using testing::HasSubstr;

shoal_status fail(std::uint64_t) { return SHOAL_STATUS_FAILED; }
shoal_status retry(std::uint64_t) { return SHOAL_STATUS_RETRY; }

// The first runs of these notes, in their order.
Notes first_runs(const Notes& runs, const Notes& wanted) {
  Notes first;
  for (const std::uint64_t note : runs) {
    if (std::ranges::binary_search(wanted, note) && std::ranges::count(first, note) == 0)
      first.push_back(note);
  }
  return first;
}

enum class Faults : std::uint8_t { none, crashes, reshaping };

// Each seventh note fails. Returns the notes that were sent, by report and mailer.
std::map<std::pair<std::string, std::string>, Notes> send_at_random(KeptWorld& world, Faults faults) {
  Chance& chance = world.chance();
  world.confirms = true;
  world.outcome = [&chance](std::uint64_t note) -> shoal_status {
    if (chance.once_in(3)) return SHOAL_STATUS_RETRY;
    return note % 7 == 0 ? SHOAL_STATUS_FAILED : SHOAL_STATUS_OK;
  };
  std::map<std::pair<std::string, std::string>, Notes> sent;
  for (int step = 0; step < 16; ++step) {
    const Order order{fmt::format("r{}", chance.below(3)), fmt::format("m{}", chance.below(4)),
                      1 + chance.below(6)};
    for (const std::uint64_t note : world.send(order)) sent[{order.report, order.mailer}].push_back(note);
    world.run_rounds(chance.below(12));
    if (faults == Faults::none || !chance.once_in(3)) continue;
    if (faults == Faults::crashes) {
      world.inject_fault();
    } else {
      world.mailers.shards = static_cast<std::uint32_t>(1 + chance.below(4));
      world.kill();
    }
  }
  return sent;
}

void check_seed(std::uint64_t seed, Faults faults) {
  SCOPED_TRACE(fmt::format("seed {}", seed));
  KeptWorld world(seed);
  const auto sent = send_at_random(world, faults);
  ASSERT_TRUE(world.settle());
  const auto letters = world.letters();
  for (const auto& [route, notes] : sent) {
    Notes good;
    for (const std::uint64_t note : notes) {
      ASSERT_EQ(letters.count(note), note % 7 == 0 ? 1U : 0U) << note;
      if (note % 7 == 0) continue;
      good.push_back(note);
      ASSERT_TRUE(world.emitted.contains(note) && world.confirmed.contains(note)) << note;
      ASSERT_TRUE(faults != Faults::none || std::ranges::count(world.runs[route.second], note) == 1) << note;
    }
    // A readdressed tell may be overtaken.
    ASSERT_TRUE(faults == Faults::reshaping || first_runs(world.runs[route.second], good) == good);
  }
}

TEST(KeptWorld, EachTellRunsInOrderOrIsOneDeadLetter) {
  for (const std::uint64_t seed : seed_batch(seed_count({.regular = 150, .sampled = 12}))) {
    check_seed(seed, Faults{static_cast<std::uint8_t>(seed % 3)});
    if (HasFatalFailure()) return;
  }
}

TEST(KeptWorld, ASlowReceiverIsReportedAndSeesNoRepeats) {
  KeptWorld world(2);
  world.outcome = retry;
  const Notes notes = world.send({.count = 20});
  world.run_for_ms(40'000);
  const engine::LaneCounters& counters = world.lane().counters();
  EXPECT_GT(counters.tells_resent, 0U);
  EXPECT_THAT(counters.stalled_tells.text(), HasSubstr("type mailer shard 0 has not acknowledged 20 tells"));
  world.outcome = {};
  ASSERT_TRUE(world.settle());
  EXPECT_EQ(counters.stalled_tells.text(), "");
  world.kill();
  ASSERT_TRUE(world.settle());
  EXPECT_EQ(world.runs["m0"], notes);
}

TEST(KeptWorld, AnOrderlyRestartRepeatsNothing) {
  KeptWorld world(2);
  const Notes notes = world.send({.count = 3});
  world.restart();
  ASSERT_TRUE(world.settle());
  EXPECT_EQ(world.runs["m0"], notes);
}

TEST(KeptWorld, ATellToAnActiveEntityOnlyIsNotKept) {
  KeptWorld world(2);
  world.outcome = retry;
  const Notes kept = world.send({});
  world.send({.only_if_active = true});
  EXPECT_EQ(world.unacknowledged(), 1U);
  world.kill();
  world.outcome = {};
  ASSERT_TRUE(world.settle());
  EXPECT_EQ(world.runs["m0"], kept);
}

TEST(KeptWorld, ARejectedEmitIsRetriedBeforeItsTellBecomesADeadLetter) {
  KeptWorld world(2);
  world.topics().refuses = true;
  const Notes notes = world.send({});
  world.run_for_ms(5'000);
  world.topics().refuses = false;
  ASSERT_TRUE(world.settle());
  EXPECT_EQ(world.runs["m0"], notes);
  EXPECT_EQ(world.emitted.size(), 1U);
  world.topics().refuses = true;
  world.send({});
  ASSERT_TRUE(world.settle());
  ASSERT_EQ(world.letters().size(), 1U);
  const engine::Letter letter = world.letters().begin()->second;
  EXPECT_EQ(letter.type + "/" + letter.entity + " " + letter.message, "mailer/m0 do");
  EXPECT_THAT(letter.error, HasSubstr("its output to topic out was rejected"));
}

// The failures exceed one acknowledgement, and their letters the log's limit.
TEST(KeptWorld, FailedTellsWaitWhileTheLogIsFullOfLetters) {
  KeptWorld world(1);
  world.outcome = fail;
  world.send({.count = 2'000});
  world.run_for_ms(20'000);
  const auto letters = world.letters();
  EXPECT_GT(world.unacknowledged(), 0U);
  EXPECT_EQ(letters.size() + world.unacknowledged(), 2'000U);
  engine::ShardJournal& journal = *world.report_shard(0).journal();
  ASSERT_TRUE(journal.are_letters_full());
  for (const auto& [note, letter] : letters) journal.settle_letter(letter.id);
  ASSERT_TRUE(world.settle());
  EXPECT_EQ(letters.size() + world.letters().size(), 2'000U);
}

// The report is blocked, so it refuses the confirmations for which its own tells wait.
TEST(KeptWorld, ACycleThroughAReceiverWithoutALogDoesNotDeadlock) {
  KeptWorld world(2);
  world.confirms = true;
  world.outcome = retry;
  std::size_t sent = 0;
  while (!world.report_shard(0).tells().windows().is_blocked())
    sent += world.send({.count = 4, .padding = 100'000}).size();
  EXPECT_LE(world.lane().find_shard(journal::type_number("mailer"), ShardId{0})->retained_message_bytes(),
            engine::retained_bytes_max);
  world.outcome = {};
  ASSERT_TRUE(world.settle());
  EXPECT_EQ(world.runs["m0"].size(), sent);
  EXPECT_EQ(world.confirmed.size(), sent);
}

TEST(KeptWorld, TellsFollowTheirTypeThroughChangesOfDurabilityAndARemoval) {
  using enum engine::Durability;
  KeptWorld world(2);
  Notes notes;
  for (const Mailers next : {Mailers{3, state}, Mailers{2, none}, Mailers{3, state}, Mailers{0, none}}) {
    world.outcome = retry;
    for (const std::uint64_t note : world.send({.mailer = "m2", .count = 3})) notes.push_back(note);
    world.mailers = next;
    world.kill();
    world.outcome = {};
    if (next.shards == 0) break;
    ASSERT_TRUE(world.settle());
    EXPECT_EQ(world.runs["m2"], notes);
  }
  world.run_for_ms(2'000);
  const auto blockages =
      world.lane().part<engine::SkipRun>().find(journal::type_number("report"), engine::BlockageSearch::all);
  ASSERT_EQ(blockages.size(), 1U);
  EXPECT_THAT(blockages.front().cause, HasSubstr("type mailer is not open"));
  world.mailers = {};
  world.restart();
  ASSERT_TRUE(world.settle());
  EXPECT_EQ(world.runs["m2"], notes);
}

}  // namespace
}  // namespace shoal::sim::kept
