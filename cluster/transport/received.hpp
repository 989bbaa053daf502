#pragma once
// Received is a batch of messages that arrived on one channel from one node.

#include <memory>

#include "cluster/transport/frame.hpp"
#include "cluster/transport/node.hpp"

namespace shoal::transport {

struct Received {
  std::shared_ptr<const Node> from;  // the sender, which is authenticated if the cluster uses keys
  Batch batch{Channel::user};
};

}  // namespace shoal::transport
