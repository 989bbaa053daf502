#include "host/storage/lane_stores.hpp"

#include <fmt/core.h>
#include <spdlog/spdlog.h>

#include <utility>

#include "host/engine/lane.hpp"
#include "journal/store/store_thread.hpp"

namespace shoal::control {

namespace {

std::string_view name_of(journal::StoreBeginning beginning) {
  switch (beginning) {
    case journal::StoreBeginning::as_left:
      return "as_left";
    case journal::StoreBeginning::made:
      return "made";
    case journal::StoreBeginning::damaged:
      break;
  }
  return "damaged";
}

}  // namespace

Result<std::unique_ptr<LaneStores>> LaneStores::open(const std::filesystem::path& directory,
                                                     std::size_t cache_bytes) {
  SHOAL_TRY(opened, journal::open_rocks_state_store({directory.string(), cache_bytes}));
  if (opened.beginning == journal::StoreBeginning::damaged) spdlog::warn("{}", opened.message);
  return std::unique_ptr<LaneStores>(new LaneStores(std::move(opened)));
}

LaneStores::LaneStores(journal::OpenedStore opened)
    : store_(std::move(opened.store)), beginning_(opened.beginning), sweeper_(*store_, opened.shards) {}

void LaneStores::sweep_every(std::chrono::milliseconds interval) {
  sweeping_.run([this, interval] {
    while (!sweeping_.stops_within(interval)) {
      if (const std::size_t dropped = sweeper_.sweep(); dropped > 0)
        spdlog::info("the state store has deleted the states of {} shards that are not on this host",
                     dropped);
    }
  });
}

void LaneStores::give(engine::Lane& lane, std::size_t unwritten_bytes_max) {
  journal::StoreThreadOptions options;
  options.wake = lane.waker();
  options.sweeper = &sweeper_;
  lane.use_store(std::make_unique<journal::StoreThread>(*store_, std::move(options)), unwritten_bytes_max);
}

management::StateStoreStatus LaneStores::status(const engine::LaneGroup& lanes) const {
  const journal::StoreSize size = store_->size();
  management::StateStoreStatus status;
  status.beginning = name_of(beginning_);
  status.entities = size.entities;
  status.disk_bytes = size.disk_bytes;
  for (std::uint32_t index = 0; index < lanes.count(); ++index) {
    const engine::LaneCounters& counters = lanes.lane(LaneIndex{index}).counters();
    status.backlog_bytes += counters.store_backlog_bytes.load(std::memory_order_relaxed);
    status.rebuilds_total += counters.store_rebuilds.load(std::memory_order_relaxed);
  }
  return status;
}

std::string LaneStores::issue(const engine::LaneGroup& lanes) const {
  std::string cause;
  std::uint64_t backlog_bytes = 0;
  for (std::uint32_t index = 0; index < lanes.count(); ++index) {
    const engine::LaneCounters& counters = lanes.lane(LaneIndex{index}).counters();
    if (counters.store_stuck.load(std::memory_order_relaxed) != 0) cause = counters.store_stuck_cause.text();
    backlog_bytes += counters.store_backlog_bytes.load(std::memory_order_relaxed);
  }
  if (cause.empty()) return "";
  return fmt::format(
      "{}; {} MiB of states are buffered in memory, logs are not truncated, and input waits once the memory "
      "for states or rows is full",
      cause, backlog_bytes / (1024 * 1024));
}

}  // namespace shoal::control
