#include "host/command/long_task.hpp"

#include <poll.h>

#include <utility>

#include "host/command/output/report.hpp"
#include "host/command/output/text_table.hpp"

namespace shoal::command {
namespace {

constexpr std::chrono::seconds task_progress_interval{1};
constexpr int task_retry_interval_ms = 200;

}  // namespace

LongTask::LongTask(const Client& client, std::chrono::milliseconds retry_period)
    : client_(client),
      retry_period_(retry_period),
      progress_due_(Clock::now() + task_progress_interval),
      signals_([this] {
        return process::LastWords{"shoal: " + interrupted().message + "\n", process::exit_failed};
      }) {}

void LongTask::progress(const std::string& text) {
  if (Clock::now() < progress_due_ || text == shown_) return;
  report(printable(text));
  shown_ = text;
  progress_due_ = Clock::now() + task_progress_interval;
}

void LongTask::set_resume_advice(std::string advice) {
  const std::lock_guard lock(advice_mutex_);
  advice_ = std::move(advice);
}

bool LongTask::pause_for_retry(const CallError& failure) {
  if (!give_up_at_) give_up_at_ = Clock::now() + retry_period_;
  if (!is_transient(failure, has_answered_) || Clock::now() >= *give_up_at_) return false;
  progress("retrying: " + failure.message);
  pause();
  return true;
}

void LongTask::pause() const {
  pollfd stop{signals_.descriptor(), POLLIN, 0};
  ::poll(&stop, 1, task_retry_interval_ms);
}

CallError LongTask::with_advice(CallError failure) const {
  const std::lock_guard lock(advice_mutex_);
  if (!advice_.empty()) failure.message += "\n" + advice_;
  return failure;
}

CallError LongTask::interrupted() const { return with_advice({error(ErrorCode::failed, "interrupted")}); }

}  // namespace shoal::command
