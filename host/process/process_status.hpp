#pragma once
// read_process_status reads the resource usage and limits of this process from /proc. [any-thread]

#include "host/api/status.hpp"

namespace shoal::process {

// Numbers that cannot be read are 0.
management::ProcessStatus read_process_status();

// Raises the soft limit on open files to the hard limit, because each durable shard keeps a file open that
// proves the ownership of its log. A failure is ignored.
void raise_open_files_limit();

}  // namespace shoal::process
