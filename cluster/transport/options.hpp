#pragma once
// Options: the configuration of a transport.

#include <array>
#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>

#include "cluster/transport/keys.hpp"
#include "cluster/transport/node.hpp"

namespace shoal::transport {

// The limit for node names, cluster names and addresses.
inline constexpr std::size_t name_bytes_max = 255;

struct Limits {
  // Fits an entity's message of 1 MiB or a record of 1.1 MB, plus id, key and headers.
  std::size_t message_bytes_max = 2 * 1024 * 1024;
  // The send window per channel and address: queued plus unacknowledged bytes.
  std::array<std::size_t, channels> send_bytes_max{1024 * 1024, 8 * 1024 * 1024, 8 * 1024 * 1024,
                                                   8 * 1024 * 1024};
  // The inbox limits: in total for membership, and per sender for reliable channels. They are four times the
  // send window, because frames of the sender's former incarnations may still be queued.
  std::array<std::size_t, channels> receive_bytes_max{4 * 1024 * 1024, 32 * 1024 * 1024, 32 * 1024 * 1024,
                                                      32 * 1024 * 1024};
  // Bytes per connection in the listener's queue (see Backlog). At least twice the sum of send_bytes_max:
  // the smallest frames take twice as much memory in that queue as they do in a link.
  std::size_t backlog_bytes_max = 50 * 1024 * 1024;
  std::size_t links_max = 8'192;      // destination addresses that have not been forgotten
  std::int64_t handshake_ms = 3'000;  // the timeout of the handshake that precedes the hello
  std::int64_t connect_ms = 2'000;    // the connect timeout
  std::int64_t reconnect_ms = 50;     // the initial backoff, which doubles with each failure
  std::int64_t reconnect_ms_max = 1'000;
  std::int64_t unacknowledged_ms_max = 5'000;  // closes a connection whose data TCP does not acknowledge
  std::int64_t acknowledge_ms = 2;             // the minimum interval; bytes/ms ≤ send_bytes_max / this
  std::int64_t remind_ms = 250;                // between reminders, while frames are unacknowledged
  std::int64_t heartbeat_ms = 5'000;           // two unanswered heartbeats in a row close a connection
  std::int64_t idle_close_ms = 60'000;         // closes an idle connection; it is reopened on demand
  std::int64_t spin_us = 200;                  // see Spin
};

struct Security {
  KeyPair own;
  std::filesystem::path allow_list;
};

struct Options {
  std::string bind;  // tcp://HOST:PORT (0: any free port) or ipc://PATH
  Node self;         // an empty address means the bound one
  std::string cluster_name;
  std::optional<Security> security;
  Limits limits;
};

}  // namespace shoal::transport
