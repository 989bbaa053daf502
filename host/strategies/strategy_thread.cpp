#include "host/strategies/strategy_thread.hpp"

#include <pthread.h>
#include <spdlog/spdlog.h>

#include <algorithm>
#include <chrono>
#include <utility>

#include "host/process/clock.hpp"
#include "shoal/detail/printable.hpp"

namespace shoal::strategies {

namespace {

constexpr std::chrono::milliseconds idle_check_interval{200};
// The backoff between two process starts with no request in between. It doubles each time.
constexpr std::int64_t start_pause_ms_min = 200;
constexpr std::int64_t start_pause_ms_max = 60'000;

void log_output(StrategyProcess& process) {
  const std::string output = process.take_output();
  if (output.empty()) return;
  spdlog::info("strategy {} printed: {}", process.name(), detail::printable(output, output.size()));
}

}  // namespace

StrategyThread::StrategyThread(const modules::Strategy& strategy, const ProcessOptions& options,
                               std::function<void()> wake)
    : wake_(std::move(wake)), thread_([this, strategy, options] {
        pthread_setname_np(pthread_self(), "strategy");
        {
          StrategyProcess process(strategy, options);
          run(process);
        }
        has_ended_ = true;
      }) {}

StrategyThread::~StrategyThread() {
  retire();
  thread_.join();
}

void StrategyThread::ask(std::shared_ptr<const Job> job) {
  const std::lock_guard lock(mutex_);
  job_ = std::move(job);
  answer_.reset();
  changed_.notify_one();
}

std::optional<Answered> StrategyThread::take_answer() {
  const std::lock_guard lock(mutex_);
  if (!answer_) return std::nullopt;
  return Answered{std::exchange(job_, nullptr)->ask.id, *std::exchange(answer_, std::nullopt)};
}

std::shared_ptr<const StrategyThread::Job> StrategyThread::retire() {
  const std::lock_guard lock(mutex_);
  is_retired_ = true;
  answer_.reset();
  changed_.notify_one();
  return std::exchange(job_, nullptr);
}

void StrategyThread::run(StrategyProcess& process) {
  std::int64_t start_at_ms = 0;
  std::int64_t pause_ms = start_pause_ms_min;
  for (std::shared_ptr<const Job> job; !is_retired_; job = await_job()) {
    const auto start = [&] {
      AllocationAnswer started = process.start([this] { return is_retired_.load(); });
      start_at_ms = process::steady_ms() + pause_ms;
      pause_ms = std::min(2 * pause_ms, start_pause_ms_max);
      return started;
    };
    if (const auto ended = process.check())
      spdlog::warn("restarting strategy {}: {}", process.name(), ended->failure);
    if (job) {
      AllocationAnswer answer = process.runs() ? AllocationAnswer() : start();
      if (answer.ok() && holds(job)) {
        answer = process.ask(job->ask.choice.settings, job->ask.view, job->timeout_ms,
                             [&] { return !holds(job); });
        start_at_ms = 0;
        pause_ms = start_pause_ms_min;
      }
      finish(job, std::move(answer));
    }
    if (!process.runs() && process::steady_ms() >= start_at_ms && !is_retired_) {
      const AllocationAnswer started = start();
      if (!started.ok() && !is_retired_)
        spdlog::warn("strategy {} failed to start: {}", process.name(), started.failure);
    }
    log_output(process);
  }
}

// Returns null if no job arrives within `idle_check_interval`.
std::shared_ptr<const StrategyThread::Job> StrategyThread::await_job() {
  std::unique_lock lock(mutex_);
  changed_.wait_for(lock, idle_check_interval, [this] { return is_retired_ || (job_ && !answer_); });
  return answer_ ? nullptr : job_;
}

bool StrategyThread::holds(const std::shared_ptr<const Job>& job) const {
  const std::lock_guard lock(mutex_);
  return job_ == job;
}

void StrategyThread::finish(const std::shared_ptr<const Job>& job, AllocationAnswer answer) {
  {
    const std::lock_guard lock(mutex_);
    if (job_ != job) return;
    answer_ = std::move(answer);
  }
  wake_();
}

}  // namespace shoal::strategies
