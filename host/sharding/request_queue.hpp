#pragma once
// RequestQueue: brings requests for the coordinator from any thread to that of sharding, and their replies
// back. Each request is answered once.
//
// Bounds: `requests_max` wait or are being answered; more are refused as overloaded.

#include <cstddef>
#include <functional>
#include <map>
#include <mutex>
#include <utility>
#include <vector>

#include "cluster/sharding/protocol/outputs.hpp"

namespace shoal::host_sharding {

class RequestQueue {
 public:
  static constexpr std::size_t requests_max = 64;

  // It is called on any thread, without a lock, and never blocks.
  using Done = std::function<void(Result<sharding::Reply>)>;

  // `wake` lets `take` be called soon. [any-thread]
  explicit RequestQueue(std::function<void()> wake) : wake_(std::move(wake)) {}

  void add(sharding::Request request, Done done);  // [any-thread]
  // The new requests, in their order. [sharding]
  std::map<sharding::RequestId, sharding::Request> take();
  void answer(std::vector<sharding::Replied> replies);  // [sharding]
  // Answers what is left: as unreachable what was taken, since it may count; all else, and all that comes
  // later, as unavailable. [any-thread]
  void close();

 private:
  const std::function<void()> wake_;
  std::mutex mutex_;
  bool is_closed_ = false;
  sharding::RequestId last_;
  std::map<sharding::RequestId, sharding::Request> new_;
  std::map<sharding::RequestId, Done> unanswered_;  // with the new ones
};

}  // namespace shoal::host_sharding
