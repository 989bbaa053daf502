#include "journal/kafka/kafka_follower.hpp"

#include <algorithm>
#include <utility>

#include "journal/record_header.hpp"
#include "shoal/base/assert.hpp"

namespace shoal::journal {
namespace {

// A fetch ends after this many refreshes if it is idle, or if other partitions wait for one.
constexpr std::uint32_t refreshes_per_fetch = 10;
constexpr std::size_t followed_chunk_bytes_max = 64 * 1024;

}  // namespace

KafkaFollower::~KafkaFollower() {
  while (!fetching_.empty()) stop_fetch(*fetching_.begin()->second);
}

void KafkaFollower::follow(const std::string& type, ShardId shard, ReadFrom from) {
  const LogShard key{type_number(type), shard};
  handed_over_.erase(key);
  SHOAL_ASSERT(logs_.try_emplace(key, Log{type, key, std::move(from)}).second);
}

void KafkaFollower::unfollow(LogShard shard) {
  std::erase_if(results_, [&](const Queued& queued) {
    if (queued.followed.shard == shard) result_bytes_ -= queued.followed.bytes();
    return queued.followed.shard == shard;
  });
  const auto at = logs_.find(shard);
  if (at == logs_.end()) return;
  stop_fetch(at->second);
  std::erase(to_fetch_, &at->second);
  logs_.erase(at);
}

void KafkaFollower::hand_over(LogShard shard) {
  const auto at = logs_.find(shard);
  if (at != logs_.end() && at->second.taken) {
    Offset& known_end = shared_.known_ends[shard];
    known_end = std::max(known_end, at->second.next);
    handed_over_.insert_or_assign(shard, std::move(*at->second.taken));
  }
  unfollow(shard);
}

std::optional<KafkaChain> KafkaFollower::take_handed_over(LogShard shard) {
  auto node = handed_over_.extract(shard);
  return node ? std::optional(std::move(node.mapped())) : std::nullopt;
}

bool KafkaFollower::is_full() const {
  return result_bytes_ >= shared_.options.chunks_out_max * shared_.options.chunk_bytes;
}

std::optional<Followed> KafkaFollower::take() {
  if (results_.empty()) return std::nullopt;
  Queued queued = std::move(results_.front());
  results_.pop_front();
  result_bytes_ -= queued.followed.bytes();
  if (queued.chain) {
    queued.followed.epochs = queued.chain->epochs();
    logs_.at(queued.followed.shard).taken = std::move(queued.chain);
  }
  for (const auto& [place, log] : fetching_) {
    if (!is_full() && std::exchange(log->is_held, false)) shared_.topics.resume(place);
  }
  return std::move(queued.followed);
}

void KafkaFollower::refresh(std::int64_t now_ns) {
  if (logs_.empty() || is_full()) return;
  const bool knows_ends = ends_ != nullptr && shared_.options.are_ends_current();
  for (auto next = logs_.begin(); next != logs_.end();) {
    Log& log = (next++)->second;
    const bool knows_end = knows_ends && ends_->contains(log.shard);
    refresh(log, now_ns, knows_end ? std::optional(ends_->at(log.shard)) : std::nullopt);
  }
  start_fetches();
}

void KafkaFollower::refresh(Log& log, std::int64_t now_ns, std::optional<Offset> end) {
  const std::optional<JournalId> journal = shared_.options.journal_of(log.type);
  if (!journal && log.chain) return fail(log, "its topic is unusable");
  if (!journal) return;
  if (!log.chain) {
    log.journal = *journal;
    log.chain.emplace(*journal, log.shard);
    log.resumed = KafkaChain::resume(*journal, log.shard, log.from.bookmark);
    log.place = shared_.topics.open(log.type, log.shard.shard);
    log.watch = shared_.options.watch({log.type, log.shard.shard});
  }
  // The polled end may be older than the last write of this lane.
  if (end) log.end = std::max({log.end, *end, shared_.known_ends[log.shard]});
  if (!log.probe) log.probe = Probe{now_ns, std::nullopt};
  if (end && !log.probe->end) log.probe->end = log.end;
  const bool is_turn_over = ++log.refreshes >= refreshes_per_fetch;
  if (log.is_at_end ? is_turn_over || !end : is_turn_over && !to_fetch_.empty()) stop_fetch(log);
  if (log.probe->end && log.next >= *log.probe->end && !log.awaits_anchor()) return reach_end(log);
  if (std::exchange(log.is_held, false)) shared_.topics.resume(log.place);
  want_fetch(log);
}

void KafkaFollower::want_fetch(Log& log) {
  if (!log.is_fetching && !std::exchange(log.is_queued, true)) to_fetch_.push_back(&log);
}

void KafkaFollower::start_fetches() {
  const std::size_t fetches_max = std::max<std::size_t>(shared_.options.fetches_max / 2, 1);
  for (auto at = fetching_.begin(); at != fetching_.end();) {
    if (fetching_.size() + to_fetch_.size() <= fetches_max) break;
    Log& log = *(at++)->second;
    if (!log.probe) stop_fetch(log);
  }
  for (; !to_fetch_.empty() && fetching_.size() < fetches_max; to_fetch_.pop_front()) {
    Log& log = *to_fetch_.front();
    log.is_queued = false;
    log.is_fetching = true;
    log.refreshes = 0;
    fetching_[log.place] = &log;
    const auto scanned = log.awaits_anchor() ? log.resumed->anchor() : log.chain->next_offset();
    shared_.topics.fetch(log.place, log.is_scanned ? log.next : scanned);
  }
}

void KafkaFollower::stop_fetch(Log& log) {
  if (!std::exchange(log.is_fetching, false)) return;
  shared_.topics.stop(log.place);
  fetching_.erase(log.place);
  log.is_held = log.is_at_end = false;
}

KafkaFollower::Log* KafkaFollower::log_at(KafkaPlace place) {
  const auto at = fetching_.find(place);
  return at == fetching_.end() ? nullptr : at->second;
}

void KafkaFollower::fetched(KafkaPlace place, Offset offset, std::string_view bytes) {
  Log* log = log_at(place);
  if (log == nullptr) return;
  if (const auto taken = take_message(*log, offset, bytes); !taken)
    return log->resumed ? scan_without_bookmark(*log) : fail(*log, taken.error().message);
  if (log->is_scanned && is_full()) {
    log->is_held = true;
    shared_.topics.hold(place);
  }
  if (log->probe && log->probe->end && log->next >= *log->probe->end) reach_end(*log);
}

Result<void> KafkaFollower::take_message(Log& log, Offset offset, std::string_view bytes) {
  if (log.is_scanned && offset != log.next)
    return error(ErrorCode::not_found, "offset {} was deleted before it was read", log.next.value);
  const auto message = decode_kafka_message(bytes);
  if (!message)
    return error(ErrorCode::refused, "offset {} of its topic: {}", offset.value, message.error().message);
  if (log.awaits_anchor()) {
    if (!log.resumed->is_anchor(offset, message.value().head))
      return error(ErrorCode::not_found, "offset {} is not the bookmark's anchor", offset.value);
    log.chain = log.resumed;
    log.next = offset_after(offset);
    log.end = std::max(log.end, log.next);
    return success();
  }
  // Only the checkpoint that allowed a deletion is sure to disprove a void base, and the probe may be older.
  if (offset != log.next) {
    log.end = std::max(log.end, shared_.topics.end_of(log.place));
    if (log.probe && log.probe->end) log.probe->end = log.end;
  }
  std::string bookmark = log.is_scanned && message.value().has_light_begin ? log.chain->bookmark() : "";
  const Offset base = log.chain->base().value_or(offset);
  SHOAL_TRY(taken, log.chain->take(offset, message.value().head, message.value().marks));
  if (log.is_scanned && log.chain->base() != base)
    return error(ErrorCode::not_found, "the checkpoint at offset {} is void", base.value);
  log.next = offset_after(offset);
  log.end = std::max(log.end, log.next);
  log.is_at_end = false;
  log.message_bytes = (15 * log.message_bytes + bytes.size()) / 16;
  if (!log.is_scanned) log.unread_bytes += bytes.size();
  if (log.is_scanned) log.unread_bytes -= std::min<std::uint64_t>(log.unread_bytes, bytes.size());
  if (log.is_scanned && taken == KafkaTaken::records_hold)
    add_records(log, message.value().records, std::move(bookmark));
  return success();
}

void KafkaFollower::add_records(Log& log, std::string_view records, std::string bookmark) {
  while (!records.empty() && header_of(records)->sequence < log.from.sequence) take_record(records);
  const bool extends = bookmark.empty() && !results_.empty() && results_.back().chain &&
                       results_.back().followed.shard == log.shard &&
                       results_.back().followed.records.size() <
                           std::min(shared_.options.chunk_bytes, followed_chunk_bytes_max);
  result_bytes_ += bookmark.size();
  if (!extends) add_result(log).bookmark = std::move(bookmark);
  results_.back().followed.records += records;
  results_.back().chain = log.chain;
  result_bytes_ += records.size();
}

Followed& KafkaFollower::add_result(const Log& log) {
  Followed& followed = results_.emplace_back(Queued{{log.shard}}).followed;
  const auto messages = static_cast<std::uint64_t>(log.end.value - log.next.value);
  followed.lag_bytes = std::max(messages * log.message_bytes, log.unread_bytes);
  result_bytes_ += followed.bytes();
  return followed;
}

void KafkaFollower::fetched_all(KafkaPlace place) {
  Log* log = log_at(place);
  if (log == nullptr) return;
  if (log->awaits_anchor()) return scan_without_bookmark(*log);
  log->is_at_end = true;
  log->refreshes = 0;
  // A new partition leader may briefly report an earlier end.
  if (log->probe && log->next >= log->probe->end.value_or(log->end)) reach_end(*log);
}

// Requires: the log has a probe.
void KafkaFollower::reach_end(Log& log) {
  if (!log.is_scanned) return end_scan(log);
  log.unread_bytes = 0;
  add_result(log).complete_at_ns = log.probe->at_ns;
  log.probe.reset();
}

void KafkaFollower::end_scan(Log& log) {
  const bool is_resumed = log.chain->is_resumed();
  if (is_resumed ? !log.chain->is_whole_from(shared_.topics.start_of(log.place)) : !log.chain->is_whole()) {
    if (log.is_at_end && is_resumed) return scan_without_bookmark(log);
    if (log.is_at_end) return fail(log, "its beginning was deleted, and no complete checkpoint follows");
    log.probe->end.reset();  // it is older than the deletion that the scan has met
    return want_fetch(log);
  }
  const KafkaChain scanned = std::exchange(*log.chain, KafkaChain(log.journal, log.shard));
  const KafkaCheckpoint start = scanned.checkpoint().value_or(KafkaCheckpoint{});
  log.is_scanned = true;
  log.from.sequence = std::max(log.from.sequence, start.begin);
  log.next = start.offset;
  if (is_resumed && log.resumed->next() <= log.from.sequence && log.resumed->anchor() >= start.offset) {
    log.chain = log.resumed;
    log.next = *log.chain->next_offset();
  }
  log.resumed.reset();
  add_result(log).epochs = scanned.epochs();
  stop_fetch(log);
  want_fetch(log);
}

void KafkaFollower::scan_without_bookmark(Log& log) {
  log.resumed.reset();
  log.chain.emplace(log.journal, log.shard);
  log.next = {};
  log.unread_bytes = 0;
  stop_fetch(log);
  want_fetch(log);
}

void KafkaFollower::fetch_failed(KafkaPlace place, const std::string& message) {
  if (const Log* log = log_at(place)) fail(*log, message);
}

// Destroys `log`.
void KafkaFollower::fail(const Log& log, const std::string& what) {
  Followed last{log.shard};
  last.problem = what;
  unfollow(last.shard);
  result_bytes_ += last.bytes();
  results_.push_back({std::move(last)});
}

}  // namespace shoal::journal
