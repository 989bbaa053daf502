#include "host/features/inspection/lane/scan_run.hpp"

#include <utility>

#include "host/engine/context/lane_step.hpp"
#include "host/engine/outputs/commit_wait.hpp"
#include "host/features/inspection/lane/lane_listing.hpp"

namespace shoal::engine {

namespace {

constexpr std::int64_t scan_slice_ns = 100'000;
// An otherwise idle lane continues until a message arrives, because a round visits all of its partitions.
constexpr std::int64_t idle_scan_slice_ns = 1'000'000;

}  // namespace

void ScanRun::add(Job job) {
  if (jobs_.size() >= jobs_max)
    return job.done(error(ErrorCode::overloaded, "too many listings are in progress: try again later"));
  jobs_.push_back(std::move(job));
}

void ScanRun::stop() {
  for (const Job& job : std::exchange(jobs_, {})) job.done(shutting_down());
}

// The jobs take turns, and a job that waits passes its turn on.
bool ScanRun::run_slice(LaneLoad load) {
  using Step = ScanStep;
  // A page would be refused at its end, and the rows that it reads would need memory too.
  if (outflow_.backlog().is_full() && !ctx_.shared_state.is_store_stuck) return false;
  ctx_.begin_turns(ctx_.steady_ns());
  ctx_.turn.begin();  // if the module crashes, no record is blamed
  const auto has_time = [&] {
    const std::int64_t elapsed_ns = ctx_.steady_ns() - ctx_.turn.steady_now_ns();
    return elapsed_ns < scan_slice_ns ||
           (load == LaneLoad::idle && elapsed_ns < idle_scan_slice_ns && ctx_.inbox.idle());
  };
  bool worked = false;
  for (std::size_t left = jobs_.size(); left > 0 && !worked; --left) {
    Job job = std::move(jobs_.front());
    jobs_.pop_front();
    Result<Step> step = job.listing->step(ctx_, indexes_);
    worked = !step || step.value() != Step::waits;
    while (step && step.value() == Step::worked && has_time()) step = job.listing->step(ctx_, indexes_);
    if (!step) {
      job.done(step.error());
    } else if (step.value() != Step::ended) {
      jobs_.push_back(std::move(job));
    } else if (job.listing->needs_store()) {
      job.done(success());
    } else {
      await_commits(std::move(job));
    }
  }
  return worked;
}

// The wait also proves that no other host has acknowledged a turn of the shard.
void ScanRun::await_commits(Job job) {
  const auto shards = job.listing->visited(ctx_);
  if (!shards) return job.done(shards.error());
  struct Wait {
    std::function<void(Result<void>)> done;
    std::size_t missing = 1;
    Result<void> result = success();
  };
  const auto wait = std::make_shared<Wait>(Wait{std::move(job.done)});
  const auto arrive = [wait](Result<void> commit) {
    if (!commit) wait->result = std::move(commit);
    if (--wait->missing == 0) wait->done(wait->result);
  };
  const ClockReading now = ctx_.options.clock.read_all();
  for (const Shard* shard : shards.value()) {
    const ShardJournal* journal = shard->journal();
    if (journal == nullptr || (journal->committed() >= journal->needed() &&
                               journal->may_reply(now.steady_ns) && journal->log_ownership().has_lease(now)))
      continue;
    ++wait->missing;
    await_commit(ctx_, outflow_, *shard, arrive);
  }
  arrive(success());
}

}  // namespace shoal::engine
