#include "host/features/tracing/exporter.hpp"

#include <pthread.h>

#include <algorithm>
#include <condition_variable>
#include <cstdlib>
#include <deque>
#include <mutex>

#include "host/features/tracing/collector.hpp"
#include "host/features/tracing/otlp.hpp"
#include "host/process/logging.hpp"
#include "host/process/random_number.hpp"

namespace shoal::tracing {
namespace {

using namespace std::chrono_literals;
using std::chrono::milliseconds;
using std::chrono::steady_clock;

constexpr std::uint64_t batch_spans_max = 1'024;
constexpr milliseconds export_interval = 100ms;
constexpr int attempts_max = 4;
constexpr milliseconds first_backoff = 500ms;  // doubles with each attempt, and gets up to 50 % of jitter
constexpr milliseconds retry_after_max = 30s;
constexpr milliseconds warning_duration = 60s;  // after the queues have last overflowed

}  // namespace

class Exporter::Loop {
 public:
  explicit Loop(const config::HostConfig& config)
      : settings_(config.tracing), resource_{settings_.service_name, config.node.name} {
    while (queues_.size() < config.node.lanes)
      queues_.emplace_back(engine::SpanQueue::Options{settings_.queue_spans_max, process::random_number()});
  }

  engine::SpanQueue& queue_of(LaneIndex lane) { return queues_[lane.value]; }

  // [tracing]
  void run() {
    ::pthread_setname_np(::pthread_self(), "tracing");
    for (bool is_last = false; !is_last;) {
      is_last = stops_within(export_interval);
      while (export_batch() == batch_spans_max) continue;
    }
    const std::lock_guard lock(mutex_);
    has_ended_ = true;
    changed_.notify_all();
  }

  // Returns whether `run` has ended.
  bool stop() {
    std::unique_lock lock(mutex_);
    is_stopping_ = true;
    changed_.notify_all();
    changed_.wait_for(lock, milliseconds(settings_.flush_ms),
                      [this] { return has_ended_ || !failure_.empty(); });
    return has_ended_;
  }

  management::TracingStatus status() const {
    const std::lock_guard lock(mutex_);
    return {exported_, {{"queue_full", overflowed()}, {"export_failed", failed_}}, failure_};
  }

  void add_warnings(std::vector<management::HealthIssue>& issues) const {
    const std::lock_guard lock(mutex_);
    if (!failure_.empty()) {
      issues.push_back({.code = "trace_export_failing", .cause = settings_.endpoint + ": " + failure_});
    } else if (overflowed() != seen_overflowed_ || steady_clock::now() < warns_until_) {
      issues.push_back({.code = "spans_dropped"});
    }
  }

 private:
  bool stops_within(milliseconds timeout) {
    std::unique_lock lock(mutex_);
    return changed_.wait_for(lock, timeout, [this] { return is_stopping_; });
  }

  std::uint64_t overflowed() const {
    std::uint64_t sum = 0;
    for (const engine::SpanQueue& queue : queues_) sum += queue.dropped();
    return sum;
  }

  // Takes spans from the lanes in rotation, so that a busy lane displaces no other. Returns their number.
  std::uint64_t export_batch() {
    std::string batch;
    std::uint64_t spans = 0;
    const auto add = [&](const engine::Span& span) {
      encode_span(span, batch);
      ++spans;
    };
    for (std::size_t lane = 0, empty = 0; empty < queues_.size() && spans < batch_spans_max; ++lane)
      empty = queues_[lane % queues_.size()].pop(add) ? 0 : empty + 1;
    const std::uint64_t lost =
        spans == 0 ? 0 : std::min(spans, send(encode_request(resource_, std::move(batch))));
    const std::lock_guard lock(mutex_);
    exported_ += spans - lost;
    failed_ += lost;
    if (const std::uint64_t now = overflowed(); std::exchange(seen_overflowed_, now) != now)
      warns_until_ = steady_clock::now() + warning_duration;
    return spans;
  }

  // Returns the number of spans that were lost, or `batch_spans_max` if all were.
  std::uint64_t send(const std::string& request) {
    milliseconds backoff = first_backoff;
    for (int attempt = 1;; ++attempt, backoff *= 2) {
      const Collector::Outcome outcome = collector_.send(request);
      set_failure(outcome.rejected_spans > 0 ? "the collector has rejected some spans" : outcome.failure);
      if (outcome.failure.empty()) return outcome.rejected_spans;
      if (!outcome.retry_after || attempt == attempts_max) return batch_spans_max;
      const milliseconds jitter = backoff * static_cast<int>(process::random_number() % 50) / 100;
      if (stops_within(std::clamp<milliseconds>(*outcome.retry_after, backoff, retry_after_max) + jitter))
        return batch_spans_max;
    }
  }

  void set_failure(std::string failure) {
    const std::lock_guard lock(mutex_);
    failure_ = std::move(failure);
    changed_.notify_all();
  }

  const config::Tracing settings_;
  const Resource resource_;
  Collector collector_{settings_};
  std::deque<engine::SpanQueue> queues_;

  mutable std::mutex mutex_;  // guards the remaining members; no lane takes it
  std::condition_variable changed_;
  bool is_stopping_ = false;
  bool has_ended_ = false;
  std::string failure_;  // of the last attempt
  std::uint64_t exported_ = 0;
  std::uint64_t failed_ = 0;
  std::uint64_t seen_overflowed_ = 0;
  steady_clock::time_point warns_until_;
};

Result<std::unique_ptr<Exporter>> Exporter::start(const config::HostConfig& config) {
  if (config.tracing.endpoint.empty()) return std::unique_ptr<Exporter>();
  SHOAL_TRYV(Collector(config.tracing).check_files());
  return std::unique_ptr<Exporter>(new Exporter(std::make_shared<Loop>(config)));
}

Exporter::Exporter(std::shared_ptr<Loop> loop) : loop_(std::move(loop)), thread_(&Loop::run, loop_) {}

Exporter::~Exporter() {
  if (loop_->stop()) {
    thread_.join();
    return;
  }
  // A name lookup cannot be interrupted, so the thread is abandoned. The earlier exit handlers must then be
  // skipped, because OpenSSL's would free what the thread is using.
  thread_.detach();
  ::on_exit(
      [](int code, void*) {
        process::await_log();
        std::_Exit(code);
      },
      nullptr);
}

engine::SpanQueue& Exporter::queue_of(LaneIndex lane) const { return loop_->queue_of(lane); }

management::TracingStatus Exporter::status() const { return loop_->status(); }

void Exporter::add_warnings(std::vector<management::HealthIssue>& issues) const {
  loop_->add_warnings(issues);
}

}  // namespace shoal::tracing
