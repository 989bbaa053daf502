#pragma once
// Random is a deterministic random generator. A seed produces the same sequence on every machine.
//
// The algorithm is SplitMix64 (Steele, Lea, Flood, "Fast Splittable Pseudorandom Number Generators"), which
// is good enough to choose peers. Never use it for keys or uids; the host generates those in another way.

#include <cstddef>
#include <cstdint>
#include <utility>
#include <vector>

namespace shoal::cluster {

// Mixes the bits of a number, like a hash function.
constexpr std::uint64_t mix(std::uint64_t value) {
  value += 0x9e3779b97f4a7c15U;
  value = (value ^ (value >> 30)) * 0xbf58476d1ce4e5b9U;
  value = (value ^ (value >> 27)) * 0x94d049bb133111ebU;
  return value ^ (value >> 31);
}

class Random {
 public:
  explicit Random(std::uint64_t seed) : state_(seed) {}

  std::uint64_t next() {
    const std::uint64_t drawn = mix(state_);
    state_ += 0x9e3779b97f4a7c15U;
    return drawn;
  }

  // Returns a number in [0, bound). Requires: 0 < bound < 2^32, so that the modulo bias is negligible.
  std::uint64_t below(std::uint64_t bound) { return next() % bound; }

  // Returns a number in [0, 1).
  double unit() { return static_cast<double>(next() >> 11) * 0x1.0p-53; }

  template <class Item>
  void shuffle(std::vector<Item>& items) {
    for (std::size_t left = items.size(); left > 1; --left) std::swap(items[left - 1], items[below(left)]);
  }

 private:
  std::uint64_t state_;
};

}  // namespace shoal::cluster
