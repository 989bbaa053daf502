#pragma once
// Events, messages and entity types are identified in journals and on the wire by the CRC32C of their names.
// [any-thread]

#include <cstdint>
#include <string_view>

namespace shoal {

// The number does not depend on the order of declarations. It must be unique among a type's events, among its
// messages, and among all types. event_number("123456789") is 0xe3069283.
constexpr std::uint32_t event_number(std::string_view name) {
  constexpr std::uint32_t polynomial = 0x82f63b78;  // Castagnoli, reflected
  std::uint32_t sum = ~std::uint32_t{0};
  for (const char letter : name) {
    sum ^= static_cast<unsigned char>(letter);
    for (int bit = 0; bit < 8; ++bit) sum = (sum >> 1) ^ ((sum & 1U) != 0 ? polynomial : 0U);
  }
  return ~sum;
}

}  // namespace shoal
