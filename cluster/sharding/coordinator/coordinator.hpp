#pragma once
// A Coordinator assigns each shard a home (a host) during one epoch, which is one term of office. Planner and
// AdminRequests make the decisions. This class appends the decisions to the coordinator's log, and publishes
// them to the members once they are committed. A cluster without a journal has no such log.
//
//   with a log:    claiming ──log read──► deciding ⇄ appending
//   without one:   gathering ──every member has reported or is gone──► deciding
//
// A member that has reported its shards for an epoch rejects the tables of earlier epochs. Once a coordinator
// without a log has all reports, it therefore knows every shard that is open, or that an earlier decision may
// still open. For each module, it also adopts the highest-numbered Deployment that any member has.
//
// Sharding destroys the Coordinator when the log is lost or `is_superseded` is true. There is at most one
// update in flight, and one report per member.

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "cluster/sharding/arbitration/election.hpp"
#include "cluster/sharding/arbitration/tenure.hpp"
#include "cluster/sharding/coordinator/admin_requests.hpp"
#include "cluster/sharding/protocol/outputs.hpp"
#include "shoal/base/result.hpp"

namespace shoal::sharding {

class Coordinator {
 public:
  // `last` is this host's own table, and `epoch_seen` the highest epoch that this host knows. All references
  // must outlive the coordinator.
  // `attempt` tags this coordinator's log commands, so that late results of earlier ones can be ignored.
  // `tenure` is null unless the log records the members.
  Coordinator(const Config& config, const MemberList& member_list, const Election& election,
              const HomeTable& last, History& history, Attempt attempt, std::uint64_t epoch_seen,
              Tenure* tenure);
  Coordinator(const Coordinator&) = delete;
  Coordinator& operator=(const Coordinator&) = delete;

  // Passes the content of the log. Fails with `failed` if a log record is unreadable or out of sequence.
  Result<void> log_claimed(std::uint64_t log_epoch, const std::vector<std::string>& records);
  void log_committed();
  void take_report(Uid from, const Report& report, Now now);
  void take_loads(Uid from, const Loads& loads);
  void take_deployment(const Deployment& deployment);
  void answered(AskId ask, AllocationAnswer answer) { asks_.answered(ask, std::move(answer)); }
  void request(RequestId id, Request request, Now now) { admin_requests_.take(id, std::move(request), now); }
  // Called when a member has missed an update, and needs the full table of homes.
  void want_table(Uid member) { wanting_.insert(member); }
  // Sets the members that must give up their shards because they cannot talk to another member.
  void set_sidelined(const std::vector<Uid>& members) {
    needs_review_ |= known_.health.set_sidelined(members);
  }
  // See ClockWatch::skewed.
  void set_skewed(const std::map<Uid, std::int64_t>& members) {
    needs_review_ |= known_.health.set_skewed(members);
  }
  // Called when a message from another coordinator has arrived.
  void on_epoch(std::uint64_t epoch);
  void step(Now now, Outputs& outputs);
  // Replies to the pending requests. Must be called before destruction.
  void end(Outputs& outputs) { admin_requests_.end(outputs); }

  std::int64_t wakeup_ms() const;
  bool is_superseded() const { return is_superseded_; }
  // Whether a successor would find all decisions, either in the log or, without a log, in the reports of the
  // reachable shard owners.
  bool may_end() const;
  std::uint64_t epoch_seen() const { return epoch_seen_; }

 private:
  enum class State : std::uint8_t { idle, claiming, claimed, gathering, deciding, appending, committed };

  void follow_member_list(std::int64_t now_ms);
  bool has_all_reports() const;
  bool has_all_deployments() const;
  void rebuild(Now now, Outputs& outputs);
  std::int64_t review_due_ms() const;
  void decide(Now now, Outputs& outputs);
  void review(Now now, Outputs& outputs);
  void append(Update update, Now now, Outputs& outputs);
  bool is_checkpoint_due() const;
  void checkpoint(Now now, Outputs& outputs);
  void write(LogCommand command, Now now, Outputs& outputs);
  void publish(Now now, Outputs& outputs);
  void send_whole(const std::vector<Uid>& to, Outputs& outputs) const;
  void send_heartbeats(std::int64_t now_ms, Outputs& outputs);
  std::vector<Uid> reachable() const;
  bool may_speak() const { return state_ == State::gathering || table_.version().epoch == epoch_; }
  Decision next_version() const { return {epoch_, number_seen_ + 1}; }

  const Config& config_;
  const MemberList& member_list_;
  const Election& election_;
  const HomeTable& last_;
  History& history_;
  Attempt attempt_;
  Tenure* tenure_;
  State state_ = State::idle;
  std::uint64_t epoch_;
  std::uint64_t epoch_seen_;
  std::uint64_t number_seen_;
  bool is_superseded_ = false;
  CoordinatorState known_{config_, member_list_};
  HomeTable& table_ = known_.table;
  std::optional<Update> pending_;  // the update being appended; empty for a checkpoint or a renewal
  std::map<Uid, Report>& reports_ = known_.reports;
  Asks asks_{known_, attempt_};
  Targets targets_{known_, asks_};
  Planner planner_{known_, targets_};
  AdminRequests admin_requests_{known_, asks_, targets_, history_};
  HomeTable::Deployments gathered_;  // the highest-numbered deployment of each module, while gathering
  std::set<Uid> wanting_;
  std::set<Uid> supplied_;  // the members whose last heartbeat said that no more shards are planned for them
  std::uint64_t member_list_revision_ = 0;
  std::size_t logged_bytes_ = 0;  // the bytes logged since the last checkpoint began
  std::size_t checkpoint_bytes_ = 0;
  bool needs_review_ = true;
  bool greets_ = false;  // members that have not reported get a heartbeat at once
  std::int64_t reports_due_ms_ = never_ms;
  std::int64_t next_review_ms_ = 0;
  std::int64_t next_heartbeat_ms_ = 0;
  std::int64_t appended_ms_ = 0;
};

}  // namespace shoal::sharding
