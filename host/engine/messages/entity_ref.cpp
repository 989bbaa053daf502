#include "host/engine/messages/entity_ref.hpp"

#include <xxhash.h>

#include <algorithm>
#include <array>
#include <functional>
#include <random>

namespace shoal::engine {

std::uint64_t hash_of(std::string_view id) { return XXH3_64bits(id.data(), id.size()); }

std::uint64_t fingerprint_of(std::string_view id) {
  static const auto key = [] {
    std::array<std::random_device::result_type, 48> words{};
    std::random_device random;
    std::ranges::generate(words, std::ref(random));
    return words;
  }();
  static_assert(sizeof key >= XXH3_SECRET_SIZE_MIN);
  return std::max<std::uint64_t>(XXH3_64bits_withSecret(id.data(), id.size(), key.data(), sizeof key), 1);
}

}  // namespace shoal::engine
