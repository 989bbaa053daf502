// Goal: a state stays in memory until it is in the store, goes there only when it counts, and the newest
// one of an entity is what is found. Method: by hand, and random steps beside a plain model.

#include "host/engine/entities/memory/stored_states.hpp"

#include <gtest/gtest.h>

#include <map>
#include <random>
#include <set>

#include "host/engine/messages/entity_ref.hpp"
#include "tests/sampling.hpp"

namespace shoal::engine {
namespace {

constexpr std::size_t many_bytes = 1'000'000;

// Successive revisions have different sizes.
journal::ReadState state_of(const std::string& id, std::uint64_t revision) {
  return {id, revision, 1, std::string(revision % 40, 'x')};
}

class StoredStatesTest : public testing::Test {
 protected:
  void put(const std::string& id, std::uint64_t revision, std::uint64_t needs = StoredStates::not_appended) {
    states_.put(state_of(id, revision).view(), hash_of(id), needs);
  }
  // The ids of a write, each with its revision.
  std::string write(std::uint64_t committed, std::uint64_t number, std::size_t bytes = many_bytes) {
    std::vector<journal::ReadState> given;
    states_.next_write(committed, bytes, number, given);
    std::string text;
    for (const journal::ReadState& state : given) text += state.entity + std::to_string(state.revision);
    return text;
  }
  bool is_in_store(const std::string& id) const { return states_.is_in_store(id, hash_of(id)); }
  std::uint64_t revision(const std::string& id) const {
    const auto state = states_.find(id);
    return state == nullptr ? 0 : state->revision;
  }

