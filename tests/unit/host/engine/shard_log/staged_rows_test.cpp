// Goal: a log record has only the last change of each row and reminder, and none of an erased entity.

#include "host/engine/shard_log/staged_rows.hpp"

#include <gtest/gtest.h>

#include <vector>

namespace shoal::engine {
namespace {

TEST(StagedRowsTest, KeepsTheLastChangeThatNoErasureFollows) {
  const std::vector<journal::Reminder> kept{{"a", "bc", journal::row_erased, ""},
                                            {"a", "bc", 7, "a reminder with the row's name"},
                                            {"ab", "c", journal::row_put, "the same bytes"},
                                            {"gone", "new", journal::row_put, "of the successor"}};
  StagedRows staged;
  staged.add({"a", "bc", journal::row_put, "replaced"});
  for (int life = 0; life < 2; ++life) {
    staged.add({"gone", "old", journal::row_put, "erased"});
    staged.erase("gone");
  }
  for (const journal::Reminder& change : kept) staged.add(change);
  const auto changes = staged.coalesce();
  EXPECT_TRUE(std::vector(changes.begin(), changes.end()) == kept);
}

}  // namespace
}  // namespace shoal::engine
