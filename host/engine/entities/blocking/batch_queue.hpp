#pragma once
// BatchQueue holds the entities of one blocking type whose next input waits for a batch, and decides when a
// batch is due. The inputs stay in their mailboxes until then.
//
// The type's BlockingPort owns the object, and only its lane uses it. An entity is added once for each time
// that it has become ready, and may have changed or ended by the time that it is taken.

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <list>
#include <optional>

#include "host/engine/entities/entity_table.hpp"
#include "host/engine/messages/entity_ref.hpp"
#include "host/modules/known_type.hpp"

namespace shoal::engine {

// What all inputs of a batch have in common.
struct BatchKind {
  bool operator==(const BatchKind&) const = default;

  Side side = 0;
  modules::MessageNumber message{};
  std::uint32_t size_max = 1;
  std::uint32_t wait_ms = 0;
  bool is_retry = false;  // their entities have had a Retry
};

class BatchQueue {
 public:
  struct Member {
    EntityRef entity;
    std::int64_t due_ns;  // on the steady clock
  };
  struct Group {
    BatchKind kind;
    std::deque<Member> members{};
    bool is_urgent = false;  // waiting would hold up other input
  };
  // Says whether the members' mailboxes have enough inputs for a batch.
  using IsFull = std::function<bool(const Group&)>;

  bool empty() const { return groups_.empty(); }
  // Returns the group that the entity has joined.
  Group& add(const BatchKind& kind, const EntityRef& entity, std::int64_t now_ns);
  // Returns a group whose batch is due, or null. The groups take turns. The caller removes the members that
  // it has served, and then calls `drop_empty`.
  Group* find_due(std::int64_t now_ns, const IsFull& is_full);
  void drop_empty();
  // When the first batch is due, unless it fills before.
  std::optional<std::int64_t> next_due_ns() const;
  void forget(ShardId shard);

  // Called when a batch with this many entities has returned Retry. Delays all batches of retried inputs.
  void pause_retries(std::size_t entity_count, std::int64_t now_ns);
  // Called when a batch has ended in another way.
  void resume_retries() { retries_from_ns_ = 0; }

 private:
  std::int64_t earliest_ns(const Group& group) const { return group.kind.is_retry ? retries_from_ns_ : 0; }

  std::list<Group> groups_;
  std::int64_t retries_from_ns_ = 0;
};

}  // namespace shoal::engine
