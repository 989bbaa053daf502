#include "host/features/backup/reshard/resharder.hpp"

#include <algorithm>
#include <map>
#include <utility>
#include <vector>

#include "host/features/backup/export_files.hpp"
#include "host/features/backup/reshard/moved_ledgers.hpp"
#include "host/features/backup/reshard/record_split.hpp"
#include "journal/fragments.hpp"

namespace shoal::backup {
namespace {

constexpr std::size_t answers_per_record = 128;

std::span<const journal::AskAnswer> answers_in(const journal::RecordBody& body) {
  if (const journal::Effects* effects = effects_of(body)) return effects->answers;
  const auto* part = std::get_if<journal::CheckpointPart>(&body);
  return part == nullptr ? std::span<const journal::AskAnswer>() : part->answers;
}

// An emit does not name its entity, so a repeat could follow that entity's newer outputs from another shard.
Result<void> check_emits(const ShardLedgers& shard, const Layouts& layouts) {
  if (!shard.emits.awaits_reports() ||
      (!shard.is_transactional && !layouts.contains(shard.file.log_shard().type)))
    return success();
  return error(
      ErrorCode::refused,
      "shard {} of {} has {} that Kafka may not have: run the hosts until 'shoal why' reports no issue with "
      "outputs, stop them with SIGTERM, and export again",
      shard.file.shard.value, shard.file.type, shard.is_transactional ? "exactly-once output" : "output");
}

}  // namespace

// The logs that one call of `write` fills. It ignores records for other logs.
class Resharder::Output {
 public:
  Output(std::span<const ExportedLog> logs, const AppendRecord& append) : append_(append) {
    for (const ExportedLog& log : logs) next_.emplace(log.log_shard(), log.first);
  }

  bool has(journal::LogShard shard) const { return next_.contains(shard); }

  Result<void> append(journal::LogShard shard, const journal::RecordBody& body) {
    const auto next = next_.find(shard);
    if (next == next_.end()) return success();
    Result<void> status = success();
    const auto write = [&](const journal::RecordBody& stored) {
      ++next->second.value;
      if (status) status = append_(shard, stored);
    };
    if (journal::encoded_bytes(body) <= journal::with_headroom(journal::record_bytes_max_default)) {
      write(body);
    } else {
      journal::for_each_fragment({shard, {}, next->second, journal::kind_of(body)}, body,
                                 journal::record_bytes_max_default, write);
    }
    return status;
  }

  Result<void> append(journal::LogShard shard, std::span<const MovedAsks::Answer> answers) {
    std::vector<journal::AskAnswer> views;
    for (const MovedAsks::Answer& answer : answers) {
      views.push_back(answer.view());
      if (views.size() < answers_per_record && &answer != &answers.back()) continue;
      SHOAL_TRYV(append(shard, journal::CheckpointPart{{}, {}, {}, views}));
      views.clear();
    }
    return success();
  }

