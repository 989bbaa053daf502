#include "host/control/parked_entities.hpp"

#include <algorithm>
#include <atomic>
#include <iterator>
#include <memory>
#include <utility>

#include "host/lanes/messages/lane_clock.hpp"

namespace shoal::control {

namespace {

using management::Callback;
using management::ParkedEntity;

// Gathered from all lanes; the last one to answer calls `done`.
struct Collection {
  Collection(std::size_t lanes, std::size_t count_max, Callback<std::vector<ParkedEntity>> callback)
      : outstanding(lanes), limit(count_max), of_lanes(lanes), done(std::move(callback)) {}

  std::atomic<std::size_t> outstanding;
  std::size_t limit;
  std::vector<std::vector<ParkedEntity>> of_lanes;
  Callback<std::vector<ParkedEntity>> done;
};

// The entities that have failed too often, and those that could not be made again from the log.
std::vector<ParkedEntity> read(lanes::Lane& lane, lanes::TypeNumber type, std::uint32_t shard_count,
                               std::size_t limit) {
  const std::int64_t epoch_ms = (lanes::wall_clock_ns() - lanes::steady_ns()) / lanes::ns_per_ms;
  std::vector<ParkedEntity> parked;
  const auto add = [&](std::string_view id, const lanes::FailureBudget::Parked& entity) {
    parked.push_back({std::string(id), epoch_ms + entity.since_ms, entity.failures, entity.reason});
    return parked.size() < limit;
  };
  lane.find_memory(type)->failures.list_parked("", add);
  for (std::uint32_t index = 0; index < shard_count; ++index) {
    const lanes::Shard* shard = lane.find_shard(type, ShardId{index});
    if (shard == nullptr) continue;
    for (const auto& [id, entity] : shard->unrecovered().all()) add(id, entity);
  }
  return parked;
}

void finish(const Collection& collection) {
  std::vector<ParkedEntity> all;
  for (const auto& of_lane : collection.of_lanes) {
    all.insert(all.end(), of_lane.begin(), of_lane.end());
  }
  std::sort(all.begin(), all.end(),
            [](const ParkedEntity& left, const ParkedEntity& right) { return left.id < right.id; });
  all.resize(std::min(all.size(), collection.limit));
  collection.done(std::move(all));
}

}  // namespace

void list_parked(lanes::LaneGroup& lanes, const lanes::OpenType& type, std::size_t limit,
                 Callback<std::vector<ParkedEntity>> done) {
  auto collection = std::make_shared<Collection>(lanes.count(), limit, std::move(done));
  for (std::uint32_t index = 0; index < lanes.count(); ++index) {
    lanes.lane(LaneIndex{index})
        .put([collection, index, number = type.number, shards = type.shard_count](lanes::Lane& lane) {
          collection->of_lanes[index] = read(lane, number, shards, collection->limit);
          if (collection->outstanding.fetch_sub(1) == 1) finish(*collection);
        });
  }
}

void unpark_entity(lanes::LaneGroup& lanes, const lanes::OpenType& type, ShardId shard, std::string id,
                   const Callback<void>& done) {
  lanes.lane(type, shard)
      .put([number = type.number, shard, name = type.type->name, id = std::move(id),
            done](lanes::Lane& lane) {
        const lanes::Shard* const home = lane.find_shard(number, shard);
        if (home != nullptr && home->unrecovered().all().contains(id))
          return done(error(ErrorCode::refused, home->unrecovered().all().at(id).reason));
        if (lane.find_memory(number)->unpark(id)) return done(success());
        done(error(ErrorCode::not_found, "the entity of type " + name +
                                             " is not parked: `shoal entity parked` lists those that are"));
      });
}

}  // namespace shoal::control
