// An export of a running journal is one consistent cut, and an import reproduces it even if it is
// interrupted. The real tails, logs and cut run against BackupWorld from many seeds, and planted bugs show
// that the oracle notices a wrong cut.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>

#include "host/features/backup/export_files.hpp"
#include "host/features/backup/log_filler.hpp"
#include "journal/crc32c.hpp"
#include "tests/sim/journal/backup_world.hpp"
#include "tests/sim/seeds.hpp"

namespace shoal::sim {
namespace {

using journal::TailEnds;
using testing::HasSubstr;

enum class CutBug : std::uint8_t {
  none,
  reads_ends_once,  // the naive cut
  trusts_the_pause,
};

class BuggyTail final : public journal::JournalTail {
 public:
  BuggyTail(journal::JournalTail& real, CutBug bug, const BackupWorld& world)
      : real_(real), bug_(bug), world_(world) {}

  Result<TailEnds> find_ends() override {
    SHOAL_TRY(ends, real_.find_ends());
    const bool lies =
        bug_ == CutBug::reads_ends_once || (bug_ == CutBug::trusts_the_pause && world_.pauses > 0);
    return lies ? TailEnds::same : ends;
  }
  const std::vector<journal::JournalType>& types() const override { return real_.types(); }
  Result<void> read(journal::TailSink& sink) override { return real_.read(sink); }

