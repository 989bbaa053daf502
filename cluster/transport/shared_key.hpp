#pragma once
// A SharedKey authenticates the connections of a cluster on loopback, without encrypting them. Each end
// proves that it knows the secret. security.md describes the handshake. [transport]

#include <cstdint>
#include <filesystem>
#include <functional>
#include <string>
#include <string_view>

#include "cluster/transport/keys.hpp"
#include "shoal/base/result.hpp"

namespace shoal::transport {

enum class Side : std::uint8_t { connector, listener };

// A connection, as the node at one of its ends sees it.
struct ConnectionEnd {
  Side side = Side::connector;
  int descriptor = -1;
  std::string_view identity;  // the connector's ZeroMQ identity
};

struct SharedKey {
  // Returns a random ZeroMQ identity for one connection, which tells the listener that the connector has a
  // key.
  static std::string new_identity();
  static bool is_announced_by(std::string_view identity);

  // Returns this node's proof, which is empty if the connection has ended.
  std::string prove(const ConnectionEnd& end) const;
  // These fail with `refused` and the next step. They check the other node's proof, and whether the other
  // node may do without one.
  Result<void> check_proof(const ConnectionEnd& end, std::string_view proof) const;
  Result<void> check_keyless(int descriptor) const;

  SecretKey secret;
  std::filesystem::path file;  // for messages
  // Until this returns true, a node without any key is accepted if it runs as this node's user.
  std::function<bool()> is_required;
};

}  // namespace shoal::transport
