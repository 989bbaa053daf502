#include "host/storage/application_writer.hpp"

#include <algorithm>
#include <optional>

#include "journal/record_codec.hpp"

namespace shoal::control {
namespace {

journal::LogShard application_log(ShardId shard) {
  return {journal::type_number(journal::application_type), shard};
}

}  // namespace

Result<void> ApplicationWriter::claim(ShardId shard, application::BlobReader& reader) {
  log_->claim({journal::application_type, shard, std::nullopt, 0});
  SHOAL_TRYV(await([&] { return logs_.at(shard.value).is_owned; }));
  return read(shard, [&](std::string_view record) {
    reader.record(application_log(shard), record);
    return reader.status();
  });
}

Result<void> ApplicationWriter::read(ShardId shard, const Visit& visit) {
  is_reading_ = true;
  log_->read(application_log(shard), journal::Sequence{1});
  for (;;) {
    SHOAL_TRYV(await([this] { return !is_reading_ || !chunks_.empty(); }));
    if (chunks_.empty()) return success();
    const journal::ReadChunk chunk = chunks_.front();
    chunks_.pop_front();
    std::string_view rest = chunk.bytes;
    while (const std::optional<std::string_view> record = journal::take_record(rest))
      SHOAL_TRYV(visit(*record));
    log_->give_back(chunk);
  }
}

Result<void> ApplicationWriter::append(ShardId shard, const journal::RecordBody& body) {
  logs_.at(shard.value).next.value = log_->append(application_log(shard), body).value + 1;
  if (log_->has_capacity()) return success();
  log_->submit();
  return await([this] { return log_->has_capacity(); });
}

Result<void> ApplicationWriter::commit(ShardId shard) {
  log_->submit();
  const Log& log = logs_.at(shard.value);
  return await([&log] { return log.committed.value + 1 == log.next.value; });
}

Result<void> ApplicationWriter::retain(ShardId shard,
                                       const std::vector<application::BlobReader::Blob>& blobs) {
  const journal::Sequence begin = next(shard);
  SHOAL_TRYV(append(shard, journal::CheckpointBegin{}));
  journal::RecordDecoder decoder;
  SHOAL_TRYV(read(shard, [&](std::string_view bytes) -> Result<void> {
    SHOAL_TRY(record, decoder.decode(bytes));
    const std::uint64_t sequence = record->header.sequence.value;
    const auto has_record = [sequence](const application::BlobReader::Blob& blob) {
      return blob.first.value <= sequence && sequence < blob.first.value + blob.pieces;
    };
    if (std::ranges::none_of(blobs, has_record)) return success();
    return append(shard, record->body);
  }));
  SHOAL_TRYV(append(shard, journal::CheckpointEnd{begin}));
  return commit(shard);
}

Result<void> ApplicationWriter::close(ShardId shard) {
  log_->close(application_log(shard));
  return await([&] { return !logs_.at(shard.value).is_owned; });
}

Result<void> ApplicationWriter::await(const std::function<bool()>& is_done) {
  const auto poll = [&] {
    while (log_->poll(*this)) continue;
    return !status_ || is_done();
  };
  const Result<void> waited = wait_.until(poll, [this] { return commits_ + log_->scan_progress(); });
  if (waited) return status_;
  return error(waited.error().code, stall_.empty() ? waited.error().message : stall_);
}

void ApplicationWriter::fail(bool is_damaged, const std::string& message) {
  if (status_) status_ = error(is_damaged ? ErrorCode::refused : ErrorCode::failed, message);
}

void ApplicationWriter::claimed(const journal::Claimed& outcome) {
  logs_.at(outcome.shard.shard.value) = {true, outcome.epochs.size(), outcome.next,
                                         journal::Sequence{outcome.next.value - 1}};
}

void ApplicationWriter::claim_refused(const journal::ClaimRefused& outcome) {
  fail(outcome.reason == journal::ClaimRefusal::damaged, outcome.message);
}

void ApplicationWriter::committed(const journal::Committed& outcome) {
  logs_.at(outcome.shard.shard.value).committed = outcome.through;
  ++commits_;
}

void ApplicationWriter::failed(const journal::Failed& outcome) {
  fail(outcome.reason == journal::LogFailure::damaged, outcome.message);
}

}  // namespace shoal::control
