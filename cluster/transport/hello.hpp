#pragma once
// This file defines the transport's control frames, called greetings, as specified in cluster/WIRE.md. The
// connector is the node that opens the connection, and the listener is the node that accepts it.
//
//   connector ── hello ────────────►  listener
//             ◄─ challenge ─────────  only if both nodes have a shared key
//             ── keyed hello ──────►  the reply to a challenge
//             ◄─ welcome ───────────  messages are accepted from now on
//             ◄─ acknowledgement ───  when frames were consumed, and in reply to an ack request
//             ── ack request ──────►  periodically, while frames are unacknowledged
//             ◄─ refusal ───────────  with the reason; also later, if the connection becomes invalid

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

// Distinguishes the Links of one process, each of which numbers its frames independently.
using SessionId = StrongId<struct SessionTag, std::uint64_t>;

// For one channel, the last frame that has reached the receiver's inbox, and the last frame that the inbox's
// consumer has taken.
struct Progress {
  FrameNumber received;
  FrameNumber taken;
  friend bool operator==(const Progress&, const Progress&) = default;
};
using Progresses = std::array<Progress, channels>;  // always 0 for the membership channel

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
struct AckRequest {};
struct Challenge {
  std::string proof;  // the listener's
};
struct KeyedHello {
  Hello hello;
  std::string proof;  // the connector's
};
using Greeting = std::variant<Hello, Welcome, Refusal, Acknowledgement, AckRequest, Challenge, KeyedHello>;

// Requires: no text is longer than wire_text_bytes_max.
std::string encode(const Greeting& greeting);

// Whether the frame starts like a greeting of any version.
bool is_greeting(std::string_view frame);

// Fails with invalid_argument for an unknown version, truncated input, trailing bytes, a missing name,
// address or uid, or invalid numbers. The error names the field.
Result<Greeting> decode_greeting(std::string_view frame);

}  // namespace shoal::transport
