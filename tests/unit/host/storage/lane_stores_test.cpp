// Goal: a member's store deletes by itself what an earlier run has left in it. Method: a store with one
// state, opened again by LaneStores, which sweeps every millisecond; the host's log says when it has.
#include "host/storage/lane_stores.hpp"

#include <gtest/gtest.h>
#include <spdlog/sinks/ringbuffer_sink.h>
#include <spdlog/spdlog.h>

#include "host/modules/temporary_directory.hpp"
#include "tests/waiting.hpp"

namespace shoal::control {
namespace {

TEST(LaneStoresTest, DeletesTheStatesOfShardsThatNoLaneOpens) {
  const auto directory = modules::TemporaryDirectory::make().value();
  const journal::StoreOptions options{directory.path().string(), 8 * 1024 * 1024};
  const journal::StoredState state{"e", 1, 1, "bytes"};
  ASSERT_TRUE(journal::open_rocks_state_store(options).value().store->write({}, {{&state, 1}}, {}));
  ASSERT_EQ(journal::open_rocks_state_store(options).value().shards.size(), 1U);

  const auto lines = std::make_shared<spdlog::sinks::ringbuffer_sink_mt>(4);
  const auto earlier = spdlog::default_logger();
  spdlog::set_default_logger(std::make_shared<spdlog::logger>("sweeps", lines));
  {
    const auto stores = LaneStores::open(directory.path(), options.cache_bytes).value();
    stores->sweep_every(std::chrono::milliseconds(1));
    EXPECT_TRUE(comes_true([&] { return !lines->last_formatted().empty(); }));
  }
  spdlog::set_default_logger(earlier);
  EXPECT_TRUE(journal::open_rocks_state_store(options).value().shards.empty());
}

}  // namespace
}  // namespace shoal::control
