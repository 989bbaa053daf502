// Goal: a search reports an emit as aborted only if Kafka shows that, and says when it cannot know. Method:
// one partition in memory. The lane simulator covers whole runs.
#include "host/transactions/output_reader.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/unit/host/transactions/emit_streams.hpp"

namespace shoal::transactions {
namespace {

using journal::EmitId;
using journal::Sequence;
using testing::ElementsAre;
using testing::IsEmpty;

class SearchTest : public testing::Test, public OutputReader {
 protected:
  Result<std::vector<Offset>> offsets(const std::string&, Bound bound) override {
    const std::int64_t end = std::ssize(log_) - (bound == Bound::stable ? open_ : 0);
    return std::vector{Offset{bound == Bound::start ? start_ : end}};
  }
  Result<void> scan(const std::string&, std::span<const Range> ranges, Isolation isolation,
                    const Visit& visit) override {
    if (failure_) return error(*failure_, "no");
    for (std::int64_t at = std::max(start_, ranges[0].first.value); at <= ranges[0].last.value; ++at) {
      const std::string_view id = log_[static_cast<std::size_t>(at)];
      if (!id.starts_with('!')) visit({}, Offset{at}, id);
      if (id.starts_with('!') && isolation == Isolation::uncommitted) visit({}, Offset{at}, id.substr(1));
    }
    start_ = std::max(start_, start_after_scan_);
    return success();
  }
  // Searches for the log records 2 to 8 from offset 1, with the mark 8.
  Result<Found> search() {
    const Search wanted{stream_id(0),
                        0,
                        "own",
                        Sequence{1},
                        Sequence{8},
                        {},
                        std::make_shared<OutputOffsets>(OutputOffsets{{"out", {Offset{1}}}})};
    Outcome outcome{.marks = {Sequence{8}}};
    SHOAL_TRYV(search_emits(*this, {&wanted, 1}, outcome));
    return outcome.found.at(stream_id(0).shard);
  }

  std::vector<std::string> log_;  // the emit ids; "!" marks an aborted record
  std::int64_t open_ = 0;         // the records at the end that are not stable
  std::int64_t start_ = 0;
  std::int64_t start_after_scan_ = 0;
  std::optional<ErrorCode> failure_;
};

TEST_F(SearchTest, FindsTheOwnEmitsWithoutAReadableCopy) {
  log_ = {"!own/2/0", "!own/1/0", "!own/3/0", "own/3/0", "!own/3/1", "!other/4/0", "own/9/0", "junk"};
  const Found found = search().value();
  EXPECT_THAT(found.aborted, ElementsAre(EmitId{Sequence{3}, 1}));
  EXPECT_EQ(found.readable_max, Sequence{3});
  EXPECT_TRUE(found.is_complete);
}

TEST_F(SearchTest, WaitsOnlyForOpenTransactionsThatHideOwnEmits) {
  log_ = {"", "!own/2/0", "other/1/0"};
  open_ = 1;
  EXPECT_THAT(search().value().undecided, IsEmpty());
  open_ = 2;
  EXPECT_EQ(search().value().undecided, (OutputOffsets{{"out", {Offset{1}}}}));
  EXPECT_THAT(search().value().aborted, IsEmpty());
}

TEST_F(SearchTest, ARecordThatIsDeletedBetweenTheScansIsNotAborted) {
  log_ = {"", "own/2/0", "own/3/0"};
  start_after_scan_ = 2;
  const Found found = search().value();
  EXPECT_THAT(found.aborted, IsEmpty());
  EXPECT_FALSE(found.is_complete);
}

TEST_F(SearchTest, GoesOnWithoutTheRightToReadButNotWithoutABroker) {
  log_ = {"", "!own/2/0"};
  failure_ = ErrorCode::refused;
  EXPECT_FALSE(search().value().is_complete);
  failure_ = ErrorCode::unreachable;
  EXPECT_FALSE(search());
}

TEST(OutputOffsets, ComeBackFromTheirBytesUnlessThoseAreCut) {
  const OutputOffsets offsets{{"a", {Offset{0}, Offset{1LL << 40}}}, {"b", {Offset{7}}}};
  const std::string bytes = encode_offsets(offsets);
  EXPECT_EQ(*decode_offsets(bytes), offsets);
  EXPECT_THAT(*decode_offsets(encode_offsets({})), IsEmpty());
  EXPECT_EQ(decode_offsets(""), nullptr);
  EXPECT_EQ(decode_offsets(bytes.substr(0, bytes.size() - 1)), nullptr);
}

}  // namespace
}  // namespace shoal::transactions
