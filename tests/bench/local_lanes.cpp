#include "local_lanes.hpp"

#include <mimalloc.h>
#include <stdlib.h>

#include <cstdio>
#include <future>
#include <random>
#include <thread>

#include "host/features/lane_parts.hpp"
#include "host/kafka/partitioner.hpp"
#include "journal/store/store_thread.hpp"
#include "shoal/base/bytes.hpp"

namespace shoal::bench {

namespace {

constexpr std::chrono::seconds timeout{120};

std::filesystem::path new_directory() {
  std::string name = (std::filesystem::temp_directory_path() / "shoal-bench-XXXXXX").string();
  if (::mkdtemp(name.data()) == nullptr) fail("no directory for the module's copy");
  return name;
}

void log(shoal_log_level, std::string_view module, std::string_view text) {
  std::fprintf(stderr, "%.*s: %.*s\n", static_cast<int>(module.size()), module.data(),
               static_cast<int>(text.size()), text.data());
}

template <class Value>
Value wait_for(std::future<Value>& future) {
  if (future.wait_for(timeout) != std::future_status::ready) fail("a lane is stuck");
  return future.get();
}

}  // namespace

void fail(const std::string& why) {
  std::fprintf(stderr, "bench: %s\n", why.c_str());
  std::exit(1);
}

std::unique_ptr<journal::LaneLog> start_log(journal::Storage& storage, std::function<void()> wake) {
  const auto random_number = [] {
    std::random_device random;
    return std::uint64_t{random()} << 32 | random();
  };
  journal::LogThreadOptions options;
  options.log.owner = journal::OwnerId(random_number());
  options.log.data.segment_bytes = 16 * 1024 * 1024;
  options.log.data.random = random_number;
  options.wake = std::move(wake);
  return value_of(journal::LogThread::start(storage, std::move(options)));
}

LocalLanes::LocalLanes(const Options& options) : options_(options), directory_(new_directory()) {
  if (!options.journal.empty()) storage_ = value_of(journal::PosixStorage::open(options.journal));
  modules::Registry::Options registry;
  registry.copies_dir = directory_;
  registry.log = log;
  registry.host_version = "bench";
  registry_ = std::make_unique<modules::Registry>(std::move(registry));
  const auto loaded = registry_->load(options.module, {}, {});
  if (!loaded) fail(loaded.error().message);
  std::vector<engine::Lane*> all;
  for (std::uint32_t index = 0; index < options.lanes; ++index) {
    engine::Lane::Options lane;
    lane.index = LaneIndex{index};
    lane.lane_count = options.lanes;
    lane.spin = options.spin;
    lane.random_seed = index;
    lane.host_number = 1;
    lanes_.push_back(engine::make_lane(std::move(lane)));
    all.push_back(lanes_.back().get());
    if (storage_ != nullptr) lanes_.back()->use_log(start_log(*storage_, lanes_.back()->waker()));
    if (options.store == nullptr) continue;
    journal::StoreThreadOptions store;
    store.wake = lanes_.back()->waker();
    lanes_.back()->use_store(std::make_unique<journal::StoreThread>(*options.store, std::move(store)));
  }
  for (const auto& lane : lanes_) lane->connect(all);
  for (const auto& type : registry_->types_of(*loaded.value())) open(type->name);
  for (const auto& lane : lanes_) lane->start();
}

LocalLanes::~LocalLanes() {
  for (const auto& lane : lanes_) lane->drain();
  for (const auto& lane : lanes_) lane->join();
  lanes_.clear();
  rollouts_.clear();
  registry_.reset();
  std::filesystem::remove_all(directory_);
}

void LocalLanes::open(std::string_view type) {
  engine::TypePlan plan;
  plan.placement = std::make_shared<engine::Placement>(options_.shards, kafka::partition_of);
  for (std::uint32_t shard = 0; shard < options_.shards; ++shard)
    plan.placement->set_lane(ShardId{shard}, LaneIndex{lane_of(ShardId{shard})});
  plan.type = registry_->find_type(type);
  plan.policy = options_.policy;
  const bool is_durable = storage_ != nullptr && plan.type->behaviour.event_count() > 0;
  if (options_.store != nullptr) plan.policy.durability = engine::Durability::state;
  if (is_durable) plan.policy.durability = engine::Durability::events;
  placements_[plan.type->number] = plan.placement;
  plan.rollout = rollouts_[plan.type->number] = std::make_shared<engine::TypeRollout>(lane_count());
  for (const auto& lane : lanes_) {
    lane->put([plan](engine::Lane& opened) { opened.open_type(plan); });
  }
  roll_out({plan.type});
}

void LocalLanes::roll_out(modules::Rollout rollout) {
  const engine::TypeNumber type = rollout.old_type->number;
  if (rollout.new_type) {  // a host puts every replacement on trial
    rollout.trial = modules::Rollout::Trial::of_new;
    if (modules::can_fall_back(*rollout.new_type, *rollout.old_type)) rollout.fallback = rollout.old_type;
  }
  engine::TypeRollout& shown = *rollouts_.at(type);
  const auto shared = std::make_shared<const modules::Rollout>(std::move(rollout));
  shown.set(shared, engine::known_type_of(*shared, nullptr));
  for (const auto& lane : lanes_) {
    lane->put(
        [type, shared, number = shown.number()](engine::Lane& self) { self.roll_out(type, shared, number); });
  }
}

void LocalLanes::begin_replacement(std::string_view type) {
  modules::ModuleFile file = value_of(modules::read_module_file(options_.module));
  file.bytes.emplace_back();  // the same code with another hash
  file.sha256 = modules::sha256_of(file.bytes);
  const auto next = value_of(registry_->add(value_of(registry_->begin_beside(file, {}, {}))));
  for (const auto& new_type : registry_->types_of(*next)) {
    if (new_type->name == type) roll_out({registry_->find_type(type), new_type, modules::full_share});
  }
}

bool LocalLanes::try_end_replacement(std::string_view type) {
  const engine::TypeRollout& shown = *rollouts_.at(this->type(type).number);
  const engine::RolloutProgress progress = shown.progress();
  if (!progress.stuck.empty()) fail("an entity is stuck: " + progress.stuck.front().reason);
  if (!progress.is_applied || progress.finished_shards.size() < options_.shards) return false;
  roll_out({shown.current()->new_type});
  return true;
}

ShardId LocalLanes::shard_of(std::string_view id) const {
  return ShardId{kafka::partition_of(to_bytes(id), options_.shards)};
}

std::string LocalLanes::id_on(std::uint32_t lane, std::string_view prefix) const {
  for (std::uint32_t number = 0;; ++number) {
    std::string id = std::string(prefix) + std::to_string(number);
    if (lane_of(shard_of(id)) == lane) return id;
  }
}

engine::Message LocalLanes::make(std::string_view type, std::string_view id, std::string_view message,
                                 std::string body) const {
  engine::Message made;
  const modules::EntityType& known = this->type(type);
  made.type = known.number;
  made.shard = shard_of(id);
  made.id = id;
  made.message = known.find_message(message)->number;
  made.body = std::move(body);
  return made;
}

void LocalLanes::put(std::uint32_t lane, std::unique_ptr<engine::MessageBatch>& message_batch) {
  const std::size_t bytes = message_batch->bytes();
  while (!lanes_[lane]->put(message_batch)) std::this_thread::yield();
  message_batch = std::make_unique<engine::MessageBatch>(bytes);
}

std::string LocalLanes::ask(engine::Message message) {
  auto promise = std::make_shared<std::promise<Result<engine::Reply>>>();
  auto answer = promise->get_future();
  message.on_reply = [promise](Result<engine::Reply> reply) { promise->set_value(std::move(reply)); };
  message.deadline = std::chrono::steady_clock::now() + timeout;
  auto message_batch = std::make_unique<engine::MessageBatch>();
  add(*message_batch, message);
  put(placements_.at(message.type)->lane_of(message.shard).value, message_batch);
  const auto reply = wait_for(answer);
  if (!reply) fail(reply.error().message);
  if (reply.value().status != SHOAL_STATUS_OK) fail(reply.value().body);
  return reply.value().body;
}

void LocalLanes::move(std::string_view type, ShardId shard) {
  const engine::TypeNumber index = make(type, "", "get", "").type;
  const std::uint32_t from = placements_.at(index)->lane_of(shard).value;
  const std::uint32_t to = (from + 1) % lane_count();
  auto done = std::make_shared<std::promise<bool>>();
  auto closed = done->get_future();
  lanes_[from]->put([=](engine::Lane& lane) {
    lane.close_shard(index, shard, timeout, [done](const engine::ClosedShard&) { done->set_value(true); });
  });
  wait_for(closed);
  placements_.at(index)->set_lane(shard, LaneIndex{to});
  lanes_[to]->put([=](engine::Lane& lane) { lane.open_shard(index, shard); });
}

void LocalLanes::wait_until_run() {
  for (std::uint32_t lane = 0; lane < lane_count(); ++lane) {
    ask(make("counter", id_on(lane, "last-"), "get", ""));
  }
}

std::uint64_t LocalLanes::messages() const {
  std::uint64_t sum = 0;
  for (const auto& lane : lanes_) sum += lane->counters().messages.load();
  return sum;
}

void LocalLanes::release_free_memory() {
  for (const auto& lane : lanes_) {
    auto done = std::make_shared<std::promise<bool>>();
    auto released = done->get_future();
    lane->put([done](engine::Lane&) {
      mi_collect(true);
      done->set_value(true);
    });
    wait_for(released);
  }
  mi_collect(true);
}

Sender::Sender(LocalLanes& lanes) : lanes_(&lanes) {
  for (std::uint32_t lane = 0; lane < lanes.lane_count(); ++lane) {
    message_batches_.push_back(std::make_unique<engine::MessageBatch>());
  }
}

void Sender::send(std::uint32_t lane, engine::Message& message) {
  add(*message_batches_[lane], message);
  if (message_batches_[lane]->bytes() >= batch_bytes) lanes_->put(lane, message_batches_[lane]);
}

void Sender::flush() {
  for (std::uint32_t lane = 0; lane < message_batches_.size(); ++lane) {
    if (!message_batches_[lane]->empty()) lanes_->put(lane, message_batches_[lane]);
  }
}

}  // namespace shoal::bench
