#include "journal/file/followed_logs.hpp"

#include <algorithm>

#include "journal/file/read_plan.hpp"
#include "journal/record_header.hpp"

namespace shoal::journal {
namespace {

constexpr std::uint64_t refreshes_per_cleanup = 600;

}  // namespace

void FollowedLogs::Shard::move_behind(const Link& last) {
  cursor = {last.claim.epoch, last.claim.volume, *last.end,
            std::max(*last.end_sequence, cursor ? cursor->next : from)};
}

// One read of the shards whose newest epochs share a volume.
class FollowedLogs::Pass final : private RecordSink {
 public:
  struct Reading {
    std::uint64_t ticket = 0;
    std::vector<Link> chain;
    std::uint64_t bytes_read = 0;
    std::string records{};
    std::string bookmark{};
  };

  Pass(FollowedLogs& logs, std::vector<Planned> planned)
      : at_ns(logs.refreshed_ns_), options_(logs.options_), journal_(logs.log_.journal()) {
    std::vector<ReadPlan> plans;
    for (Planned& one : planned) {
      readings[one.plan.shard] = {logs.shards_.at(one.plan.shard).ticket, std::move(one.chain)};
      std::uint64_t bytes = 0;
      for (const ReadStretch& stretch : one.plan.stretches) bytes += stretch.end.value - stretch.from.value;
      bytes_ = std::max(bytes_, bytes);
      plans.push_back(std::move(one.plan));
    }
    read_ = logs.log_.read(std::move(plans));
  }

  // Returns false at the end.
  Result<bool> step() {
    bool has_more = true;
    for (const std::uint64_t until = read_->bytes() + options_.step_bytes;
         has_more && read_->bytes() < until;) {
      SHOAL_TRY(goes_on, read_->step(*this));
      has_more = goes_on;
    }
    for (auto& [shard, reading] : readings) flush(shard, reading);
    return has_more;
  }

  const std::int64_t at_ns;
  std::map<LogShard, Reading> readings;

 private:
  void record(LogShard shard, std::string_view bytes) override {
    const auto at = readings.find(shard);
    if (at == readings.end()) return;
    Reading& reading = at->second;
    if (const RecordHeader header = *header_of(bytes); header.kind == RecordKind::light_begin) {
      flush(shard, reading);
      const auto link =
          std::ranges::find(reading.chain, header.epoch, [](const Link& each) { return each.claim.epoch; });
      reading.bookmark = encode_cursor(journal_, shard,
                                       {header.epoch, link->claim.volume, read_->commit(), header.sequence});
    }
    reading.records += bytes;
    reading.bytes_read += bytes.size();
    if (reading.records.size() >= options_.chunk_bytes) flush(shard, reading);
  }

  void flush(LogShard shard, Reading& reading) const {
    if (reading.records.empty()) return;
    // The shard is assumed to have the same share of the rest of the volume.
    const double share = static_cast<double>(reading.bytes_read) / static_cast<double>(read_->bytes());
    const auto bytes_left = static_cast<double>(bytes_ - std::min(bytes_, read_->bytes()));
    Followed followed{shard, owned_epochs(reading.chain, {}), std::exchange(reading.records, {}),
                      static_cast<std::uint64_t>(share * bytes_left)};
    followed.bookmark = std::exchange(reading.bookmark, {});
    options_.deliver({std::move(followed), reading.ticket});
  }

