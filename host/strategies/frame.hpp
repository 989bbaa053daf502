#pragma once
// This file defines the framing of messages between a host and the child process that runs a shard allocation
// strategy. Both processes run the same executable, so integers use the native byte order. README.md
// describes the sequence of messages.

#include <cstddef>
#include <cstdint>
#include <cstring>
#include <string>
#include <string_view>

namespace shoal::strategies {

// This header precedes each message.
struct FrameHead {
  std::uint64_t exchange = 0;  // incremented for each request, and echoed by the response
  std::uint64_t text_bytes = 0;
};

// The first value of `exchange` is a magic value that stray output is unlikely to match.
inline constexpr std::uint64_t first_exchange = 0x5348'4f41'0000'0000;

// One of these marks is the first byte of the first response. The mark is followed by the strategy's name, or
// by the error.
inline constexpr char initialized_mark = '+';
inline constexpr char not_initialized_mark = '-';

inline void append_frame(std::string& bytes, std::uint64_t exchange, std::string_view text) {
  const FrameHead head{exchange, text.size()};
  bytes.append(reinterpret_cast<const char*>(&head), sizeof(head)).append(text);
}

// Requires: `bytes` has at least `sizeof(FrameHead)` bytes.
inline FrameHead head_of(std::string_view bytes) {
  FrameHead head;
  std::memcpy(static_cast<void*>(&head), bytes.data(), sizeof(head));
  return head;
}

}  // namespace shoal::strategies
