// Goal: a large section arrives whole, however often the link is full. Method: a link that takes one piece.
#include "host/engine/remote/section_pieces.hpp"

#include <gtest/gtest.h>

#include <vector>

namespace shoal::engine {
namespace {

struct NarrowLink final : HostLink {
  bool is_open() const override { return true; }
  bool send(std::string_view bytes) override {
    is_full = !is_full;
    if (is_full) pieces.emplace_back(bytes);
    return is_full;
  }

  bool is_full = false;
  std::vector<std::string> pieces;
};

TEST(SectionPieces, AreJoinedOnlyIfNoneIsMissing) {
  std::string section(HostLink::bytes_max + 1, 's');
  section.back() = 'e';
  SectionPieces sender;
  NarrowLink link;
  for (sender.assign(section); !sender.send(link, 3);) ASSERT_FALSE(sender.empty());
  ASSERT_EQ(link.pieces.size(), 3U);
  SectionJoiner joiner;
  const HostIndex from{1};
  EXPECT_EQ(joiner.add(from, link.pieces[0]).value(), "");
  EXPECT_FALSE(joiner.add(from, link.pieces[2]));
  EXPECT_EQ(joiner.add(from, link.pieces[0]).value(), "");
  EXPECT_EQ(joiner.add(from, link.pieces[1]).value(), "");
  EXPECT_TRUE(joiner.add(from, link.pieces[2]).value() == section);
}

}  // namespace
}  // namespace shoal::engine
