// Goal: all hosts of a user get one private key, and an unusable home or file is an error with a next step.
// Method: a temporary directory as the home.
#include "host/node/loopback_key.hpp"

#include <gtest/gtest.h>

#include <cstdlib>
#include <future>
#include <latch>
#include <string>
#include <vector>

namespace shoal::node {
namespace {

namespace fs = std::filesystem;

class LoopbackKey : public testing::Test {
 protected:
  LoopbackKey() {
    std::string name = (fs::temp_directory_path() / "shoal-home-XXXXXX").string();
    EXPECT_NE(::mkdtemp(name.data()), nullptr);
    home_ = name;
  }
  ~LoopbackKey() override { fs::remove_all(home_); }

  static void expect_refusal(const fs::path& home, const std::string& words) {
    const auto key = loopback_key(home);
    ASSERT_FALSE(key);
    EXPECT_EQ(key.error().code, ErrorCode::bad_config);
    EXPECT_NE(key.error().message.find(words), std::string::npos) << key.error().message;
  }

  fs::path home_;
};

TEST_F(LoopbackKey, HostsThatStartTogetherGetTheSameKey) {
  constexpr int hosts = 8;
  std::latch ready(hosts);
  std::vector<std::future<Result<transport::SharedKey>>> keys(hosts);
  for (auto& key : keys) {
    key = std::async(std::launch::async, [&] {
      ready.arrive_and_wait();
      return loopback_key(home_);
    });
  }
  for (auto& future : keys) {
    const Result<transport::SharedKey> key = future.get();
    ASSERT_TRUE(key) << key.error().message;
    EXPECT_EQ(key.value().secret.bytes, loopback_key(home_).value().secret.bytes);
    EXPECT_EQ(fs::status(key.value().file).permissions(), fs::perms::owner_read | fs::perms::owner_write);
  }
  EXPECT_EQ(std::distance(fs::directory_iterator(home_ / ".shoal"), {}), 1);
}

TEST_F(LoopbackKey, AMissingHomeIsRefused) {
  expect_refusal("", "has no home directory: set HOME");
  expect_refusal(home_ / "missing", "missing/.shoal cannot be created");
}

TEST_F(LoopbackKey, AKeyThatOthersCouldReadOrChooseIsRefused) {
  const transport::SharedKey first = loopback_key(home_).value();
  fs::permissions(first.file, fs::perms::others_read, fs::perm_options::add);
  expect_refusal(home_, "delete the file");
  fs::remove(first.file);
  EXPECT_NE(loopback_key(home_).value().secret.bytes, first.secret.bytes);
  fs::permissions(home_, fs::perms::others_write, fs::perm_options::add);
  expect_refusal(home_, "chmod o-w");
}

}  // namespace
}  // namespace shoal::node
