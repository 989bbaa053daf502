#pragma once
// Waiting on a condition with a deadline: the one place of the C++ tests where time passes.

#include <algorithm>
#include <chrono>
#include <thread>

namespace shoal {

// True as soon as the condition holds, false after 30 s. The condition may have an effect: once it has held,
// it is not asked again. The pauses between two looks grow to 1 ms, and leave the processor to others.
template <class Condition>
bool comes_true(Condition&& condition) {
  using namespace std::chrono_literals;
  const auto deadline = std::chrono::steady_clock::now() + 30s;
  for (auto pause = 10us; !condition(); pause = std::min(2 * pause, 1'000us)) {
    if (std::chrono::steady_clock::now() >= deadline) return false;
    std::this_thread::sleep_for(pause);
  }
  return true;
}

}  // namespace shoal
