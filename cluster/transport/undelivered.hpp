#pragma once
// Undelivered: messages of a reliable channel that `send` accepted and that the transport gives up.

#include <string>

#include "cluster/transport/frame.hpp"

namespace shoal::transport {

struct Undelivered {
  std::string address;    // as it was given to `send` or `link`
  cluster::Uid to;        // 0: the batch named no incarnation and was never sent
  Batch batch;            // as it was given to `send`
  bool was_sent = false;  // `to` may have taken it; else nobody has
};

}  // namespace shoal::transport
