#include "journal/kafka/kafka_log.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <utility>

#include "shoal/base/assert.hpp"

namespace shoal::journal {

namespace {

// Removes and returns the first urgent shard, or else the first one. Requires: the queue is not empty.
template <class Queue>
KafkaShard* take_next(Queue& queue) {
  auto next = std::ranges::find_if(queue, &KafkaShard::is_urgent);
  if (next == queue.end()) next = queue.begin();
  KafkaShard* const shard = *next;
  queue.erase(next);
  return shard;
}

}  // namespace

KafkaLog::KafkaLog(std::unique_ptr<KafkaTopics> topics, KafkaLogOptions options)
    : options_(std::move(options)), topics_(std::move(topics)), shared_(*topics_, options_) {}

KafkaLog::~KafkaLog() = default;

// --- What the lane asks for -----------------------------------------------------------------------

void KafkaLog::claim(ClaimRequest request) {
  const LogShard shard{type_number(request.type), request.shard};
  SHOAL_ASSERT(!shards_.contains(shard));
  const auto journal = options_.journal_of(request.type);
  if (!journal) return claims_.push_back(std::move(request));
  const std::size_t before = shared_.outcomes.size();
  start(std::move(request), *journal);
  wake_for(before);
}

// Starts the claims whose topic has been validated.
void KafkaLog::start_claims() {
  std::erase_if(claims_, [this](const ClaimRequest& request) {
    const auto journal = options_.journal_of(request.type);
    if (journal) start(request, *journal);
    return journal.has_value();
  });
}

void KafkaLog::start(ClaimRequest request, const JournalId& journal) {
  const TypeNumber number = type_number(request.type);
  const auto known = types_.emplace(number, request.type).first;
  if (known->second != request.type) {
    shared_.outcomes.emplace_back(ClaimRefused{
        request.type, request.shard, ClaimRefusal::damaged,
        fmt::format("the type names {} and {} have the same hash in the journal: rename one of them",
                    request.type, known->second)});
    return;
  }
  const LogShard shard{number, request.shard};
  const KafkaPlace place = topics_->open(request.type, request.shard);
  auto made = std::make_unique<KafkaShard>(shared_, std::move(request), place, journal,
                                           follower_.take_handed_over(shard));
  by_place_[place] = made.get();
  shards_[shard] = {place, std::move(made)};
}

KafkaShard& KafkaLog::shard_of(LogShard shard) {
  const auto at = shards_.find(shard);
  SHOAL_ASSERT(at != shards_.end());
  return *at->second.shard;
}

void KafkaLog::read(LogShard shard, ReadFrom from) {
  const std::size_t before = shared_.outcomes.size();
  shard_of(shard).read(from);
  wake_for(before);
}

void KafkaLog::give_back(const ReadChunk& chunk) {
  chunks_.erase(chunk.id);
  --shared_.chunks_out;
  const std::size_t before = shared_.outcomes.size();
  while (!shared_.to_hand_over.empty() && shared_.chunks_out < options_.chunks_out_max)
    take_next(shared_.to_hand_over)->hand_over();
  wake_for(before);
}

Sequence KafkaLog::append(LogShard shard, const RecordBody& body) { return shard_of(shard).append(body); }

void KafkaLog::submit() {
  for (const auto& [shard, entry] : shards_) {
    if (entry.shard->has_appended()) try_submit(shard, CommitPriority::forced);
  }
}

bool KafkaLog::try_submit(LogShard shard, CommitPriority priority) {
  const Entry& entry = shards_.at(shard);
  if (!shared_.windows.admit(entry.place, priority)) return false;
  entry.shard->submit();
  return true;
}

bool KafkaLog::has_capacity() const {
  return !shared_.is_blocked && shared_.bytes_waiting < options_.append_bytes_max;
}

void KafkaLog::close(LogShard shard) {
  append(shard, Closed{});
  try_submit(shard, CommitPriority::forced);
}

// --- What came of it ------------------------------------------------------------------------------

bool KafkaLog::poll(LogListener& listener) {
  start_claims();
  const bool came = topics_->poll(*this);
  take_ends();
  resume();
  delivering_.swap(shared_.outcomes);
  for (KafkaOutcome& outcome : delivering_) deliver(outcome, listener);
  const bool has_delivered = !delivering_.empty();
  delivering_.clear();
  return came || has_delivered;
}

void KafkaLog::take_ends() {
  const auto ends = options_.ends();
  if (!ends) return;
  follower_.set_ends(ends);
  for (const auto& [shard, entry] : shards_) {
    if (const auto end = ends->find(shard); end != ends->end()) entry.shard->ends_at(end->second);
  }
}

// Resumes the work that was waiting for other shards.
void KafkaLog::resume() {
  while (shared_.fetches < options_.fetches_max && !shared_.to_fetch.empty())
    take_next(shared_.to_fetch)->start_fetch();
  follower_.start_fetches();
  if (!std::exchange(shared_.is_blocked, false)) return;
  for (const auto& [shard, entry] : shards_) entry.shard->send();
}

void KafkaLog::wake_for(std::size_t outcomes_before) {
  if (outcomes_before == 0 && !shared_.outcomes.empty()) options_.wake();
}

void KafkaLog::forget(LogShard shard) {
  shared_.prioritized.erase(shard);
  const auto at = shards_.find(shard);
  if (at == shards_.end()) return;
  by_place_.erase(at->second.place);
  shards_.erase(at);
}

void KafkaLog::deliver(KafkaOutcome& outcome, LogListener& listener) {
  if (const auto* claimed = std::get_if<Claimed>(&outcome)) return listener.claimed(*claimed);
  if (const auto* refused = std::get_if<ClaimRefused>(&outcome)) {
    forget({type_number(refused->type), refused->shard});
    return listener.claim_refused(*refused);
  }
  if (const auto* committed = std::get_if<Committed>(&outcome)) return listener.committed(*committed);
  if (const auto* failed = std::get_if<Failed>(&outcome)) {
    forget(failed->shard);
    return listener.failed(*failed);
  }
  if (auto* out = std::get_if<KafkaChunkOut>(&outcome)) {
    out->chunk.id = next_chunk_id_++;
    const std::string& bytes = chunks_[out->chunk.id] = std::move(out->bytes);
    out->chunk.bytes = bytes;
    return listener.read_chunk(out->chunk);
  }
  if (const auto* end = std::get_if<ReadEnd>(&outcome)) {
    shared_.prioritized.erase(end->shard);
    return listener.read_end(*end);
  }
  if (const auto* closed = std::get_if<KafkaShardClosed>(&outcome)) {
    forget(closed->shard);
    return listener.shard_closed(closed->shard);
  }
  if (const auto* held = std::get_if<KafkaHeld>(&outcome)) return listener.disk_full(held->message);
  listener.disk_has_space();
}

// --- What Kafka says ------------------------------------------------------------------------------

KafkaShard* KafkaLog::shard_at(KafkaPlace place) const {
  const auto at = by_place_.find(place);
  return at == by_place_.end() ? nullptr : at->second;
}

void KafkaLog::written(const KafkaWritten& outcome) {
  shared_.bytes_waiting -= outcome.bytes - kafka_head_bytes;
  shared_.windows.written(outcome);
  if (outcome.is_acknowledged || shared_.bytes_waiting == 0) broker_answers();
  if (KafkaShard* const shard = shard_at(outcome.place)) shard->written(outcome);
}

void KafkaLog::fetched(KafkaPlace place, Offset offset, std::string_view bytes) {
  KafkaShard* const shard = shard_at(place);
  if (shard == nullptr) return follower_.fetched(place, offset, bytes);
  ++fetched_count_;
  broker_answers();
  shard->fetched(offset, bytes);
}

void KafkaLog::fetched_all(KafkaPlace place) {
  KafkaShard* const shard = shard_at(place);
  if (shard == nullptr) return follower_.fetched_all(place);
  broker_answers();
  shard->fetched_all();
}

void KafkaLog::fetch_failed(KafkaPlace place, const std::string& message) {
  KafkaShard* const shard = shard_at(place);
  if (shard == nullptr) return follower_.fetch_failed(place, message);
  shard->fetch_failed(message);
}

// If no write is pending, the outage is reported at the next append instead.
void KafkaLog::broker_away(const std::string& message) {
  if (is_away_ || shared_.bytes_waiting == 0) return;
  is_away_ = true;
  shared_.outcomes.emplace_back(KafkaHeld{message});
}

void KafkaLog::broker_answers() {
  if (!is_away_) return;
  is_away_ = false;
  shared_.outcomes.emplace_back(KafkaGoesOn{});
}

}  // namespace shoal::journal
