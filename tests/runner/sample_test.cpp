// One test of each outcome, with which test_runner.py checks the exit codes of main.cpp.
#include <gtest/gtest.h>

TEST(Sample, Passes) {}
TEST(Sample, IsSkipped) { GTEST_SKIP(); }

#line 1 "tests/runner/failing_test.cpp"
TEST(Sample, Fails) { FAIL(); }
TEST(Sample, IsSkippedBesideAFailure) { GTEST_SKIP(); }
