#include <cstdint>
#include <functional>
#include <iostream>
#include <set>
#include <utility>

#include "host/command/command_line.hpp"
#include "host/command/journal_json.hpp"
#include "host/command/open_journal.hpp"
#include "host/command/output/report.hpp"
#include "host/command/output/terminal_text.hpp"
#include "host/features/inspection/journal_text.hpp"
#include "host/process/exit_code.hpp"
#include "host/storage/journal_memory.hpp"
#include "journal/file/compaction.hpp"
#include "journal/file/identity.hpp"
#include "journal/file/note_files.hpp"
#include "journal/fragments.hpp"
#include "journal/hex.hpp"
#include "journal/writer.hpp"

namespace shoal::command {
namespace {

using Json = nlohmann::ordered_json;
using journal::JournalReader;
using journal::ShardName;

struct JournalOptions {
  std::filesystem::path directory;
  std::string type;  // empty: all
  std::optional<std::uint32_t> shard;
  std::uint64_t from = 0;  // a sequence number
  bool dry_run = false;
  std::filesystem::path data_directory;  // empty: the one that contains the journal
};

void print(const Json& object) { std::cout << escaped(control::line_of(object)) << '\n'; }

bool is_wanted(const JournalOptions& request, const ShardName& name) {
  if (!request.type.empty() && request.type != name.type) return false;
  return !request.shard || *request.shard == name.shard.value;
}

// Decodes the records of a shard that recovery would read.
class EachRecord final : public journal::RecordSink {
 public:
  explicit EachRecord(std::function<void(const journal::Record&)> function)
      : function_(std::move(function)) {}

  void record(journal::LogShard, std::string_view bytes) override {
    if (!result_) return;
    auto decoded = decoder_.decode(bytes);
    if (decoded) decoded = joiner_.add(*decoded.value());
    if (!decoded) {
      result_ = std::move(decoded).error();
    } else if (decoded.value() != nullptr) {
      function_(*decoded.value());
    }
  }

  Result<void> read(journal::LogRead& log) {
    for (;;) {
      SHOAL_TRY(more, log.step(*this));
      if (!result_ || !more) return std::move(result_);
    }
  }

