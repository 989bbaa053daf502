#pragma once
// The last error that a module has logged on the calling thread. `load`, `save_as` and `apply` return only a
// status and write their reason to the log; the host reads it here to say why an entity is parked or stuck.
//
// [any-thread] Bounds: one line a thread, cut to 512 bytes.

#include <string>
#include <string_view>

#include "shoal/abi/base.h"

namespace shoal::modules {

class HostTable;

void set_logged_error(std::string_view text) noexcept;
// Call it before the module's function, so that an earlier error is not taken for that function's.
void clear_logged_error() noexcept;
// `what`, and in parentheses the error that the module has logged since then, if any.
std::string with_logged_error(std::string what);

// Between these two calls the module's last error is withheld from the log: the caller reports a failure
// itself, with the entity's id. Where `status` is OK nobody will, so the error is logged then.
void begin_error_capture() noexcept;
void end_error_capture(shoal_status status) noexcept;
// Takes an error that a module logs through `table`. True where it is withheld.
bool capture_error(const HostTable& table, std::string_view text) noexcept;

}  // namespace shoal::modules
