#include "journal/file/file_observer.hpp"

#include <chrono>

#include "journal/file/journal_reader.hpp"

namespace shoal::journal {

void FileObserver::read() {
  std::promise<Result<ObservedLog>> promise;
  result_ = promise.get_future();
  thread_ = std::jthread([this, done = std::move(promise)]() mutable {
    done.set_value(read_now());
    wake_();
  });
}

std::optional<Result<ObservedLog>> FileObserver::poll() {
  if (!result_.valid() || result_.wait_for(std::chrono::seconds(0)) != std::future_status::ready)
    return std::nullopt;
  return result_.get();
}

Result<ObservedLog> FileObserver::read_now() const {
  struct Collector final : RecordSink {
    void record(LogShard, std::string_view bytes) override { records += bytes; }
    std::string records;
  };
  SHOAL_TRY(reader, JournalReader::open(storage_));
  const auto claims = storage_.list(ClaimFiles::directory_of(shard_));
  if (!claims && claims.error().code == ErrorCode::not_found) return ObservedLog{};
  SHOAL_TRY(found, reader->find(shard_));
  if (found.chain.empty()) return ObservedLog{};
  SHOAL_TRY(scan, reader->read(shard_, found, Sequence{1}));
  Collector collector;
  while (scan) {
    SHOAL_TRY(has_more, scan->step(collector));
    if (!has_more) break;
  }
  const Link& last = found.chain.back();
  return ObservedLog{last.claim.owner, last.claim.decision, *last.end_sequence, std::move(collector.records)};
}

}  // namespace shoal::journal
