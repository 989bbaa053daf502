#pragma once
// AlarmTable holds the alarms of a Kit's entities, at most one each, in the order in which they fire.

#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "shoal/record.hpp"

namespace shoal::testkit {

class AlarmTable {
 public:
  std::optional<Timestamp> find(const std::string& id) const {
    const auto found = by_id_.find(id);
    return found == by_id_.end() ? std::nullopt : std::optional(found->second);
  }

  // Keeps the earlier of the entity's old and new time.
  void set(const std::string& id, Timestamp time) {
    if (const auto old = find(id); old && *old <= time) return;
    erase(id);
    by_id_.emplace(id, time);
    by_time_.emplace(time, id);
  }

  void erase(const std::string& id) {
    if (const auto old = by_id_.extract(id)) by_time_.erase({old.mapped(), id});
  }

  const std::set<std::pair<Timestamp, std::string>>& by_time() const { return by_time_; }

 private:
  std::map<std::string, Timestamp> by_id_;
  std::set<std::pair<Timestamp, std::string>> by_time_;
};

}  // namespace shoal::testkit
