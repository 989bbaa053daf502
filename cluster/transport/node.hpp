#pragma once
// This file defines Node, the identity of a peer, and the channels that carry traffic between nodes.

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "cluster/member.hpp"

namespace shoal::transport {

// One incarnation (process run) of a node, with the same fields as in cluster::Profile.
struct Node {
  std::string name;
  std::string address;  // the advertised address, HOST:PORT or ipc://PATH
  cluster::Uid uid;
  friend bool operator==(const Node&, const Node&) = default;
};

// Stands for the name of a node that is known only to be on the allow list.
inline constexpr std::string_view any_node = "*";

enum class Channel : std::uint8_t { membership, sharding, user, management };
inline constexpr std::size_t channels = 4;
// The channels in descending order of priority.
inline constexpr std::array all_channels{Channel::membership, Channel::sharding, Channel::management,
                                         Channel::user};
// The frames of these channels are numbered, and the sender keeps them until the receiver has taken them.
inline constexpr std::array reliable_channels{Channel::sharding, Channel::user, Channel::management};

constexpr bool is_reliable(Channel channel) { return channel != Channel::membership; }
constexpr std::size_t index_of(Channel channel) { return static_cast<std::size_t>(channel); }

const char* name_of(Channel channel);

}  // namespace shoal::transport
