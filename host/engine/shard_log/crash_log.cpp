#include "host/engine/shard_log/crash_log.hpp"

#include <cstdint>

namespace shoal::engine {

void CrashLog::clear() {
  logged_ = {};
  trace_ = {};
  noted_ = 0;
}

void CrashLog::claimed(const journal::Claimed& outcome) {
  lost_.reset();
  // An owner that closes the log leaves no lease behind.
  if (outcome.earlier_lease_ms == 0 || outcome.epochs.size() < 2) return;
  const journal::OwnedEpoch& previous = outcome.epochs[outcome.epochs.size() - 2];
  if (previous.owner == outcome.epochs.back().owner) return;
  lost_ =
      TurnTrace::LostOwner{previous.owner.value, outcome.epochs.size() > 2 && previous.first == previous.end};
}

// Unreadable content can only cost another crash, so it does not keep the shard closed.
void CrashLog::replay(const journal::Crashes& record) {
  logged_.merge_encoded(record.crashes);
  if (!record.trace.empty()) trace_.replay(TraceNote::decode(record.trace).value_or(TraceNote{}));
}

std::optional<Crash> CrashLog::open(const CrashList& known, std::int64_t now_ns) {
  const bool was_watched = trace_.note().is_watched;
  std::optional<Crash> blamed = trace_.open(lost_, known, now_ns);
  append_new(known);
  if (blamed && logged_.merge(*blamed)) log_.append(journal::Crashes{encode_crash(*blamed), {}});
  if (was_watched || trace_.note().is_watched) append_note();
  return blamed;
}

void CrashLog::append_new(const CrashList& known) {
  for (const Crash& crash : known.all()) {
    if (journal::LogShard{crash.type, crash.shard} == log_.shard() && logged_.merge(crash))
      log_.append(journal::Crashes{encode_crash(crash), {}});
  }
}

void CrashLog::append_note() {
  noted_ = log_.next().value;
  log_.append(journal::Crashes{{}, trace_.note().encode()});
}

void CrashLog::append_to_checkpoint() {
  for (const Crash& crash : logged_.all()) log_.append_repeated(journal::Crashes{encode_crash(crash), {}});
  if (trace_.note().is_watched) log_.append_repeated(journal::Crashes{{}, trace_.note().encode()});
}

}  // namespace shoal::engine
