#pragma once
// random_number gets random numbers from the operating system, for seeds and ids. [any-thread]

#include <algorithm>
#include <cstdint>
#include <random>

namespace shoal::process {

// Returns 64 random bits, but never 0, which is the null id.
inline std::uint64_t random_number() {
  std::random_device random;
  return std::max<std::uint64_t>(std::uint64_t{random()} << 32 | random(), 1);
}

}  // namespace shoal::process
