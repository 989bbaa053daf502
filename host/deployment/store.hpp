#pragma once
// Store: what a host keeps of deployments across a restart. [control]

#include <vector>

#include "host/deployment/transitions.hpp"

namespace shoal::deployment {

class Store {
 public:
  virtual ~Store() = default;

  // The last that was saved of each module.
  virtual std::vector<Deployment> deployments() const = 0;
  // When it returns, the deployment and this host's copies of its files survive a power failure.
  virtual Result<void> save(const Deployment& deployment) = 0;

  // Those of earlier processes.
  virtual std::vector<Crash> crashes() const = 0;
  virtual void clear_crashes() = 0;
};

}  // namespace shoal::deployment
