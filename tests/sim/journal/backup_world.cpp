#include "tests/sim/journal/backup_world.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <cstring>
#include <optional>
#include <utility>

#include "journal/file/file_lane_log.hpp"
#include "journal/file/file_tail.hpp"
#include "journal/file/identity.hpp"
#include "journal/kafka/kafka_log.hpp"
#include "journal/kafka/kafka_tail.hpp"
#include "journal/record_codec.hpp"

namespace shoal::sim {
namespace {

using journal::LogShard;
using journal::Sequence;

constexpr std::uint32_t tail_process = 0;
constexpr journal::JournalId memory_journal_id{1};

LogShard backup_shard(std::uint32_t shard) { return {journal::type_number(backup_type), ShardId{shard}}; }

journal::StoredState stored(const Books& books) {
  return {"books", 1, 1, {reinterpret_cast<const char*>(&books), sizeof books}};
}

std::optional<Books> books_in(const journal::RecordBody& body) {
  const auto* states = std::get_if<journal::States>(&body);
  const auto* snapshot = std::get_if<journal::Snapshot>(&body);
  if (snapshot == nullptr && (states == nullptr || states->entities.empty())) return std::nullopt;
  Books books;
  std::memcpy(&books, (snapshot != nullptr ? snapshot->state : states->entities[0]).bytes.data(),
              sizeof books);
  return books;
}

// Returns the last state, or the reason why the log cannot be recovered.
Result<Books> recover_books(std::string_view log) {
  journal::RecordDecoder decoder;
  std::optional<Books> last;
  std::optional<Sequence> next;
  bool is_whole = true;
  while (const auto bytes = journal::take_record(log)) {
    SHOAL_TRY(record, decoder.decode(*bytes));
    const journal::RecordHeader& header = record->header;
    if (!next && header.sequence.value > 1) {
      if (header.kind != journal::RecordKind::checkpoint_begin)
        return error(ErrorCode::failed, "no beginning");
      is_whole = false;
    }
    if (next && header.sequence != *next) return error(ErrorCode::failed, "a gap at {}", next->value);
    next = Sequence{header.sequence.value + 1};
    is_whole = is_whole || header.kind == journal::RecordKind::checkpoint_end;
    const std::optional<Books> books = books_in(record->body);
    if (!books) continue;
    if (last && last->turn != (header.kind == journal::RecordKind::state ? books->previous : books->turn))
      return error(ErrorCode::failed, "a void record before {}", header.sequence.value);
    last = books;
  }
  if (!is_whole) return error(ErrorCode::failed, "no complete checkpoint");
  return last.value_or(Books{});
}

}  // namespace

MemoryLog MemoryJournal::open_log(std::function<Sequence(LogShard)> first_of) {
  const journal::OwnerId owner{++processes_};
  const auto random = [this] { return chance_.below(UINT64_MAX); };
  if (kind_ == LogKind::kafka) {
    auto client = std::make_unique<MemoryClient>(kafka_, chance_, false);
    const auto work = [this, own = client.get()] {
      own->land(static_cast<std::uint32_t>(chance_.below(backup_shards)), Landing::acknowledged);
    };
    journal::KafkaLogOptions options;
    options.owner = owner;
    options.random = random;
    options.journal_of = [](const std::string&) { return std::optional(memory_journal_id); };
    options.first_of = std::move(first_of);
    options.record_bytes_max = 1024;
    options.wake = [] {};
    return {nullptr, std::make_unique<journal::KafkaLog>(std::move(client), std::move(options)), work};
  }
  auto storage = disk_.process(processes_);
  journal::FileLaneLogOptions options;
  options.log.owner = owner;
  options.log.data = {4096, random, 2};
  options.log.first_of = std::move(first_of);
  options.record_bytes_max = 1024;
  options.ahead = std::launch::deferred;
  options.wake = [] {};
  auto log = journal::FileLaneLog::open(*storage, std::move(options));
  SHOAL_ASSERT(log.has_value());
  const auto count = journal::register_shard_count(*storage, backup_type, backup_shards, random);
  SHOAL_ASSERT(count.has_value());
  const auto work = [own = log.value().get()] { own->work(); };
  return {std::move(storage), std::move(log).value(), work};
}

std::unique_ptr<journal::JournalTail> MemoryJournal::open_tail(const std::function<void()>& meanwhile) {
  if (kind_ == LogKind::file) {
    disk_.set_hook([meanwhile](const DiskCall& call) {
      if (call.process == tail_process) meanwhile();
      return Fault::none;
    });
    tail_storage_ = disk_.process(tail_process);
    return std::make_unique<journal::FileTail>(*tail_storage_,
                                               journal::JournalReader::open(*tail_storage_).value());
  }
  journal::KafkaTailOptions options;
  options.find_ends = [this, meanwhile]() -> Result<journal::KafkaJournalEnds> {
    journal::KafkaJournalEnds found{{{backup_type, backup_shards}}, {{backup_type, memory_journal_id}}, {}};
    for (std::uint32_t shard = 0; shard < backup_shards; ++shard) {
      for (int i = 0; i < 8; ++i) meanwhile();
      found.ends[backup_shard(shard)] = Offset{kafka_.end(shard)};
    }
    return found;
  };
  options.wait = [](std::size_t) -> Result<void> { return success(); };
  options.fetches_max = 2;
  return std::make_unique<journal::KafkaTail>(std::make_unique<MemoryClient>(kafka_, chance_, true), options);
}

void CopiedLogs::begin(const std::string&, LogShard shard) {
  if (!std::exchange(logs[shard.shard], {}).empty()) ++restarts;
}

void CopiedLogs::record(LogShard shard, std::string_view bytes) {
  logs.at(shard.shard) += bytes;
  meanwhile();
}

class BackupWorld::Host final : public journal::LogListener {
 public:
  explicit Host(BackupWorld& world) : world_(world), own_(world.journal_.open_log()) {}

