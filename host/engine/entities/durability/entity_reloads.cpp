#include "host/engine/entities/durability/entity_reloads.hpp"

#include <utility>

namespace shoal::engine {

void EntityReloads::add(std::string_view id) {
  to_reload_.emplace(id);
  is_pending_ = true;
  enlist();
}

void EntityReloads::cancel(std::string_view id) {
  if (is_pending_) to_reload_.erase(std::string(id));
  if (is_reading_) reloading_.erase(std::string(id));
}

bool EntityReloads::is_due() const {
  const StoredStates& stored = states_.ledger();
  return is_pending_ && !is_reading_ &&
         (!stored.has_store() || context_.shared_state->is_store_stuck || stored.given_out(puts_));
}

journal::ReadFrom EntityReloads::start() {
  reloading_.swap(to_reload_);
  is_reading_ = std::exchange(is_pending_, false);
  StoredStates& stored = states_.ledger();
  const journal::ResumePoint& point = states_.resume_point();
  reads_whole_log_ = !point.is_set();
  for (const std::string& id : reloading_) {
    const std::uint64_t hash = hash_of(id);
    const journal::SharedState unwritten = stored.find(id);
    if (!point.is_set()) {
      // The log may begin with an erased entity that had the same id, whose events must not be applied to an
      // unwritten state of its successor. A tombstone therefore holds that state's place in the write order.
      if (unwritten) stored.put_tombstone(id, hash, StoredStates::held);
    } else if (const auto base = unwritten ? std::optional(*unwritten) : states_.read_now(id, hash)) {
      stored.put(base->view(), hash, StoredStates::held);
    }
  }
  return point.is_set() ? journal::ReadFrom{point.begin, point.bookmark} : journal::Sequence{1};
}

void EntityReloads::finish(bool has_given_up, const std::function<void(const std::string&)>& reloaded) {
  // The states that are released below may be older than a light checkpoint that has ended meanwhile.
  if (has_given_up && reads_whole_log_) states_.forget_resume_point();
  StoredStates& stored = states_.ledger();
  ++finished_;
  is_reading_ = false;
  for (const std::string& id : std::exchange(reloading_, {})) {
    if (const journal::SharedState state = stored.find(id)) stored.put(state->view(), hash_of(id), 1);
    reloaded(id);
  }
  puts_ = stored.puts();
  enlist();
}

}  // namespace shoal::engine
