#pragma once
// Changes is the queue that carries connection events from the transport thread to their consumer.

#include <algorithm>
#include <cstdint>
#include <mutex>
#include <string>
#include <utility>
#include <vector>

#include "cluster/transport/node.hpp"

namespace shoal::transport {

// An event of an outgoing connection. A disconnect is a hint that the node may have failed.
struct Change {
  enum class Kind : std::uint8_t { connected, disconnected };
  Kind kind = Kind::connected;
  std::string address;  // the address as it was passed to `send` or `link`
  Node node;            // the node that answered at that address
};

// Only the latest change of each address is queued.
class Changes {
 public:
  // Returns true if the consumer must be woken. [transport]
  bool put(Change change) {
    const std::lock_guard lock(mutex_);
    const bool was_empty = changes_.empty();
    std::erase_if(changes_, [&](const Change& earlier) { return earlier.address == change.address; });
    changes_.push_back(std::move(change));
    return was_empty;
  }
  void take(std::vector<Change>& changes) {
    const std::lock_guard lock(mutex_);
    std::ranges::move(changes_, std::back_inserter(changes));
    changes_.clear();
  }

 private:
  std::mutex mutex_;
  std::vector<Change> changes_;
};

}  // namespace shoal::transport