  std::size_t backlog_ = 0;
  std::size_t recovered_ = 0;
  StoredStates states_{{&backlog_, &recovered_}};
};

TEST(StoredStatesBytes, CountEachStateInMemoryOnce) {
  StoredStates states({});
  const std::size_t of_none = states.bytes();
  states.put(state_of("a", 1).view(), hash_of("a"), 1);
  const std::size_t of_one = states.bytes() - of_none;
  EXPECT_GT(of_one, 0U);
  states.put(state_of("a", 2).view(), hash_of("a"), 2);
  states.put(state_of("b", 1).view(), hash_of("b"), 3);
  EXPECT_EQ(states.bytes(), of_none + 2 * of_one);
  states.activated("a", hash_of("a"));
  EXPECT_EQ(states.bytes(), of_none + of_one);
}

TEST_F(StoredStatesTest, IsWrittenWhenCommitted) {
  put("a", 1);
  EXPECT_EQ(write(100, 1), "") << "its batch has not ended";
  states_.stamp(7);
  EXPECT_EQ(write(6, 1), "");
  EXPECT_EQ(write(7, 1), "a1");
  EXPECT_EQ(revision("a"), 1U) << "until it is written";
  EXPECT_FALSE(is_in_store("a"));
  EXPECT_GT(backlog_, 0U);
  states_.written(1);
  EXPECT_EQ(revision("a"), 0U);
  EXPECT_TRUE(is_in_store("a"));
  EXPECT_EQ(backlog_, 0U);
}

TEST_F(StoredStatesTest, OneThatWasNeverHereIsNotInTheStore) {
  put("a", 1, 1);
  EXPECT_FALSE(is_in_store("b"));
  states_.note_in_store("b");
  EXPECT_TRUE(is_in_store("b"));
}

TEST_F(StoredStatesTest, ANewerOneTakesThePlaceOfOneOnItsWay) {
  put("a", 1, 1);
  EXPECT_EQ(write(1, 1), "a1");
  put("a", 2, 2);
  states_.written(1);
  EXPECT_EQ(revision("a"), 2U);
  EXPECT_EQ(write(2, 2), "a2");
  states_.written(2);
  EXPECT_TRUE(is_in_store("a"));
}

TEST_F(StoredStatesTest, OneThatIsActiveAgainIsWrittenAllTheSame) {
  put("a", 1, 1);
  const std::uint64_t puts = states_.puts();
  states_.activated("a", hash_of("a"));
  EXPECT_FALSE(states_.given_out(puts));
  EXPECT_EQ(write(1, 1), "a1");
  EXPECT_TRUE(states_.given_out(puts));
}

// Who waits for the first waits for what has replaced it.
TEST_F(StoredStatesTest, ANewerOneHasThePlaceOfOneThatIsInNoWrite) {
  put("a", 1, 1);
  const std::uint64_t puts = states_.puts();
  put("b", 1, 1);
  put("a", 2);
  EXPECT_EQ(write(1, 1), "") << "and those behind it wait";
  EXPECT_FALSE(states_.given_out(puts));
  states_.stamp(4);
  EXPECT_EQ(write(4, 1), "a2b1");
  EXPECT_TRUE(states_.given_out(puts));
}

TEST_F(StoredStatesTest, ABatchStampsWhatWasPutInIt) {
  put("a", 1);
  put("b", 1, 3);
  put("c", 1);
  states_.stamp(9);
  put("d", 1);
  EXPECT_EQ(write(8, 1), "") << "in their order";
  EXPECT_EQ(write(9, 1), "a1b1c1");
  EXPECT_FALSE(states_.given_out(states_.puts()));
  EXPECT_TRUE(states_.given_out(states_.puts() - 1));
}

TEST_F(StoredStatesTest, WithoutAStoreTheyStay) {
  StoredStates states({});
  states.put(state_of("a", 1).view(), hash_of("a"), 1);
  EXPECT_FALSE(states.is_in_store("b", hash_of("b")));
  EXPECT_NE(states.find("a"), nullptr);
  states.activated("a", hash_of("a"));
  EXPECT_EQ(states.find("a"), nullptr);
}

TEST_F(StoredStatesTest, WithoutAStoreAnyOfThemMayLeave) {
  StoredStates states({});
  for (const char* id : {"a", "b", "c", "d"}) states.put(state_of(id, 1).view(), hash_of(id), 1);
  states.activated("a", hash_of("a"));
  states.put(state_of("d", 39).view(), hash_of("d"), 1);
  states.put_recovered({"c", 0, 0, {}}, hash_of("c"));
  EXPECT_EQ(states.ids(SIZE_MAX), (std::vector<std::string>{"d", "b"}));
  EXPECT_EQ(states.find("d")->bytes.size(), 39U);
  EXPECT_TRUE(states.drop(2));
  EXPECT_EQ(states.bytes(), IdSet().bytes());
}

TEST_F(StoredStatesTest, ARecoveredStateHasItsOwnBacklogUntilItIsReplaced) {
  for (const char* id : {"a", "b"}) states_.put_recovered(state_of(id, 1).view(), hash_of(id));
  states_.put_recovered(state_of("a", 2).view(), hash_of("a"));
  EXPECT_EQ(backlog_, 0U);
  put("b", 2, 1);
  EXPECT_EQ(backlog_, recovered_);
  EXPECT_EQ(write(1, 1), "a2b2");
  states_.written(1);
  EXPECT_EQ(backlog_ + recovered_, 0U);
}

// The weakest hash: all ids collide.
TEST_F(StoredStatesTest, IdsWithTheSameHashStayDistinct) {
  constexpr std::uint64_t hash = 7;
  for (const char* id : {"a", "b"}) states_.put(state_of(id, 1).view(), hash, 1);
  EXPECT_EQ(write(1, 1), "a1b1");
  states_.written(1);
  EXPECT_FALSE(states_.is_in_store("c", hash));
  states_.track_puts();
  states_.track_erasures();
  states_.put_tombstone("a", hash, 1);
  EXPECT_TRUE(states_.was_put("a", hash) && states_.was_erased("a", hash));
  EXPECT_FALSE(states_.was_put("b", hash) || states_.was_erased("b", hash));
  EXPECT_TRUE(states_.is_in_store("b", hash));
}

TEST(IdSetTest, HasWhatWasAddedEvenWithAWeakHash) {
  IdSet ids;
  std::mt19937_64 random(7);
  std::set<std::uint64_t> model;
  for (int i = 0; i < 1'000; ++i) {
    const std::uint64_t number = random() % 2'000;
    ids.add(std::to_string(number), number % 16 << 32);
    model.insert(number);
  }
  EXPECT_EQ(ids.size(), model.size());
  for (std::uint64_t number = 0; number < 2'000; ++number)
    EXPECT_EQ(ids.has(std::to_string(number), number % 16 << 32), model.contains(number)) << number;
}

// What is found is the newest that was put, here or in the store, whatever comes in between.
TEST_F(StoredStatesTest, RandomStepsBesideAModel) {
  std::mt19937_64 random(11);
  std::map<std::string, std::uint64_t> newest;                   // of those that are not active
  std::map<std::string, std::uint64_t> store;                    // as the database has them
  std::map<std::uint64_t, std::vector<journal::ReadState>> out;  // writes that are not done
  std::uint64_t sequence = 1;
  std::uint64_t committed = 0;
  std::uint64_t number = 0;
  for (int step = 0; step < (tries_a_part() ? 20'000 : 200'000); ++step) {
    const std::string id(1, static_cast<char>('a' + random() % 12));
    switch (random() % 6) {
      case 0:
      case 1:
        put(id, ++newest[id]);
        break;
      case 2:
        states_.stamp(++sequence);
        break;
      case 3:
        committed = std::max(committed, sequence - random() % 3 % sequence);
        if (std::vector<journal::ReadState> given;
            states_.next_write(committed, random() % 2'000, number + 1, given))
          out[++number] = std::move(given);
        break;
      case 4:
        if (out.empty()) break;
        for (const auto& state : out.begin()->second) {
          ASSERT_EQ(state.bytes, state_of(state.entity, state.revision).bytes);
          store[state.entity] = state.revision;
        }
        states_.written(out.begin()->first);
        out.erase(out.begin());
        break;
      default:
        // It becomes active and leaves again later, with a newer state.
        states_.activated(id, hash_of(id));
        if (newest.contains(id) && states_.find(id) == nullptr) put(id, ++newest[id]);
    }
    for (const auto& [each, revision_of] : newest) {
      const std::uint64_t found = is_in_store(each) ? store[each] : revision(each);
      ASSERT_EQ(found, revision_of) << each << " after step " << step;
    }
  }
}

TEST(IdSetTest, RemovalKeepsTheOtherIdsAndFreesMemory) {
  IdSet ids;
  const auto id = [](int number) { return std::to_string(number); };
  for (int number = 0; number < 3'000; ++number) ids.add(id(number), hash_of(id(number)));
  const std::size_t full = ids.bytes();
  for (int number = 0; number < 4'000; ++number) {
    if (number % 100 != 0) ids.remove(id(number), hash_of(id(number)));
  }
  for (int number = 0; number < 3'000; ++number)
    ASSERT_EQ(ids.has(id(number), hash_of(id(number))), number % 100 == 0);
  EXPECT_EQ(ids.size(), 30U);
  EXPECT_LT(ids.bytes(), full / 8);
}

}  // namespace
}  // namespace shoal::engine