  void claim(std::uint32_t shard) {
    if (shards_.try_emplace(shard).second) own_.log->claim({backup_type, ShardId{shard}, std::nullopt, 0});
  }

  // A paused host runs no turns, but what it has submitted is still written.
  void step() {
    own_.work();
    own_.log->poll(*this);
    if (steps_to_pause && *steps_to_pause == 0) return;
    if (steps_to_pause) --*steps_to_pause;
    for (auto& [number, shard] : shards_) {
      if (shard.is_open && shard.uncommitted.size() < 3 && world_.chance_.once_in(2)) run_turn(number, shard);
    }
    own_.log->submit();
  }

  std::optional<std::uint64_t> steps_to_pause;

 private:
  struct Shard {
    bool is_open = false;
    Books books{};
    std::map<Sequence, Books> uncommitted{};
    std::optional<Sequence> checkpoint{};
  };

  // Only what is committed leaves a shard.
  void run_turn(std::uint32_t number, Shard& shard) {
    const LogShard log = backup_shard(number);
    Books& books = shard.books;
    if (shard.checkpoint && world_.chance_.once_in(2)) {
      own_.log->append(log, journal::Snapshot{stored(books), ""});
      own_.log->append(log, journal::CheckpointEnd{*std::exchange(shard.checkpoint, std::nullopt)});
    } else if (!shard.checkpoint && world_.chance_.once_in(12)) {
      shard.checkpoint = own_.log->append(log, journal::CheckpointBegin{});
    }
    books.previous = std::exchange(books.turn, ++world_.turns_);
    for (std::uint32_t peer = 0; peer < backup_shards; ++peer) {
      books.applied[peer] = std::max(books.applied[peer], world_.committed_[peer].sent[number]);
      books.acknowledged[peer] = std::max(books.acknowledged[peer], world_.committed_[peer].applied[number]);
    }
    ++books.sent[world_.chance_.below(backup_shards)];
    const journal::StoredState state = stored(books);
    shard.uncommitted[own_.log->append(log, journal::States{{&state, 1}, {}})] = books;
  }

