// The clients of runs with erasures. They use entities of their own, and enough of them that many stay
// untouched through several checkpoints and owners.

#include <set>
#include <utility>

#include "tests/sim/lanes/lane_host.hpp"
#include "tests/sim/lanes/lane_world.hpp"

namespace shoal::sim {

namespace {

constexpr std::uint64_t erasable_count = 12;  // of each type

std::string erasable_id(std::uint64_t number) { return "e" + std::to_string(number); }

}  // namespace

void LaneWorld::step_erasures() {
  std::set<std::uint32_t> alive;
  for (const auto& host : hosts_) alive.insert(host->number());
  erasures_.hosts_are(alive);
  if (hosts_.empty() || !hosts_.back()->has_lane() || !chance_.once_in(12)) return;
  const auto type = static_cast<std::uint32_t>(chance_.below(lane_types.size()));
  const std::string id = erasable_id(chance_.below(1 + chance_.below(erasable_count)));
  // The messages of a burst often share a batch.
  for (std::uint64_t left = chance_.once_in(4) ? 4 : 1; left > 0; --left)
    ask_erasable(*hosts_.back(), type, id);
}

void LaneWorld::ask_erasable(Host& host, std::uint32_t type, const std::string& id) {
  const std::string entity = name_of_type(type) + "/" + id;
  const std::uint64_t kind = chance_.below(12);
  if (kind == 0) {
    trace(host.number(), "is told to erase " + entity);
    return host.erase(
        type, id,
        [this, &host, request = erasures_.erasing(entity, host.number())](const Result<void>& done) {
          if (host.is_dead() || (!done && done.error().code != ErrorCode::not_found)) return;
          trace(host.number(), "has erased " + request.entity);
          erasures_.erased(request);
        });
  }
  const bool erases = kind < 3;
  ErasureOracle::Request request = erasures_.reading(entity);
  std::string commands;
  if (erases) {
    request = erasures_.erasing(entity, host.number());
    commands = "erase";
  } else if (kind == 3) {
    commands = "note " + std::to_string(next_number_++) + ";erase;fail";
  } else if (kind < 9) {
    request = erasures_.noting(entity, next_number_);
    commands = "note " + std::to_string(next_number_++) + (chance_.once_in(3) ? ";stop" : "");
  }
  trace(host.number(), "is asked: " + entity + " " + commands);
  host.ask(type, id, commands, [this, &host, request, erases](const Result<engine::Reply>& reply) {
    if (host.is_dead() || !reply || reply.value().status != SHOAL_STATUS_OK) return;
    note(reply.value().body);
    trace(host.number(), "answers " + request.entity + ": " + reply.value().body);
    erasures_.answered(request, numbers_of(reply.value().body));
    if (erases) erasures_.erased(request);
  });
}

void LaneWorld::read_erasable(Host& host) {
  const auto left = std::make_shared<std::uint64_t>(lane_types.size() * erasable_count);
  for (std::uint32_t type = 0; type < lane_types.size(); ++type) {
    for (std::uint64_t number = 0; number < erasable_count; ++number) {
      const std::string id = erasable_id(number);
      const ErasureOracle::Request request = erasures_.reading(name_of_type(type) + "/" + id);
      host.ask(type, id, "", [this, request, left](const Result<engine::Reply>& reply) {
        --*left;
        if (!reply) return oracle_.breach(request.entity + " does not answer: " + reply.error().message);
        erasures_.answered(request, numbers_of(reply.value().body));
      });
    }
  }
  run_quietly("answers of the erasable entities", [&left] { return *left == 0; });
}

}  // namespace shoal::sim
