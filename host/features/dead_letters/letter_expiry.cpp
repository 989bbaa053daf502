#include "host/features/dead_letters/letter_expiry.hpp"

#include <algorithm>
#include <mutex>

#include "host/api/issue_text.hpp"
#include "host/base/worker.hpp"
#include "host/features/dead_letters/letter_access.hpp"
#include "host/features/dead_letters/letter_scan.hpp"
#include "host/process/clock.hpp"
#include "host/sharding/sharding_thread.hpp"

namespace shoal::control {
namespace {

using std::chrono::milliseconds;

constexpr milliseconds letter_notice = std::chrono::days(1);
constexpr milliseconds expiry_scan_interval = std::chrono::hours(1);
// Applies to the first scan, after a failure, and while there is a warning to withdraw.
constexpr milliseconds expiry_scan_interval_min{10'000};

// Returns when a pending letter from before `until_ms` has failed, or nullopt if the topic has none.
Result<std::optional<std::int64_t>> find_pending(const LetterParts& parts, const LetterRanges& topic,
                                                 std::int64_t until_ms) {
  management::LetterScan scan;
  scan.until_ms = static_cast<std::uint64_t>(std::max<std::int64_t>(until_ms, 0));
  for (std::vector<std::string> cursors{topic.text()}; !cursors.empty() && !*parts.is_stopping;) {
    scan.cursor = std::move(cursors.back());
    cursors.pop_back();
    SHOAL_TRY(page, scan_letters(parts, scan));
    if (!page.letters.empty())
      return std::optional(std::ranges::min(page.letters, {}, &management::PendingLetter::time_ms).time_ms);
    cursors.insert(cursors.end(), page.next.begin(), page.next.end());
  }
  return std::optional<std::int64_t>();
}

class LetterExpiry {
 public:
  using Clock = std::chrono::steady_clock;

  LetterExpiry(const HostParts& host, const LetterParts& parts) : host_(host), parts_(parts) {}

  // [control]
  void poll(Clock::time_point now) {
    const std::lock_guard lock(mutex_);
    if (now < due_ || worker_.job_count() > 0 || *parts_.is_stopping) return;
    due_ = now + expiry_scan_interval_min;
    const auto view = host_.sharding == nullptr ? nullptr : host_.sharding->view();
    if (view != nullptr && view->coordinator != view->self) return issues_.clear();
    if (parts_.has_started() && !parts_.outputs->get()->dead_letters.empty())
      worker_.run([this] { static_cast<void>(scan()); });  // other issues report an unreachable Kafka
  }
  void stop() { worker_.drain(); }
  // [any-thread]
  void add_warnings(HostHealth::Issues& issues) const {
    const std::lock_guard lock(mutex_);
    issues.insert(issues.end(), issues_.begin(), issues_.end());
  }

 private:
  Result<void> scan() {
    LetterAccess access(parts_);
    HostHealth::Issues found;
    milliseconds interval = expiry_scan_interval;
    for (const auto outputs = parts_.outputs->get(); const auto& [topic, output] : outputs->dead_letters) {
      if (*parts_.is_stopping) return success();
      SHOAL_TRY(extent, access.topics().extent(topic));
      SHOAL_TRY(retention, access.topics().retention(topic));
      if (!retention) continue;
      interval = std::clamp(*retention / 24, expiry_scan_interval_min, interval);
      if (extent.ranges.empty()) continue;
      SHOAL_TRY(failed_ms,
                find_pending(parts_, extent, process::unix_ms() - (*retention - letter_notice).count()));
      if (!failed_ms) continue;
      found.push_back({.code = "dead_letters_expiring",
                       .message = fmt::format("pending dead letters in topic {} are about to expire", topic),
                       .cause = "its retention may delete them from " +
                                management::utc_text(*failed_ms + retention->count()) + " on"});
    }
    const std::lock_guard lock(mutex_);
    due_ = Clock::now() + (found.empty() ? interval : expiry_scan_interval_min);
    issues_ = std::move(found);
    return success();
  }

  const HostParts& host_;
  const LetterParts& parts_;
  mutable std::mutex mutex_;  // guards the next two members
  Clock::time_point due_ = Clock::now() + expiry_scan_interval_min;
  HostHealth::Issues issues_;
  base::Worker worker_;
};

}  // namespace

void add_letter_expiry(HostParts& host, const LetterParts& parts) {
  auto& expiry = host.features.make<LetterExpiry>(host, parts);
  host.features.on_poll(std::bind_front(&LetterExpiry::poll, &expiry));
  host.features.on_stop("a scan of the dead letters", [&expiry] { expiry.stop(); });
  host.health.add_warnings(std::bind_front(&LetterExpiry::add_warnings, &expiry));
}

}  // namespace shoal::control
