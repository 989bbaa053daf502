// `shoal entity history`: an entity's log records, from a running host or from a journal directory.

#include <algorithm>
#include <iostream>
#include <set>
#include <utility>

#include "host/api/entities.hpp"
#include "host/command/command_line.hpp"
#include "host/command/command_options.hpp"
#include "host/command/open_journal.hpp"
#include "host/command/output/json_line.hpp"
#include "host/command/output/report.hpp"
#include "host/command/output/terminal_text.hpp"
#include "host/features/inspection/journal_text.hpp"
#include "journal/entity_records.hpp"
#include "journal/writer.hpp"
#include "shoal/base/assert.hpp"

namespace shoal::command {
namespace {

constexpr std::size_t directory_bytes_max = 64 * 1024 * 1024;

using Next = std::optional<std::uint64_t>;

struct HistoryOptions : management::EntityPath {
  std::filesystem::path directory;  // empty: the records come from a host
  std::uint64_t from = 1;
  std::uint64_t limit = 1'000;
};

Result<Next> read_from_host(const Client& client, const HistoryOptions& request) {
  Next from = request.from;
  for (std::uint64_t left = request.limit; left > 0 && from;) {
    const std::size_t limit = std::min<std::uint64_t>(left, management::page_limit_max);
    SHOAL_TRY(page, client.call(endpoints::show_history, {{request.type, request.id}, *from, limit}));
    for (const std::string& record : page.value.records) std::cout << on_one_line(record) << '\n';
    left -= std::min<std::uint64_t>(left, page.value.records.size());
    from = page.value.next;
  }
  return from;
}

// While a host writes, the last records may not be committed yet.
Result<void> check_unused(journal::JournalReader& reader, const std::filesystem::path& directory) {
  SHOAL_TRY(volumes, reader.volumes());
  for (const journal::VolumeFound& volume : volumes) {
    if (!volume.is_written) continue;
    return error(ErrorCode::unavailable,
                 "{}: a running host is using this journal: omit --dir to query that host",
                 directory.string());
  }
  return success();
}

Result<journal::EntityRecords::Found> records_of_shard(journal::JournalReader& reader,
                                                       const journal::ShardName& name,
                                                       journal::EntityRecords::Wanted wanted) {
  const journal::Sequence from = wanted.from;
  journal::EntityRecords records(std::move(wanted));
  SHOAL_TRY(found, reader.find(name));
  SHOAL_TRY(log, reader.read(name, found, from));
  while (log) {
    SHOAL_TRY(more, log->step(records));
    if (!more) break;
  }
  return records.take();
}

Error no_such_type(const std::string& type, const std::set<std::string>& types) {
  std::string names;
  for (const std::string& name : types) {
    if (!journal::is_internal_type(name)) names += (names.empty() ? "" : ", ") + name;
  }
  return error(ErrorCode::not_found, "the journal has no type '{}'; its types: {}", type,
               names.empty() ? "none" : names);
}

// Scans all shards of the type, because the directory does not record how ids map to shards.
Result<Next> read_directory(const HistoryOptions& request, const Process& process) {
  SHOAL_TRY(opened, open_journal(request.directory, process));
  SHOAL_TRYV(check_unused(*opened.reader, request.directory));
  SHOAL_TRY(shards, opened.reader->shards());
  std::set<std::string> types;
  for (const journal::ShardName& name : shards) types.insert(name.type);
  if (!types.contains(request.type)) return no_such_type(request.type, types);
  std::uint64_t printed = 0;
  for (const journal::ShardName& name : shards) {
    if (name.type != request.type) continue;
    SHOAL_TRY(found, records_of_shard(*opened.reader, name,
                                      {request.id, journal::Sequence(request.from), request.limit - printed,
                                       directory_bytes_max}));
    journal::RecordDecoder decoder;
    for (const std::string& bytes : found.records) {
      const auto record = decoder.decode(bytes);
      SHOAL_ASSERT(record.has_value());  // the record was decoded successfully before
      std::cout << escaped(control::line_of(control::json_of_history(*record.value(), request.id, {})))
                << '\n';
    }
    printed += found.records.size();
    if (found.next) return Next(found.next->value);
    if (printed == request.limit) break;
  }
  if (printed > 0 || request.from > 1) return Next();
  return error(ErrorCode::not_found, "the journal has no records of this entity of type {}", request.type);
}

}  // namespace

void add_entity_history(const Command& entity) {
  const Command command = entity.add("history", "Print an entity's log records as JSON lines");
  auto& options = command.state<HistoryOptions>();
  add_entity(command, options);
  command.option("--dir", options.directory, "Read this journal directory instead of querying a host")
      .form("PATH");
  command.number("--from", options.from, {}, "The first sequence number of the shard's log").form("SEQUENCE");
  command.number("--limit", options.limit, {1}, "The maximum number of records (default 1000)");
  const Client& client = add_connection(command);
  command.footer("The log starts at the shard's last checkpoint, where a snapshot replaces earlier records.");
  command.action([&, command]() -> Exit {
    SHOAL_TRY(next, options.directory.empty() ? read_from_host(client, options)
                                              : read_directory(options, command.process()));
    if (next) report(fmt::format("there is more: --from {}, or raise --limit", *next));
    return process::exit_ok;
  });
}

}  // namespace shoal::command
