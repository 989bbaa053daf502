#pragma once
// These functions keep the last error that a module has logged on the calling thread. A module's `load`,
// `save_as` and `apply` return only a status, and log their reason. The host reads the reason here in order
// to explain why an entity could not be recovered or moved to a new module version.
//
// One line is kept per thread, truncated to 512 bytes. [any-thread]

#include <string>
#include <string_view>

#include "shoal/abi/base.h"

namespace shoal::modules {

class HostTable;

void set_logged_error(std::string_view text) noexcept;
// Call this before the module's function, so that an earlier error is not attributed to that function.
void clear_logged_error() noexcept;
// Returns `what`, followed in parentheses by the error that the module has logged since `clear_logged_error`,
// if any.
std::string with_logged_error(std::string what);

// Between these two calls, the module's last error is withheld from the host's log, because the caller
// reports a failure itself, with the entity's id. If `status` is OK, the withheld error is logged after all.
void begin_error_capture() noexcept;
void end_error_capture(shoal_status status) noexcept;
// Keeps an error that a module logs through `table`. Returns true if the error is withheld from the log.
bool capture_error(const HostTable& table, std::string_view text) noexcept;

}  // namespace shoal::modules
