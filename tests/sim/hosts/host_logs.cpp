#include "tests/sim/hosts/host_logs.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "host/sharding/coordinator_log.hpp"
#include "journal/kafka/kafka_log.hpp"
#include "shoal/base/assert.hpp"
#include "tests/sim/hosts/spoiled_pacing.hpp"
#include "tests/sim/hosts/worker_oracle.hpp"
#include "tests/sim/pipelines/pipelines.hpp"

namespace shoal::sim::hosts {

namespace {

constexpr std::size_t fragment_bytes = 128;
constexpr std::uint32_t first_worker_partition = 2 * shard_count + 1;
constexpr std::uint32_t worker_partitions = worker_types.size() * worker_count;

}  // namespace

SharedJournal::SharedJournal(const Plan& plan)
    : kind(plan.log),
      bug(plan.bug),
      record_bytes(plan.workload == Workload::floods ? pipelines::flood_record_bytes : 64 * 1024),
      has_fragments(plan.has_fragments),
      partition_count(first_worker_partition + (plan.has_workers ? worker_partitions : 0)) {
  kafka.first_partitions = {
      {type_names[1], 0}, {type_names[2], shard_count}, {host_sharding::coordinator_type, 2 * shard_count}};
  for (std::uint32_t type = 0; type < worker_types.size(); ++type)
    kafka.first_partitions[worker_types[type].name] = first_worker_partition + type * worker_count;
}

void SharedJournal::land_a_stray(Chance& chance) {
  if (kafka.strays.empty()) return;
  if (chance.once_in(2)) kafka.append(kafka.strays.front().partition, kafka.strays.front().message);
  kafka.strays.erase(kafka.strays.begin());
}

HostLogs::HostLogs(SharedJournal& journal, Chance& chance)
    : journal_(journal),
      chance_(chance),
      process_(++journal.process_count),
      storage_(journal.disk.process(process_)) {}

std::unique_ptr<journal::LaneLog> HostLogs::open(For use) {
  const std::size_t record_bytes =
      journal_.has_fragments && use == For::lane ? fragment_bytes : journal_.record_bytes;
  if (journal_.kind == LogKind::none) return nullptr;
  const auto random = [&chance = chance_] { return 1 + chance.below(UINT64_MAX); };
  if (journal_.kind == LogKind::kafka) {
    auto client = std::make_unique<MemoryClient>(journal_.kafka, chance_, false);
    clients_.push_back(client.get());
    journal::KafkaLogOptions options;
    options.owner = journal::OwnerId{random()};
    options.random = random;
    options.journal_of = [](const std::string&) { return std::optional(journal::JournalId{7}); };
    options.memory = &journal_.memory;
    options.record_bytes_max = record_bytes;
    options.chunk_bytes = 2'048;
    options.wake = [] {};
    if (journal_.bug == HostsBug::paced_commit_overtaken) client->alternate_producers();
    auto log = std::make_unique<journal::KafkaLog>(std::move(client), std::move(options));
    if (journal_.bug != HostsBug::reply_before_commit && journal_.bug != HostsBug::paced_turns_left_behind)
      return log;
    return std::make_unique<SpoiledPacing>(std::move(log), *clients_.back(), journal_.bug);
  }
  journal::FileLaneLogOptions options;
  options.log.owner = journal::OwnerId{random()};
  options.log.data.segment_bytes = 2 * journal_.record_bytes;
  options.log.data.spare_segments_max = 1;
  options.log.data.random = random;
  options.log.memory = &journal_.memory;
  options.record_bytes_max = record_bytes;
  options.chunk_bytes = 2'048;
  options.ahead = std::launch::deferred;
  options.wake = [] {};
  auto log = journal::FileLaneLog::open(*storage_, std::move(options));
  SHOAL_ASSERT(log.has_value());
  files_.push_back(log.value().get());
  return std::move(log).value();
}

bool HostLogs::work(std::size_t log) {
  if (journal_.kind == LogKind::none) return false;
  if (journal_.kind == LogKind::file) {
    if (files_[log]->work()) return true;
    files_[log]->idle();
    return false;
  }
  constexpr std::array failures = {Landing::written_and_failed, Landing::failed, Landing::failed_and_stray,
                                   Landing::written_and_retried};
  MemoryClient& client = *clients_[log];
  if (!client.has_under_way()) return client.has_news();
  for (std::uint32_t producer = 0; producer < journal::CommitWindows::producers_max; ++producer) {
    for (std::uint64_t left = chance_.below(4); left > 0; --left) {
      const Landing landing = fails_ ? failures[chance_.below(failures.size())] : Landing::acknowledged;
      if (client.land_oldest(journal::KafkaProducer(producer), landing)) fails_ = false;
    }
  }
  return true;
}

bool HostLogs::has_overtaken() const { return std::ranges::any_of(clients_, &MemoryClient::has_overtaken); }

void HostLogs::die() {
  for (MemoryClient* client : clients_) client->leave();
  MemoryDisk& disk = journal_.disk;
  std::uint64_t calls_left = chance_.below(6);
  disk.set_hook([&](const DiskCall& call) {
    if (calls_left == 0) disk.kill(process_);
    if (calls_left == 0 || --calls_left > 0) return Fault::none;
    return call.call == Call::write ? Fault::input_output : Fault::none;
  });
  try {
    for (journal::FileLaneLog* file : files_) file->work();
  } catch (const Killed&) {
    calls_left = 0;
  }
  disk.set_hook({});
  disk.kill(process_);
}

}  // namespace shoal::sim::hosts
