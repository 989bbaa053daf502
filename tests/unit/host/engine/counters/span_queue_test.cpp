// Goal: each span arrives whole and in order, or is counted as dropped. Method: two threads, a small queue.
#include "host/engine/counters/span_queue.hpp"

#include <gtest/gtest.h>

#include <thread>
#include <utility>

namespace shoal::engine {
namespace {

TEST(SpanQueue, EachSpanArrivesInOrderOrIsCounted) {
  constexpr std::uint64_t total = 50'000;
  SpanQueue queue({.spans_max = 7});
  const std::jthread lane([&queue] {
    for (std::uint64_t id = 1; id <= total; ++id) {
      queue.push([id](Span& span) {
        span.id = id;
        span.entity = std::to_string(id);
      });
    }
  });
  std::uint64_t last = 0;
  std::uint64_t taken = 0;
  while (taken + queue.dropped() < total) {
    queue.pop([&](const Span& span) {
      EXPECT_LT(std::exchange(last, span.id), span.id);
      EXPECT_EQ(span.entity, std::to_string(span.id));
      ++taken;
    });
  }
  EXPECT_GE(taken, 7U);
  EXPECT_FALSE(queue.pop([](const Span&) {}));
}

}  // namespace
}  // namespace shoal::engine
