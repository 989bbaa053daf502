// Goal: a host reads what another one wrote beside its commits, and nothing else. Method: texts there and
// back.
#include "host/sources/commit_note.hpp"

#include <gtest/gtest.h>

namespace shoal::sources {
namespace {

TEST(CommitNote, IsReadAsItWasWritten) {
  const CommitNote note{0xfedc'ba98'7654'3210, 4'711, "web-2", "the second one", true};
  EXPECT_EQ(text_of(note), "shoal fedcba9876543210 ended 4711 web-2 the second one");
  EXPECT_EQ(read_commit_note(text_of(note)), note);
  const CommitNote small{1, 1, "", "", false};
  EXPECT_EQ(read_commit_note(text_of(small)), small);
}

TEST(CommitNote, OthersWriteOtherThings) {
  for (const char* text : {"", "shoal", "shoal ", "shoal 1", "shoal x reads 1 a b", "shoal 1 writes 1 a b",
                           "shoal 1 reads -1 a b", "other 1 reads 1 a b", "{\"leader\": 1}"}) {
    EXPECT_FALSE(read_commit_note(text)) << text;
  }
}

}  // namespace
}  // namespace shoal::sources
