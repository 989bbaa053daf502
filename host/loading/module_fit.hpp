#pragma once
// These functions examine an initialized generation of a module. They do no I/O. [any-thread]

#include <string>
#include <vector>

#include "host/api/health_issue.hpp"
#include "host/config/config.hpp"
#include "host/deployment/differences.hpp"
#include "host/deployment/typed_messages.hpp"
#include "host/modules/registry.hpp"

namespace shoal::control {

// The result lacks the sinks, which the generation declares.
deployment::Signature::Type signature_of(const modules::EntityType& type);
deployment::Signature signature_of(const modules::Registry::Begun& begun);

// Fails with bad_config unless the generation's types can have their settings, and it has the messages and
// the offset storage that the sources need of it.
Result<void> check_fit(const config::Config& config, const modules::Registry::Begun& begun);

// Whether the application leaves the type unstarted, although its module provides it.
bool is_unused(const config::Config& config, const std::string& name,
               const deployment::Signature::Type& type);

struct MissingSink {
  std::string type;
  std::string sink;
};

// The sinks that the generation's started types declare, and the application lacks.
std::vector<MissingSink> missing_sinks(const config::Config& config, const deployment::Signature& signature);

struct RunningGeneration : deployment::Correspondent {
  const modules::Generation* generation = nullptr;
};

// Reports missing sinks, metrics with too many series, and messages that do not match their receivers.
void add_fit_warnings(const config::Config& config, const std::vector<RunningGeneration>& all,
                      std::vector<management::HealthIssue>& warnings);

// At a canary's share, a type runs both generations with the same settings.
Result<void> check_canary(const config::Config& current, const config::Config& next,
                          const modules::Registry::Begun& old_one);

}  // namespace shoal::control
