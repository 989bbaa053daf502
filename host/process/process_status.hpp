#pragma once
// The resource usage and limits of this process, read from /proc. [any-thread]

#include "host/management/api/host_api.hpp"

namespace shoal::process {

// Numbers that cannot be read are 0.
management::ProcessStatus read_process_status();

// Raises the soft limit on open files to the hard limit, because each durable shard keeps its claim file
// open. A failure is ignored.
void raise_open_files_limit();

}  // namespace shoal::process
