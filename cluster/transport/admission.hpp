#pragma once
// Admission decides which node an incoming connection may represent. It does no I/O.
//
// A connection represents a node once its hello (its first frame) is accepted. If the cluster uses keys, the
// connection's key determines the names that the connection may claim, and the allow list may also fix the
// address. Any other address is reserved for the keys of the first name that claims it, until `forget` is
// called. Each node has one valid connection: a later hello replaces an earlier hello, and an incarnation
// (process run) that was replaced is never admitted again.

#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "cluster/transport/allow_list.hpp"
#include "cluster/transport/hello.hpp"
#include "cluster/transport/node.hpp"
#include "cluster/transport/session.hpp"
#include "shoal/base/result.hpp"

namespace shoal::transport {

// A connection's identity on the socket, and its authenticated key.
struct Caller {
  std::string connection;
  std::string key;  // in hexadecimal; empty if the cluster uses no keys
};

// The node that a connection represents.
struct Speaker {
  std::shared_ptr<const Node> node;
  ReceivingSessions::Session session;  // the session that the node's last hello named
  bool lacks_shared_key = false;       // it is accepted only until that key is required
  std::int64_t noted_ms = 0;           // when the node's last life sign was recorded
};

class Admission {
 public:
  static constexpr std::size_t replaced_max = 8;  // how many replaced incarnations are remembered per node

  // `allow_list` is null if the cluster uses no keys. The list must stay alive until `allow` replaces it or
  // this object is destroyed.
  Admission(Node self, std::string cluster_name, const AllowList* allow_list, std::size_t nodes_max);

  // Admits the connection, or fails with `refused`. The error gives the reason, which both sides log.
  Result<void> hello(const Caller& caller, const Hello& hello);

  // Returns the node that a connection represents, or null.
  Speaker* speaker(const Caller& caller);

  // Returns what identifies a node: its name if the cluster uses keys, and otherwise its address.
  const std::string& known_by(const Node& node) const;

  // Invalidates the connection until its next hello.
  void dismiss(const Caller& caller) { by_connection_.erase(caller.connection); }
  void forget(std::string_view address);
  // Replaces the allow list, and invalidates the connections that the new list does not admit.
  void allow(const AllowList* allow_list);

 private:
  struct Admitted {
    Speaker speaker;
    Caller caller;
    std::array<cluster::Uid, replaced_max> replaced{};  // a ring buffer in which 0 marks a free entry
    std::size_t replaced_next = 0;
  };

  Result<void> check_claim(const Caller& caller, const Node& claimed) const;
  Result<void> check_key(const Caller& caller, const Node& claimed) const;
  Admitted* find(const Node& claimed);
  void remove(std::size_t index);

  const Node self_;
  const std::string cluster_name_;
  const AllowList* allow_list_;
  const std::size_t nodes_max_;
  std::vector<std::unique_ptr<Admitted>> admitted_;
  std::unordered_map<std::string, Admitted*> by_connection_;
};

}  // namespace shoal::transport
