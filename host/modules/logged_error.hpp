#pragma once
// The last error that a module has logged on the calling thread. `load` and `apply` return only a status and
// write their reason to the log; the host reads it here to say why an entity is parked.
//
// [any-thread] Bounds: one line a thread, cut to 512 bytes.

#include <string>
#include <string_view>

namespace shoal::modules {

void set_logged_error(std::string_view text) noexcept;
// Call it before the module's function, so that an earlier error is not taken for that function's.
void clear_logged_error() noexcept;
// `what`, and in parentheses the error that the module has logged since then, if any.
std::string with_logged_error(std::string what);

}  // namespace shoal::modules
