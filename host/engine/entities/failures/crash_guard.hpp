#pragma once
// CrashGuard holds what the known crashes mean for one shard: which messages are refused, which entities are
// parked, and whether turns have to wait. It also covers the entities that the configuration or an operator
// parks. A shard without any of these pays for three flags per turn. ../../crashes.md has the rules. [lane]

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "host/engine/counters/dead_letter.hpp"
#include "host/engine/entities/timers/timer_queue.hpp"
#include "host/engine/entities/type_policy.hpp"
#include "host/engine/shard_tables/annotations.hpp"
#include "host/engine/turns/crash_list.hpp"
#include "host/engine/turns/turn.hpp"
#include "shoal/base/result.hpp"

namespace shoal::engine {

inline constexpr std::string_view why_crashed = "a host crashed while handling it, so it is not run again";
inline constexpr std::string_view why_parked_by_configuration =
    "the entity is parked by the configuration: remove it from its type's key `parked` with "
    "'shoal apply'";
std::string why_suspended(std::string_view type);

struct NextReminder {};
// An entity's next queued message, a timer, or the shard's next due reminder.
using DeferredTurn = std::variant<EntityRef, TimerQueue::Due, NextReminder>;

// The turns that wait at a gated shard, in order of arrival. Each stands for a queued message or a timer, so
// their limits bound the queue.
struct DeferredTurns {
  std::deque<DeferredTurn> queue;
  bool has_reminder = false;
  bool is_listed = false;      // the shard is in ShardList::deferring
  bool awaits_commit = false;  // the next turn waits for the commit of the trace's last note
};

class CrashGuard {
 public:
  // How far the shard has left a generation that is ending.
  enum class Progress : std::uint8_t { switching, stuck, finished };
  struct Parked {
    std::int64_t unix_ms = 0;
    std::uint32_t crashes = 0;  // 0 if an operator has parked the entity
    std::string reason;
  };

  // `parked_ids` comes from the configuration, and may be null.
  CrashGuard(TypeNumber type, std::string_view type_name, ShardId shard,
             std::shared_ptr<const EntityIds> parked_ids)
      : screens_(parked_ids != nullptr),
        type_(type),
        type_name_(type_name),
        shard_(shard),
        configured_(std::move(parked_ids)) {}

  void follow(const CrashList& crashes, std::string_view member, const Generations& generations,
              Progress progress);
  void set_traced(bool traced) { is_traced_ = traced; }

  // Whether each turn is logged before it runs.
  bool is_traced() const { return is_traced_; }
  // Whether no turn may run, because the type is suspended or may be about to be rolled back.
  bool is_held() const { return is_held_; }
  bool is_type_suspended() const { return is_suspended_; }
  // Whether entities must not switch generations until the verdict on a crash is known.
  bool halts_rollout() const { return halts_rollout_; }

  // Whether any message is refused, or any entity is parked.
  bool screens() const { return screens_; }
  // Returns why the turn must not run, or `none`. A crashed Kafka record passes, because its source decides.
  DeadLetterReason screen(Turn& turn);
  // `entity_id` identifies the entity that handles the record.
  bool has_crashed(std::string_view entity_id, const shoal_record& record) const;
  // Empty if the entity is not parked here.
  std::string_view why_parked(std::string_view id) const;
  bool is_parked(std::string_view id) const { return screens_ && !why_parked(id).empty(); }
  // Parks the entity at an operator's request, until `unpark`. Fails if too many entities are parked.
  Result<void> park(std::string_view id, std::int64_t unix_ms);
  // Undoes `park`. The effects of crashes are undone in the list of crashes.
  void unpark(std::string_view id);
  // Replaces the operator's parkings with those in the shard's log. The values are their Unix times in ms.
  void restore_parked(const Annotations::Values& logged);
  // The entities that crashes or an operator have parked.
  const std::map<std::string, Parked, std::less<>>& parked() const { return parked_; }
  // The entities of all shards that the configuration parks, or null.
  const EntityIds* configured() const { return configured_.get(); }
  bool is_configured(std::string_view id) const {
    return configured_ != nullptr && configured_->contains(id);
  }
  // Whether the generation's code must not even load the entity's state.
  bool bars(std::string_view id, const modules::EntityType& type) const;
  // Whether the fallback of a trial has crashed a host in this entity, or too often in others.
  bool bars_fallback(std::string_view id) const {
    return !fallback_crashes_.empty() && (fallback_crashes_.size() >= crashes_to_suspend ||
                                          fallback_crashes_.contains(id.substr(0, crash_entity_bytes_max)));
  }
  // Whether a batch has crashed a host lately. Inputs then run alone, so that the next crash names its cause.
  bool splits_batches(std::int64_t unix_ms) const { return unix_ms < splits_batches_until_ms_; }
  // Whether a bar was lifted since the last call.
  bool take_lifted() { return std::exchange(has_lifted_, false); }

 private:
  void add_effects(const Crash& crash, const CrashList& crashes);
  void update_screens();

  bool screens_;
  bool is_held_ = false;
  bool is_suspended_ = false;
  bool is_traced_ = false;
  bool halts_rollout_ = false;
  bool has_lifted_ = false;
  std::int64_t splits_batches_until_ms_ = 0;
  TypeNumber type_;
  std::string type_name_;
  ShardId shard_;
  std::shared_ptr<const EntityIds> configured_;
  std::vector<Crash> refused_;
  std::vector<Crash> barred_;
  std::multiset<std::string, std::less<>> fallback_crashes_;  // the id of the entity in each
  std::map<std::string, Parked, std::less<>> parked_;
  std::set<std::uint64_t> matched_;  // the crashes whose unnumbered message has been refused
};

}  // namespace shoal::engine
