#include "host/features/rehearsal/sampler.hpp"

#include <algorithm>
#include <chrono>
#include <future>
#include <utility>

#include "host/config/pipelines.hpp"
#include "host/config/type_settings.hpp"
#include "host/engine/group/store_failure.hpp"
#include "host/engine/inputs/inspection.hpp"
#include "host/engine/lane.hpp"
#include "host/engine/turns/stored_record.hpp"
#include "host/features/repair/lane/source_commands.hpp"
#include "host/kafka/record_scan.hpp"
#include "host/sources/blocking_preparer.hpp"

namespace shoal::rehearsal {

namespace {

constexpr std::chrono::seconds lane_timeout{30};
constexpr std::chrono::milliseconds cancel_poll_interval{50};
constexpr std::chrono::seconds scan_timeout{15};
constexpr std::size_t entity_bytes_max = 1024 * 1024;         // bounds the time that a copy takes on a lane
constexpr std::size_t scanned_bytes_max = 256 * 1024 * 1024;  // for each source
// A scan begins this many records before the source's position, for each record that is wanted.
constexpr std::size_t scan_factor = 5;
// A fifth of the entities are chosen without regard to traffic, because idle ones have the oldest states.
constexpr std::size_t idle_divisor = 5;

}  // namespace

Result<void> sample_host(const HostParts& host, const std::vector<std::string>& running,
                         std::size_t bytes_max, Sample& sample) {
  const auto config = host.config->get();
  for (const config::Sink& sink : config->sinks) sample.sinks.push_back(sink.name);
  std::map<std::string, std::string> partitioners;
  for (const auto& type : host.types->all()) partitioners.emplace(type->name, type->partitioner);
  if (const auto view = host.sharding ? host.sharding() : nullptr) {
    for (const auto& [number, type] : view->table->types())
      partitioners.emplace(type.spec.name, type.spec.partitioner);
  }
  for (const auto& [name, partitioner] : partitioners) {
    const auto known = host.types->known(name);
    if (!known) continue;
    const config::EntityType& settings = settings_of(*config, name);
    SampledType& type = sample.types.emplace_back(
        SampledType{name,
                    known->placement->shard_count(),
                    partitioner,
                    known->is_durable,
                    settings.durability == config::Durability::events,
                    {},
                    settings.reads,
                    settings.local && settings.has_workers() && std::ranges::count(running, name) > 0,
                    settings.change_message});
    type.is_timed = config::is_timed(*config, name);
    for (const modules::MessageType& message : known->type->messages())
      type.codecs.emplace_back(message.name, message.codec);
  }
  const auto replicas = host.replicas->snapshot();
  for (const engine::Replica& replica : *replicas) {
    const auto reads_it = [&](const std::string& reader) {
      return std::ranges::count(settings_of(*config, reader).reads, replica.type) > 0;
    };
    if (std::ranges::none_of(running, reads_it)) continue;
    const std::size_t bytes =
        replica.table.bytes() + replica.table.size() * sizeof(KeysAndValues::value_type);
    if (bytes > bytes_max)
      return error(ErrorCode::overloaded, "too little memory is free to copy the replica of {}",
                   replica.type);
    bytes_max -= bytes;
    KeysAndValues& entries = sample.replicas.emplace_back(replica.type, KeysAndValues()).second;
    replica.table.for_each(
        [&](const engine::SharedEntry& entry) { entries.emplace_back(entry->id, entry->json); });
  }
  return success();
}

// `read` may still run after a failure, and so must own what it uses.
template <class T>
Result<T> Sampler::on_lane(engine::Lane& lane, std::function<T(engine::Lane&)> read) const {
  const auto promise = std::make_shared<std::promise<T>>();
  std::future<T> answer = promise->get_future();
  lane.put([promise, read = std::move(read)](engine::Lane& self) {
    if (self.step() == engine::LaneStep::runs) promise->set_value(read(self));
  });
  for (auto polls = lane_timeout / cancel_poll_interval; polls > 0 && !progress_.is_cancelled(); --polls) {
    if (answer.wait_for(cancel_poll_interval) == std::future_status::ready) return answer.get();
  }
  return error(ErrorCode::unavailable, "a lane does not answer: see 'shoal why {}'", type_.name);
}

void Sampler::note(std::string_view text) const {
  progress_.report({.notes = {fmt::format("type {}: {}", type_.name, text)}});
}

Result<void> Sampler::list_shard(ShardId shard) {
  if (!type_.placement->has_lane(shard)) return success();
  const std::size_t quota =
      std::max(1U, (request_.entities + type_.shard_count - 1 - shard.value) / type_.shard_count);
  const auto list = [type = type_.number, shard, quota](engine::Lane& lane) -> std::optional<ShardSample> {
    engine::Shard* found = lane.find_shard(type, shard);
    if (found == nullptr) return std::nullopt;
    if (!found->is_open() || found->is_closing()) return ShardSample{};
    ShardSample listed{quota, std::string(found->worker() == nullptr ? "" : found->worker()->id())};
    if (found->is_durable()) listed.known_ids = found->states().ledger().ids(quota);
    if (found->is_durable() && found->states().is_store_open()) listed.stored = found->journal()->log_shard();
    found->list(listed.known_ids.size() + quota, listed.known_ids);
    return listed;
  };
  SHOAL_TRY(listed, on_lane<std::optional<ShardSample>>(host_.lanes->lane(type_, shard), list));
  if (listed && listed->quota == 0) note("shards that are recovering or moving were skipped");
  if (!listed || listed->quota == 0) return success();
  std::vector<std::string> ids;
  for (const auto walk = listed->stored ? host_.store->walk(*listed->stored) : nullptr;
       walk && ids.size() < quota;) {
    auto state = walk->next();
    if (!state) return engine::report_store_failure(*host_.lanes, *listed->stored, state.error());
    if (!state.value()) break;
    ids.push_back(std::move(state.value()->entity));
  }
  listed->known_ids.insert(listed->known_ids.begin(), ids.begin(), ids.end());
  for (const std::string& id : listed->known_ids) {
    if (listed->chosen.size() < quota / idle_divisor) listed->chosen.try_emplace(id);
  }
  shards_.emplace(shard, std::move(*listed));
  return success();
}

// Records may take half of the memory. A worker gets the records of a whole shard's quota.
void Sampler::add_record(ShardSample& shard, std::string_view key, TimedRecord added) {
  const std::string id(shard.worker.empty() ? key : shard.worker);
  if (id.size() > SHOAL_ENTITY_ID_BYTES_MAX ||
      (shard.chosen.size() >= shard.quota && !shard.chosen.contains(id)))
    return;
  const auto size_of = [](const TimedRecord& one) { return sizeof one + one.record.bytes.size(); };
  std::vector<TimedRecord>& records = shard.chosen[id];
  bytes_ += size_of(added);
  const auto at = std::ranges::upper_bound(records, added.timestamp_ms, {}, &TimedRecord::timestamp_ms);
  records.insert(at, std::move(added));
  const std::size_t count_max = std::min<std::size_t>(
      request_.records * (shard.worker.empty() ? 1 : shard.quota), management::rehearsed_records_max);
  while (records.size() > count_max || bytes_ > bytes_max_ / 2) {
    if (records.size() <= count_max) note("the sample has fewer records, because its memory is limited");
    bytes_ -= size_of(records.front());
    records.erase(records.begin());
  }
}

// If the source lags, the scan extends as far beyond its position as it begins before it.
Result<void> Sampler::scan_source(engine::SourceIndex index, const config::Source& source) {
  struct Scan {
    ShardSample* shard;
    std::int64_t records_left;
    std::size_t bytes = 0;
    std::int64_t timestamp_ms = 0;
  };
  std::vector<kafka::ScanStart> starts;
  std::vector<Scan> scans;
  for (std::uint32_t lane = 0; lane < host_.lanes->count(); ++lane) {
    const auto inspect = [index](engine::Lane& self) {
      return self.part<engine::SourceCommands>().inspect(index);
    };
    SHOAL_TRY(partitions,
              on_lane<std::vector<engine::PartitionState>>(host_.lanes->lane(LaneIndex{lane}), inspect));
    for (const engine::PartitionState& one : partitions) {
      const auto shard = shards_.find(one.shard);
      if (shard == shards_.end()) continue;
      const auto window = static_cast<std::int64_t>(shard->second.quota * request_.records * scan_factor);
      const Offset from{std::max<std::int64_t>(one.position.value_or(Offset{0}).value - window, 0)};
      starts.push_back({{one.topic, one.partition}, from});
      scans.push_back({&shard->second, 2 * window});
    }
  }
  const auto running = type_.rollout->current()->old_type;
  if (running == nullptr) return success();
  sources::BlockingPreparer preparer(source, running, *host_.lanes);
  std::optional<Error> failure;
  const auto visit = [&](std::size_t at, const kafka::ScannedRecord& scanned) {
    if (failure) return kafka::ScanStep::stop;
    Scan& scan = scans[at];
    shoal_record record = scanned.whole;
    record.group = to_bytes(std::string_view(source.group));
    scan.timestamp_ms = std::max(scan.timestamp_ms, record.timestamp_ms);
    const auto refused = preparer.prepare(record, [this] { return progress_.is_cancelled(); });
    const modules::MessageType* message = preparer.message_of(record);
    if (!refused) {
      failure = refused.error();
    } else if (refused.value() != engine::DeadLetterReason::none) {
      note("records that their source cannot convert were skipped");
    } else if (ShardSample* home = home_of(record, *scan.shard); home != nullptr && message != nullptr) {
      TimedRecord timed{scan.timestamp_ms, {message->name, message->codec, ""}};
      timed.record.has_time_in_message = source.time.kind == config::RecordTime::message;
      engine::put_stored_record(timed.record.bytes, record);
      add_record(*home, to_view(engine::entity_id_of(record)), std::move(timed));
    }
    scan.bytes += engine::stored_record_bytes(record);
    const bool has_more = --scan.records_left > 0 && scan.bytes < scanned_bytes_max / scans.size();
    return has_more && !progress_.is_cancelled() ? kafka::ScanStep::next : kafka::ScanStep::stop;
  };
  const auto config = host_.config->get();
  SHOAL_TRYV(kafka::scan_records(config->kafka, "shoal-" + config->node.name + "-rehearsal", starts, visit,
                                 scan_timeout));
  if (failure) note("the sample has fewer records, because " + failure->message);
  return success();
}

// Returns null if the record's entity is not on this host. `reader` is the shard of the record's partition.
Sampler::ShardSample* Sampler::home_of(const shoal_record& record, ShardSample& reader) {
  const shoal_bytes id = engine::entity_id_of(record);
  if (!reader.worker.empty() || id.size == 0) return &reader;
  const auto home = shards_.find(type_.placement->home(id));
  return home == shards_.end() ? nullptr : &home->second;
}

// Returns false if the entity is left out.
Result<bool> Sampler::copy_state(const ShardSample& shard, SampledEntity& entity) {
  if (entity.id.empty()) return true;
  const ShardId number{entity.shard};
  struct Copied {
    std::optional<engine::EntityCopy> entity;
    Result<void> store;
  };
  const auto read = [type = type_.number, number, id = entity.id](engine::Lane& lane) {
    engine::Shard* home = lane.find_shard(type, number);
    auto copy = engine::copy_entity(lane.core().ctx, home, id, entity_bytes_max);
    return Copied{std::move(copy),
                  home != nullptr && home->is_open() ? engine::check_store(*home) : success()};
  };
  SHOAL_TRY(copied, on_lane<Copied>(host_.lanes->lane(type_, number), read));
  SHOAL_TRYV(copied.store);
  std::optional<engine::EntityCopy>& copy = copied.entity;
  if (!copy) {
    note("entities that are parked, moving, or larger than 1 MiB with their rows were skipped");
    return false;
  }
  if (copy->is_in_store && shard.stored) {
    const std::string_view id = entity.id;
    auto states = host_.store->read(*shard.stored, std::span(&id, 1));
    if (!states) return engine::report_store_failure(*host_.lanes, *shard.stored, states.error());
    copy->state = std::move(states.value().front());
  }
  if (copy->state && copy->state->revision > 0) {
    entity.has_state = true;
    entity.state_version = copy->state->version;
    entity.state = std::move(copy->state->bytes);
  }
  entity.alarm_ms = copy->alarm_ms;
  entity.rows = std::move(copy->rows);
  bytes_ += sizeof entity + entity.id.size() + entity.state.size() + copy->row_bytes;
  return entity.has_state || !entity.rows.empty() || !entity.records.empty();
}

Result<void> Sampler::add_to(Sample& sample) {
  progress_.report({.types = {{type_.name}}});
  for (std::uint32_t shard = 0; shard < type_.shard_count; ++shard) SHOAL_TRYV(list_shard(ShardId{shard}));
  if (host_.sources != nullptr && request_.records > 0) {
    for (const engine::SourceIndex index : host_.sources->indexes()) {
      const auto source = host_.sources->settings_of(index);
      if (source != nullptr && source->type == type_.name) SHOAL_TRYV(scan_source(index, *source));
    }
  }
  for (auto& [number, shard] : shards_) {
    for (const std::string& id : shard.known_ids) {
      if (shard.chosen.size() < shard.quota) shard.chosen.try_emplace(id);
    }
    for (auto& [id, records] : shard.chosen) {
      if (bytes_ >= bytes_max_) {
        note("the sample has fewer entities, because its memory is limited");
        return success();
      }
      SampledEntity entity{type_.name, id, number.value};
      for (TimedRecord& timed : records) entity.records.push_back(std::move(timed.record));
      SHOAL_TRY(is_taken, copy_state(shard, entity));
      if (!is_taken) continue;
      sample.entities.push_back(std::move(entity));
      progress_.report({.types = {{.name = type_.name, .sampled = 1}}});
    }
  }
  return success();
}

}  // namespace shoal::rehearsal
