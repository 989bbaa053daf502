#pragma once
// Node: the identity of a peer, and the channels that carry traffic to it.

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>

#include "cluster/member.hpp"

namespace shoal::transport {

// An incarnation of a node, as a member's profile names it.
struct Node {
  std::string name;
  std::string address;  // advertised: HOST:PORT or ipc://PATH
  cluster::Uid uid;
  friend bool operator==(const Node&, const Node&) = default;
};

enum class Channel : std::uint8_t { membership, sharding, user, management };
inline constexpr std::size_t channels = 4;
// In descending order of priority.
inline constexpr std::array all_channels{Channel::membership, Channel::sharding, Channel::management,
                                         Channel::user};
// The frames of these channels are numbered, and retained until the receiver has taken them.
inline constexpr std::array reliable_channels{Channel::sharding, Channel::user, Channel::management};

constexpr bool is_reliable(Channel channel) { return channel != Channel::membership; }
constexpr std::size_t index_of(Channel channel) { return static_cast<std::size_t>(channel); }

const char* name_of(Channel channel);

}  // namespace shoal::transport
