#pragma once
// PipelineSteps takes all shards of a pipeline through the steps of a reset (see
// host/features/repair/resetting.md). Each function fails unless every shard of every type has confirmed the
// step.

#include <cstdint>
#include <map>
#include <string>
#include <utility>

#include "host/api/sources.hpp"
#include "host/command/client.hpp"

namespace shoal::command {

class PipelineSteps {
 public:
  // `type` is any type of the pipeline. `client` must outlive this object.
  PipelineSteps(const Client& client, std::string type) : client_(client), type_(std::move(type)) {}

  // Changes nothing, and returns a text that lists what would be erased. It must be called first.
  Result<std::string> inspect();
  // Stops the pipeline, and erases its data. Its sources may then seek backwards.
  Result<void> erase();
  // Lets the pipeline run again.
  Result<void> finish();

 private:
  using Step = management::PipelineReset::Step;

  // Returns the highest epoch that a shard had before the step.
  Result<std::uint64_t> take(Step step);

  const Client& client_;
  std::string type_;
  std::uint64_t epoch_ = 0;
  std::map<std::string, std::uint32_t> shard_counts_;  // by type
};

}  // namespace shoal::command
