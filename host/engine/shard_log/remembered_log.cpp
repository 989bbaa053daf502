#include "host/engine/shard_log/remembered_log.hpp"

#include <utility>
#include <variant>

#include "host/engine/messages/entity_ref.hpp"

namespace shoal::engine {

void RememberedLog::started(std::string_view id, Start start) {
  if (const auto found = stopped_.find(id); found != stopped_.end()) stopped_.erase(found);
  if (remembered_.add(id, hash_of(id)) && start == Start::unrecorded) started_.emplace(id);
}

bool RememberedLog::stopped(std::string_view id) {
  if (!remembered_.remove(id, hash_of(id))) return false;
  if (const auto found = started_.find(id); found != started_.end()) started_.erase(found);
  stopped_.emplace(id);
  return true;
}

bool RememberedLog::has(std::string_view id) const { return remembered_.has(id, hash_of(id)); }

void RememberedLog::erase(std::string_view id) {
  stopped(id);
  if (const auto found = stopped_.find(id); found != stopped_.end()) stopped_.erase(found);
}

template <class Body>
void RememberedLog::append_ids(const Ids& ids) {
  const std::size_t capacity = log_.record_bytes_max() / 2;
  std::size_t bytes = 0;
  id_views_.clear();
  for (const std::string& id : ids) {
    if (bytes + id.size() + id_bytes_beside > capacity && !id_views_.empty()) {
      log_.append(Body{id_views_});
      id_views_.clear();
      bytes = 0;
    }
    id_views_.push_back(id);
    bytes += id.size() + id_bytes_beside;
  }
  log_.append(Body{id_views_});
}

void RememberedLog::append_changes() {
  if (!started_.empty()) append_ids<journal::EntitiesStarted>(std::exchange(started_, {}));
  if (!stopped_.empty()) append_ids<journal::EntitiesStopped>(std::exchange(stopped_, {}));
}

void RememberedLog::replay(const journal::RecordBody& body) {
  for (const std::string_view id : journal::erased_by(body)) remembered_.remove(id, hash_of(id));
  if (const auto* turn = std::get_if<journal::TurnRecord>(&body)) {
    if (turn->effects.erased.empty()) remembered_.add(turn->entity, hash_of(turn->entity));
  } else if (const auto* states = std::get_if<journal::States>(&body)) {
    for (const journal::StoredState& state : states->entities)
      remembered_.add(state.entity, hash_of(state.entity));
  } else if (const auto* started = std::get_if<journal::EntitiesStarted>(&body)) {
    for (const std::string_view id : started->entities) remembered_.add(id, hash_of(id));
  } else if (const auto* stopped = std::get_if<journal::EntitiesStopped>(&body)) {
    for (const std::string_view id : stopped->entities) remembered_.remove(id, hash_of(id));
  }
}

bool RememberedLog::write_checkpoint(const CheckpointWriter& writer) {
  const std::vector<std::string_view> ids = remembered_.walk(writer.step_bytes, id_bytes_beside);
  if (!ids.empty()) writer.append(journal::EntitiesStarted{ids});
  return ids.empty();
}

void RememberedLog::clear() {
  remembered_.clear();
  started_.clear();
  stopped_.clear();
}

}  // namespace shoal::engine
