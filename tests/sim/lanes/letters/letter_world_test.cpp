// Replayed dead letters take effect once and in order: two operators replay them while hosts die.
#include "tests/sim/lanes/letters/letter_world.hpp"

#include <fmt/core.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <array>

#include "host/engine/messages/envelope.hpp"
#include "host/features/repair/lane/source_commands.hpp"
#include "tests/sim/seeds.hpp"

namespace shoal::sim::letters {
namespace {

using engine::Letter;
using testing::ElementsAre;
using enum engine::LetterAction;
using enum engine::LetterOutcome;

// Submits its letters in batches, and repeats those that get `retry`.
struct Operator {
  bool step(LetterWorld& world, engine::LetterAction action) {
    if (!outcomes) return true;
    for (auto index = std::ssize(*outcomes) - 1; index >= 0; --index) {
      if (outcomes->begin()[index] != retry) left.erase(left.begin() + index);
    }
    outcomes->clear();
    if (left.empty()) return false;
    const auto batch =
        std::span(left).first(std::min<std::size_t>(left.size(), 1 + world.chance().below(12)));
    world.submit(action, {batch.begin(), batch.end()}, outcomes);
    return true;
  }

  std::vector<Letter> left;
  std::optional<LetterWorld::Outcomes> outcomes{std::in_place};
};

void operate(LetterWorld& world, engine::LetterAction action, const std::vector<Letter>& letters) {
  std::array operators{Operator{letters}, Operator{letters}};
  int faults = 4;
  while (std::ranges::count_if(operators, [&](Operator& one) { return one.step(world, action); }) > 0) {
    if (world.chance().once_in(8) && faults-- > 0) world.inject_fault();
    world.run_rounds(1);
  }
  world.settle();
}

// Returns what is wrong, or an empty text.
std::string run_seed(std::uint64_t seed, LetterBug bug) {
  LetterWorld world({seed, bug, seed % 3 == 0});
  std::map<std::string, std::string> expected{{"discarded0", ""}};
  std::vector<std::string> relayed;
  for (std::int64_t number = 1; number <= 24; ++number) {
    const std::string note = fmt::format("n{}", number);
    const std::string noted = fmt::format("{}@{} ", note, number);
    const auto add = [&](const std::string& key, const std::string& body, const std::string& receiver) {
      world.produce("book", 0, {key, body, number});
      expected[receiver] += noted;
    };
    const std::uint64_t kind = world.chance().below(8);
    if (kind <= 1) add("a0", note, "a0");
    if (kind == 2) add(note + "-0", note + std::string(world.chance().below(20'000), ' '), note + "-0");
    if (kind == 3) add("misplaced1", note, "misplaced1");
    if (kind == 4) add("teller0", "tell " + note, "told1");
    if (kind == 5) add(note + "-0", "ask " + note, note + "-0");
    if (kind == 6) world.produce("book", 0, {"discarded0", note, number});
    if (kind == 7) {
      world.produce("relay", 1, {"relayed1", note, number});
      relayed.push_back(noted);
    }
    if (world.chance().once_in(6)) world.inject_fault();
    world.run_rounds(world.chance().below(6));
  }
  world.settle();
  world.is_flaky = seed % 5 < 2;
  operate(world, replay, world.letters());  // they all fail again
  std::vector<Letter> unwanted = world.letters();
  std::erase_if(unwanted, [](const Letter& letter) { return letter.entity != "discarded0"; });
  operate(world, discard, unwanted);
  world.is_broken = false;
  std::vector<Letter> letters = world.letters();
  operate(world, replay, letters);
  for (const std::string& noted : relayed) {
    if (world.notes_of("relayed1").find(noted) == std::string::npos) return "the relay has lost " + noted;
  }
  world.restart();
  operate(world, replay, letters);
  for (const auto& [id, notes] : expected) {
    if (const std::string found = world.notes_of(id); found != notes)
      return fmt::format("{} has the notes {}instead of {}", id, found, notes);
  }
  return "";
}

TEST(LetterWorld, EachLetterTakesEffectOnceAndInOrder) {
  for (const std::uint64_t seed : seed_batch(seed_count({60, 6})))
    EXPECT_EQ(run_seed(seed, LetterBug::none), "") << "seed " << seed;
}

TEST(LetterWorld, FindsThePlantedBugs) {
  for (const LetterBug bug : {LetterBug::turns_omit_settlements, LetterBug::checkpoints_omit_settlements}) {
    EXPECT_TRUE(
        std::ranges::any_of(seed_batch(30), [bug](auto seed) { return !run_seed(seed, bug).empty(); }))
        << "bug " << static_cast<int>(bug);
  }
}

class LetterStory : public testing::Test {
 protected:
  Letter fail(const std::string& key, const std::string& body) {
    world_.produce("book", 0, {key, body, 7});
    world_.settle();
    return world_.letters().back();
  }

  LetterWorld world_{{2, LetterBug::none, true}};
};

TEST_F(LetterStory, ALetterThatFailsAgainIsReplacedInItsLog) {
  const Letter first = fail("a0", "tell x");
  EXPECT_THAT(world_.apply(check, {first}), ElementsAre(pending));
  EXPECT_THAT(world_.apply(replay, {first, first}), ElementsAre(failed_again, settled));
  world_.restart();
  world_.settle();
  ASSERT_EQ(world_.letters().size(), 1);
  const Letter second = world_.letters().front();
  EXPECT_NE(second.id, first.id);
  EXPECT_EQ(second.order, first.order);
  EXPECT_EQ(second.header(engine::letter_header::sender_id), "a0");
  EXPECT_THAT(world_.apply(discard, {second}), ElementsAre(done));
  EXPECT_TRUE(world_.letters().empty());
}

TEST_F(LetterStory, ALetterFromAfterARestoredBackupIsObsolete) {
  const Letter before = fail("a0", "x");
  const LetterWorld::Logs backup = world_.logs();
  const Letter after = fail("a0", "y");
  world_.is_broken = false;
  world_.restart(backup);
  world_.settle();
  EXPECT_THAT(world_.apply(replay, {before, after}), ElementsAre(done, obsolete));
  EXPECT_EQ(world_.notes_of("a0"), "y@7 x@7 ");
}

TEST_F(LetterStory, AResetMakesEarlierLettersObsolete) {
  const Letter before = fail("a0", "x");
  world_.lane().core().sources.set_paused({""});
  ASSERT_TRUE(
      world_.lane().part<engine::SourceCommands>().begin_reset(journal::type_number("book"), ShardId{0}));
  world_.restart();
  EXPECT_THAT(world_.apply(check, {before, fail("a0", "y")}), ElementsAre(obsolete, pending));
}

TEST_F(LetterStory, OnlyItsIssuersResetMakesAMisplacedLetterObsolete) {
  const auto reset = [this](ShardId shard) {
    world_.lane().core().sources.set_paused({""});
    ASSERT_TRUE(
        world_.lane().part<engine::SourceCommands>().begin_reset(journal::type_number("book"), shard));
    world_.settle();
    world_.restart();
    world_.settle();
  };
  const Letter replayed = fail("misplaced1", "x");
  const Letter left = fail("misplaced1", "y");
  world_.is_broken = false;
  EXPECT_THAT(world_.apply(replay, {replayed}), ElementsAre(done));
  reset(ShardId{1});
  EXPECT_THAT(world_.apply(check, {replayed, left}), ElementsAre(settled, pending));
  reset(ShardId{0});
  EXPECT_THAT(world_.apply(check, {replayed, left}), ElementsAre(settled, obsolete));
  EXPECT_THAT(world_.apply(replay, {left, fail("misplaced1", "z")}), ElementsAre(obsolete, done));
  EXPECT_EQ(world_.notes_of("misplaced1"), "x@7 z@7 ");
  EXPECT_THAT(world_.apply(discard, {left}), ElementsAre(done));
}

TEST_F(LetterStory, ADroppedEmitIsSentOnce) {
  kafka::RecordCopy record = fail("a0", "x").record;
  record.headers.emplace(record.headers.begin(), "own", "header");
  record.headers.emplace_back(engine::letter_header::sink, "out");
  const Letter letter = engine::read_letter(record).value();
  EXPECT_THAT(world_.apply(replay, {letter, letter}), ElementsAre(done, settled));
  world_.settle();
  ASSERT_EQ(world_.emitted.size(), 1);
  EXPECT_EQ(world_.emitted[0].value, "x");
  EXPECT_THAT(world_.emitted[0].headers, ElementsAre(testing::Key("own"), testing::Key("shoal-emit-id")));
}

TEST_F(LetterStory, OneDiscardTakesManyRequestsAndLogRecords) {
  std::vector<Letter> letters(10'000, fail("misplaced1", "x"));
  for (std::size_t i = 0; i < letters.size(); ++i)
    letters[i].id = engine::derive_letter_id(std::to_string(i));
  EXPECT_THAT(world_.apply(discard, letters), testing::Each(done));
  world_.settle();
  world_.restart();
  EXPECT_THAT(world_.apply(check, letters), testing::Each(settled));
}

TEST_F(LetterStory, ASkippedLetterStaysPending) {
  const Letter letter = fail("a0", "x");
  const auto with = [&letter](std::string_view name, const std::string& value) {
    kafka::RecordCopy record = letter.record;
    record.headers.emplace(record.headers.begin() + 1, name, value);
    return engine::read_letter(record).value();
  };
  world_.is_broken = false;
  EXPECT_THAT(world_.apply(replay, {with("shoal-cut", ""), with("shoal-message", "gone"),
                                    with("shoal-sink", "gone"), with("shoal-entity-type", "gone"),
                                    with("shoal-entity-id", ""), with("shoal-asked-type", "http"),
                                    with("large", std::string(engine::records_body_bytes_max, 'x')), letter}),
              ElementsAre(truncated, unknown_message, unknown_message, unknown_type, no_receiver, no_receiver,
                          refused, done));
}

}  // namespace
}  // namespace shoal::sim::letters
