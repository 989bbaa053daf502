#include "host/sharding/request_queue.hpp"

namespace shoal::host_sharding {
namespace {

Error coordinator_stops() {
  return error(ErrorCode::unavailable, "the coordinator's host is shutting down: retry on another member");
}

}  // namespace

void RequestQueue::add(sharding::Request request, Done done) {
  std::unique_lock lock(mutex_);
  if (is_closed_ || unanswered_.size() >= requests_max) {
    const Error why =
        is_closed_ ? coordinator_stops()
                   : error(ErrorCode::overloaded, "the coordinator's request queue is full: retry later");
    lock.unlock();
    return done(why);
  }
  ++last_.value;
  new_.emplace(last_, std::move(request));
  unanswered_.emplace(last_, std::move(done));
  lock.unlock();
  wake_();
}

std::map<sharding::RequestId, sharding::Request> RequestQueue::take() {
  const std::lock_guard lock(mutex_);
  return std::exchange(new_, {});
}

void RequestQueue::answer(std::vector<sharding::Replied> replies) {
  for (sharding::Replied& replied : replies) {
    std::unique_lock lock(mutex_);
    const auto waiting = unanswered_.extract(replied.request);
    lock.unlock();
    if (!waiting.empty()) waiting.mapped()(std::move(replied.reply));
  }
}

void RequestQueue::close() {
  std::unique_lock lock(mutex_);
  is_closed_ = true;
  const auto untaken = std::exchange(new_, {});
  const auto left = std::exchange(unanswered_, {});
  lock.unlock();
  const Error stopped = error(ErrorCode::unreachable, "the coordinator's host stopped before it replied");
  for (const auto& [id, done] : left) done(untaken.contains(id) ? coordinator_stops() : stopped);
}

}  // namespace shoal::host_sharding
