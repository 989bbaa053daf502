// The entry point of the GoogleTest programs. If SHOAL_TEST_SOURCE is set, only the tests of that file run.
#include <gmock/gmock.h>

#include <cstdlib>
#include <iostream>
#include <string>
#include <string_view>

#include "cluster/version.hpp"

namespace {

constexpr int exit_skipped = 77;

// Extends the filter. Returns false if some test is in a file for which ctest has no entry.
bool exclude_other_sources(std::string_view source) {
  const testing::UnitTest& all = *testing::UnitTest::GetInstance();
  std::string filter = GTEST_FLAG_GET(filter);
  if (filter.find('-') == std::string::npos) filter += '-';
  for (int suite = 0; suite < all.total_test_suite_count(); ++suite) {
    for (int index = 0; index < all.GetTestSuite(suite)->total_test_count(); ++index) {
      const testing::TestInfo& test = *all.GetTestSuite(suite)->GetTestInfo(index);
      const std::string_view file = test.file();
      if (!file.ends_with("_test.cpp")) {
        std::cerr << file << " defines a test: move it to a file whose name ends in _test.cpp\n";
        return false;
      }
      if (!file.ends_with(source)) filter += std::string(":") + test.test_suite_name() + "." + test.name();
    }
  }
  GTEST_FLAG_SET(filter, filter);
  return true;
}

// GoogleTest would print the extended filter, which has thousands of names.
class FilterEraser : public testing::EmptyTestEventListener {
  void OnTestProgramStart(const testing::UnitTest&) override { GTEST_FLAG_SET(filter, "*"); }
};

}  // namespace

int main(int count, char** arguments) {
  testing::InitGoogleMock(&count, arguments);
  shoal::cluster::activate(shoal::cluster::this_build().version_max);  // as in a new cluster
  const char* source = std::getenv("SHOAL_TEST_SOURCE");
  if (source == nullptr) return RUN_ALL_TESTS();
  testing::UnitTest& all = *testing::UnitTest::GetInstance();
  all.listeners().Append(new FilterEraser);
  if (!exclude_other_sources(source) || RUN_ALL_TESTS() != 0 || all.test_to_run_count() == 0)
    return EXIT_FAILURE;
  return all.skipped_test_count() > 0 ? exit_skipped : EXIT_SUCCESS;
}
