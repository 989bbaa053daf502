#pragma once
// LetterRequests serves the HTTP requests about pending dead letters. A request waits for Kafka and for
// shards, so it runs on a thread of its own. Beyond `running_max` requests, the error is `overloaded`.
// [any-thread]

#include <array>
#include <cstddef>
#include <mutex>
#include <utility>

#include "host/api/pending_letters.hpp"
#include "host/base/worker.hpp"
#include "host/features/dead_letters/letter_parts.hpp"

namespace shoal::control {

class LetterRequests final : public management::PendingLettersApi {
 public:
  static constexpr std::size_t running_max = 4;

  explicit LetterRequests(LetterParts parts) : parts_(std::move(parts)) {}

  const LetterParts& parts() const { return parts_; }
  // Refuses further requests, and waits for the running ones. Call it before any of the parts stops.
  void stop();

  void scan(management::LetterScan scan, management::Callback<management::PendingLetters> done) override;
  void scan_bodies(management::LetterBodyScan scan,
                   management::Callback<management::LetterBodies> done) override;
  void replay(management::LetterBatch batch, management::Callback<management::SettledBatch> done) override;
  void discard(management::LetterBatch batch, management::Callback<management::SettledBatch> done) override;

 private:
  template <class Done, class Serve>
  void run(Done done, Serve serve);

  const LetterParts parts_;
  std::mutex mutex_;  // makes it atomic to find an idle worker and give it a request
  std::array<base::Worker, running_max> workers_;
};

}  // namespace shoal::control
