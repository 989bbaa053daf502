#pragma once
// Undelivered reports messages on a reliable channel that `send` accepted, but that the transport cannot
// deliver.

#include <string>

#include "cluster/transport/frame.hpp"

namespace shoal::transport {

struct Undelivered {
  std::string address;    // the address as it was passed to `send` or `link`
  cluster::Uid to;        // the receiver's uid; 0 if the batch named no uid and was never sent
  Batch batch;            // the batch as it was passed to `send`
  bool was_sent = false;  // if true, the receiver may have taken the batch; otherwise nobody has
};

}  // namespace shoal::transport
