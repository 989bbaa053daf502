#pragma once
// Undelivered: messages of a reliable channel that `send` accepted but the transport cannot deliver.

#include <string>

#include "cluster/transport/frame.hpp"

namespace shoal::transport {

struct Undelivered {
  std::string address;    // as passed to `send` or `link`
  cluster::Uid to;        // 0: the batch named no incarnation and was never sent
  Batch batch;            // as passed to `send`
  bool was_sent = false;  // true: `to` may have taken it; false: nobody has
};

}  // namespace shoal::transport
