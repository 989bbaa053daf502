// Goal: no module is loaded from a place that any user can write to, and a request learns nothing about the
// files outside the module directories. Method: real directories, modes and symbolic links.

#include "host/modules/module_directories.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/stat.h>
#include <unistd.h>

#include "host/modules/module_file.hpp"
#include "tests/modules/fixtures/test_modules.hpp"

namespace shoal::modules {
namespace {

namespace fs = std::filesystem;
using testing::HasSubstr;

class ModulePlaces : public testing::Test {
 protected:
  ModulePlaces() {
    for (const char* directory : {"outer", "outer/modules", "elsewhere"}) {
      fs::create_directory(at(directory));
      set_mode(directory, 0755);
    }
    for (const char* file : {"outer/modules/a.so", "elsewhere/a.so"}) {
      fs::copy_file(tests::test_module("good"), at(file));
      set_mode(file, 0644);
    }
  }

  fs::path at(const std::string& name) const { return directory_ / name; }
  void set_mode(const std::string& name, mode_t mode) const { ASSERT_EQ(::chmod(at(name).c_str(), mode), 0); }
  // Empty if the file is accepted.
  std::string read_error(const std::string& name) const {
    const auto file = read_module_file(at(name));
    return file ? "" : file.error().message;
  }
  Result<fs::path> confine(const std::string& name) const { return confine_module_path(at(name), allowed_); }

  const tests::TestDirectory directory_;
  std::vector<fs::path> allowed_{at("missing"), at("outer/modules")};
};

TEST_F(ModulePlaces, AWorldWritableFileDirectoryOrAncestorIsRefusedWithTheRemedy) {
  for (const char* name : {"outer/modules/a.so", "outer/modules", "outer"}) {
    set_mode(name, 0777);
    EXPECT_THAT(read_error("outer/modules/a.so"), HasSubstr("run 'chmod o-w " + at(name).string() + "'"));
    EXPECT_TRUE(read_module_copy(at("outer/modules/a.so")).has_value());
    set_mode(name, 0775);
    EXPECT_EQ(read_error("outer/modules/a.so"), "");
  }
}

TEST_F(ModulePlaces, AStickyDirectoryMayBeAnAncestorButNotTheModulesOwn) {
  set_mode("outer", 01777);
  EXPECT_EQ(read_error("outer/modules/a.so"), "");
  EXPECT_TRUE(check_module_directories(allowed_).has_value());
  set_mode("outer/modules", 01777);
  EXPECT_THAT(read_error("outer/modules/a.so"),
              HasSubstr("modules is world-writable: use another directory"));
  EXPECT_EQ(check_module_directories(allowed_).error().code, ErrorCode::bad_config);
  EXPECT_THAT(confine("outer/modules/sub/b.so").error().message, HasSubstr("world-writable"));
}

TEST_F(ModulePlaces, WhatAnotherUserCreatedInAStickyDirectoryIsRefused) {
  if (::chown(at("outer/modules").c_str(), 4711, 4711) != 0) GTEST_SKIP() << "only root can change owners";
  EXPECT_EQ(read_error("outer/modules/a.so"), "");
  set_mode("outer", 01777);
  EXPECT_THAT(read_error("outer/modules/a.so"), HasSubstr("modules belongs to user 4711"));
}

TEST_F(ModulePlaces, EveryLinkOnTheWayIsChecked) {
  fs::create_symlink("../outer/modules/a.so", at("elsewhere/relative.so"));
  fs::create_symlink(at("elsewhere/relative.so"), at("absolute.so"));
  EXPECT_EQ(read_error("absolute.so"), "");
  for (const char* name : {"elsewhere", "outer"}) {
    set_mode(name, 0777);
    EXPECT_THAT(read_error("absolute.so"), HasSubstr(at(name).string() + " is world-writable"));
    set_mode(name, 0755);
  }
}

TEST_F(ModulePlaces, APathWithinADirectoryIsResolved) {
  fs::create_symlink("outer/modules", at("current"));
  allowed_ = {at("current/")};
  for (const char* name : {"outer/modules/a.so", "current/a.so", "none/../outer/./modules/a.so"})
    EXPECT_EQ(confine(name).value(), at("outer/modules/a.so")) << name;
  EXPECT_EQ(confine("current/none/b.so").value(), at("outer/modules/none/b.so"));
}

TEST_F(ModulePlaces, TheRefusalIsTheSameWhateverExistsOutside) {
  fs::create_symlink(at("elsewhere/a.so"), at("outer/modules/out.so"));
  fs::create_symlink(at("elsewhere/none.so"), at("outer/modules/broken.so"));
  fs::create_symlink(at("elsewhere"), at("outer/modules/out"));
  fs::create_symlink("loop", at("outer/modules/loop"));
  const std::vector<std::string> names{"elsewhere/a.so",
                                       "elsewhere/none.so",
                                       "elsewhere/a.so/b.so",
                                       "none/a.so",
                                       "missing/a.so",
                                       "outer/modules2/a.so",
                                       "outer/modules/../../elsewhere/a.so",
                                       "outer/modules/out.so",
                                       "outer/modules/broken.so",
                                       "outer/modules/out/a.so",
                                       "outer/modules/out/none.so",
                                       "outer/modules/loop",
                                       std::string("outer/modules/..") + '\0'};
  for (const std::string& name : names) {
    const auto confined = confine(name);
    ASSERT_FALSE(confined.has_value()) << name;
    EXPECT_EQ(confined.error().code, ErrorCode::refused);
    EXPECT_EQ(confined.error().message,
              "module file " + at(name).string() +
                  " is outside of node.module_directories: add its directory to that setting");
  }
}

}  // namespace
}  // namespace shoal::modules
