// Goal: crashes of one record are counted over a day, and a damaged file harms nobody. Method: files by
// hand, with the time as an argument.
#include "host/sources/crashed_records.hpp"

#include <gtest/gtest.h>

#include <fstream>
#include <sstream>

#include "tests/modules/fixtures/test_modules.hpp"

namespace shoal::sources {
namespace {

constexpr std::int64_t now_s = 1'700'000'000;
constexpr std::int64_t day_s = 86'400;

class CrashedRecordsTest : public testing::Test {
 protected:
  CrashedRecords read(const std::string& text) {
    std::ofstream(file_) << text;
    return {file_, now_s};
  }
  std::string text() const {
    std::ostringstream text;
    text << std::ifstream(file_).rdbuf();
    return text.str();
  }
  static std::string line(std::int64_t time_s, const std::string& place) {
    return std::to_string(time_s) + " " + place + "\n";
  }

  tests::TestDirectory directory_;
  std::filesystem::path file_ = directory_ / "crashed-records";
};

TEST_F(CrashedRecordsTest, TheyAreCountedByTheirPlace) {
  const std::string lines = line(now_s - 9, "7 0 orders") + line(now_s - 8, "3 0 orders") +
                            line(now_s - 7, "7 0 orders") + line(now_s - 6, "7 1 orders") +
                            line(now_s - 5, "7 0 orders.eu") + line(now_s + 5, "7 0 orders");
  const CrashedRecords crashed = read(lines);
  const auto found = crashed.of("orders", Partition{0});
  ASSERT_EQ(found.size(), 2U);
  EXPECT_EQ(found[0].offset, Offset{3});
  EXPECT_EQ(found[0].count, 1U);
  EXPECT_EQ(found[1].offset, Offset{7});
  EXPECT_EQ(found[1].count, 3U);
  EXPECT_EQ(crashed.of("orders", Partition{1}).size(), 1U);
  EXPECT_TRUE(crashed.of("orders", Partition{2}).empty());
  EXPECT_EQ(text(), lines);
}

TEST_F(CrashedRecordsTest, WhatIsOldOrDamagedGoes) {
  const std::string good = line(now_s - day_s + 1, "7 0 orders");
  const CrashedRecords crashed =
      read(line(now_s - day_s, "7 0 orders") + "\n" + std::string(20, '\0') + "\n" + "7 orders\n" +
           line(now_s, "7 0 orders more") + good + std::to_string(now_s) + " 7");
  ASSERT_EQ(crashed.of("orders", Partition{0}).size(), 1U);
  EXPECT_EQ(crashed.of("orders", Partition{0})[0].count, 1U);
  EXPECT_EQ(text(), good);
}

TEST_F(CrashedRecordsTest, TheFileStaysShort) {
  std::string lines;
  for (int offset = 0; offset < 1'500; ++offset) lines += line(now_s, std::to_string(offset) + " 0 orders");
  const auto found = read(lines).of("orders", Partition{0});
  ASSERT_EQ(found.size(), 1'000U);
  EXPECT_EQ(found.front().offset, Offset{500});
}

TEST_F(CrashedRecordsTest, NoFileIsNoCrash) {
  EXPECT_TRUE(CrashedRecords(file_, now_s).of("orders", Partition{0}).empty());
  EXPECT_FALSE(std::filesystem::exists(file_));
}

}  // namespace
}  // namespace shoal::sources
