#pragma once
// RequestQueue carries admin requests for the shard coordinator from any thread to the sharding thread, and
// carries the replies back. Each request is answered exactly once.
//
// Bounds: at most `requests_max` requests are queued or in progress; further requests fail with `overloaded`.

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

  // The callback may be invoked on any thread, with no lock held, and must not block.
  using Done = std::function<void(Result<sharding::Reply>)>;

  // `wake` schedules a call of `take`. [any-thread]
  explicit RequestQueue(std::function<void()> wake) : wake_(std::move(wake)) {}

  void add(sharding::Request request, Done done);  // [any-thread]
  // Returns the new requests in order. [sharding]
  std::map<sharding::RequestId, sharding::Request> take();
  void answer(std::vector<sharding::Replied> replies);  // [sharding]
  // Fails all remaining requests. Requests that `take` has returned fail with `unreachable`, because they may
  // have been committed. All other requests, including those added later, fail with `unavailable`.
  // [any-thread]
  void close();

 private:
  const std::function<void()> wake_;
  std::mutex mutex_;
  bool is_closed_ = false;
  sharding::RequestId last_;
  std::map<sharding::RequestId, sharding::Request> new_;
  std::map<sharding::RequestId, Done> unanswered_;  // includes the requests in `new_`
};

}  // namespace shoal::host_sharding
