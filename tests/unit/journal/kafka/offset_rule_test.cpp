// Goal: nothing counts of which it is not clear that no newer claim stands before it. Method: every
// combination of what the owner may know.
#include "journal/kafka/offset_rule.hpp"

#include <gtest/gtest.h>

namespace shoal::journal {
namespace {

TEST(OffsetRuleTest, OnlyTheOffsetThatFollowsIsCommittedUnseen) {
  for (std::int64_t previous = 0; previous < 20; ++previous) {
    EXPECT_EQ(judge(Offset(previous), std::nullopt), OffsetVerdict::read_back);
    for (std::int64_t offset = -1; offset < 25; ++offset) {
      EXPECT_EQ(judge(Offset(previous), Offset(offset)),
                offset == previous + 1 ? OffsetVerdict::committed : OffsetVerdict::read_back)
          << previous << " " << offset;
    }
  }
}

TEST(OffsetRuleTest, TheReadBackDecides) {
  for (const bool is_overtaken : {false, true}) {
    for (const bool is_found : {false, true}) {
      for (const bool is_at_end : {false, true}) {
        for (const int acknowledged : {-1, 4, 5, 6}) {
          ReadBack found;
          found.is_overtaken = is_overtaken;
          found.is_found = is_found;
          found.is_at_end = is_at_end;
          found.next = Offset(5);
          if (acknowledged >= 0) found.acknowledged = Offset(acknowledged);
          const bool is_to_come = acknowledged >= 5;
          const ReadBackVerdict expected = is_overtaken               ? ReadBackVerdict::overtaken
                                           : is_found                 ? ReadBackVerdict::committed
                                           : is_at_end && !is_to_come ? ReadBackVerdict::lost
                                                                      : ReadBackVerdict::read_on;
          EXPECT_EQ(judge(found), expected);
        }
      }
    }
  }
}

}  // namespace
}  // namespace shoal::journal
