#pragma once
// Options holds the configuration of a Transport.

#include <array>
#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>

#include "cluster/transport/keys.hpp"
#include "cluster/transport/node.hpp"
#include "cluster/transport/resolver.hpp"
#include "cluster/transport/shared_key.hpp"

namespace shoal::transport {

// The limit for node names, cluster names and addresses.
inline constexpr std::size_t name_bytes_max = 255;

struct Limits {
  // This fits an entity's message of 1 MiB or a Kafka record of 1.1 MB, plus id, key and headers.
  std::size_t message_bytes_max = 2 * 1024 * 1024;
  // The send window for each channel and address, which covers queued and unacknowledged bytes.
  std::array<std::size_t, channels> send_bytes_max{1024 * 1024, 8 * 1024 * 1024, 8 * 1024 * 1024,
                                                   8 * 1024 * 1024};
  // The inbox limits. The limit for membership is a total, and the limits for reliable channels are per
  // sender. They are four times the send window, because frames from earlier runs of the sender may still be
  // queued.
  std::array<std::size_t, channels> receive_bytes_max{4 * 1024 * 1024, 32 * 1024 * 1024, 32 * 1024 * 1024,
                                                      32 * 1024 * 1024};
  // The bytes that one connection may have in the listening socket's queue (see Backlog). This must be at
  // least twice the sum of send_bytes_max, because the smallest frames take twice as much memory in that
  // queue as they do at the sender.
  std::size_t backlog_bytes_max = 50 * 1024 * 1024;
  std::size_t links_max = 8'192;      // the limit of destination addresses that have not been forgotten
  std::int64_t handshake_ms = 3'000;  // the timeout of ZeroMQ's handshake, which precedes the first frame
  std::int64_t connect_ms = 2'000;    // the connect timeout
  std::int64_t reconnect_ms = 50;     // the initial backoff, which doubles with each failure
  std::int64_t reconnect_ms_max = 1'000;
  std::int64_t unacknowledged_ms_max = 5'000;  // a connection is closed if TCP does not acknowledge its data
  // The minimum interval between acknowledgements. Since a sender stops when its window is full, a channel's
  // throughput is at most send_bytes_max / acknowledge_ms bytes per ms.
  std::int64_t acknowledge_ms = 2;
  std::int64_t ack_request_ms = 250;  // the interval of requests for outstanding acknowledgements
  std::int64_t heartbeat_ms = 5'000;  // two unanswered heartbeats in a row close a connection
  // An idle connection is closed after this, and reopened on demand.
  std::int64_t idle_close_ms = 60'000;
  std::int64_t spin_us = 200;  // how long the transport thread busy-polls; see Spin
};

struct Security {
  KeyPair own;
  std::filesystem::path allow_list;
};

struct Options {
  std::string bind;  // tcp://HOST:PORT or ipc://PATH; port 0 selects any free port
  Node self;         // if its address is empty, the bound address is used
  std::string cluster_name;
  std::optional<Security> security;
  std::optional<SharedKey> shared_key;  // for TCP on loopback, instead of `security`
  Limits limits;
  LookUp look_up = look_up_host;
};

}  // namespace shoal::transport
