#include "journal/file/file_lane_log.hpp"

#include <algorithm>
#include <chrono>
#include <set>
#include <utility>

#include "journal/record_codec.hpp"
#include "shoal/base/assert.hpp"

namespace shoal::journal {

// --- The lane's side ------------------------------------------------------------------------------

Result<std::unique_ptr<FileLaneLog>> FileLaneLog::open(Storage& storage, FileLaneLogOptions options) {
  SHOAL_TRY(log, FileLog::open(storage, options.log));
  return std::unique_ptr<FileLaneLog>(new FileLaneLog(storage, std::move(options), std::move(log)));
}

FileLaneLog::FileLaneLog(Storage& storage, FileLaneLogOptions options, std::unique_ptr<FileLog> log)
    : options_(std::move(options)),
      filling_(std::make_unique<CommitBuffer>()),
      log_(std::move(log)),
      follower_(storage, *log_, mutex_,
                {options_.chunk_bytes, options_.chunks_out_max * options_.chunk_bytes,
                 options_.scan_step_bytes / 4, options_.wake, [this] { on_command(); }}) {
  SHOAL_ASSERT(with_headroom(options_.record_bytes_max) <= log_->data().commit_bytes_max());
  for (int i = 0; i < 3; ++i) spare_.push_back(std::make_unique<CommitBuffer>());
  publish_end();
}

FileLaneLog::~FileLaneLog() = default;

void FileLaneLog::claim(ClaimRequest request) {
  const LogShard shard{type_number(request.type), request.shard};
  SHOAL_ASSERT(!shards_.contains(shard));
  if (const auto cursor = follower_.handed_over(shard))
    request.bookmark = encode_cursor(log_->journal(), shard, *cursor);
  {
    const std::lock_guard lock(mutex_);
    queued_claims_.push_back(std::move(request));
  }
  on_command();
}

void FileLaneLog::read(LogShard shard, ReadFrom from) {
  const auto at = shards_.find(shard);
  SHOAL_ASSERT(at != shards_.end());
  std::optional<ReadCursor> cursor = follower_.take_handed_over(shard);
  if (!cursor || cursor->next > from.sequence) cursor = decode_cursor(log_->journal(), shard, from.bookmark);
  {
    const std::lock_guard lock(mutex_);
    queued_reads_.push_back({shard, at->second.epoch, from.sequence, at->second.submitted, cursor});
  }
  on_command();
}

std::string FileLaneLog::bookmark(LogShard shard) const {
  return log_->bookmark(shard, shards_.at(shard).epoch, shards_.at(shard).next);
}

void FileLaneLog::give_back(const ReadChunk& chunk) {
  chunks_.erase(chunk.id);
  {
    const std::lock_guard lock(mutex_);
    --chunks_out_;
  }
  on_command();
}

FileLaneLog::Shard& FileLaneLog::own(LogShard shard) {
  auto* const found = recent_.find(shards_, shard, shard.shard);
  SHOAL_ASSERT(found != nullptr);
  return found->second;
}

void FileLaneLog::disown(LogShard shard) {
  recent_.forget();
  shards_.erase(shard);
}

Sequence FileLaneLog::append(LogShard shard, const RecordBody& body) {
  Shard& own = this->own(shard);
  if (filling_->empty()) gather();
  if (own.part_of != filling_number_) {
    own.part = filling_->add_part(shard, own.epoch);
    own.part_of = filling_number_;
  }
  const Sequence sequence = own.next;
  filling_->append(own.part, sequence, body);
  own.next = Sequence(sequence.value + 1);
  return sequence;
}

void FileLaneLog::submit() {
  if (filling_->empty()) return;
  is_commit_wanted_ = true;
  for (const CommitBuffer::Part& part : filling_->parts()) {
    const auto at = shards_.find(part.shard);
    if (at != shards_.end() && at->second.epoch == part.epoch) at->second.submitted = part.through;
  }
  hand_over();
}

// Requires: `mutex_` is held.
bool FileLaneLog::is_gathering() const {
  return !waiting_.empty() && waiting_.back()->bytes() < options_.gather_bytes;
}

// If a waiting buffer can still take more records, the current buffer keeps filling and is handed over after
// that one has been taken.
void FileLaneLog::hand_over() {
  if (!is_commit_wanted_) return;
  {
    const std::lock_guard lock(mutex_);
    if (is_gathering() || spare_.empty()) return;
    bytes_handed_over_ += filling_->bytes();
    waiting_.push_back(std::move(filling_));
    filling_ = std::move(spare_.back());
    spare_.pop_back();
  }
  ++filling_number_;
  is_commit_wanted_ = false;
  on_command();
}

// Takes back the last waiting buffer until the lane's next commit, if the log is busy writing another buffer
// and this one can take more records. Requires: `filling_` is empty.
void FileLaneLog::gather() {
  const std::lock_guard lock(mutex_);
  if (writing_ == nullptr || !is_gathering()) return;
  spare_.push_back(std::move(filling_));
  filling_ = std::move(waiting_.back());
  waiting_.pop_back();
  bytes_handed_over_ -= filling_->bytes();
  --filling_number_;
  is_commit_wanted_ = true;
}

bool FileLaneLog::has_capacity() const {
  if (is_disk_full_) return false;
  const std::lock_guard lock(mutex_);
  return filling_->bytes() + bytes_handed_over_ < options_.append_bytes_max;
}

std::uint64_t FileLaneLog::retained_bytes(LogShard shard) const {
  const std::uint64_t end = end_.load(std::memory_order_relaxed);
  const NeededFrom& needed = shards_.at(shard).needed;
  return needed.inherited_bytes + end - std::min(end, needed.position.value);
}

void FileLaneLog::close(LogShard shard) {
  append(shard, Closed{});
  submit();
}

bool FileLaneLog::poll(LogListener& listener) {
  hand_over();
  {
    const std::lock_guard lock(mutex_);
    if (outcomes_.empty()) return false;
    delivering_.swap(outcomes_);
  }
  for (Outcome& outcome : delivering_) deliver(outcome, listener);
  delivering_.clear();
  return true;
}

void FileLaneLog::deliver(Outcome& outcome, LogListener& listener) {
  if (const auto* claimed = std::get_if<Claimed>(&outcome)) {
    shards_[claimed->shard] = {claimed->epoch, claimed->next, Sequence(claimed->next.value - 1)};
    return listener.claimed(*claimed);
  }
  if (const auto* refused = std::get_if<ClaimRefused>(&outcome)) return listener.claim_refused(*refused);
  if (const auto* needed = std::get_if<NeededFrom>(&outcome)) {
    shards_.at(needed->shard).needed = *needed;
    return;
  }
  if (const auto* committed = std::get_if<Committed>(&outcome)) return listener.committed(*committed);
  if (const auto* failed = std::get_if<Failed>(&outcome)) {
    disown(failed->shard);
    return listener.failed(*failed);
  }
  if (auto* chunk = std::get_if<std::unique_ptr<FilledChunk>>(&outcome)) {
    const ReadChunk view = (*chunk)->chunk;
    chunks_[view.id] = std::move(*chunk);
    return listener.read_chunk(view);
  }
  if (const auto* end = std::get_if<ReadEnd>(&outcome)) return listener.read_end(*end);
  if (const auto* closed = std::get_if<ShardClosed>(&outcome)) {
    disown(closed->shard);
    return listener.shard_closed(closed->shard);
  }
  if (const auto* full = std::get_if<DiskFull>(&outcome)) {
    is_disk_full_ = true;
    return listener.disk_full(full->message);
  }
  is_disk_full_ = false;
  listener.disk_has_space();
}

// --- The log's side -------------------------------------------------------------------------------

void FileLaneLog::publish_end() {
  const DataFile& data = log_->data();
  end_.store(data.end().value, std::memory_order_relaxed);
  space_bytes_.store((data.segments() + data.spare_segments()) * data.segment_bytes(),
                     std::memory_order_relaxed);
  freed_bytes_.store(data.freed_segments() * data.segment_bytes(), std::memory_order_relaxed);
}

void FileLaneLog::report(Outcome outcome) {
  bool was_empty = false;
  {
    const std::lock_guard lock(mutex_);
    was_empty = outcomes_.empty();
    outcomes_.push_back(std::move(outcome));
  }
  if (was_empty) options_.wake();
}

bool FileLaneLog::has_commands() const {
  return !queued_claims_.empty() || !queued_reads_.empty() || (!waiting_.empty() && writing_ == nullptr) ||
         (reading_ != nullptr ? chunks_out_ < options_.chunks_out_max : follower_.has_work());
}

// Takes the queued read requests and the next commit. Requires: `mutex_` is held.
void FileLaneLog::take_reads_and_commit() {
  for (const FileLog::ReadRequest& request : queued_reads_) {
    reads_.push_back(request);
    unread_.erase(request.shard);
  }
  queued_reads_.clear();
  if (writing_ == nullptr && !waiting_.empty()) {
    writing_ = std::move(waiting_.front());
    waiting_.pop_front();
  }
}

bool FileLaneLog::work() {
  {
    const std::lock_guard lock(mutex_);
    if (claims_.empty()) claims_.swap(queued_claims_);
    take_reads_and_commit();
  }
  const bool has_claimed = !claims_.empty();
  do_claims();
  hold_what_is_read();
  const bool has_written = writing_ != nullptr && write(*writing_);
  if (has_written) {
    bool is_silent = false;
    {
      const std::lock_guard lock(mutex_);
      bytes_handed_over_ -= writing_->bytes();
      writing_->clear();
      spare_.push_back(std::move(writing_));
      is_silent = outcomes_.empty();
    }
    // The lane may have another buffer to hand over, and this is its only notification that there is room.
    if (is_silent) options_.wake();
  }
  const bool has_started = reading_ == nullptr && !reads_.empty() && start_reading();
  const bool has_read = reading_ != nullptr && read_on();
  const bool has_followed = !has_claimed && !has_started && reading_ == nullptr && follower_.work();
  return has_claimed || has_written || has_started || has_read || has_followed;
}

void FileLaneLog::idle() {
  if (!wants_mark()) return;
  is_marked_ = true;
  (void)log_->idle();
  if (!log_->broken().empty()) fail_all(log_->broken());
}

// Yields when a commit is waiting, but always performs at least one claim or one step of a claim's scan.
// The earliest bookmark goes first, so that the later claims find their part of a volume indexed.
void FileLaneLog::do_claims() {
  std::ranges::stable_sort(claims_, {}, [this](const ClaimRequest& claim) {
    return decode_cursor(log_->journal(), {type_number(claim.type), claim.shard}, claim.bookmark)
        .value_or(ReadCursor{})
        .position;
  });
  while (!claims_.empty()) {
    if (!log_->scan_for_claim(claims_.front(), options_.scan_step_bytes)) {
      do_claim(claims_.front());
      claims_.pop_front();
    }
    const std::lock_guard lock(mutex_);
    take_reads_and_commit();
    if (writing_ != nullptr) return;
  }
}

void FileLaneLog::do_claim(const ClaimRequest& request) {
  take_segment();  // a claim may need a segment too
  ClaimOutcome outcome = log_->claim(request);
  publish_end();
  const auto* claimed = std::get_if<Claimed>(&outcome);
  const bool is_claimed = claimed != nullptr;
  if (is_claimed) unread_[claimed->shard] = claimed->epoch;
  std::visit([this](auto&& each) { report(std::forward<decltype(each)>(each)); }, std::move(outcome));
  if (is_claimed) report_needed({type_number(request.type), request.shard});
  is_marked_ = false;
}

// Returns false if the disk is full. The buffer is then kept for a retry.
bool FileLaneLog::write(CommitBuffer& buffer) {
  prepare_segment(buffer);
  std::future<void> ahead;
  CommitOutcome outcome =
      log_->commit(buffer, [&](const DataFile::Place& next) { ahead = write_ahead(next); });
  if (outcome.state == CommitState::disk_full) {
    if (!is_reported_full_) report(DiskFull{std::move(outcome.message)});
    is_reported_full_ = true;
    return false;
  }
  if (is_reported_full_) report(DiskHasSpace{});
  is_reported_full_ = false;
  is_marked_ = false;
  if (outcome.state == CommitState::broken) {
    fail_all(outcome.message);
    return true;
  }
  publish_end();
  // This is reported before the checkpoint's commit, so that the previous checkpoint is not mistaken for the
  // latest.
  for (const CommitBuffer::Part& part : buffer.parts()) {
    if (part.ends_checkpoint && log_->owns(part.shard, part.epoch)) report_needed(part.shard);
  }
  for (const Committed& committed : outcome.committed) report(committed);
  for (const LogShard shard : outcome.closed) report(ShardClosed{shard});
  for (Failed& failed : outcome.failed) report(std::move(failed));
  if (ahead.valid()) ahead.get();
  return true;
}

// Starts writing the records of the next commit, if its buffer is full enough.
std::future<void> FileLaneLog::write_ahead(const DataFile::Place& place) {
  CommitBuffer* next = nullptr;
  {
    const std::lock_guard lock(mutex_);
    if (!waiting_.empty() && (waiting_.size() > 1 || !is_gathering())) next = waiting_.front().get();
  }
  if (next == nullptr || next->bytes() > place.capacity) return {};
  return std::async(options_.ahead, [this, next, place] { log_->data().write_ahead(*next, place); });
}

// Takes the segment that was being prepared in the background, if any.
void FileLaneLog::take_segment() {
  if (!next_segment_.valid()) return;
  auto made = next_segment_.get();
  if (made) {
    log_->data().take_segment(std::move(made).value());
  } else {
    log_->note_failure(made.error());
  }
}

// The next segment is prepared on a separate thread, and this function waits for it if the commit needs it.
// If the preparation ran out of space, or was never started, the commit creates the segment itself.
void FileLaneLog::prepare_segment(const CommitBuffer& buffer) {
  DataFile& data = log_->data();
  if (next_segment_.valid()) {
    if (!data.fits(buffer) || next_segment_.wait_for(std::chrono::seconds(0)) == std::future_status::ready)
      take_segment();
  } else if (data.wants_segment() && data.is_half_full() && data.fits(buffer)) {
    next_segment_ = std::async(
        options_.ahead, [&data, command = data.request_segment()] { return data.make_segment(command); });
  }
}

// Protects the data of pending reads before a later commit is written, so that a checkpoint in that commit
// does not delete it.
void FileLaneLog::hold_what_is_read() {
  const auto ends_checkpoint = [](const CommitBuffer::Part& part) {
    return part.ends_checkpoint.has_value();
  };
  const bool may_delete = writing_ != nullptr && std::ranges::any_of(writing_->parts(), ends_checkpoint);
  if (!may_delete && !log_->has_held_deletions()) return;
  std::map<LogShard, Sequence> held;
  const auto hold = [&held](const FileLog::ReadRequest& request) {
    const auto at = held.try_emplace(request.shard, request.through).first;
    at->second = std::min(at->second, request.through);
  };
  for (const FileLog::ReadRequest& request : reads_) hold(request);
  if (reading_ != nullptr) reading_->for_each([&](const auto& request, std::uint64_t) { hold(request); });
  log_->hold(std::move(held));
}

// Starts the reads whose records are committed, one per shard; the others stay queued. Shards that are taken
// over together are read in one pass, because their records are interleaved. The pass therefore starts only
// when all claims are done and a read has been requested for every claimed shard. Returns true if it started
// a pass or performed a step of a preparatory scan.
bool FileLaneLog::start_reading() {
  std::erase_if(unread_, [this](const auto& claimed) { return !log_->owns(claimed.first, claimed.second); });
  if (!claims_.empty() || !unread_.empty()) return false;
  for (const FileLog::ReadRequest& request : reads_) {
    if (log_->owns(request.shard, request.epoch) && log_->scan_for_plan(request, options_.scan_step_bytes))
      return true;
  }
  std::vector<FileLog::ReadRequest> requests;
  std::set<LogShard> started;
  std::vector<ReadPlan> plans;
  std::erase_if(reads_, [&](const FileLog::ReadRequest& request) {
    if (!log_->owns(request.shard, request.epoch)) return true;  // already reported as ended
    if (log_->committed(request.shard) < request.through) return false;
    if (started.contains(request.shard)) return false;
    if (std::optional<Failed> failed = log_->check_fence(request.shard)) {
      report(std::move(*failed));
      return true;
    }
    auto plan = log_->plan(request);
    if (!plan) {
      fail_read(request, plan.error());
      return true;
    }
    started.insert(request.shard);
    requests.push_back(request);
    if (plan.value()) plans.push_back(std::move(*plan.value()));
    return true;
  });
  if (requests.empty()) return false;
  // Each shard fills its own chunk, whose buffer may grow to twice the chunk's size.
  const std::size_t chunk_bytes =
      std::min(options_.chunk_bytes, options_.read_bytes_max / 2 / requests.size());
  reading_ = std::make_unique<ChunkFiller>(log_->read(std::move(plans)), requests, chunk_bytes);
  return true;
}

// The fence is checked first: if the next owner has deleted the data, the log is not corrupt.
void FileLaneLog::fail_read(const FileLog::ReadRequest& request, const Error& why) {
  if (std::optional<Failed> failed = log_->check_fence(request.shard)) return report(std::move(*failed));
  log_->abandon(request.shard);
  const LogFailure reason = why.code == ErrorCode::refused ? LogFailure::damaged : LogFailure::storage;
  report(Failed{request.shard, request.epoch, reason, why.message});
}

void FileLaneLog::fail_reading(const Error& why) {
  LogFailure reason = why.code == ErrorCode::refused ? LogFailure::damaged : LogFailure::storage;
  // The fences are checked first: if the next owner of a shard has deleted the data, the log is not corrupt.
  reading_->for_each([&](const FileLog::ReadRequest& request, std::uint64_t) {
    if (!log_->owns(request.shard, request.epoch)) {
      reason = LogFailure::storage;
    } else if (std::optional<Failed> failed = log_->check_fence(request.shard)) {
      reason = LogFailure::storage;
      report(std::move(*failed));
    }
  });
  reading_->for_each([&](const FileLog::ReadRequest& request, std::uint64_t) {
    if (!log_->owns(request.shard, request.epoch)) return;
    log_->abandon(request.shard);
    report(Failed{request.shard, request.epoch, reason, why.message});
  });
  reading_.reset();
}

// Returns false if no chunk can be delivered now.
bool FileLaneLog::read_on() {
  for (;;) {
    {
      const std::lock_guard lock(mutex_);
      if (chunks_out_ >= options_.chunks_out_max) return false;
    }
    if (reading_->has_chunks()) {
      std::unique_ptr<FilledChunk> chunk = reading_->take();
      const LogShard shard = chunk->chunk.shard;
      if (!log_->owns(shard, reading_->epoch_of(shard))) continue;
      chunk->chunk.id = next_chunk_id_++;
      {
        const std::lock_guard lock(mutex_);
        ++chunks_out_;
      }
      report(std::move(chunk));
      return true;
    }
    if (reading_->is_read()) {
      reading_->for_each([&](const FileLog::ReadRequest& request, std::uint64_t records) {
        if (!log_->owns(request.shard, request.epoch)) return;
        if (const Error* failure = reading_->failure_of(request.shard)) return fail_read(request, *failure);
        report(ReadEnd{request.shard, records});
      });
      reading_.reset();
      return true;
    }
    const auto read = reading_->step();
    if (!read) {
      fail_reading(read.error());
      return true;
    }
    const std::lock_guard lock(mutex_);
    if (!waiting_.empty() || !claims_.empty() || !queued_claims_.empty() || is_stopping_) return true;
  }
}

void FileLaneLog::fail_all(const std::string& why) {
  for (const auto& [shard, epoch] : log_->abandon_all())
    report(Failed{shard, epoch, LogFailure::storage, why});
}

}  // namespace shoal::journal
