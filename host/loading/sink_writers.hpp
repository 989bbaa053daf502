#pragma once
// SinkWriters opens the writers of the sinks that have a format module, on a thread of its own, because a
// format may have to ask a schema registry. It retries every failure. A writer is opened again for each
// revision, and when its format is replaced. Until that succeeds, the former writer stays in use. [control]

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "host/base/worker.hpp"
#include "host/config/config.hpp"
#include "host/engine/turns/sink_format.hpp"
#include "host/modules/format_table.hpp"

namespace shoal::control {

// These two functions may block. They fail like FormatWriter::open, and name the sink. `check_writers`
// changes nothing, and skips a format that is not among `formats`. [any-thread]
Result<engine::SinkFormat> open_writers(const config::Sink& sink, const modules::FormatTable& formats);
Result<void> check_writers(const config::Sink& sink, const modules::Formats& formats);

class SinkWriters {
 public:
  using Clock = std::chrono::steady_clock;
  using Sinks = std::vector<config::Sink>;

  // `formats` must outlive this object. `wake` schedules a call of `poll`, from any thread.
  SinkWriters(const modules::FormatTable& formats, std::function<void()> wake)
      : formats_(formats), wake_(std::move(wake)) {}

  // Sets the sinks to open. Opening may register a schema, so they must be from committed revisions.
  void want(const Sinks& current, const Sinks& newest);
  // Opens all wanted sinks again.
  void refresh();
  // Forgets the sinks that are neither wanted nor `running`. Returns whether `format_of` has changed.
  bool poll(Clock::time_point now, const Sinks& running);

  engine::SinkFormat format_of(const config::Sink& sink) const;
  // Empty if all of the newest sinks are open, and each has had an attempt since the last `refresh`. The
  // others must not hold back the revision that corrects them.
  std::string waits_for() const;
  std::vector<std::string> failures() const;

 private:
  struct Entry {
    std::string obstacle() const;

    const config::Sink sink;
    engine::SinkFormat format{.is_open = false};
    bool is_wanted = true;
    bool is_newest = true;
    std::uint64_t tried_round = 0;  // in which the last finished attempt began
    std::string failure{};          // of that attempt
    Clock::duration backoff{};
    Clock::time_point retry_at{};
  };

  Entry* find(const config::Sink& sink) const;
  void finish(Entry& entry, const Result<engine::SinkFormat>& opened);

  const modules::FormatTable& formats_;
  const std::function<void()> wake_;
  std::vector<std::shared_ptr<Entry>> entries_;
  std::uint64_t round_ = 1;
  std::uint64_t formats_version_ = 0;
  Clock::time_point now_{};
  bool has_changed_ = false;
  base::Worker thread_{{"modules", wake_}};
};

}  // namespace shoal::control
