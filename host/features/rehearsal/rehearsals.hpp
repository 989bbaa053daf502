#pragma once
// Rehearsals runs this host's part of each rehearsal, one at a time, on a thread of its own. A rehearsal
// exists for as long as its request is repeated. [control]

#include <functional>
#include <memory>
#include <vector>

#include "host/base/worker.hpp"
#include "host/features/rehearsal/sampler.hpp"
#include "host/loading/module_loading.hpp"

namespace shoal::rehearsal {

class Rehearsals {
 public:
  // The parts and `loading` must outlive this object, and `loading` must not be polled afterwards. `wake`
  // schedules a call of `poll`.
  Rehearsals(HostParts host, control::ModuleLoading& loading, std::function<void()> wake)
      : host_(std::move(host)), loading_(loading), thread_({"modules", std::move(wake)}) {}
  // Cancels all rehearsals.
  ~Rehearsals();
  Rehearsals(const Rehearsals&) = delete;
  Rehearsals& operator=(const Rehearsals&) = delete;

  // Starts the rehearsal unless it exists, and returns its report so far. Fails with `overloaded` if too many
  // are waiting.
  Result<management::Rehearsal> request(const management::RehearseModule& request);
  // Call it periodically.
  void poll();

 private:
  struct Job;

  Result<void> start(const std::shared_ptr<Job>& job, const Result<application::Identity>& identity);
  Result<void> run(Job& job, Sample sample, const std::vector<std::string>& types) const;

  const HostParts host_;
  control::ModuleLoading& loading_;
  std::vector<std::shared_ptr<Job>> jobs_;
  base::Worker thread_;  // declared last, because its jobs use the other members
};

}  // namespace shoal::rehearsal
