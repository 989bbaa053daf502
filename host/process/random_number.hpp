#pragma once
// Random numbers of the system, for seeds and ids. [any-thread]

#include <algorithm>
#include <cstdint>
#include <random>

namespace shoal::process {

// 64 random bits. Never 0, which as an id means nobody.
inline std::uint64_t random_number() {
  std::random_device random;
  return std::max<std::uint64_t>(std::uint64_t{random()} << 32 | random(), 1);
}

}  // namespace shoal::process
