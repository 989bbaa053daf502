#include "host/features/dead_letters/letter_requests.hpp"

#include "host/features/dead_letters/letter_scan.hpp"
#include "host/features/dead_letters/letter_settlement.hpp"

namespace shoal::control {

using management::Callback;

template <class Done, class Serve>
void LetterRequests::run(Done done, Serve serve) {
  const std::lock_guard lock(mutex_);
  if (*parts_.is_stopping || !parts_.has_started())
    return done(error(ErrorCode::unavailable, "the host is starting or shutting down: see /healthz"));
  for (base::Worker& worker : workers_) {
    if (worker.job_count() == 0)
      return worker.run([done = std::move(done), serve = std::move(serve)] { done(serve()); });
  }
  done(error(ErrorCode::overloaded, "too many requests are reading dead letters: try again"));
}

void LetterRequests::stop() {
  *parts_.is_stopping = true;
  const std::lock_guard lock(mutex_);
  for (base::Worker& worker : workers_) worker.drain();
}

void LetterRequests::scan(management::LetterScan scan, Callback<management::PendingLetters> done) {
  run(std::move(done), [this, scan = std::move(scan)] { return scan_letters(parts_, scan); });
}

void LetterRequests::scan_bodies(management::LetterBodyScan scan, Callback<management::LetterBodies> done) {
  run(std::move(done), [this, scan = std::move(scan)] { return scan_letter_bodies(parts_, scan); });
}

void LetterRequests::replay(management::LetterBatch batch, Callback<management::SettledBatch> done) {
  run(std::move(done), [this, batch = std::move(batch)] {
    return settle_letters(parts_, engine::LetterAction::replay, batch);
  });
}

void LetterRequests::discard(management::LetterBatch batch, Callback<management::SettledBatch> done) {
  run(std::move(done), [this, batch = std::move(batch)] {
    return settle_letters(parts_, engine::LetterAction::discard, batch);
  });
}

}  // namespace shoal::control
