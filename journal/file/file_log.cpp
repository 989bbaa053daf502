#include "journal/file/file_log.hpp"

#include <fmt/core.h>

#include <algorithm>

#include "journal/file/identity.hpp"
#include "journal/file/inherited_bytes.hpp"
#include "journal/file/writer_file.hpp"
#include "journal/record_codec.hpp"
#include "shoal/base/assert.hpp"

namespace shoal::journal {

Result<std::unique_ptr<FileLog>> FileLog::open(Storage& storage, const FileLogOptions& options) {
  SHOAL_TRYV(storage.make_directory(data_directory));
  SHOAL_TRYV(storage.make_directory(shards_directory));
  SHOAL_TRY(found, read_identity(storage));
  if (!found) {
    SHOAL_TRY(made, make_identity(storage, options.data.random));
    found = made;
  }
  // The directory is synced even if another host created the identity, because that host may not have synced
  // it yet. A power failure could otherwise leave this log's data in a journal with a different identity.
  SHOAL_TRYV(storage.sync_directory("."));
  std::unique_ptr<FileLog> log(new FileLog(storage, *found, options));
  SHOAL_TRY(volumes, list_volumes(storage));
  std::set<Volume> all;
  for (const auto& [volume, indexes] : volumes) all.insert(volume);
  log->deleted(log->collect(all));
  SHOAL_TRY(data, DataFile::create(storage, *found, options.data));
  log->data_ = std::move(data);
  return log;
}

// --- Claiming -------------------------------------------------------------------------------------

ClaimOutcome FileLog::claim(const ClaimRequest& request) {
  if (!broken_.empty()) return ClaimRefused{request.type, request.shard, ClaimRefusal::broken, broken_};
  auto outcome = try_claim(request);
  if (outcome) return std::move(outcome).value();
  const bool is_damaged = outcome.error().code == ErrorCode::refused;
  return ClaimRefused{request.type, request.shard, is_damaged ? ClaimRefusal::damaged : ClaimRefusal::storage,
                      outcome.error().message};
}

namespace {

ClaimOutcome stale(const ClaimRequest& request, const Claim& standing) {
  return ClaimRefused{
      request.type, request.shard, ClaimRefusal::stale_decision,
      fmt::format(
          "shard {} of {}: decision {} of coordinator epoch {} is older than the decision of epoch {}",
          request.shard.value, request.type, request.decision->number, request.decision->coordinator_epoch,
          standing.epoch.value),
      standing.decision};
}

// Without a coordinator, the host that opened the type last has taken its shards. With a coordinator, it may
// be any member.
std::string new_owner(Storage& storage, const std::string& type, const Decision& own) {
  const std::string host = own.coordinator_epoch == 0 ? read_writer(storage, type).host : "";
  return host.empty() ? "another host" : "host " + host;
}

ClaimOutcome overtaken(Storage& storage, const ClaimRequest& request, const FoundClaim& newer) {
  ClaimRefused refused{
      request.type, request.shard, ClaimRefusal::newer_claim,
      fmt::format("shard {} of {}: {} has claimed it in epoch {}", request.shard.value, request.type,
                  new_owner(storage, request.type, request.decision.value_or(Decision{})),
                  newer.epoch.value)};
  if (newer.claim) refused.standing = newer.claim->decision;
  return refused;
}

bool is_overtaken(const Result<ClaimOutcome>& outcome) {
  const auto* refused = outcome ? std::get_if<ClaimRefused>(&outcome.value()) : nullptr;
  return refused != nullptr && refused->reason == ClaimRefusal::newer_claim;
}

}  // namespace

Result<ClaimOutcome> FileLog::try_claim(const ClaimRequest& request) {
  const LogShard shard{type_number(request.type), request.shard};
  SHOAL_ASSERT(!owned_.contains(shard));
  SHOAL_TRY(directory, claims_.directory(request.type, request.shard));
  SHOAL_TRY(found, claims_.read(directory));
  if (request.decision && !found.empty()) {
    // A stale decision is rejected before the claim file is created, so that it does not fence the current
    // owner.
    SHOAL_TRY(chain, valid_chain(found));
    if (!chain.empty() && !may_follow(*request.decision, options_.owner, chain.back().claim)) {
      return stale(request, chain.back().claim);
    }
  }
  Epoch epoch(found.empty() ? 0 : found.back().epoch.value);
  auto begun = begun_.extract(shard);
  std::unique_ptr<File> file;
  if (!begun.empty() && begun.mapped().epoch == epoch) {
    file = std::move(begun.mapped().file);
  } else {
    epoch = Epoch(epoch.value + 1);
    auto made = claims_.create(directory, epoch);
    if (!made && made.error().code == ErrorCode::already_exists) {
      return overtaken(storage_, request, {epoch, std::nullopt});
    }
    if (!made) return std::move(made).error();
    file = std::move(made).value();
  }
  auto outcome = seal(request, shard, directory, epoch, file);
  if (file != nullptr && !is_overtaken(outcome)) begun_[shard] = {epoch, std::move(file)};
  return outcome;
}

// The claim file exists at this point, so the previous owner can no longer acknowledge commits. `file` is
// consumed as soon as anything is written for the claim; until then, a retry may reuse it.
Result<ClaimOutcome> FileLog::seal(const ClaimRequest& request, LogShard shard, const std::string& directory,
                                   Epoch epoch, std::unique_ptr<File>& file) {
  SHOAL_TRY(id, options_.id_of ? options_.id_of(request.type) : Result<JournalId>(journal_));
  SHOAL_TRY(found, claims_.read(directory));
  if (!found.empty() && found.back().epoch > epoch) return overtaken(storage_, request, found.back());
  SHOAL_TRY(chain, valid_chain(found));
  Claim claim{shard,           epoch,        options_.owner, request.decision.value_or(Decision{0, 1}),
              data_->volume(), data_->end(), Sequence(1),    std::nullopt,
              request.lease_ms};
  if (options_.first_of) claim.first = options_.first_of(shard);
  Predecessor predecessor;
  if (!chain.empty()) {
    const Claim& last = chain.back().claim;
    if (!request.decision) claim.decision = {last.decision.coordinator_epoch, last.decision.number + 1};
    if (!may_follow(claim.decision, claim.owner, last)) return stale(request, last);
    SHOAL_TRYV(claims_.seal_again(directory, last));
    SHOAL_TRY(read, read_predecessor(request, chain));
    predecessor = std::move(read);
    claim.first = Sequence(predecessor.last_synced.value + 1);
    claim.predecessor = Seal{last.epoch, *predecessor.link.end};
    claim.earlier_lease_ms = predecessor.lease_ms;
    chain.back() = predecessor.link;
    chain.back().end_sequence = claim.first;
  }
  Sequence next = claim.first;
  for (std::string_view rest = predecessor.again; take_record(rest);) ++next.value;
  if (options_.memory != nullptr)
    SHOAL_TRYV(options_.memory->check(request.type, request.shard, id, Sequence(next.value - 1)));
  std::unique_ptr<File> own = std::move(file);
  SHOAL_TRYV(append_again(shard, epoch, predecessor.again));
  const Position again_end = data_->end();
  // The claim's data is retained whatever happens next, because once the claim is sealed, other owners read
  // the records that it has appended again.
  needs_[{shard, epoch}] = {ClaimFiles::path(directory, epoch), claim.start};
  if (auto sealed = claims_.seal(*own, claim); !sealed) {
    note_failure(sealed.error());
    return std::move(sealed).error();
  }
  Owned owned{claim,
              std::move(chain),
              request.type,
              directory,
              std::move(own),
              ClaimFiles::path(directory, Epoch(epoch.value + 1)),
              claim.start,
              predecessor.checkpoint_begin,
              {}};
  owned.inherited_bytes = inherited_bytes(storage_, owned.chain, options_.data.segment_bytes);
  SHOAL_TRY(fence, claims_.check_fence(*owned.file, owned.next_path));
  if (!is_committed(fence)) return overtaken(storage_, request, {Epoch(epoch.value + 1), std::nullopt});
  owned.chain.push_back({claim, again_end, next});
  if (options_.memory != nullptr) {
    SHOAL_TRY(extent,
              options_.memory->admit(request.type, request.shard, id, Sequence(next.value - 1), epoch));
    owned.extent = std::move(extent);
  }
  Claimed claimed{shard, epoch, claim.decision, next, claim.earlier_lease_ms, owned_epochs(owned.chain, next),
                  id};
  if (options_.memory != nullptr) claimed.loss_accepted_ms = options_.memory->loss_accepted_ms(request.type);
  owned_.emplace(shard, std::move(owned));
  return ClaimOutcome(std::move(claimed));
}

// Returns the index of the last owner's volume.
VolumeIndex& FileLog::index_for(const ClaimRequest& request, const std::vector<Link>& chain) {
  const auto cursor = decode_cursor(journal_, chain.back().claim.shard, request.bookmark);
  return indexes_.of(chain.back().claim, cursor && cursor->is_in(chain) ? cursor : std::nullopt);
}

bool FileLog::scan_for_claim(const ClaimRequest& request, std::uint64_t bytes) {
  const auto found = claims_.read(ClaimFiles::directory_of({request.type, request.shard}));
  if (!found || found.value().empty()) return false;
  const auto chain = valid_chain(found.value());
  if (!chain || chain.value().empty()) return false;
  const Claim& last = chain.value().back().claim;
  if (request.decision && !may_follow(*request.decision, options_.owner, last)) return false;
  VolumeIndex& index = index_for(request, chain.value());
  return index.scan_ahead(bytes) || (!index.covers(last) && indexes_.of(last).scan_ahead(bytes));
}

Result<FileLog::Predecessor> FileLog::read_predecessor(const ClaimRequest& request,
                                                       const std::vector<Link>& chain) {
  const Link& link = chain.back();
  const LogShard shard = link.claim.shard;
  VolumeIndex& index = index_for(request, chain);
  SHOAL_TRYV(index.refresh());
  if (!index.covers(link.claim) || !index.check(link.claim)) SHOAL_TRYV(indexes_.of(link.claim).refresh());
  if (Result<void> intact = index.check(link.claim); !intact) {
    index.forget();  // so that a retry notices a restored file
    return std::move(intact).error();
  }
  Predecessor predecessor{link, Sequence(link.claim.first.value - 1), "", longest_lease_ms(link.claim)};
  predecessor.link.end = std::max(index.synced_end(), link.claim.start);
  const EpochSummary* summary = index.find(shard, link.claim.epoch);
  if (summary == nullptr) return predecessor;
  // If none of the remaining records is known to be synced, all earlier ones are, or were deleted after a
  // checkpoint.
  predecessor.last_synced =
      summary->last_synced.value != 0 ? summary->last_synced : Sequence(summary->first.value - 1);
  if (summary->is_closed) predecessor.lease_ms = 0;
  if (!summary->ended.empty() && summary->ended.back().sequence > predecessor.last_synced)
    predecessor.checkpoint_begin = summary->ended.back().begin;
  std::string_view tail = index.tail();
  while (const std::optional<std::string_view> record = take_record(tail)) {
    const std::optional<RecordHeader> header = header_of(*record);
    if (header->shard == shard && header->epoch == link.claim.epoch) predecessor.again += *record;
  }
  return predecessor;
}

// Intact records in the previous owner's last commit may have been acknowledged. They are therefore written
// and synced again before the claim ends the previous epoch ahead of them.
Result<void> FileLog::append_again(LogShard shard, Epoch epoch, std::string_view records) {
  if (records.empty()) return success();
  CommitBuffer buffer;
  const CommitBuffer::PartIndex part = buffer.add_part(shard, epoch);
  while (const std::optional<std::string_view> record = take_record(records)) {
    if (record->size() > data_->commit_bytes_max()) {
      return error(ErrorCode::failed,
                   "a record of {} bytes does not fit into a journal segment: increase the segment size",
                   record->size());
    }
    buffer.append_again(part, *record);
  }
  auto written = data_->commit(buffer);
  if (!written) note_failure(written.error());
  return written;
}

// --- Committing -----------------------------------------------------------------------------------

CommitOutcome FileLog::commit(CommitBuffer& buffer, const DataFile::BesideSync& beside_sync) {
  CommitOutcome outcome;
  if (!broken_.empty()) {
    outcome.state = CommitState::broken;
    outcome.message = broken_;
    return outcome;
  }
  const auto written = data_->commit(buffer, beside_sync);
  if (!written) {
    note_failure(written.error());
    outcome.state = broken_.empty() ? CommitState::disk_full : CommitState::broken;
    outcome.message = broken_.empty() ? written.error().message : broken_;
    return outcome;
  }
  if (!buffer.empty()) last_commit_ = buffer.position().value;
  for (const CommitBuffer::Part& part : buffer.parts()) settle(part, buffer.position(), outcome);
  delete_unneeded_data();
  return outcome;
}

std::optional<Failed> FileLog::check_fence(LogShard shard) {
  const auto at = owned_.find(shard);
  const Owned& owned = at->second;
  const auto fence = claims_.check_fence(*owned.file, owned.next_path);
  if (fence && is_committed(fence.value())) return std::nullopt;
  Failed failed{shard, owned.claim.epoch, LogFailure::storage, ""};
  if (fence) {
    failed.reason = LogFailure::newer_claim;
    failed.message =
        fmt::format("shard {} of {}: {} has owned it since epoch {}", shard.shard.value, owned.type,
                    new_owner(storage_, owned.type, owned.claim.decision), failed.epoch.value + 1);
  } else {
    failed.message = fence.error().message;
  }
  owned_.erase(at);
  return failed;
}

// The commit rule: ownership is checked only after the records have been synced.
void FileLog::settle(const CommitBuffer::Part& part, Position commit, CommitOutcome& outcome) {
  const auto at = owned_.find(part.shard);
  if (at == owned_.end() || at->second.claim.epoch != part.epoch) return;  // already reported as ended
  if (std::optional<Failed> failed = check_fence(part.shard)) {
    outcome.failed.push_back(std::move(*failed));
    return;
  }
  Owned& owned = at->second;
  outcome.committed.push_back({part.shard, part.epoch, part.through});
  if (owned.extent) owned.extent->store(part.through.value, std::memory_order_relaxed);
  owned.chain.back().end = data_->end();
  owned.chain.back().end_sequence = Sequence(part.through.value + 1);
  if (part.begins_checkpoint) owned.begun[*part.begins_checkpoint] = commit;
  if (part.ends_checkpoint) {
    owned.checkpoint_begin = *part.ends_checkpoint;
    const auto begun = owned.begun.find(*part.ends_checkpoint);
    if (begun != owned.begun.end()) {
      deletable_[part.shard] = {part.epoch, part.through, begun->second};
      owned.needed_from = begun->second;
      owned.inherited_bytes = 0;
      owned.begun.erase(owned.begun.begin(), std::next(begun));
      delete_what_may_go();
    }
  }
  if (part.closes) {
    outcome.closed.push_back(part.shard);
    owned_.erase(at);
  }
}

bool FileLog::owns(LogShard shard, Epoch epoch) const {
  const auto at = owned_.find(shard);
  return at != owned_.end() && at->second.claim.epoch == epoch;
}

Sequence FileLog::committed(LogShard shard) const {
  return Sequence(owned_.at(shard).chain.back().end_sequence->value - 1);
}

std::optional<Epoch> FileLog::abandon(LogShard shard) {
  const auto at = owned_.find(shard);
  if (at == owned_.end()) return std::nullopt;
  const Epoch epoch = at->second.claim.epoch;
  owned_.erase(at);
  return epoch;
}

std::vector<std::pair<LogShard, Epoch>> FileLog::abandon_all() {
  std::vector<std::pair<LogShard, Epoch>> all;
  for (const auto& [shard, owned] : owned_) all.emplace_back(shard, owned.claim.epoch);
  owned_.clear();
  return all;
}

Result<void> FileLog::idle() {
  if (!broken_.empty()) return success();
  auto marked = data_->mark();
  if (!marked) note_failure(marked.error());
  return marked;
}

// After any error except a full disk, the state of the disk is unknown, so the log accepts no more writes.
void FileLog::note_failure(const Error& failure) {
  if (failure.code == ErrorCode::overloaded) return;
  broken_ = fmt::format("{}: this log accepts no more writes; check the disk and restart the host",
                        failure.message);
}

// --- Deleting -------------------------------------------------------------------------------------

void FileLog::hold(std::map<LogShard, Sequence> held) {
  held_ = std::move(held);
  delete_what_may_go();
  delete_unneeded_data();
}

// A failed deletion is retried at the next checkpoint, or by the next process that opens the journal.
void FileLog::deleted(const Result<void>& outcome) {
  if (outcome || outcome.error().message == undeleted_) return;
  undeleted_ = outcome.error().message;
  if (options_.on_undeleted) options_.on_undeleted(undeleted_);
}

void FileLog::delete_what_may_go() {
  for (auto at = deletable_.begin(); at != deletable_.end();) {
    const auto held = held_.find(at->first);
    if (held != held_.end() && held->second < at->second.through) {
      ++at;
      continue;
    }
    if (owns(at->first, at->second.epoch)) delete_below(owned_.at(at->first), at->second.begin);
    at = deletable_.erase(at);
  }
}

// Requires: a checkpoint that begins in the commit at `begin` is committed.
void FileLog::delete_below(const Owned& owned, Position begin) {
  needs_[{owned.claim.shard, owned.claim.epoch}].from = begin;
  auto named = claims_.remove_before(owned.directory, owned.claim.epoch);
  if (!released_) released_.emplace();
  if (!named) return deleted(std::move(named).error());
  released_->merge(named.value());
}

// This visits all shards of the log, so it runs once for all the checkpoints of a commit.
void FileLog::delete_unneeded_data() {
  if (!released_) return;
  released_->erase(data_->volume());
  deleted(collect(*released_));
  released_.reset();
  deleted(delete_own_segments());
}

Result<void> FileLog::delete_own_segments() {
  Position needed = data_->end();
  for (auto at = needs_.begin(); at != needs_.end();) {
    const auto owned = owned_.find(at->first.first);
    if (owned == owned_.end() || owned->second.claim.epoch != at->first.second) {
      SHOAL_TRY(stands, storage_.exists(at->second.claim_path));
      if (!stands) {
        at = needs_.erase(at);
        continue;
      }
    }
    needed = std::min(needed, at->second.from);
    ++at;
  }
  return data_->remove_before(needed);
}

// Deletes the volumes that no claim refers to, and the spares of all given volumes. Holding a volume's lock
// proves that it has no writer, so no new claim will refer to it and no spare will be reused. The claims are
// therefore read after all locks are held. An unreadable claim could refer to any volume, so the volumes are
// then kept, and the error is reported when that shard is claimed.
Result<void> FileLog::collect(const std::set<Volume>& volumes) {
  std::map<Volume, std::unique_ptr<File>> left;  // no writer; null if the lock file is gone
  for (const Volume volume : volumes) {
    SHOAL_TRY(lock, try_lock(storage_, volume));
    if (!lock.has_writer) left.emplace(volume, std::move(lock.file));
  }
  bool are_all_named = true;
  for (const auto& [volume, lock] : left) {
    SHOAL_TRY(spares, list_spares(storage_, volume));
    for (const std::uint64_t index : spares) SHOAL_TRYV(storage_.remove(spare_path(volume, index)));
    SHOAL_TRY(is_named, claims_.is_still_named(volume));
    are_all_named = are_all_named && is_named;
  }
  // A takeover may call this function for each shard, so reading all claims every time would be quadratic.
  if (are_all_named) return success();
  SHOAL_TRY(named, claims_.named_volumes());
  // So could a claim that is missing, and that an operator may put back.
  SHOAL_TRY(has_all,
            options_.memory != nullptr ? claims_.has_claims_of(*options_.memory) : Result<bool>(true));
  if (!has_all) return error(ErrorCode::refused, "a claim that the host remembers is missing");
  SHOAL_TRY(all, list_volumes(storage_));
  for (const auto& [volume, lock] : left) {
    if (named.contains(volume)) continue;
    for (const std::uint64_t index : all[volume]) {
      SHOAL_TRYV(storage_.remove(segment_path(volume, index)));
    }
    SHOAL_TRYV(storage_.remove(lock_path(volume)));
    indexes_.erase(volume);
  }
  return success();
}

// --- Reading --------------------------------------------------------------------------------------

std::string FileLog::bookmark(LogShard shard, Epoch epoch, Sequence next) const {
  return encode_cursor(journal_, shard, {epoch, data_->volume(), Position(last_commit_.load()), next});
}

// Whether the request's cursor is usable, as far as this log can tell without scanning earlier epochs.
bool FileLog::has_usable_cursor(const ReadRequest& request) const {
  const Owned& owned = owned_.at(request.shard);
  return request.cursor && request.cursor->next <= request.from && request.cursor->is_in(owned.chain) &&
         !supersedes(owned.claim, {owned.checkpoint_begin, owned.needed_from}, *request.cursor);
}

bool FileLog::scan_for_plan(const ReadRequest& request, std::uint64_t bytes) {
  const std::span<const Link> chain = owned_.at(request.shard).chain;
  if (has_usable_cursor(request)) {
    if (indexes_.scan_ahead(chain.first(chain.size() - 1), request.cursor, bytes)) return true;
    const Result<bool> continues = indexes_.may_continue(chain.first(chain.size() - 1), *request.cursor);
    if (!continues || continues.value()) return false;
  }
  return indexes_.scan_ahead(chain, std::nullopt, bytes);
}

// The plan excludes everything after `through`, including checkpoints.
Result<std::optional<ReadPlan>> FileLog::plan(const ReadRequest& request) {
  const auto at = owned_.find(request.shard);
  SHOAL_ASSERT(at != owned_.end() && request.through <= committed(request.shard));
  std::vector<Link> chain = at->second.chain;
  chain.back().end_sequence = Sequence(request.through.value + 1);
  if (has_usable_cursor(request)) {
    SHOAL_TRY(continues, indexes_.may_continue(std::span(chain).first(chain.size() - 1), *request.cursor));
    if (continues) return plan_from(request.shard, chain, *request.cursor, request.from);
  }
  return indexes_.plan(request.shard, at->second.type, chain, request.from);
}

std::unique_ptr<LogRead> FileLog::read(std::vector<ReadPlan> plans) const {
  return std::make_unique<LogRead>(storage_, journal_, std::move(plans));
}

}  // namespace shoal::journal
