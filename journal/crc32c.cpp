#include "journal/crc32c.hpp"

#include <isa-l/crc.h>

#include <cstddef>

namespace shoal::journal {

std::uint32_t crc32c(std::string_view bytes, std::uint32_t before) {
  constexpr std::size_t piece_bytes_max = std::size_t{1} << 30;  // ISA-L takes the length as an int
  // ISA-L leaves both inversions to the caller. It only reads the buffer, although its pointer is not const.
  std::uint32_t sum = ~before;
  while (!bytes.empty()) {
    const std::string_view piece = bytes.substr(0, piece_bytes_max);
    auto* const data = reinterpret_cast<unsigned char*>(const_cast<char*>(piece.data()));
    sum = crc32_iscsi(data, static_cast<int>(piece.size()), sum);
    bytes.remove_prefix(piece.size());
  }
  return ~sum;
}

}  // namespace shoal::journal
