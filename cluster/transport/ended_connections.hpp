#pragma once
// EndedConnections knows the descriptors that a frame may name although they belong to a later connection.
//
// ZeroMQ reports the end of a connection first, then queues its last frames, and then closes its descriptor.
// An empty queue therefore proves that those frames have been read only after the descriptor has been closed.
// [transport]

#include <set>

namespace shoal::transport {

class EndedConnections {
 public:
  void ended(int descriptor) { closing_.insert(descriptor); }
  // A new connection has the descriptor, so its former one has been closed.
  void accepted(int descriptor) { closed_.insert(closing_.extract(descriptor)); }
  // `is_open(descriptor)` says whether the listener has a connection with that descriptor.
  template <class IsOpen>
  void find_closed(const IsOpen& is_open) {
    std::erase_if(closing_, [&](int descriptor) {
      if (is_open(descriptor)) return false;
      closed_.insert(descriptor);
      return true;
    });
  }
  // Called when the listener's queue has been found empty.
  void drained() { closed_.clear(); }

  bool contains(int descriptor) const {
    return closing_.contains(descriptor) || closed_.contains(descriptor);
  }
  bool awaits_close() const { return !closing_.empty(); }

 private:
  std::set<int> closing_;
  std::set<int> closed_;
};

}  // namespace shoal::transport
