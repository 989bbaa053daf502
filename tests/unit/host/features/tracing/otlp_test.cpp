// Goal: only a partial success counts spans as rejected. Method: responses by example.
#include "host/features/tracing/otlp.hpp"

#include <gtest/gtest.h>

namespace shoal::tracing {
namespace {

TEST(Otlp, OnlyAPartialSuccessRejectsSpans) {
  EXPECT_EQ(rejected_spans("\x0a\x06\x12\x01x\x08\xac\x02"), 300U);
  for (const char* other : {"", "{}", "OK", "\x0a\x03\x12\x01x", "\x0a\x7f\x08", "\x08\x01"})
    EXPECT_EQ(rejected_spans(other), 0U) << other;
}

}  // namespace
}  // namespace shoal::tracing
