#pragma once
// Hello: the greetings, which are all frames that carry no messages, as cluster/WIRE.md describes them. Pure.
//
//   who connects ── hello ────────────►  who listens
//                ◄─ welcome ───────────  from then on messages are taken
//                ◄─ acknowledgement ───  when frames were taken, and for a reminder
//                ── reminder ─────────►  now and then, while frames are kept
//                ◄─ refusal ───────────  with the reason; also later, when the connection no longer counts

#include <array>
#include <cstdint>
#include <string>
#include <string_view>
#include <variant>

#include "cluster/transport/frame.hpp"
#include "cluster/transport/node.hpp"
#include "shoal/base/result.hpp"

namespace shoal::transport {

inline constexpr std::uint8_t transport_version = 1;

// Tells the links of one incarnation apart: each numbers its frames by itself.
using SessionId = StrongId<struct SessionTag, std::uint64_t>;

// The last frames of a channel that the receiver has in its inbox, and that the channel's owner has taken.
struct Progress {
  FrameNumber received;
  FrameNumber taken;
  friend bool operator==(const Progress&, const Progress&) = default;
};
using Progresses = std::array<Progress, channels>;  // that of membership is 0

struct Hello {
  std::string cluster_name;
  Node from;
  SessionId session{};
};
struct Welcome {
  Node from;
  Progresses progress{};
};
struct Refusal {
  std::string reason;
};
struct Acknowledgement {
  Progresses progress{};
};
struct Reminder {};
using Greeting = std::variant<Hello, Welcome, Refusal, Acknowledgement, Reminder>;

// Requires: no text is longer than wire_text_bytes_max.
std::string encode(const Greeting& greeting);

// Whether a frame begins as a greeting does, of whatever version.
bool is_greeting(std::string_view frame);

// invalid_argument: another version, cut off, longer than it says, without name, address or uid, or with
// numbers that cannot be; the text names it.
Result<Greeting> decode_greeting(std::string_view frame);

}  // namespace shoal::transport
