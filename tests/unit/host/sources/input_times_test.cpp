// Goal: a source's input time never passes a partition that no host has reported. Method: two hosts, by hand.
#include "host/sources/input_times.hpp"

#include <gtest/gtest.h>

namespace shoal::sources {
namespace {

TEST(InputTimes, OnlyTheReaderOfAPartitionSetsItsTime) {
  InputTimes here;
  InputTimes there;
  here.track("in/0", true);
  here.track("in/1", false);
  there.track("in/0", false);
  there.track("in/1", true);
  here.set_own("in/0", 30);
  here.set_own("in/1", 30);
  EXPECT_EQ(here.earliest_ms(), 0);
  there.set_own("in/1", 20);
  EXPECT_EQ(there.encode_own(), "in/1 20\n");
  here.merge(there.encode_own());
  EXPECT_EQ(here.earliest_ms(), 20);
  for (const char* ignored : {"in/0 1", "in/2 1", "in/1", "in/1 x", "in/1 -1", "in/1 99999999999999999999"}) {
    here.merge(ignored);
    EXPECT_EQ(here.earliest_ms(), 20) << ignored;
  }
  here.merge("in/1 0\n");
  EXPECT_EQ(here.earliest_ms(), 0) << "the partition was rewound";
}

}  // namespace
}  // namespace shoal::sources
