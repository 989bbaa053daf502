#include "host/engine/lane.hpp"

#include <pthread.h>
#include <spdlog/spdlog.h>

#include <algorithm>
#include <utility>

#include "host/engine/context/beat.hpp"
#include "host/engine/context/idle_shards.hpp"
#include "host/engine/inputs/kept_windows.hpp"
#include "host/engine/inputs/lane_breakers.hpp"
#include "host/engine/outputs/lane_checkpoints.hpp"
#include "host/engine/shards/shard_waits.hpp"
#include "host/engine/turns/crash_report.hpp"
#include "host/modules/thread_exits.hpp"
#include "shoal/base/assert.hpp"

namespace shoal::engine {

namespace {

using namespace std::chrono_literals;

constexpr auto blocked_interval = 1ms;
constexpr auto end_interval = 100ms;
// A round has one slice for switches, so a long round would give them less than their share of the time.
constexpr std::size_t batches_while_switching = 8;
constexpr auto latency_window = 10s;

}  // namespace

Lane::Lane(Options options) : ctx_(std::move(options)) {}

Lane::~Lane() { SHOAL_ASSERT(!thread_.joinable()); }

void Lane::connect(const std::vector<Lane*>& lanes) {
  lanes_ = lanes;
  std::vector<Inbox*> inboxes;
  inboxes.reserve(lanes.size());
  for (Lane* lane : lanes) inboxes.push_back(&lane->ctx_.inbox);
  ctx_.watermarks = lanes.front()->ctx_.watermarks;
  ctx_.frontiers = lanes.front()->ctx_.frontiers;
  outflow_.messages().connect(std::move(inboxes));
}

void Lane::use_log(std::unique_ptr<journal::LaneLog> log) {
  ctx_.use_log(std::move(log));
  outflow_.messages().share_ask_capacity();
}

void Lane::use_store(std::unique_ptr<journal::LaneStore> store, std::size_t unwritten_bytes_max) {
  ctx_.store = std::move(store);
  ctx_.shared_state.store = ctx_.store.get();
  outflow_.backlog().set_unwritten_bytes_max(unwritten_bytes_max);
}

void Lane::start() {
  thread_ = std::thread([this] {
    const CrashWitness witness(ctx_.shared_state.turn_watch);
    const modules::ThreadExits exits;
    while (run_once()) continue;
  });
  pthread_setname_np(thread_.native_handle(), ("lane-" + std::to_string(ctx_.options.index.value)).c_str());
  SHOAL_ASSERT(pthread_getcpuclockid(thread_.native_handle(), &cpu_clock_) == 0);
}

void Lane::set_lease(Clock::time_point until, std::chrono::system_clock::time_point until_wall) {
  ctx_.lease.set(until, until_wall);
  put(std::span<const kafka::DeliveryReport>{});
}

double Lane::cpu_seconds() const {
  timespec time{};
  if (clock_gettime(cpu_clock_, &time) != 0) return 0;
  return static_cast<double>(time.tv_sec) + static_cast<double>(time.tv_nsec) / 1e9;
}

// --- The loop

bool Lane::run_once() {
  const bool has_spun = was_idle_ && sleep();
  if (step() == LaneStep::runs && is_drained()) begin_end();
  if (step() != LaneStep::runs) {
    if (awaits_other_lanes()) return true;
    end();
    enter(LaneStep::ended);
    return false;
  }
  was_idle_ = !work();
  if (!was_idle_) {
    sources_.limit_prefetch();
    catch_up_checkpoints(ctx_, outflow_.backlog());
  }
  if (write_back_.run()) was_idle_ = false;
  if (run_parts(RoundStage::after_round, has_spun || !was_idle_)) was_idle_ = false;
  if (ctx_.options.clock.now() >= tick_due_) tick();
  return true;
}

// Does one round of work. Returns false if there was nothing to do.
bool Lane::work() {
  bool worked = outflow_.outputs().take_reports();
  worked |= run_tasks();
  crashes_.follow();
  if (ctx_.shared_state.is_lease_expired) ready_.resume_if_leased();
  worked |= durable_.poll();
  if (remote_ != nullptr) worked |= run_moves();
  outflow_.release();
  worked |= closing_.run();
  worked |= read_aheads_.run();
  if (outflow_.waits_for_producer()) return run_parts(RoundStage::after_turns, worked) || worked;
  if (ctx_.shared_state.are_workers_due) due_.start_workers();
  worked |= ready_.run_timers();
  if (ctx_.shared_state.are_reminders_due) worked |= due_.run_reminders();
  worked |= crashes_.run();
  worked |= ready_.run_ready();
  worked |= blocking_.run();
  worked |= messages_.run(ctx_.is_switching ? batches_while_switching : batches_at_once);
  worked |= messages_.replies().run_ordered();
  worked |= run_parts(RoundStage::before_records, worked);
  if (!messages_.slow().is_held()) worked |= forwards_.run();
  if (!messages_.slow().is_held()) worked |= records_.run();
  worked |= run_parts(RoundStage::after_records, worked);
  return run_parts(RoundStage::after_turns, worked) || worked;
}

// `worked` says whether the round has done anything so far. Returns false if no part had anything to do.
bool Lane::run_parts(RoundStage stage, bool worked) {
  bool ran = false;
  for (const auto& [schedule, part] : parts_) {
    if (schedule.round == stage) ran |= part->run(worked || ran ? LaneLoad::busy : LaneLoad::idle);
  }
  return ran;
}

void Lane::tick_parts(TickStage stage) {
  for (const auto& [schedule, part] : parts_) {
    if (schedule.tick == stage) part->tick();
  }
}

bool Lane::run_tasks() {
  for (const ScheduledPart& one : parts_) one.part->refresh();
  Task task;
  bool ran = false;
  while (ctx_.inbox.take_task(task)) {
    task(*this);
    ran = true;
  }
  return ran;
}

bool Lane::run_moves() {
  std::set<ShardKey> reached;
  if (remote_->has_moves()) reached = remote_->run(ctx_.inbox.idle() && !messages_.is_paused());
  if (!reached.empty()) tells_.hurry(reached);
  if (remote_->has_leave_flushes() && !messages_.is_taking_up()) remote_->run_leave_flushes();
  return !reached.empty();
}

void Lane::tick() {
  ctx_.shared_state.turn_watch.beat();
  const auto now = ctx_.options.clock.now();
  const std::int64_t wall_ns = ctx_.options.clock.wall_ns();
  ctx_.wall_clock_ahead_ns = wall_ns - ctx_.steady_ns();
  wake_due_shards(ctx_, wall_ns / ns_per_ms);
  records_.tick();
  for (const auto& reader : sources_.readers()) {
    reader->set_beat(beat_of(ctx_, *ctx_.shards.find(reader->plan().type)));
    reader->tick(now);
  }
  sources_.follow_groups(records_.paused());
  sources_.follow_pauses(records_.paused());
  outflow_.messages().dead_letters().tick();
  if (const std::uint64_t more = ctx_.shared_state.stop_timeout_lines.take_suppressed(); more > 0)
    spdlog::warn("lane {}: {} more entities did not stop in time", ctx_.options.index.value, more);
  ctx_.shards.apply_limits();
  due_.run_reminders();
  due_.start_workers();
  due_.start_remembered();
  tick_breakers(ctx_);
  tells_.send_again();
  forwards_.tick();
  messages_.replies().tick();
  ctx_.shards.expire_requests(ctx_.steady_ns());
  ctx_.shards.expire_keys((ctx_.steady_ns() + ctx_.wall_clock_ahead_ns) / ns_per_ms);
  outflow_.outputs().retry_refused();
  due_.passivate_idle();
  tick_parts(TickStage::before_writes);
  write_back_.tick();
  outflow_.backlog().write();
  write_checkpoints(ctx_, outflow_.backlog());
  if (remote_ != nullptr) remote_->tick();
  messages_.tick();
  tick_parts(TickStage::after_writes);
  crashes_.tick();
  read_aheads_.tick();
  ctx_.shared_state.watches.expire(ctx_.steady_ns(), [this](TypeNumber type, ShardId shard) {
    return find_shard(type, shard) != nullptr;
  });
  ctx_.shared_state.followed.expire(ctx_.steady_ns(), [this](TypeNumber type, ShardId shard) {
    if (find_shard(type, shard) == nullptr) return false;
    note_waiter(ctx_, type);
    return true;
  });
  was_idle_ = false;  // the next round handles what the tick has queued
  due_.show();
  ctx_.shards.publish_loads();
  if (remote_ != nullptr) publish_shard_waits(ctx_, sources_, outflow_.backlog(), durable_.recovery_steps());
  tick_parts(TickStage::gauges);
  tick_parts(TickStage::after_gauges);
  put_idle_shards_to_sleep(ctx_, wall_ns / ns_per_ms);
  if (now >= rotate_due_) {
    ctx_.counters.record_latency.rotate();
    rotate_due_ = now + latency_window;
  }
  tick_due_ = now + tick_interval;
}

// Returns true if the lane has found work while spinning, and so has not slept.
bool Lane::sleep() {
  if (spin_.count() > 0) {
    const auto until = ctx_.options.clock.now() + spin_;
    while (ctx_.options.clock.now() < until) {
      if (work()) return true;
    }
  }
  const auto now = ctx_.options.clock.now();
  auto due = tick_due_;
  const auto wake_by = [&due](std::optional<std::int64_t> due_ns) {
    if (due_ns) due = std::min(due, Clock::time_point(std::chrono::nanoseconds(*due_ns)));
  };
  wake_by(ctx_.shared_state.timers.next_due_ns());
  wake_by(durable_.next_due_ns());
  wake_by(ctx_.pacer.next_due_ns());
  wake_by(forwards_.next_due_ns());
  wake_by(blocking_.next_due_ns());
  for (const ScheduledPart& one : parts_) wake_by(one.part->next_due_ns());
  const auto timeout =
      std::chrono::ceil<std::chrono::milliseconds>(std::max(due - now, Clock::duration::zero()));
  const MessageRouter& router = outflow_.messages().router();
  // A full lane does not signal when it has capacity again, nor a draining one when it has its replies.
  const bool polls = sources_.limit_prefetch() || router.blocked() || crashes_.needs_retry() ||
                     (replies_until_ && now < *replies_until_) ||
                     (remote_ != nullptr && remote_->needs_retry());
  // Messages that the lane may not run yet would wake it at once, and make it spin.
  wait(polls ? blocked_interval : timeout,
       outflow_.capacity().for_message() ? WakeFor::messages : WakeFor::no_messages);
  return false;
}

// The lane sleeps here, and nowhere else.
void Lane::wait(std::chrono::milliseconds timeout, WakeFor wake_for) {
  const LaneClock& clock = ctx_.options.clock;
  if (clock.wait != nullptr) return clock.wait(clock.context, timeout);
  ctx_.inbox.sleep(timeout, wake_for);
}

// --- Commands and inspection

void Lane::make_known(const Catalogue::Entry& type) {
  ctx_.catalogue.add(type);
  blocking_.share_catalogue();
}

void Lane::open_type(TypePlan plan) {
  LaneType& type = ctx_.shards.add_type(std::move(plan));
  note_waiter(ctx_, type.name->number);  // whoever waited before a restart is likely to return
  blocking_.open_port(type);
  make_known(type.catalogue_entry());
  if (type.memory->was_reopened) messages_.take_up_waiting();
  if (ctx_.options.hosts != nullptr && !type.plan.policy.is_local) return;
  for (std::uint32_t shard = 0; shard < type.shards.size(); ++shard) {
    if (type.plan.placement->lane_of(ShardId{shard}) == ctx_.options.index)
      open_shard(type.name->number, ShardId{shard});
  }
}

void Lane::open_shard(TypeNumber type, ShardId shard, const std::optional<journal::Decision>& decision,
                      std::uint32_t state_version, StoppedReaders readers) {
  if (step() != LaneStep::runs) return;
  const LaneType& of = *ctx_.shards.find(type);
  if (of.plan.policy.durability != Durability::none)
    return durable_.add(of, shard, decision, state_version, std::move(readers));
  Shard& added = ctx_.shards.add(type, shard, nullptr, ctx_.steady_ns());
  if (decision) added.set_decision(stamp_of(decision->number));
  ctx_.shared_state.are_workers_due = true;
  messages_.take_up_waiting(added);
  if (!added.is_preparing()) ctx_.report({ShardEvent::Kind::opened, type, shard});
}

void Lane::close_shard(TypeNumber type, ShardId shard, std::chrono::milliseconds limit, OnShardClosed done) {
  Shard* open = find_shard(type, shard);
  if (open == nullptr) return done({});
  for (const ScheduledPart& one : parts_) one.part->release(*open);
  closing_.close(*open, limit,
                 [this, key = ShardKey(type, shard), done = std::move(done)](ClosedShard closed) {
                   messages_.take_up_waiting(key);
                   done(std::move(closed));
                 });
}

void Lane::follow(const std::shared_ptr<const Homes>& homes) {
  const std::set<ShardKey> reached = remote_->follow(homes);
  // A non-durable shard stays open when it is reassigned to this host.
  ctx_.shards.for_each([this](Shard& shard) {
    const auto decision = remote_->decision_here({shard.type_number(), shard.id()});
    if (decision && is_older(shard.decision(), *decision) && !shard.is_durable() && !closing_.has(shard))
      shard.renew(*decision);
  });
  if (!reached.empty()) tells_.hurry(reached);
  messages_.take_up_waiting();
}

Result<void> Lane::open_source(SourcePlan plan) {
  return step() == LaneStep::runs ? sources_.open(std::move(plan)) : success();
}

void Lane::with_source(SourceIndex source, const std::function<void(SourceReader&)>& act) {
  if (SourceReader* reader = sources_.find(source)) act(*reader);
}

void Lane::make_checkpoint(const journal::LogShard& shard) const {
  const Shard* found = ctx_.shards.find(shard);
  if (found != nullptr && found->is_open()) found->journal()->checkpoint().request();
}

void Lane::submit_pending() {
  if (ctx_.log != nullptr) submit_appended(ctx_, CommitWait::caller);
}

TypeMemory* Lane::find_memory(TypeNumber type) const {
  const LaneType* found = ctx_.shards.find(type);
  return found == nullptr ? nullptr : found->memory.get();
}

void Lane::for_each_shard(TypeNumber type, const std::function<void(Shard&)>& visit) const {
  if (const LaneType* found = ctx_.shards.find(type)) found->for_each_shard(visit);
}

// --- Shutdown

void Lane::announce_drain() { ctx_.inbox.set_awaits_replies(true); }

void Lane::drain() {
  ctx_.draining.store(true, std::memory_order_release);
  ctx_.inbox.put(std::span<const kafka::DeliveryReport>{});
}

void Lane::join() {
  if (thread_.joinable()) thread_.join();
}

// A draining lane serves the others until none of them waits for a reply or an acknowledgement.
bool Lane::awaits_replies() {
  const Clock::time_point now = ctx_.options.clock.now();
  if (!replies_until_) {
    replies_until_ = now + last_replies_timeout;
    outflow_.messages().router().stop_waiting();
    ctx_.shards.for_each([](const Shard& shard) { shard.leave_held_records(); });
  }
  // An external ask that was readdressed after a reopen runs on another lane.
  const auto was_reopened = [](const LaneType& type) { return type.memory->was_reopened; };
  const bool routes_asks = remote_ != nullptr || std::ranges::any_of(ctx_.shards.types(), was_reopened);
  // A ready entity may be about to ask.
  bool awaits = !ctx_.held.empty() || !ctx_.shared_state.ready.empty() ||
                (routes_asks && outflow_.messages().asks().external() > 0);
  ctx_.shards.for_each([&](const Shard& shard) {
    if (shard.is_suspended()) return;
    awaits =
        awaits || shard.asks_at_risk() > 0 ||
        (shard.is_durable() ? awaits_kept_tells(ctx_.catalogue, shard) : shard.tells().windows().size() > 0);
  });
  // A turn that started later might be acknowledged too late, and run again after the restart.
  ctx_.leaves_kept_tells = now >= *replies_until_ - last_replies_timeout / 2;
  const bool has_time = now < *replies_until_;
  ctx_.inbox.set_awaits_replies(awaits && has_time);
  return has_time && (awaits || outflow_.messages().router().others_await_replies());
}

bool Lane::is_drained() {
  if (!ctx_.is_draining() || awaits_replies() || records_.paused() != nullptr || messages_.is_paused())
    return false;
  if (!ctx_.shared_state.ready.empty()) return false;
  const MessageRouter& router = outflow_.messages().router();
  return ctx_.outbox().empty() && ctx_.held.empty() && ctx_.inbox.idle() && !router.has_local() &&
         !router.blocked() && blocking_.is_idle() && sources_.is_drained() && crashes_.is_drained() &&
         (remote_ == nullptr || remote_->is_drained());
}

// Ends everything up to the entities of local types, which the other entities may still rely on.
void Lane::begin_end() {
  durable_.stop_opening();
  read_aheads_.stop_all();
  for (const ScheduledPart& one : parts_) one.part->stop();
  enter(LaneStep::commits);
  sources_.commit_last();

  enter(LaneStep::last_turns);
  end_asks();
  turn_away();
  ctx_.begin_turns(ctx_.steady_ns());
  messages_.refuse_waiting();
  if (remote_ != nullptr) {
    remote_->end();
    outflow_.messages().send_own();
  }
  ctx_.shards.for_each([this](Shard& shard) {
    // Entities of a shard whose log is still being read have no last turns.
    if (!shard.is_open()) durable_.throw_away(shard);
    if (!shard.is_local()) closing_.stop_at_shutdown(shard);
  });
  stop_blocking();
  enter(LaneStep::other_lanes);
}

// A lane with shards of a local type waits until the other shards of all lanes have stopped.
bool Lane::awaits_other_lanes() {
  bool has_local_shards = false;
  ctx_.shards.for_each([&](const Shard& shard) { has_local_shards = has_local_shards || shard.is_local(); });
  const auto has_stopped = [](const Lane* lane) { return lane->step() >= LaneStep::other_lanes; };
  if (!has_local_shards || std::ranges::all_of(lanes_, has_stopped)) return false;
  was_idle_ = false;
  turn_away();
  wait(blocked_interval, WakeFor::no_messages);
  return true;
}

void Lane::end() {
  enter(LaneStep::local_turns);
  ctx_.begin_turns(ctx_.steady_ns());
  ctx_.shards.for_each([this](Shard& shard) {
    if (shard.is_local()) closing_.stop_at_shutdown(shard);
  });
  stop_blocking();

  enter(LaneStep::outputs);
  durable_.close_logs([this] { wait(end_interval, WakeFor::no_messages); });
  outflow_.outputs().retained().retry();  // releases the held emits that no restart would produce again
  while (!outflow_.outputs().send(ctx_.outbox())) {
    turn_away();
    wait(end_interval, WakeFor::no_messages);
  }

  enter(LaneStep::handles);
  sources_.clear();
  closing_.lane_ended();
  ctx_.shards.clear();
}

// The offsets are committed, so a record whose ask ends here is read again. The asks of durable entities stay
// in their logs.
void Lane::end_asks() {
  ctx_.shards.for_each([this](const Shard& shard) {
    if (shard.is_suspended()) return;
    for (std::uint32_t i = 0; i < cut_offs_max && messages_.replies().cut_off(shard); ++i) {
      // A reply is queued at an asker that has no object at the moment.
      while (ready_.run_ready() || messages_.replies().run_ordered()) continue;
      stop_blocking();
    }
  });
  ctx_.shards.for_each([this](const Shard& shard) { messages_.replies().abandon_ordered(shard); });
  for (const Ask& ask : outflow_.messages().asks().close_all()) {
    if (ask.on_reply) {
      ask.on_reply(error(ErrorCode::unreachable, "the host is shutting down: the ask may have run"));
    } else if (const Shard& shard = ctx_.shards.at(ask.asker); !shard.is_durable()) {
      messages_.replies().abandon(shard, ask);
    }
  }
}

// Runs the last turns of blocking entities, once all of them are ready. Their outputs reach only Kafka.
void Lane::stop_blocking() {
  while (!blocking_.is_idle()) {
    turn_away();
    const bool ran = blocking_.exchange();
    ctx_.outgoing().roll_back({0, 0, 0});
    if (!outflow_.outputs().send(ctx_.outbox())) {
      wait(end_interval, WakeFor::no_messages);
    } else if (!ran) {
      wait(end_interval, WakeFor::messages);
    }
  }
}

// Consumes whatever arrives while the last turns run, so that it does not keep the lane awake.
void Lane::turn_away() {
  outflow_.outputs().take_reports();
  run_tasks();
  while (const auto message_batch = ctx_.inbox.take_batch()) {
    for (const OnReply& on_reply : message_batch->callbacks) {
      if (on_reply) on_reply(shutting_down());
    }
    if (message_batch->from.is_set()) outflow_.messages().turn_away(message_batch->envelopes);
  }
}

}  // namespace shoal::engine
