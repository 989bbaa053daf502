#pragma once
// The kernel's numbers of this process, and its limits. Reads /proc; any thread.

#include "host/management/api/host_api.hpp"

namespace shoal::process {

// Numbers that cannot be read are 0.
management::ProcessStatus read_process_status();

// Raises the limit of open files as far as the process may, which is far more than it begins with: each
// durable shard keeps the file of its claim open. Where the kernel refuses, the limit stays as it is.
void raise_open_files_limit();

}  // namespace shoal::process
