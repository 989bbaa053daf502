#include "host/features/backup/log_filler.hpp"

#include <algorithm>
#include <span>
#include <string>
#include <utility>
#include <variant>

#include "host/features/backup/export_files.hpp"

namespace shoal::backup {
namespace {

constexpr std::size_t claims_at_once = 128;
constexpr std::size_t submit_bytes = 1024 * 1024;

class LogFiller final : private journal::LogListener {
 public:
  LogFiller(journal::LaneLog& log, const WaitForLog& wait) : log_(log), wait_(wait) {}

  Result<void> fill(std::span<const ExportedLog> files, const WriteLogs& write, const Seeks& seeks) {
    for (const ExportedLog& file : files) log_.claim({file.type, file.shard, std::nullopt, 0});
    SHOAL_TRYV(await([&] { return next_.size() == files.size(); }));
    for (const ExportedLog& file : files) {
      const journal::Sequence next = next_.at(file.log_shard());
      if (next < file.first) {
        return error(ErrorCode::refused, "shard {} of {}: a host has opened its log during the import",
                     file.shard.value, file.type);
      }
      present_[file.log_shard()] = next.value - file.first.value;
    }
    SHOAL_TRYV(write(files, std::bind_front(&LogFiller::append, this)));
    for (const ExportedLog& file : files) {
      const auto own = seeks.find(file.log_shard());
      for (std::size_t index = 0; own != seeks.end() && index < own->second.size(); ++index) {
        journal::States states;
        states.effects.sources = {&own->second[index], 1};
        SHOAL_TRYV(append(file.log_shard(), states));
      }
      log_.close(file.log_shard());
    }
    return await([this] { return next_.empty(); });
  }

 private:
  Result<void> append(journal::LogShard shard, const journal::RecordBody& body) {
    if (std::uint64_t& present = present_.at(shard); present > 0) {
      --present;
      return success();
    }
    log_.append(shard, body);
    unsubmitted_bytes_ += journal::encoded_bytes(body);
    if (unsubmitted_bytes_ < submit_bytes && log_.has_capacity()) return success();
    unsubmitted_bytes_ = 0;
    log_.submit();
    return await([this] { return log_.has_capacity(); });
  }

  Result<void> await(const std::function<bool()>& is_done) {
    for (;;) {
      while (log_.poll(*this)) continue;
      if (!status_ || is_done()) return status_;
      if (wait_(results_ + log_.scan_progress())) continue;
      return error(ErrorCode::deadline, stall_.empty() ? "the journal does not respond" : stall_);
    }
  }

  void claimed(const journal::Claimed& outcome) override {
    next_.emplace(outcome.shard, outcome.next);
    ++results_;
  }
  void claim_refused(const journal::ClaimRefused& outcome) override {
    if (status_) status_ = error(ErrorCode::failed, outcome.message);
  }
  void committed(const journal::Committed&) override { ++results_; }
  void failed(const journal::Failed& outcome) override {
    if (status_) status_ = error(ErrorCode::failed, outcome.message);
  }
  void read_chunk(const journal::ReadChunk&) override {}
  void read_end(const journal::ReadEnd&) override {}
  void shard_closed(journal::LogShard shard) override {
    next_.erase(shard);
    ++results_;
  }
  void disk_full(const std::string& message) override { stall_ = message; }
  void disk_has_space() override { stall_.clear(); }

  journal::LaneLog& log_;
  const WaitForLog& wait_;
  std::map<journal::LogShard, journal::Sequence> next_;  // of the open logs, when they were claimed
  std::map<journal::LogShard, std::uint64_t> present_;   // the records to skip, from an earlier attempt
  std::size_t unsubmitted_bytes_ = 0;
  std::uint64_t results_ = 0;
  std::string stall_;
  Result<void> status_ = success();
};

}  // namespace

std::function<journal::Sequence(journal::LogShard)> first_sequences(const Manifest& manifest) {
  std::map<journal::LogShard, journal::Sequence> firsts;
  for (const ExportedLog& log : manifest.logs) firsts.emplace(log.log_shard(), log.first);
  return [all = std::move(firsts)](journal::LogShard shard) { return all.at(shard); };
}

// A `closed` record would end the ownership. The transactional producer belongs to the original journal, and
// must not be fenced by its copy. A light checkpoint is incomplete without that record, and no state store
// has the rest of it. `renew` does nothing but keep the numbering.
WriteLogs copy_of(std::filesystem::path directory) {
  return [from = std::move(directory)](std::span<const ExportedLog> files,
                                       const AppendRecord& append) -> Result<void> {
    for (const ExportedLog& file : files) {
      SHOAL_TRYV(read_log_file(from / file_of(file), file, [&](const journal::Record& record) {
        using enum journal::RecordKind;
        const journal::RecordKind kind = record.header.kind;
        const bool is_dropped =
            kind == closed || kind == producer || kind == light_begin || kind == light_end;
        return append(record.header.shard, is_dropped ? journal::Renew{} : record.body);
      }));
    }
    return success();
  };
}

Result<void> fill_logs(journal::LaneLog& log, const Manifest& manifest, const WriteLogs& write,
                       const Seeks& seeks, const WaitForLog& wait) {
  LogFiller filler(log, wait);
  for (std::span<const ExportedLog> rest = manifest.logs; !rest.empty();) {
    const auto files = rest.first(std::min(rest.size(), claims_at_once));
    rest = rest.subspan(files.size());
    SHOAL_TRYV(filler.fill(files, write, seeks));
  }
  return success();
}

}  // namespace shoal::backup
