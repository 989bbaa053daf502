#pragma once
// SingletonMessage represents the messages between the managers and proxies of one cluster singleton. The
// kinds are:
//
//   hand_over       asks the receiver to stop the instance and confirm; carries `attempt`
//   done            confirms that the sender will not run the instance without asking; repeats the `attempt`
//   identify        asks whether the receiver runs the instance
//   here, not_here  the replies to identify
//   deliver         a message for the instance; carries `payload`

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "cluster/member.hpp"
#include "shoal/base/result.hpp"

namespace shoal::cluster {

enum class SingletonMessageKind : std::uint8_t { hand_over, done, identify, here, not_here, deliver };

struct SingletonMessage {
  SingletonMessageKind kind = SingletonMessageKind::identify;
  Uid from = {};
  Uid to = {};
  std::uint32_t attempt = 0;
  std::string singleton = {};  // the singleton's name
  std::string payload = {};
};

inline constexpr std::uint8_t singleton_wire_version = 1;
// The second byte of each message on the sharding channel identifies its protocol.
inline constexpr std::uint8_t about_singleton = 1;

// Appends the encoding specified in cluster/WIRE.md. Requires: name and payload are within the wire's bounds.
void encode(const SingletonMessage& message, std::string& bytes);

// Fails with invalid_argument for an unknown version, truncated input, trailing bytes or an invalid field.
// The error names the field.
Result<SingletonMessage> decode_singleton(std::string_view bytes);

}  // namespace shoal::cluster
