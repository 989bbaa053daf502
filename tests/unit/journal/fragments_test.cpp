// Goal: a record in fragments takes effect whole or not at all. Method: each way to cut a sequence of them.
#include "journal/fragments.hpp"

#include <gtest/gtest.h>

#include <vector>

namespace shoal::journal {
namespace {

class FragmentsTest : public testing::Test {
 protected:
  // Returns the states of the records that take effect, if the log has these fragments.
  std::vector<std::string> read(const std::vector<std::size_t>& indexes) {
    RecordJoiner joiner;
    std::vector<std::string> states;
    Sequence sequence(1);
    for (const std::size_t index : indexes) {
      if (index == 0) sequence = Sequence(1);
      const Fragment fragment{pieces_[index].first, pieces_[index].second};
      const auto whole = joiner.add({{{}, Epoch(2), sequence, RecordKind::fragment}, fragment});
      ++sequence.value;
      if (!whole) states.emplace_back("malformed");
      if (whole && whole.value() != nullptr)
        states.emplace_back(std::get<Snapshot>(whole.value()->body).state.bytes);
    }
    return states;
  }

  void SetUp() override {
    const Snapshot snapshot{{"a", 1, 1, state_}, ""};
    for_each_fragment({{}, {}, Sequence(1), RecordKind::snapshot}, snapshot, 200,
                      [&](const Fragment& fragment) {
                        EXPECT_LE(encoded_bytes(fragment), 200U);
                        pieces_.emplace_back(fragment.offset, fragment.bytes);
                      });
    ASSERT_EQ(pieces_.size(), 3U);
  }

  const std::string state_ = std::string(350, 's');
  std::vector<std::pair<std::uint64_t, std::string>> pieces_;
};

TEST_F(FragmentsTest, OnlyAllFragmentsTakeEffect) {
  EXPECT_EQ(read({0, 1, 2}), std::vector{state_});
  EXPECT_EQ(read({0, 1, 0, 1, 2}), std::vector{state_});
  EXPECT_TRUE(read({0, 1}).empty());
  EXPECT_TRUE(read({1, 2}).empty());
}

TEST_F(FragmentsTest, AGapIsDamage) { EXPECT_EQ(read({0, 2}), std::vector<std::string>{"malformed"}); }

}  // namespace
}  // namespace shoal::journal
