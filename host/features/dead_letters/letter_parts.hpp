#pragma once
// LetterParts names the parts of a host that a request about dead letters uses, and lets the request's thread
// wait for them. The parts must outlive all requests. [any-thread]

#include <atomic>
#include <chrono>
#include <functional>
#include <future>
#include <memory>
#include <string>
#include <utility>

#include "host/api/shards_api.hpp"
#include "host/config/current_config.hpp"
#include "host/engine/group/lane_group.hpp"
#include "host/engine/group/type_directory.hpp"
#include "host/sources/output_topics.hpp"

namespace shoal::control {

inline constexpr std::chrono::seconds letter_shard_timeout{10};

struct LetterParts {
  // Calls `start` with a callback, and blocks until that is called. Fails with `unavailable` if the host
  // stops, or if a lane hangs.
  template <class T>
  Result<T> await(const std::function<void(management::Callback<T>)>& start) const {
    const auto promise = std::make_shared<std::promise<Result<T>>>();
    std::future<Result<T>> future = promise->get_future();
    start([promise](Result<T> result) { promise->set_value(std::move(result)); });
    const auto deadline = std::chrono::steady_clock::now() + 2 * letter_shard_timeout;
    while (!*is_stopping && std::chrono::steady_clock::now() < deadline) {
      if (future.wait_for(std::chrono::milliseconds(50)) == std::future_status::ready) return future.get();
    }
    return error(ErrorCode::unavailable, "a lane does not answer: 'shoal why' names the cause");
  }

  const config::CurrentConfig* config = nullptr;
  const sources::CurrentOutputs* outputs = nullptr;
  engine::LaneGroup* lanes = nullptr;
  const engine::TypeDirectory* types = nullptr;
  management::ShardsApi* shards = nullptr;
  // See LetterDelivery::find_type.
  std::function<Result<engine::Catalogue::Entry>(const std::string& type)> find_type;
  // Whether the host knows its application's types and topics yet.
  std::function<bool()> has_started;
  // Called after a request has replayed or discarded letters.
  std::function<void()> on_settled = [] {};
  std::shared_ptr<std::atomic<bool>> is_stopping = std::make_shared<std::atomic<bool>>(false);
};

}  // namespace shoal::control
