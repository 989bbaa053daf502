#include "tests/sim/lanes/erasure_oracle.hpp"

#include <algorithm>

namespace shoal::sim {

ErasureOracle::Request ErasureOracle::noting(const std::string& entity, std::uint64_t number) {
  entities_[entity].notes[number].sent = ++now_;
  return {entity, now_};
}

ErasureOracle::Request ErasureOracle::erasing(const std::string& entity, std::uint32_t host) {
  entities_[entity].erasures[++now_].host = host;
  return {entity, now_};
}

void ErasureOracle::check_listed(const Request& request, const Numbers& numbers) {
  std::map<std::uint64_t, Note>& notes = entities_[request.entity].notes;
  std::uint64_t previous = 0;
  for (const std::uint64_t number : numbers) {
    const std::string which = "note " + std::to_string(number) + " of " + request.entity;
    const auto found = notes.find(number);
    if (found == notes.end()) return breaches_.breach(which + " comes from a failed turn");
    Note& note = found->second;
    if (note.gone < request.sent) return breaches_.breach("resurrected: " + which);
    if (note.previous.value_or(previous) != previous) return breaches_.breach(which + " is in two histories");
    note.previous = previous;
    note.seen = std::min(note.seen, now_);
    previous = number;
  }
}

void ErasureOracle::answered(const Request& request, const Numbers& numbers) {
  ++now_;
  check_listed(request, numbers);
  Entity& entity = entities_[request.entity];
  for (auto& [number, note] : entity.notes) {
    if (note.seen > request.sent || note.gone != never || std::ranges::count(numbers, number) > 0) continue;
    const auto may_follow = [sent = note.sent](const auto& erasure) { return erasure.second.ended > sent; };
    if (std::ranges::none_of(entity.erasures, may_follow))
      return breaches_.breach("lost: note " + std::to_string(number) + " of " + request.entity);
    note.gone = now_;
  }
}

void ErasureOracle::erased(const Request& request) {
  Entity& entity = entities_[request.entity];
  entity.erasures.at(request.sent).ended = ++now_;
  for (auto& [number, note] : entity.notes) {
    if (note.seen > request.sent || note.gone != never) continue;
    note.gone = now_;
    ++erased_notes_;
  }
}

void ErasureOracle::hosts_are(const std::set<std::uint32_t>& hosts) {
  if (hosts == hosts_) return;
  hosts_ = hosts;
  ++now_;
  for (auto& [name, entity] : entities_) {
    for (auto& [sent, erasure] : entity.erasures) {
      if (!hosts.contains(erasure.host)) erasure.ended = std::min(erasure.ended, now_);
    }
  }
}

}  // namespace shoal::sim
