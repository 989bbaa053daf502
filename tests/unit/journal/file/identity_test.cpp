// Goal: what a journal is for good, it says to all who ask. Method: several that ask of a disk in memory.
#include "journal/file/identity.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <random>

#include "journal/file/claim_files.hpp"
#include "tests/sim/journal/memory_disk.hpp"

namespace shoal::journal {
namespace {

using testing::HasSubstr;

class IdentityTest : public testing::Test {
 protected:
  IdentityTest() : storage_(disk_.process(1)) {
    EXPECT_TRUE(storage_->make_directory(shards_directory));
    EXPECT_TRUE(make_identity(*storage_, draw_));
  }
  Result<std::uint32_t> keep(const std::string& type, std::uint32_t count) {
    return register_shard_count(*storage_, type, count, draw_);
  }

  std::mt19937_64 random_{5};
  std::function<std::uint64_t()> draw_ = [this] { return random_(); };
  sim::MemoryDisk disk_;
  std::unique_ptr<Storage> storage_;
};

TEST_F(IdentityTest, ATypeKeepsTheNumberOfShardsThatItBeganWith) {
  EXPECT_EQ(read_shard_count(*storage_, "account").value(), std::nullopt);
  EXPECT_EQ(keep("account", 64).value(), 64U);
  EXPECT_EQ(read_shard_count(*storage_, "account").value(), 64U);
  EXPECT_EQ(keep("account", 8).value(), 64U);
  EXPECT_EQ(keep("register", 8).value(), 8U);
}

TEST_F(IdentityTest, ANumberOfShardsThatIsDamagedIsRefusedByName) {
  ASSERT_TRUE(keep("account", 64));
  auto file = storage_->open("shards/account/count", Access::read_and_write);
  ASSERT_TRUE(file);
  ASSERT_TRUE(file.value()->write_at(32, "x"));
  const auto count = keep("account", 64);
  ASSERT_FALSE(count);
  EXPECT_EQ(count.error().code, ErrorCode::refused);
  EXPECT_THAT(count.error().message, HasSubstr("shards/account/count"));
}

}  // namespace
}  // namespace shoal::journal
