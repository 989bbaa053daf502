#pragma once
// Backlog limits the receive queue of the listening socket, which ZeroMQ must not limit itself (see
// zeromq.md). Only the transport thread uses the object, which does no I/O.
//
// ZeroMQ does not report the queue's length, so this class counts the bytes that have been read since the
// queue was last found empty. After an eighth of `bytes_max`, the receiver counts as behind, and withholds
// acknowledgements. A node that follows the protocol then stops at the end of its send window, and the queue
// drains. A connection that nevertheless delivers another `bytes_max` ignores flow control, and has to be
// closed.

#include <cstddef>
#include <unordered_map>

namespace shoal::transport {

class Backlog {
 public:
  enum class Verdict { tolerated, flooding };

  explicit Backlog(std::size_t bytes_max) : bytes_max_(bytes_max) {}

  // Called when a frame has been read from the connection with this descriptor. After the verdict `flooding`,
  // the connection's count starts again, because the next connection may get the same descriptor.
  Verdict add(int descriptor, std::size_t bytes) {
    if (!is_behind()) {
      bytes_ += bytes;
      return Verdict::tolerated;
    }
    std::size_t& excess = excess_bytes_[descriptor];
    excess += bytes;
    if (excess <= bytes_max_) return Verdict::tolerated;
    excess = 0;
    return Verdict::flooding;
  }
  // Called when the queue was found empty.
  void drained() {
    if (is_behind()) excess_bytes_.clear();
    bytes_ = 0;
  }
  bool is_behind() const { return bytes_ > bytes_max_ / tolerated_share; }

 private:
  static constexpr std::size_t tolerated_share = 8;

  std::size_t bytes_max_;
  std::size_t bytes_ = 0;
  // The bytes per descriptor since the receiver fell behind.
  std::unordered_map<int, std::size_t> excess_bytes_;
};

}  // namespace shoal::transport