 private:
  const AppendRecord& append_;
  std::map<journal::LogShard, journal::Sequence> next_;
};

Resharder::Resharder(std::filesystem::path directory, Manifest exported, Layouts layouts)
    : directory_(std::move(directory)), exported_(std::move(exported)), layouts_(std::move(layouts)) {}

Result<std::unique_ptr<Resharder>> Resharder::plan(std::filesystem::path directory, Manifest exported,
                                                   Layouts layouts) {
  std::unique_ptr<Resharder> made(
      new Resharder(std::move(directory), std::move(exported), std::move(layouts)));
  SHOAL_TRY(ledgers, made->read_ledgers());
  SHOAL_TRY(tells, move_tells(made->exported_, made->layouts_, ledgers, made->additions_));
  made->rereads_records_ = !tells.unfinished.empty();
  for (const auto& [shard, one] : ledgers) {
    SHOAL_TRYV(made->asks_.move(*one, made->exported_.id, made->additions_));
    made->horizons_[shard] = {one->last_reset, one->watermarks.output_ms};
  }
  for (journal::JournalType& type : made->manifest_.types) {
    const Layout* layout = layout_of(made->layouts_, journal::type_number(type.name));
    if (layout == nullptr) continue;
    type.shards = layout->shard_count();
    SHOAL_TRYV(made->replace_logs(type, ledgers, tells));
  }
  return made;
}

Result<AllLedgers> Resharder::read_ledgers() const {
  AllLedgers all;
  for (const ExportedLog& log : exported_.logs) {
    if (journal::is_internal_type(log.type)) continue;
    ShardLedgers& ledgers = *(all[log.log_shard()] = std::make_unique<ShardLedgers>(log));
    SHOAL_TRYV(read_whole_records(directory_, log, [&ledgers](const journal::Record& record) -> Result<void> {
      ledgers.replay(record);
      return success();
    }));
    ledgers.recovered();
    SHOAL_TRYV(check_emits(ledgers, layouts_));
  }
  return all;
}

// The new logs continue after the highest sequence number, from which the order of dead letters and the
// numbers of asks derive.
Result<void> Resharder::replace_logs(const journal::JournalType& type, const AllLedgers& ledgers,
                                     const MovedTells& tells) {
  std::vector<ShardLedgers*> former;
  journal::Sequence first;
  for (const auto& [shard, one] : ledgers) {
    if (one->file.type != type.name) continue;
    former.push_back(one.get());
    first.value = std::max(first.value, one->file.first.value + one->file.records);
  }
  if (former.empty()) return success();
  std::erase_if(manifest_.logs, [&type](const ExportedLog& log) { return log.type == type.name; });
  for (ShardId shard{0}; shard.value < type.shards; ++shard.value)
    manifest_.logs.push_back({type.name, shard, first});
  const Layout& layout = layouts_.at(journal::type_number(type.name));
  for (Bookmark& bookmark : manifest_.bookmarks) {
    if (bookmark.type == type.name && bookmark.shard)
      bookmark.shard = layout.placement->shard_of(bookmark.partition);
  }
  return move_ledgers(layout, former, tells, first, manifest_.bookmarks, additions_);
}

// A log that does not begin at 1 must begin with a checkpoint. An empty one suffices, since all else follows
// it.
Result<void> Resharder::write(std::span<const ExportedLog> logs, const AppendRecord& append) const {
  Output output(logs, append);
  for (const ExportedLog& log : logs) {
    if (layouts_.contains(log.log_shard().type)) {
      SHOAL_TRYV(output.append(log.log_shard(), journal::CheckpointBegin{}));
      SHOAL_TRYV(output.append(log.log_shard(), journal::CheckpointEnd{log.first}));
    } else {
      SHOAL_TRYV(copy(log, output));
    }
  }
  for (const ExportedLog& former : exported_.logs) {
    if (const Layout* layout = layout_of(layouts_, former.log_shard().type))
      SHOAL_TRYV(split(former, *layout, output));
  }
  journal::RecordDecoder decoder;
  for (const ExportedLog& log : logs) {
    for (const std::string& bytes : additions_.of(log.log_shard())) {
      SHOAL_TRY(record, decoder.decode(bytes));
      SHOAL_TRYV(output.append(log.log_shard(), record->body));
    }
  }
  return success();
}

// If a key has several outcomes, the last one wins.
Result<void> Resharder::copy(const ExportedLog& log, Output& output) const {
  SHOAL_TRYV(
      copy_of(directory_)({&log, 1}, [&output](journal::LogShard shard, const journal::RecordBody& body) {
        return output.append(shard, body);
      }));
  if (journal::is_internal_type(log.type)) return success();
  std::map<std::string, MovedAsks::Answer> changed;
  SHOAL_TRYV(read_whole_records(directory_, log, [&](const journal::Record& record) -> Result<void> {
    for (const journal::AskAnswer& answer : answers_in(record.body)) {
      MovedAsks::Answer moved = asks_.translate(answer);
      changed.erase(std::string(answer.request));
      if (moved.view() != answer) changed.emplace(answer.request, std::move(moved));
    }
    return success();
  }));
  std::vector<MovedAsks::Answer> answers;
  answers.reserve(changed.size());
  for (auto& [key, answer] : changed) answers.push_back(std::move(answer));
  return output.append(log.log_shard(), answers);
}

// The key of an outcome does not name its entity, so each heir gets a copy.
Result<void> Resharder::split(const ExportedLog& former, const Layout& layout, Output& output) const {
  const TypeNumber type = former.log_shard().type;
  std::vector<journal::LogShard> heirs;
  for (ShardId shard{0}; shard.value < layout.shard_count(); ++shard.value) {
    if (layout.inherits(shard, former.shard) && output.has({type, shard})) heirs.push_back({type, shard});
  }
  if (heirs.empty()) return success();
  const std::function home = [&layout](std::string_view id) { return layout.home(id); };
  const std::function take = [&](ShardId shard, const journal::RecordBody& body) {
    return output.append({type, shard}, body);
  };
  const journal::Sequence last_reset = horizons_.at(former.log_shard()).last_reset;
  const std::int64_t output_ms = horizons_.at(former.log_shard()).output_ms;
  std::vector<MovedAsks::Answer> answers;
  return read_whole_records(directory_, former, [&](const journal::Record& record) -> Result<void> {
    answers.clear();
    for (const journal::AskAnswer& answer : answers_in(record.body)) {
      if (MovedAsks::Answer moved = asks_.translate(answer); moved.is_needed)
        answers.push_back(std::move(moved));
    }
    for (std::size_t index = 0; !answers.empty() && index < heirs.size(); ++index)
      SHOAL_TRYV(output.append(heirs[index], answers));
    return split_record(record.body, record.header.sequence < last_reset ? INT64_MAX : output_ms, home, take);
  });
}

}  // namespace shoal::backup
