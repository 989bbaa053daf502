#pragma once
// A fixture for tests of what survives when a shard's log is compacted.

#include "tests/unit/host/engine/durable_host.hpp"

namespace shoal::engine::durable_test {

class CompactedLogTest : public DurableTest {
 protected:
  template <class Query>
  static auto on_shard(Host& host, Query query) {
    return host.on_lane([&](Lane& lane) { return query(*lane.find_shard(host.type(), ShardId{0})); });
  }
  // Waits for a checkpoint of shard 0 that begins after this call, and deletes the log before it.
  void compact(Host& host) {
    const auto is_idle = [](Shard& shard) {
      return shard.is_open() && shard.journal()->checkpoint().is_committed();
    };
    const auto request = [&](Shard& shard) {
      shard.journal()->checkpoint().request();
      return is_idle(shard);
    };
    ASSERT_TRUE(comes_true([&] { return on_shard(host, request); }));
    ASSERT_TRUE(comes_true([&] {
      return on_shard(
          host, [&](Shard& shard) { return is_idle(shard) && !shard.journal()->checkpoint().is_due(); });
    }));
    ASSERT_TRUE(journal_.forget_before_last_end(shard_of("a0")));
  }
  std::unique_ptr<Host> start_with(const std::function<void(HostOptions&)>& change) {
    HostOptions options = host();
    change(options);
    return std::make_unique<Host>(journal_, registry_, options);
  }
};

}  // namespace shoal::engine::durable_test
