// The row shard_cycle_ms: what others notice of a shard that closes on one lane and opens on the next.

#include <algorithm>
#include <atomic>
#include <chrono>
#include <string>
#include <thread>

#include "journal_rows.hpp"
#include "tests/waiting.hpp"

namespace shoal::bench {

namespace {

constexpr std::uint32_t shards = 16;
constexpr std::uint32_t load_messages = 500;

// In the first shard.
std::vector<std::string> ids(const LocalLanes& lanes, std::uint64_t entities) {
  std::vector<std::string> all;
  for (std::uint32_t number = 0; all.size() < entities; ++number) {
    std::string id = "entity-" + std::to_string(number);
    if (lanes.shard_of(id) == ShardId{0}) all.push_back(std::move(id));
  }
  return all;
}

}  // namespace

double measure_shard_cycle(LocalLanes::Options options, std::uint64_t entities) {
  options.lanes = 2;
  options.shards = shards;
  LocalLanes lanes(options);
  const std::vector<std::string> all = ids(lanes, entities);
  {
    Sender sender(lanes);
    for (const std::string& id : all) {
      engine::Message message = lanes.make("ledger", id, "record", "");
      sender.send(0, message);
    }
    sender.flush();
  }
  lanes.ask(lanes.make("ledger", all.back(), "get", ""));
  std::atomic<bool> is_over{false};
  std::thread load([&] {
    Sender sender(lanes);
    // About once a millisecond.
    comes_true([&] {
      for (std::uint32_t i = 0; i < load_messages; ++i) {
        engine::Message message = lanes.make("counter", "load-" + std::to_string(i), "add", "x");
        sender.send(lanes.lane_of(message.shard), message);
      }
      sender.flush();
      return is_over.load();
    });
  });
  std::thread mover([&] {
    lanes.move("ledger", ShardId{0});
    lanes.ask(lanes.make("ledger", all.back(), "get", ""));
    is_over = true;
  });
  double longest_ms = 0;
  while (!is_over) {
    for (std::uint32_t lane = 0; lane < options.lanes; ++lane) {
      const auto begin = std::chrono::steady_clock::now();
      lanes.ask(lanes.make("counter", lanes.id_on(lane, "probe-"), "get", ""));
      const std::chrono::duration<double, std::milli> waited = std::chrono::steady_clock::now() - begin;
      longest_ms = std::max(longest_ms, waited.count());
    }
  }
  mover.join();
  load.join();
  return longest_ms;
}

}  // namespace shoal::bench
