#include "host/features/backup/log_filler.hpp"

#include <algorithm>
#include <span>
#include <string>
#include <utility>
#include <variant>

#include "host/features/backup/export_files.hpp"

namespace shoal::backup {
namespace {

constexpr std::size_t claims_at_once = 32;
constexpr std::size_t submit_bytes = 1024 * 1024;

class LogFiller final : private journal::LogListener {
 public:
  LogFiller(journal::LaneLog& log, const WaitForLog& wait) : log_(log), wait_(wait) {}

  Result<void> claim(std::span<const ExportedLog> files) {
    for (const ExportedLog& file : files) log_.claim({file.type, file.shard, std::nullopt, 0});
    return await([&] { return next_.size() == files.size(); });
  }

  Result<void> fill(const std::filesystem::path& path, const ExportedLog& file,
                    std::span<const journal::SourcePosition> seeks) {
    const journal::LogShard shard = file.log_shard();
    const journal::Sequence next = next_.at(shard);
    if (next < file.first) {
      return error(ErrorCode::refused, "shard {} of {}: a host has opened its log during the import",
                   file.shard.value, file.type);
    }
    SHOAL_TRYV(read_log_file(path, file, [&](const journal::Record& record) -> Result<void> {
      if (record.header.sequence < next) return success();
      // A `closed` record would end this ownership. The transactional producer belongs to the original
      // journal, and must not be fenced by its copy. `renew` does nothing but keep the numbering.
      const journal::RecordKind kind = record.header.kind;
      const bool is_dropped = kind == journal::RecordKind::closed || kind == journal::RecordKind::producer;
      return append(shard, is_dropped ? journal::Renew{} : record.body);
    }));
    for (const journal::SourcePosition& seek : seeks) {
      journal::States states;
      states.effects.sources = {&seek, 1};
      SHOAL_TRYV(append(shard, states));
    }
    log_.close(shard);
    return success();
  }

  Result<void> await_closed() {
    return await([this] { return next_.empty(); });
  }

 private:
  Result<void> append(journal::LogShard shard, const journal::RecordBody& body) {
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

Result<void> fill_logs(journal::LaneLog& log, const std::filesystem::path& directory,
                       const Manifest& manifest, const Seeks& seeks, const WaitForLog& wait) {
  LogFiller filler(log, wait);
  for (std::span<const ExportedLog> rest = manifest.logs; !rest.empty();) {
    const auto files = rest.first(std::min(rest.size(), claims_at_once));
    rest = rest.subspan(files.size());
    SHOAL_TRYV(filler.claim(files));
    for (const ExportedLog& file : files) {
      std::span<const journal::SourcePosition> own;
      if (const auto found = seeks.find(file.log_shard()); found != seeks.end()) own = found->second;
      SHOAL_TRYV(filler.fill(directory / file_of(file), file, own));
    }
    SHOAL_TRYV(filler.await_closed());
  }
  return success();
}

}  // namespace shoal::backup
