// Goal: a directory on a mount with the option noexec is named with its mount and the key that moves it.
// Method: tables of mounts as the kernel writes them.
#include "host/modules/noexec.hpp"

#include <gmock/gmock.h>

#include "tests/modules/fixtures/test_modules.hpp"

namespace shoal::modules {
namespace {

class NoexecTest : public testing::Test {
 protected:
  // Empty where code can be loaded from there.
  std::string problem(const std::string& directory) {
    const auto checked = check_executable(directory, "node.data_dir", (directory_ / "mounts").c_str());
    return checked ? "" : checked.error().message;
  }

  void SetUp() override {
    tests::write_file(directory_ / "mounts",
                      "/dev/a / ext4 rw,relatime 0 0\n"
                      "tmpfs /nowhere tmpfs rw,nosuid,noexec 0 0\n"
                      "/dev/b /nowhere/a\\040b ext4 rw 0 0\n"
                      "/dev/c /nowhere/twice ext4 rw 0 0\n"
                      "/dev/d /nowhere/twice ext4 rw,noexec 0 0\n");
  }

  tests::TestDirectory directory_;
};

TEST_F(NoexecTest, TheMountAndTheKeyAreNamed) {
  EXPECT_EQ(problem("/nowhere/data/modules"),
            "modules are loaded from copies in /nowhere/data/modules, but the mount /nowhere has the option "
            "noexec: set node.data_dir to a directory on another mount, or remount it without noexec");
}

TEST_F(NoexecTest, TheMountThatCoversTheOthersCounts) {
  EXPECT_EQ(problem("/elsewhere"), "");
  EXPECT_EQ(problem("/nowhere-else"), "");
  EXPECT_EQ(problem("/nowhere/a b/data"), "");
  EXPECT_THAT(problem("/nowhere/twice/data"), testing::HasSubstr("the mount /nowhere/twice has"));
}

TEST_F(NoexecTest, WithoutATableNothingIsKnown) {
  EXPECT_TRUE(check_executable("/nowhere", "node.data_dir", "/no/such/table"));
}

}  // namespace
}  // namespace shoal::modules
