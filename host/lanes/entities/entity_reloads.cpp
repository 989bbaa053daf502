#include "host/lanes/entities/entity_reloads.hpp"

#include <utility>

namespace shoal::lanes {

void EntityReloads::add(std::string_view id) {
  to_reload_.emplace(id);
  enlist();
}

bool EntityReloads::is_due() const {
  const StoredStates& stored = states_.ledger();
  return !to_reload_.empty() && reloading_.empty() &&
         (!stored.has_store() || context_.shared_state->is_store_stuck || stored.given_out(puts_));
}

// Unwritten states stay in memory meanwhile, because the replayed events are applied to them.
void EntityReloads::start() {
  reloading_.swap(to_reload_);
  for (const std::string& id : reloading_) {
    if (const journal::SharedState state = states_.ledger().find(id))
      states_.ledger().put(state, hash_of(id), StoredStates::held);
  }
}

void EntityReloads::finish(const std::function<void(const std::string&)>& reloaded) {
  StoredStates& stored = states_.ledger();
  ++finished_;
  for (const std::string& id : std::exchange(reloading_, {})) {
    if (const journal::SharedState state = stored.find(id)) stored.put(state, hash_of(id), 1);
    reloaded(id);
  }
  puts_ = stored.puts();
  enlist();
}

}  // namespace shoal::lanes
