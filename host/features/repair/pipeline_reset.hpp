#pragma once
// reset_pipeline carries out one step of a pipeline's reset (see host/features/repair/resetting.md) for the
// shards that are open on this host. It blocks while it waits for the lanes. [the seek thread]

#include <atomic>

#include "host/features/repair/source_seek.hpp"

namespace shoal::control {

// A failure is the result's `obstacle`. All waits end once `is_stopping` is true.
management::PipelineOnHost reset_pipeline(const SourceSeek::Parts& parts,
                                          const management::PipelineReset& request,
                                          const std::atomic<bool>& is_stopping);

}  // namespace shoal::control