  void claimed(const journal::Claimed& outcome) override { own_.log->read(outcome.shard, Sequence{1}); }
  void claim_refused(const journal::ClaimRefused& outcome) override { shards_.erase(outcome.shard.value); }
  void failed(const journal::Failed& outcome) override { shards_.erase(outcome.shard.shard.value); }
  void committed(const journal::Committed& outcome) override {
    auto& waiting = shards_.at(outcome.shard.shard.value).uncommitted;
    Books& newest = world_.committed_[outcome.shard.shard.value];
    for (; !waiting.empty() && waiting.begin()->first <= outcome.through; waiting.erase(waiting.begin())) {
      if (waiting.begin()->second.turn > newest.turn) newest = waiting.begin()->second;
    }
  }
  void read_chunk(const journal::ReadChunk& chunk) override {
    journal::RecordDecoder decoder;
    for (std::string_view rest = chunk.bytes; const auto bytes = journal::take_record(rest);) {
      if (const auto books = books_in(decoder.decode(*bytes).value()->body))
        shards_.at(chunk.shard.shard.value).books = *books;
    }
    own_.log->give_back(chunk);
  }
  void read_end(const journal::ReadEnd& outcome) override {
    shards_.at(outcome.shard.shard.value).is_open = true;
  }
  void shard_closed(LogShard) override {}
  void disk_full(const std::string&) override {}
  void disk_has_space() override {}

  BackupWorld& world_;
  MemoryLog own_;
  std::map<std::uint32_t, Shard> shards_;
};

BackupWorld::BackupWorld(MemoryJournal& journal, Chance& chance) : journal_(journal), chance_(chance) {
  for (int i = 0; i < 3; ++i) hosts_.push_back(std::make_unique<Host>(*this));
  for (std::uint32_t shard = 0; shard < backup_shards; ++shard) hosts_[shard % hosts_.size()]->claim(shard);
}

BackupWorld::~BackupWorld() = default;

void BackupWorld::run(std::uint64_t steps) {
  for (; steps > 0; --steps) step();
}

void BackupWorld::step() {
  std::unique_ptr<Host>& host = hosts_[chance_.below(hosts_.size())];
  if (chance_.once_in(500)) {
    host.reset();
    host = std::make_unique<Host>(*this);
  }
  if (chance_.once_in(80)) host->claim(static_cast<std::uint32_t>(chance_.below(backup_shards)));
  host->step();
}

Result<void> BackupWorld::begin() {
  ++pauses;
  pause_polls_ = 0;
  for (const auto& host : hosts_) {
    if (!chance_.once_in(6)) host->steps_to_pause = chance_.below(20);
  }
  return success();
}

void BackupWorld::end() {
  for (const auto& host : hosts_) host->steps_to_pause.reset();
}

std::string why_inconsistent(const CopiedLogs& copy, const std::array<Books, backup_shards>& before) {
  std::array<Books, backup_shards> all{};
  for (const auto& [shard, log] : copy.logs) {
    const Result<Books> books = recover_books(log);
    if (!books) return fmt::format("the log of shard {} has {}", shard.value, books.error().message);
    all[shard.value] = books.value();
  }
  for (std::uint32_t from = 0; from < backup_shards; ++from) {
    if (all[from].turn < before[from].turn) return fmt::format("shard {} lacks a committed turn", from);
    for (std::uint32_t to = 0; to < backup_shards; ++to) {
      if (all[to].applied[from] > all[from].sent[to])
        return fmt::format("a tell from {} to {} would be applied twice", from, to);
      if (all[to].applied[from] < all[from].acknowledged[to])
        return fmt::format("a tell from {} to {} is lost", from, to);
    }
  }
  return "";
}

}  // namespace shoal::sim
