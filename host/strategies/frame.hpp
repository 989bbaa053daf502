#pragma once
// Frames: how a host and the process of a strategy send each other texts. Both are the same program, so
// numbers are as the machine has them. README.md says which texts follow each other.

#include <cstddef>
#include <cstdint>
#include <cstring>
#include <string>
#include <string_view>

namespace shoal::strategies {

// Before each text.
struct FrameHead {
  std::uint64_t exchange = 0;  // one more for each ask; an answer has that of its ask
  std::uint64_t text_bytes = 0;
};

// Stray bytes are unlikely to begin so.
inline constexpr std::uint64_t first_exchange = 0x5348'4f41'0000'0000;

// The first byte of the answer to the first exchange. The strategy's name follows, or why there is none.
inline constexpr char has_begun_mark = '+';
inline constexpr char has_not_begun_mark = '-';

inline void append_frame(std::string& bytes, std::uint64_t exchange, std::string_view text) {
  const FrameHead head{exchange, text.size()};
  bytes.append(reinterpret_cast<const char*>(&head), sizeof(head)).append(text);
}

// Requires: there are `sizeof(FrameHead)` bytes.
inline FrameHead head_of(std::string_view bytes) {
  FrameHead head;
  std::memcpy(static_cast<void*>(&head), bytes.data(), sizeof(head));
  return head;
}

}  // namespace shoal::strategies