 private:
  std::function<void(const journal::Record&)> function_;
  journal::RecordDecoder decoder_;
  journal::RecordJoiner joiner_;
  Result<void> result_ = success();
};

Result<void> read_shard(JournalReader& reader, const ShardName& name, std::uint64_t from,
                        std::function<void(const journal::Record&)> function) {
  SHOAL_TRY(found, reader.find(name));
  SHOAL_TRY(log, reader.read(name, found, journal::Sequence(from)));
  if (!log) return success();
  return EachRecord(std::move(function)).read(*log);
}

// Calls `function` for each selected shard. A corrupt shard is reported, and the others are still processed.
int for_each_shard(const JournalOptions& request, const Result<std::vector<ShardName>>& shards,
                   const std::function<Result<void>(const ShardName&)>& function) {
  if (!shards) return fail(shards.error());
  int code = process::exit_ok;
  for (const ShardName& name : shards.value()) {
    if (!is_wanted(request, name)) continue;
    const auto done = function(name);
    if (done) continue;
    report(fmt::format("shard {} of {}: {}", name.shard.value, name.type, done.error().message));
    code = process::exit_failed;
  }
  return code;
}

Exit list_journal(const JournalOptions& request, const OpenJournal& opened) {
  JournalReader& reader = *opened.reader;
  return for_each_shard(request, reader.shards(), [&](const ShardName& name) -> Result<void> {
    SHOAL_TRY(found, reader.find(name));
    print(json_of(name, found));
    return success();
  });
}

Exit stat_journal(const JournalOptions&, const OpenJournal& opened) {
  JournalReader& reader = *opened.reader;
  const auto volumes = reader.volumes();
  if (!volumes) return fail(volumes.error());
  std::uint64_t segments = 0;
  std::uint64_t bytes = 0;
  std::uint64_t deletable_bytes = 0;
  for (const journal::VolumeFound& volume : volumes.value()) {
    print(json_of(volume));
    segments += volume.segments;
    bytes += volume.bytes;
    if (!volume.is_named && !volume.is_written) deletable_bytes += volume.bytes;
  }
  print({{"journal", journal::hex(reader.journal())},
         {"generations", volumes.value().size()},
         {"segments", segments},
         {"bytes", bytes},
         {"deletable_bytes", deletable_bytes}});
  return process::exit_ok;
}

Exit dump_journal(const JournalOptions& request, const OpenJournal& opened) {
  JournalReader& reader = *opened.reader;
  return for_each_shard(request, reader.shards(), [&](const ShardName& name) {
    return read_shard(reader, name, request.from,
                      [&](const journal::Record& record) { print(control::json_of(name.type, record)); });
  });
}

// Returns the journal's shards, and those that the host remembers.
Result<std::vector<ShardName>> expected_shards(JournalReader& reader, const journal::LogMemory& memory) {
  SHOAL_TRY(shards, reader.shards());
  std::set<std::pair<std::string, ShardId>> found;
  for (const ShardName& name : shards) found.emplace(name.type, name.shard);
  for (const auto& known : memory.shards()) {
    if (!found.contains({known.log, known.shard})) shards.push_back({known.log, known.shard});
  }
  return shards;
}

Result<void> check_extent(const OpenJournal& opened, const journal::LogMemory& memory,
                          const ShardName& name) {
  SHOAL_TRY(found, opened.reader->find(name));
  if (journal::is_internal_type(name.type)) {
    const auto is_remembered = [&](const auto& known) {
      return known.log == name.type && known.shard == name.shard;
    };
    if (!found.chain.empty() || std::ranges::none_of(memory.shards(), is_remembered)) return success();
    return error(ErrorCode::refused, "its log is missing, although a host has used it");
  }
  SHOAL_TRY(id, journal::read_log_id(*opened.storage, name.type));
  const journal::Sequence last(found.chain.empty() ? 0 : found.chain.back().end_sequence->value - 1);
  return memory.check(name.type, name.shard, id, last);
}

// A data directory that the user has not named may belong to a host of another journal.
Result<void> read_memory(const JournalOptions& request, const OpenJournal& opened,
                         journal::LogMemory& memory) {
  const bool is_named = !request.data_directory.empty();
  auto files = control::memory_files(request.directory.string(),
                                     is_named ? request.data_directory : request.directory / "..");
  if (is_named) {
    files.insert(files.begin(), control::memory_file(request.data_directory));
    journal::LogMemory ignored;
    if (const auto known = control::read_journal_memory(files.front(), ignored);
        known && known.value().place.empty())
      return error(ErrorCode::not_found, "{} remembers no journal: name a host's node.data_dir",
                   request.data_directory.string());
  }
  SHOAL_TRY(notes, journal::read_notes(*opened.storage));
  return control::read_memories(files, notes, memory);
}

// The memory is read before the logs, since a host may be running.
Exit verify_journal(const JournalOptions& request, const OpenJournal& opened) {
  JournalReader& reader = *opened.reader;
  journal::LogMemory memory;
  SHOAL_TRYV(read_memory(request, opened, memory));
  std::uint64_t shards = 0;
  std::uint64_t damaged = 0;
  std::uint64_t records = 0;
  const int code = for_each_shard(request, expected_shards(reader, memory), [&](const ShardName& name) {
    ++shards;
    auto read = read_shard(reader, name, 0, [&](const journal::Record&) { ++records; });
    if (read) read = check_extent(opened, memory, name);
    if (!read) ++damaged;
    return read;
  });
  print({{"shards", shards}, {"damaged", damaged}, {"records", records}});
  if (shards > 0 && memory.shards().empty())
    report(
        "only damage was checked, because no host's memory says what the journal should have: add "
        "--data-dir");
  return code;
}

Exit compact_journal(const JournalOptions& request, const OpenJournal& opened) {
  journal::LogMemory memory;
  SHOAL_TRYV(read_memory(request, opened, memory));
  SHOAL_TRY(has_all, journal::ClaimFiles(*opened.storage, opened.reader->journal()).has_claims_of(memory));
  if (!has_all)
    return error(ErrorCode::refused, "a claim is missing, so nothing is deleted: see 'shoal journal verify'");
  const auto planned = journal::Compaction::plan(*opened.storage);
  if (!planned) return fail(planned.error());
  journal::Compaction& compaction = *planned.value();
  if (!request.dry_run) {
    if (const auto done = compaction.run(); !done) return fail(done.error());
  }
  std::uint64_t claims = 0;
  for (const journal::Compaction::OfShard& shard : compaction.shards()) {
    if (shard.claims > 0) print(json_of(shard));
    claims += shard.claims;
  }
  std::uint64_t files = 0;
  std::uint64_t bytes = 0;
  for (const journal::Compaction::OfVolume& volume : compaction.volumes()) {
    const std::size_t of_this = volume.segments.size() + volume.spares.size();
    if (volume.goes || of_this > 0) print(json_of(volume));
    files += of_this;
    bytes += volume.bytes;
  }
  print({{"journal", journal::hex(compaction.journal())},
         {"claims", claims},
         {"segments", files},
         {"bytes", bytes},
         {"dry_run", request.dry_run}});
  return process::exit_ok;
}

JournalOptions& add_journal_action(const Command& command,
                                   Exit (*run)(const JournalOptions&, const OpenJournal&)) {
  auto& options = command.state<JournalOptions>();
  command.option("directory", options.directory, "The directory that journal.directory names")
      .required()
      .form("PATH");
  command.action([&options, command, run]() -> Exit {
    SHOAL_TRY(opened, open_journal(options.directory, command.process()));
    return run(options, opened);
  });
  return options;
}

JournalOptions& add_shard_filter(const Command& command, JournalOptions& options) {
  command.option("--type", options.type, "Only the shards of this type");
  command.number("--shard", options.shard, {}, "Only this shard");
  return options;
}

}  // namespace

void add_journal_commands(const Command& root) {
  const Command group = root.group("journal", "Back up and restore the journal, or inspect its directory");
  add_backup_commands(group);
  add_sign_command(group);
  const Command list = group.add("ls", "List the shards with their last owner and log position");
  add_shard_filter(list, add_journal_action(list, list_journal));
  add_journal_action(group.add("stat", "Show the disk usage, and how much can be deleted"), stat_journal);
  const Command dump = group.add("dump", "Print the records that recovery would read, shard by shard");
  JournalOptions& dumped = add_shard_filter(dump, add_journal_action(dump, dump_journal));
  dump.number("--from", dumped.from, {}, "The first sequence number to print").form("SEQUENCE");
  const Command verify = group.add("verify", "Read what recovery would read; exit code 1 if it is corrupt");
  JournalOptions& verified = add_shard_filter(verify, add_journal_action(verify, verify_journal));
  verify
      .option("--data-dir", verified.data_directory,
              "A host's node.data_dir, which remembers how far each log went (default: the parent)")
      .form("PATH");
  const Command compact =
      group.add("compact", "Delete what no shard needs; no host may be using the directory");
  compact.flag("--dry-run", add_journal_action(compact, compact_journal).dry_run,
               "Only show what would be deleted");
}

}  // namespace shoal::command
