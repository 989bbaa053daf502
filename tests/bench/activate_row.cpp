// The rows activate, idle_entity_bytes and growth_pause_ms. Their floor is a std::unordered_map of the same
// ids and slots.

#include <mimalloc.h>
#include <unistd.h>

#include <algorithm>
#include <ctime>
#include <fstream>
#include <unordered_map>
#include <utility>

#include "local_rows.hpp"

namespace shoal::bench {

namespace {

constexpr std::uint32_t entity_count = 1'000'000;
constexpr std::uint64_t slot_bytes = 8;

std::uint64_t resident_bytes() {
  std::ifstream file("/proc/self/statm");
  std::uint64_t whole_pages = 0;
  std::uint64_t resident_pages = 0;
  if (!(file >> whole_pages >> resident_pages)) fail("no /proc/self/statm");
  return resident_pages * static_cast<std::uint64_t>(::sysconf(_SC_PAGESIZE));
}

// 12 bytes.
std::string id_of(std::uint32_t number) {
  std::string digits = std::to_string(number);
  return "id-" + std::string(9 - digits.size(), '0') + digits;
}

struct Growth {
  double per_second = 0;
  double bytes = 0;  // an entity, beside its slot
};

// `make_all` makes the entities; `release` gives free memory back.
template <class MakeAll, class Release>
Growth measure(MakeAll&& make_all, Release&& release) {
  release();
  const std::uint64_t bytes_before = resident_bytes();
  const auto begin = std::chrono::steady_clock::now();
  make_all();
  const std::chrono::duration<double> seconds = std::chrono::steady_clock::now() - begin;
  release();
  const auto grown = static_cast<double>(resident_bytes()) - static_cast<double>(bytes_before);
  return {entity_count / seconds.count(), grown / entity_count - static_cast<double>(slot_bytes)};
}

// Calls `make(first, end)` for a few entities at a time, and returns the longest of these steps in ms.
template <class Make, class CpuSeconds>
double longest_step_ms(std::uint32_t entities, Make&& make, CpuSeconds&& cpu_seconds) {
  constexpr std::uint32_t step_entities = 512;
  double longest = 0;
  double before = cpu_seconds();
  for (std::uint32_t first = 0; first < entities; first += step_entities) {
    make(first, first + step_entities);
    const double now = cpu_seconds();
    longest = std::max(longest, now - std::exchange(before, now));
  }
  return longest * 1e3;
}

}  // namespace

ActivateFigures measure_activate(const LocalLanes::Options& options) {
  // The map stays: entities that took its freed memory would seem smaller and faster than they are.
  std::unordered_map<std::string, std::uint64_t> map;
  const auto fill_map = [&map] {
    for (std::uint32_t i = 0; i < entity_count; ++i) ++map[id_of(i)];
  };
  const Growth floor = measure(fill_map, [] { mi_collect(true); });
  LocalLanes lanes(options);
  engine::Message message = lanes.make("counter", id_of(0), "add", "1");
  Sender sender(lanes);
  lanes.wait_until_run();
  const auto make_all = [&] {
    for (std::uint32_t i = 0; i < entity_count; ++i) {
      message.id = id_of(i);
      message.shard = lanes.shard_of(message.id);
      sender.send(lanes.lane_of(message.shard), message);
    }
    sender.flush();
    lanes.wait_until_run();
  };
  const Growth value = measure(make_all, [&lanes] { lanes.release_free_memory(); });
  return {{value.per_second, floor.per_second}, {value.bytes, floor.bytes}};
}

// Processor time does not count the pauses that other programs cause.
Figures measure_growth_pause(LocalLanes::Options options, std::uint32_t entities) {
  Figures figures;
  std::unordered_map<std::string, std::uint64_t> map;
  const auto fill_map = [&map](std::uint32_t first, std::uint32_t end) {
    for (std::uint32_t i = first; i < end; ++i) ++map[id_of(i)];
  };
  figures.floor =
      longest_step_ms(entities, fill_map, [] { return static_cast<double>(std::clock()) / CLOCKS_PER_SEC; });
  options.shards = 1;
  options.journal = std::filesystem::temp_directory_path() / ("shoal-growth-" + std::to_string(::getpid()));
  std::filesystem::create_directory(options.journal);
  options.policy.durability = engine::Durability::state;
  options.policy.passivate_after = std::chrono::hours(1);
  options.policy.active_max = entities + entities / 2;
  options.policy.eviction = engine::EvictionPolicy::tinylfu;
  options.policy.remembered_starts_a_second = 1;
  {
    LocalLanes lanes(options);
    engine::Message message = lanes.make("counter", id_of(0), "add", "1");
    Sender sender(lanes);
    lanes.wait_until_run();
    const auto activate = [&](std::uint32_t first, std::uint32_t end) {
      for (std::uint32_t i = first; i < end; ++i) {
        message.id = id_of(i);
        sender.send(0, message);
      }
      sender.flush();
      lanes.wait_until_run();
    };
    figures.value = longest_step_ms(entities, activate, [&lanes] { return lanes.cpu_seconds(0); });
  }
  std::filesystem::remove_all(options.journal);
  return figures;
}

}  // namespace shoal::bench
