#include "host/engine/turns/turn_trace.hpp"

#include <algorithm>
#include <cstdint>
#include <utility>

#include "host/engine/messages/stored_message.hpp"

namespace shoal::engine {

namespace {

std::uint64_t suspect_key_of(const Crash& turn) { return hash_of(turn.entity) + turn.turn.hash; }

// The run that can convict a turn starts at a random time, so that a process that is always killed at the
// same point of its start convicts nothing.
std::int64_t deciding_run_delay_ns(const Crash& turn) {
  return static_cast<std::int64_t>(1'000 + turn.process % 1'000) * 1'000'000;
}

}  // namespace

std::string TraceNote::encode() const {
  std::string bytes;
  FieldAppender fields(bytes);
  for (const bool flag : {is_watched, is_solo, turn.has_value()}) fields.put(flag ? 1 : 0);
  if (turn) put_crash(fields, *turn);
  for (const Suspect& suspect : suspects) {
    fields.put(suspect.key);
    fields.put(suspect.has_died_solo ? 1 : 0);
  }
  return bytes;
}

std::optional<TraceNote> TraceNote::decode(std::string_view bytes) {
  journal::FieldReader reader(bytes);
  const auto flag = [&reader] {
    const std::uint64_t number = reader.number();
    if (number > 1) reader.fail();
    return number == 1;
  };
  TraceNote note;
  note.is_watched = flag();
  note.is_solo = flag();
  if (flag()) note.turn = take_crash(reader);
  while (!reader.at_end() && note.suspects.size() < suspects_max)
    note.suspects.push_back({reader.number(), flag()});
  if (!reader.ok() || !reader.at_end()) return std::nullopt;
  return note;
}

std::optional<Crash> TurnTrace::open(const std::optional<LostOwner>& lost, const CrashList& known,
                                     std::int64_t now_ns) {
  opened_ns_ = now_ns;
  if (!lost) {
    note_ = {};
    return std::nullopt;
  }
  std::optional<Crash> blamed;
  if (note_.turn && !known.has(note_.turn->process)) blamed = suspect_announced_turn();
  withdraw();
  const bool is_unexplained = !known.has(lost->process);
  is_tracing_ = !note_.suspects.empty() || (is_unexplained && (note_.is_watched || lost->was_brief));
  note_.is_watched = note_.is_watched || is_unexplained;
  return blamed;
}

std::optional<Crash> TurnTrace::suspect_announced_turn() {
  auto& suspects = note_.suspects;
  const std::uint64_t key = suspect_key_of(*note_.turn);
  const auto known = std::ranges::find(suspects, key, &TraceNote::Suspect::key);
  if (known == suspects.end()) {
    if (suspects.size() == TraceNote::suspects_max) suspects.erase(suspects.begin());
    suspects.push_back({key, note_.is_solo});
  } else if (std::exchange(known->has_died_solo, true)) {  // a suspect always runs solo
    suspects.erase(known);
    return note_.turn;
  }
  return std::nullopt;
}

TurnTrace::Step TurnTrace::before(const Crash& turn, SoloLock& lock, std::int64_t now_ns) {
  const std::uint64_t key = suspect_key_of(turn);
  if (note_.turn && suspect_key_of(*note_.turn) != key) {
    withdraw();
    return Step::commit;
  }
  if (!note_.is_solo && lock.is_held(now_ns)) return Step::wait;
  if (note_.turn) return Step::run;
  const auto suspect = std::ranges::find(note_.suspects, key, &TraceNote::Suspect::key);
  std::uint32_t& announced = announced_[static_cast<std::size_t>(turn.turn.cause)];
  if (suspect != note_.suspects.end()) {
    if (suspect->has_died_solo && now_ns < opened_ns_ + deciding_run_delay_ns(turn)) return Step::wait;
    lock_token_ = lock.acquire(now_ns);
    if (!holds_lock()) return Step::wait;
  } else if (turn.turn.cause != CrashCause::unrepeated && announced < group_turns) {
    ++announced;
    lock_token_ = lock.acquire_spare(now_ns);
  } else {
    if (++grouped_ == turns_max) stop_tracing();
    return grouped_ % group_turns == 0 ? Step::commit : Step::run;
  }
  note_.turn = turn;
  note_.is_solo = holds_lock();
  return Step::commit;
}

bool TurnTrace::after_turn() {
  if (!note_.turn) return false;
  const std::uint64_t key = suspect_key_of(*note_.turn);
  std::erase_if(note_.suspects, [key](const TraceNote::Suspect& suspect) { return suspect.key == key; });
  return withdraw();
}

bool TurnTrace::withdraw() {
  const bool was_announced = note_.turn.has_value();
  note_.turn.reset();
  note_.is_solo = false;
  return was_announced;
}

bool TurnTrace::expire(std::int64_t now_ns) {
  if (!note_.is_watched || now_ns < opened_ns_ + watch_ns) return false;
  note_ = {};
  stop_tracing();
  return true;
}

void TurnTrace::on_committed(SoloLock& lock) {
  if (holds_lock() && !note_.turn) lock.release(std::exchange(lock_token_, 0));
}

}  // namespace shoal::engine