 private:
  journal::JournalTail& real_;
  const CutBug bug_;
  const BackupWorld& world_;
};

struct Exported {
  CopiedLogs copy;
  std::string problem;
  std::size_t pauses = 0;
};

// The seed also determines how fast the cluster is, compared with the export.
Exported export_running(LogKind kind, std::uint64_t seed, CutBug bug) {
  SeededChance chance(seed);
  MemoryJournal journal(kind, chance);
  BackupWorld world(journal, chance);
  world.run(chance.below(300));
  const std::uint64_t slowness = 1 + chance.below(4);
  Exported exported;
  exported.copy.meanwhile = [&] { world.run(chance.once_in(slowness) ? 1 : 0); };
  const auto tail = journal.open_tail(exported.copy.meanwhile);
  BuggyTail buggy(*tail, bug, world);
  std::array<Books, backup_shards> before{};
  const auto prepare = [&]() -> Result<void> {
    before = world.committed();
    return success();
  };
  const Result<void> copied = backup::copy_cut(buggy, exported.copy, world, {prepare, 100, 1'000});
  exported.problem = copied ? why_inconsistent(exported.copy, before) : copied.error().message;
  exported.pauses = world.pauses;
  exported.copy.meanwhile = [] {};
  return exported;
}

CopiedLogs export_stopped(MemoryJournal& journal) {
  struct NoPause final : backup::Pause {
    Result<void> begin() override { return error(ErrorCode::failed, "nothing is being written"); }
    bool has_expired() override { return true; }
    void end() override {}
  } pause;
  CopiedLogs copy;
  const Result<void> copied = backup::copy_cut(*journal.open_tail([] {}), copy, pause, {});
  EXPECT_TRUE(copied) << copied.error().message;
  return copy;
}

backup::Manifest write_export(const CopiedLogs& copy, const std::filesystem::path& directory) {
  backup::Manifest manifest{"id"};
  for (const auto& [shard, bytes] : copy.logs) {
    if (bytes.empty()) continue;
    backup::ExportedLog log{backup_type, shard,        journal::header_of(bytes)->sequence,
                            0,           bytes.size(), journal::crc32c(bytes)};
    for (std::string_view rest = bytes; journal::take_record(rest);) ++log.records;
    std::ofstream(directory / backup::file_of(log), std::ios::binary) << bytes;
    manifest.logs.push_back(log);
  }
  return manifest;
}

// The fields of a log's records by their sequence numbers.
std::map<std::uint64_t, std::string_view> fields_of(std::string_view log) {
  std::map<std::uint64_t, std::string_view> fields;
  while (const auto record = journal::take_record(log))
    fields[journal::header_of(*record)->sequence.value] = record->substr(journal::record_header_bytes);
  return fields;
}

class Backup : public testing::TestWithParam<LogKind> {};

TEST_P(Backup, AnExportOfARunningJournalIsOneCut) {
  std::size_t restarts = 0;
  std::size_t repeated_pauses = 0;
  for (const std::uint64_t seed : seed_batch(seed_count({.regular = 60, .sampled = 10}))) {
    const Exported exported = export_running(GetParam(), seed, CutBug::none);
    ASSERT_EQ(exported.problem, "") << "seed " << seed;
    restarts += exported.copy.restarts;
    repeated_pauses += exported.pauses > 1 ? 1 : 0;
  }
  EXPECT_GT(restarts, 0U) << "no owner has moved or deleted anything during an export";
  EXPECT_GT(repeated_pauses, 0U) << "no pause has failed";
}

TEST_P(Backup, PlantedBugsLoseOrRepeatTells) {
  for (const CutBug bug : {CutBug::reads_ends_once, CutBug::trusts_the_pause}) {
    std::string problem;
    for (std::uint64_t seed = 1; seed <= 500 && problem.empty(); ++seed)
      problem = export_running(GetParam(), seed, bug).problem;
    EXPECT_THAT(problem, HasSubstr("a tell from")) << static_cast<int>(bug);
  }
}

TEST_P(Backup, AnInterruptedImportIsCompletedByTheNextOne) {
  std::string directory = testing::TempDir() + "shoal-export-XXXXXX";
  ASSERT_NE(::mkdtemp(directory.data()), nullptr);
  for (const std::uint64_t seed : seed_batch(seed_count({.regular = 12, .sampled = 2}))) {
    const Exported exported =
        export_running(seed % 2 == 0 ? LogKind::file : LogKind::kafka, seed, CutBug::none);
    const backup::Manifest manifest = write_export(exported.copy, directory);
    SeededChance chance(seed);
    MemoryJournal journal(GetParam(), chance);
    for (std::uint64_t steps_max = chance.below(8);; steps_max += 1 + steps_max / 2) {
      const MemoryLog own = journal.open_log(backup::first_sequences(manifest));
      const auto wait = [&own, left = steps_max](std::uint64_t) mutable {
        own.work();
        return left-- > 0;
      };
      const Result<void> filled = backup::fill_logs(*own.log, manifest, backup::copy_of(directory), {}, wait);
      if (filled) break;
      ASSERT_EQ(filled.error().code, ErrorCode::deadline) << filled.error().message << ", seed " << seed;
    }
    const CopiedLogs imported = export_stopped(journal);
    ASSERT_EQ(why_inconsistent(imported, {}), "") << "seed " << seed;
    for (const backup::ExportedLog& log : manifest.logs) {
      const auto original = fields_of(exported.copy.logs.at(log.shard));
      const auto copy = fields_of(imported.logs.at(log.shard));
      ASSERT_TRUE(copy.contains(original.rbegin()->first)) << "seed " << seed;
      for (const auto& [sequence, fields] : copy)
        ASSERT_EQ(fields, original.contains(sequence) ? original.at(sequence) : "") << "seed " << seed;
    }
  }
  std::filesystem::remove_all(directory);
}

TEST_P(Backup, AJournalThatNeverStandsStillIsNotExported) {
  SeededChance chance(1);
  MemoryJournal journal(GetParam(), chance);
  BackupWorld world(journal, chance);
  world.run(100);
  struct IgnoredPause final : backup::Pause {
    Result<void> begin() override { return success(); }
    bool has_expired() override { return true; }
    void end() override {}
  } pause;
  CopiedLogs copy;
  const auto copied = backup::copy_cut(*journal.open_tail([&world] { world.run(2); }), copy, pause,
                                       {.pauses_max = 2, .reads_max = 1'000});
  ASSERT_FALSE(copied);
  EXPECT_THAT(copied.error().message, HasSubstr("kept growing during 2 pauses"));
}

INSTANTIATE_TEST_SUITE_P(Logs, Backup, testing::Values(LogKind::file, LogKind::kafka),
                         [](const auto& kind) { return kind.param == LogKind::file ? "file" : "kafka"; });

// A fenced owner's record looks valid until its successor's claim is sealed. The successor then reuses its
// number.
TEST(BackupOfFiles, ARecordThatBecomesVoidAfterItWasCopiedIsDropped) {
  SeededChance chance(1);
  MemoryJournal journal(LogKind::file, chance);
  const journal::LogShard shard{journal::type_number(backup_type), ShardId{0}};
  const auto write = [&shard](const MemoryLog& own, std::string_view text) {
    own.log->append(shard, journal::Crashes{text, ""});
    own.log->submit();
    own.work();
  };
  struct Ignoring final : journal::LogListener {
    void claimed(const journal::Claimed&) override {}
    void claim_refused(const journal::ClaimRefused&) override {}
    void committed(const journal::Committed&) override {}
    void failed(const journal::Failed&) override {}
    void read_chunk(const journal::ReadChunk&) override {}
    void read_end(const journal::ReadEnd&) override {}
    void shard_closed(journal::LogShard) override {}
    void disk_full(const std::string&) override {}
    void disk_has_space() override {}
  } listener;
  const auto claim = [&listener](const MemoryLog& own) {
    own.log->claim({backup_type, ShardId{0}, std::nullopt, 0});
    while (!own.log->poll(listener)) own.work();
  };
  const MemoryLog first = journal.open_log();
  const MemoryLog second = journal.open_log();
  claim(first);
  const auto tail = journal.open_tail([] {});
  CopiedLogs copy;
  bool has_copied = false;
  journal.disk().set_hook([&](const DiskCall& call) {
    if (call.call == Call::write && call.path.ends_with("/0/2") && !std::exchange(has_copied, true)) {
      write(first, "void");
      EXPECT_TRUE(tail->find_ends() && tail->read(copy));
    }
    return Fault::none;
  });
  claim(second);
  ASSERT_THAT(copy.logs[ShardId{0}], HasSubstr("void"));
  write(second, "valid");
  EXPECT_EQ(tail->find_ends().value(), TailEnds::moved);
  ASSERT_TRUE(tail->read(copy));
  EXPECT_THAT(copy.logs[ShardId{0}], testing::AllOf(HasSubstr("valid"), testing::Not(HasSubstr("void"))));
}

}  // namespace
}  // namespace shoal::sim
