#pragma once
// Options: what a transport is started with.

#include <array>
#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>

#include "cluster/transport/keys.hpp"
#include "cluster/transport/node.hpp"

namespace shoal::transport {

// Of a name of a node or a cluster, and of an address.
inline constexpr std::size_t name_bytes_max = 255;

struct Limits {
  // An entity's message of 1 MiB or a record of 1.1 MB, with room for id, key and headers.
  std::size_t message_bytes_max = 2 * 1024 * 1024;
  // Bytes of each channel that may wait for one address, or be kept until they are taken there.
  std::array<std::size_t, channels> send_bytes_max{1024 * 1024, 8 * 1024 * 1024, 8 * 1024 * 1024,
                                                   8 * 1024 * 1024};
  // Bytes that may wait to be taken here: of membership from all nodes, of a reliable channel from each node.
  // That is 4 × what a link keeps, since frames of the node's former incarnations may wait as well.
  std::array<std::size_t, channels> receive_bytes_max{4 * 1024 * 1024, 32 * 1024 * 1024, 32 * 1024 * 1024,
                                                      32 * 1024 * 1024};
  // Bytes per connection in the listener's queue (see Backlog). At least twice the sum of send_bytes_max:
  // the smallest frames take twice as much memory in that queue as they do in a link.
  std::size_t backlog_bytes_max = 50 * 1024 * 1024;
  std::size_t links_max = 8'192;      // addresses to which something was sent and not forgotten
  std::int64_t handshake_ms = 3'000;  // for the handshake of a connection, before the hello
  std::int64_t connect_ms = 2'000;    // until an address that does not answer counts as a failure
  std::int64_t reconnect_ms = 50;     // after the first failure; doubled by each next one
  std::int64_t reconnect_ms_max = 1'000;
  std::int64_t unacknowledged_ms_max = 5'000;  // what the other side's TCP does not confirm ends a connection
  std::int64_t acknowledge_ms = 2;  // at least, between acknowledgements; bytes/ms ≤ send_bytes_max / this
  std::int64_t remind_ms = 250;     // between reminders, while frames are kept
  std::int64_t heartbeat_ms = 5'000;    // a connection ends when two heartbeats in a row get no answer
  std::int64_t idle_close_ms = 60'000;  // a connection with nothing to send or keep; made anew on demand
  std::int64_t spin_us = 200;           // see Spin
};

struct Security {
  KeyPair own;
  std::filesystem::path allow_list;
};

struct Options {
  std::string bind;  // tcp://HOST:PORT (port 0: any that is free) or ipc://PATH
  Node self;         // address empty: what was bound
  std::string cluster_name;
  std::optional<Security> security;
  Limits limits;
};

}  // namespace shoal::transport
