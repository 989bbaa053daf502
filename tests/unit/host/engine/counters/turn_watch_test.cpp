// Goal: a look shows one whole turn or none. Method: ids of every size by hand, and a writer on one thread
// against a reader on another that checks each look against what the writer makes of the turn's number.
#include "host/engine/counters/turn_watch.hpp"

#include <gtest/gtest.h>

#include <string>
#include <thread>

namespace shoal::engine {
namespace {

// An id of `size` bytes that says which it is, and differs from others in every byte.
std::string id_of(std::size_t size, std::uint64_t number) {
  std::string id;
  for (std::size_t i = 0; i < size; ++i) id += static_cast<char>('0' + (number + i) % 75);
  return id;
}

TEST(TurnWatch, ShowsTheTurnItIsInsideOf) {
  TurnWatch watch;
  EXPECT_FALSE(watch.current());
  for (std::size_t size = 0; size <= 1'024; ++size) {
    const std::string id = id_of(size, size);
    const std::uint64_t turn = watch.enter(TypeNumber{7}, id);
    const auto current = watch.current();
    ASSERT_TRUE(current) << size;
    EXPECT_EQ(current->turn, turn);
    EXPECT_EQ(current->type, TypeNumber{7});
    EXPECT_EQ(current->id(), id.substr(0, TurnWatch::shown_id_bytes_max));
    EXPECT_EQ(current->id_bytes, size);
    watch.leave(turn);
    EXPECT_FALSE(watch.current()) << size;
  }
}

TEST(TurnWatch, SaysWhereTheTurnIsTheLastOne) {
  TurnWatch watch;
  const std::string id(1'024, 'a');
  const std::uint64_t turn = watch.enter(TypeNumber{UINT32_MAX}, id);
  EXPECT_FALSE(watch.current()->is_last);
  watch.enter_last();
  const auto current = watch.current();
  EXPECT_TRUE(current->is_last);
  EXPECT_EQ(current->turn, turn);
  EXPECT_EQ(current->type, TypeNumber{UINT32_MAX});
  EXPECT_EQ(current->id_bytes, id.size());
  watch.leave(turn);
  watch.enter(TypeNumber{1}, "a");
  EXPECT_FALSE(watch.current()->is_last);
}

TEST(TurnWatch, EachTurnIsAnother) {
  TurnWatch watch;
  const std::uint64_t first = watch.enter(TypeNumber{1}, "a");
  EXPECT_EQ(watch.current()->turn, first);
  EXPECT_EQ(watch.current()->turn, first);
  watch.leave(first);
  watch.enter(TypeNumber{1}, "a");
  EXPECT_NE(watch.current()->turn, first);
}

TEST(TurnWatch, AScopeIsATurn) {
  TurnWatch watch;
  {
    const WatchedTurn turn(watch, TypeNumber{1}, "a");
    EXPECT_TRUE(watch.current());
  }
  EXPECT_FALSE(watch.current());
}

TEST(TurnWatch, NoSnapshotMixesTwoTurns) {
  TurnWatch watch;
  std::atomic<bool> enough{false};
  std::thread lane([&] {
    // A turn's number follows from how many were before it: 1, 3, 5, …. The id of the next turn is made
    // inside of this one, so that turns last long enough to be seen, whatever each step costs in this build.
    std::string id = id_of(1, 1);
    for (std::uint64_t turn = 1; !enough.load(std::memory_order_relaxed); turn += 2) {
      const std::uint64_t entered = watch.enter(TypeNumber{static_cast<std::uint32_t>(turn % 1'000)}, id);
      id = id_of((turn + 2) % 80, turn + 2);
      watch.leave(entered);
    }
  });
  std::uint64_t shown = 0;
  while (shown < 500) {
    const auto current = watch.current();
    if (!current) continue;
    ++shown;
    EXPECT_EQ(current->type.value, current->turn % 1'000);
    EXPECT_EQ(current->id_bytes, current->turn % 80);
    EXPECT_EQ(current->id(),
              id_of(current->turn % 80, current->turn).substr(0, TurnWatch::shown_id_bytes_max));
  }
  enough = true;
  lane.join();
}

}  // namespace
}  // namespace shoal::engine