  const Options& options_;
  const JournalId& journal_;
  std::unique_ptr<LogRead> read_;
  std::uint64_t bytes_ = 0;  // about how much of the volumes the pass covers
};

FollowedLogs::FollowedLogs(Storage& storage, FileLog& log, Options options)
    : storage_(storage), log_(log), claims_(storage, log.journal()), options_(std::move(options)) {}

FollowedLogs::~FollowedLogs() = default;

void FollowedLogs::follow(const ShardName& name, std::uint64_t ticket, const ReadFrom& from) {
  const LogShard key{type_number(name.type), name.shard};
  shards_[key] = {name, ticket, from.sequence, decode_cursor(log_.journal(), key, from.bookmark)};
}

void FollowedLogs::unfollow(LogShard shard) {
  shards_.erase(shard);
  due_.erase(shard);
  for (const auto& [key, pass] : passes_) pass->readings.erase(shard);
  std::erase_if(passes_, [](const auto& entry) { return entry.second->readings.empty(); });
}

void FollowedLogs::refresh(std::int64_t now_ns) {
  refreshed_ns_ = now_ns;
  for (const auto& [key, shard] : shards_) {
    if (!shard.is_in_pass) due_.insert(key);
  }
  if (++refreshes_ % refreshes_per_cleanup == 0) log_.indexes().trim();
}

void FollowedLogs::step() {
  const std::set<Volume> unscanned = scan();
  std::map<PassKey, std::vector<Planned>> planned;
  for (const LogShard key : std::set(due_)) {
    Shard& shard = shards_.at(key);
    if (!shard.chain.empty() && unscanned.contains(shard.chain.back().claim.volume)) continue;
    const Result<bool> is_done = examine(key, shard, planned);
    if (!is_done) {
      fail(key, is_done.error().message);
    } else if (is_done.value()) {
      due_.erase(key);
    }
  }
  for (auto& [key, plans] : planned) passes_[key] = std::make_unique<Pass>(*this, std::move(plans));
  if (!passes_.empty()) read();
}

// Returns the index of the shard's newest epoch. Requires: the chain is not empty.
VolumeIndex& FollowedLogs::index_of(const Shard& shard) {
  return log_.indexes().of(shard.chain.back().claim, shard.bookmark);
}

// Advances the indexes that the due shards need. Returns the volumes whose shards have to wait for more.
// Extending an index empties it, so that precedes all scans.
std::set<Volume> FollowedLogs::scan() {
  std::map<Volume, std::vector<LogShard>> volumes;
  for (const LogShard key : due_) {
    const Shard& shard = shards_.at(key);
    if (shard.chain.empty()) continue;
    volumes[shard.chain.back().claim.volume].push_back(key);
    const Epoch oldest =
        shard.cursor ? shard.chain.back().claim.epoch : shard.bookmark.value_or(ReadCursor{}).epoch;
    for (const Link& link : shard.chain) {
      if (link.claim.epoch >= oldest) log_.indexes().of(link.claim, shard.bookmark);
    }
  }
  std::set<Volume> unscanned;
  for (const auto& [volume, shards] : volumes) {
    const Result<bool> has_more = scan(shards, 1 + options_.step_bytes / volumes.size());
    if (has_more && has_more.value()) unscanned.insert(volume);
    if (has_more) continue;
    for (const LogShard key : shards) fail(key, has_more.error().message);
  }
  return unscanned;
}

// A shard's first read may also need the volumes of older epochs. Only `refresh` tells damage from the end of
// a volume, and it is too costly for every step.
Result<bool> FollowedLogs::scan(const std::vector<LogShard>& shards, std::uint64_t bytes) {
  VolumeIndex& index = index_of(shards_.at(shards.front()));
  SHOAL_TRY(has_more, index.scan_some(bytes));
  if (has_more) return true;
  bool has_first_read = false;
  for (const LogShard key : shards) {
    const Shard& shard = shards_.at(key);
    if (shard.cursor) continue;
    has_first_read = true;
    if (log_.indexes().scan_ahead(shard.chain, shard.bookmark, bytes)) return true;
  }
  if (has_first_read) SHOAL_TRYV(index.refresh());
  return false;
}

// Returns false if more must be scanned first, because the shard has a new owner or an unusable bookmark.
Result<bool> FollowedLogs::examine(LogShard key, Shard& shard,
                                   std::map<PassKey, std::vector<Planned>>& planned) {
  std::optional<Link> last;
  bool is_idle = false;
  if (!shard.chain.empty()) {
    last = index_of(shard).synced_part(shard.chain.back().claim);
    is_idle =
        shard.cursor && shard.cursor->epoch == last->claim.epoch && shard.cursor->next >= *last->end_sequence;
  }
  if (is_idle) {
    SHOAL_TRY(is_same, is_newest(shard));
    if (is_same) {
      shard.move_behind(*last);
      complete(key, shard, refreshed_ns_);
      return true;
    }
  }
  auto found = claims_.read(ClaimFiles::directory_of(shard.name));
  if (!found && found.error().code != ErrorCode::not_found) return std::move(found).error();
  const std::vector<FoundClaim> claims = found ? std::move(found).value() : std::vector<FoundClaim>();
  SHOAL_TRY(chain, valid_chain(claims));
  if (chain.empty() && last)
    return error(ErrorCode::not_found, "its claims were deleted while they were read");
  if (chain.empty()) {
    complete(key, shard, refreshed_ns_);
    return true;
  }
  if (!last || chain.back().claim != last->claim) {
    if (!shard.cursor && shard.bookmark && !shard.bookmark->is_in(chain)) shard.bookmark.reset();
    shard.chain = std::move(chain);
    return false;
  }
  // While a takeover is under way, it is unknown where the epoch will end.
  if (claims.back().epoch != last->claim.epoch) {
    if (is_idle) complete(key, shard, refreshed_ns_);
    return true;
  }
  const PassKey pass{shard.cursor ? PassKind::tail : PassKind::first, last->claim.volume};
  if (passes_.contains(pass)) return true;
  chain.back() = *last;
  SHOAL_TRY(is_dropped, drop_unusable_bookmark(shard, chain));
  if (is_dropped) return false;
  SHOAL_TRY(read_plan, plan(key, shard, chain));
  if (!std::exchange(shard.has_result, true))
    options_.deliver({{key, owned_epochs(chain, {})}, shard.ticket});
  if (!read_plan) {
    shard.move_behind(*last);
    complete(key, shard, refreshed_ns_);
    return true;
  }
  shard.is_in_pass = true;
  planned[pass].push_back({std::move(*read_plan), std::move(chain)});
  return true;
}

Result<bool> FollowedLogs::drop_unusable_bookmark(Shard& shard, const std::vector<Link>& chain) {
  if (shard.cursor || !shard.bookmark) return false;
  if (shard.bookmark->next <= shard.from && shard.bookmark->is_in(chain) &&
      index_of(shard).covers(chain.back().claim)) {
    SHOAL_TRY(continues, log_.indexes().may_continue(chain, *shard.bookmark));
    if (continues) return false;
  }
  shard.bookmark.reset();
  return true;
}

// This is cheaper than reading the claims, but a paused process can fool it by recreating a deleted name.
Result<bool> FollowedLogs::is_newest(const Shard& shard) {
  const std::string directory = ClaimFiles::directory_of(shard.name);
  const Epoch epoch = shard.chain.back().claim.epoch;
  SHOAL_TRY(has_next, storage_.exists(ClaimFiles::path(directory, Epoch(epoch.value + 1))));
  if (has_next) return false;
  return storage_.exists(ClaimFiles::path(directory, epoch));
}

Result<std::optional<ReadPlan>> FollowedLogs::plan(LogShard key, const Shard& shard,
                                                   const std::vector<Link>& chain) {
  if (!shard.cursor && shard.bookmark) return plan_from(key, chain, *shard.bookmark, shard.from);
  if (!shard.cursor) return log_.indexes().plan(key, shard.name.type, chain, shard.from);
  if (shard.cursor->epoch < chain.front().claim.epoch)
    return error(ErrorCode::not_found, "epoch {} was deleted before it was read", shard.cursor->epoch.value);
  return plan_from(key, chain, *shard.cursor, shard.cursor->next);
}

void FollowedLogs::read() {
  auto at = passes_.upper_bound(last_pass_);
  if (at == passes_.end()) at = passes_.begin();
  last_pass_ = at->first;
  const Result<bool> has_more = at->second->step();
  if (has_more && has_more.value()) return;
  const std::unique_ptr<Pass> pass = std::move(passes_.extract(at).mapped());
  for (const auto& [key, reading] : pass->readings) {
    if (!has_more) {
      fail(key, has_more.error().message);
      continue;
    }
    Shard& shard = shards_.at(key);
    shard.is_in_pass = false;
    shard.move_behind(reading.chain.back());
    complete(key, shard, pass->at_ns);
  }
}

void FollowedLogs::complete(LogShard key, Shard& shard, std::int64_t at_ns) const {
  shard.has_result = true;
  FileFollowed result{{key}, shard.ticket, shard.cursor};
  result.followed.complete_at_ns = at_ns;
  options_.deliver(std::move(result));
}

void FollowedLogs::fail(LogShard key, const std::string& why) {
  FileFollowed result{{key}, shards_.at(key).ticket};
  result.followed.problem = why;
  unfollow(key);
  options_.deliver(std::move(result));
}

}  // namespace shoal::journal
