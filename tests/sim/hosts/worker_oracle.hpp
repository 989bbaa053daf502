#pragma once
// WorkerOracle checks the workers of a run by what they emit. The module "ticker" emits the number of each
// tick of its timer, and now and then fails or stops. Before it stops, a worker of the type "ticker" tells
// the local worker, which emits an echo.

#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "host/engine/entities/type_policy.hpp"
#include "tests/sim/hosts/message_oracle.hpp"
#include "tests/sim/hosts/plan.hpp"

namespace shoal::sim::hosts {

struct WorkerType {
  const char* name;
  engine::Durability durability = engine::Durability::none;
  bool is_local = false;
};
inline constexpr std::array<WorkerType, 4> worker_types = {{{"ticker-local", engine::Durability::none, true},
                                                            {"ticker"},
                                                            {"ticker-state", engine::Durability::state},
                                                            {"ticker-events", engine::Durability::events}}};
inline constexpr std::uint32_t worker_count = 2;                                       // of each type
inline constexpr WorkerType mirror_type = {"mirror", engine::Durability::none, true};  // see ReplicaOracle

// Returns the types with workers that the hosts of a run have.
std::vector<WorkerType> worker_types_of(const Plan& plan);

// Returns null if the type has no workers.
const WorkerType* find_worker_type(std::string_view name);

class WorkerOracle {
 public:
  // The time for which `check_window` needs the workers to be undisturbed.
  static constexpr std::int64_t window_ms = 3'000;

  // Breaches are reported to `oracle`.
  explicit WorkerOracle(MessageOracle& oracle) : oracle_(oracle) {}

  // Returns false if the record is not from a worker.
  bool emitted(Uid host, std::string_view key, const SunkRecord& record);

  void begin_window() { ticks_.clear(); }
  // Checks that since `begin_window`, the worker TYPE/ID has ticked on exactly these hosts, and with one
  // timer.
  void check_window(const std::string& worker, const std::set<Uid>& hosts);

 private:
  MessageOracle& oracle_;
  std::map<std::string, std::map<Uid, std::int64_t>> ticks_;              // by worker and host
  std::set<std::pair<Uid, std::string>> has_ticked_;                      // hosts and workers
  std::map<std::string, std::map<std::uint64_t, std::string>> emit_ids_;  // by durable worker and count
};

}  // namespace shoal::sim::hosts
