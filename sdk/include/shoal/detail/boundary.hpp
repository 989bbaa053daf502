#pragma once
// The module boundary, which no exception may cross. Each exception becomes a status, and its message is
// passed to the caller.

#include <exception>
#include <initializer_list>
#include <new>
#include <string>
#include <string_view>
#include <type_traits>

#include "shoal/abi/entity.h"
#include "shoal/detail/abi_bytes.hpp"
#include "shoal/errors.hpp"
#include "shoal/host.hpp"

namespace shoal::detail {

// The destinations of error messages.
inline void report(const shoal_turn* turn, std::string_view text) {
  turn->effects->set_error(turn, to_abi(text));
}
inline void report(const shoal_writer* writer, std::string_view text) {
  writer->write(writer->state, to_abi(text));
}
inline void report(const Host* host, std::string_view text) { host->log(LogLevel::error, text); }

// Requires: an exception is being handled.
template <class Receiver>
shoal_status report_exception(const Receiver* receiver,
                              shoal_status otherwise = SHOAL_STATUS_FAILED) noexcept {
  try {
    throw;
  } catch (const std::bad_alloc&) {
    report(receiver, "out of memory");
    return SHOAL_STATUS_OUT_OF_MEMORY;
  } catch (const Retry& retry) {
    report(receiver, retry.what());
    return std::is_same_v<Receiver, shoal_turn> ? shoal_status{SHOAL_STATUS_RETRY} : otherwise;
  } catch (const std::exception& exception) {
    report(receiver, exception.what());
    return otherwise;
  } catch (...) {
    report(receiver, "an exception that does not derive from std::exception");
    return otherwise;
  }
}

// Runs `body`, and reports any exception to `receiver`.
template <class Receiver, class Body>
shoal_status guarded(const Receiver* receiver, Body&& body,
                     shoal_status otherwise = SHOAL_STATUS_FAILED) noexcept {
  try {
    body();
    return SHOAL_STATUS_OK;
  } catch (...) {
    return report_exception(receiver, otherwise);
  }
}

// Reports the concatenation of `parts`.
template <class Receiver>
[[gnu::cold, gnu::noinline]] shoal_status report_undecodable(
    const Receiver* receiver, std::initializer_list<const char*> parts) noexcept {
  const shoal_status status = guarded(receiver, [&] {
    std::string text;
    for (const char* part : parts) text += part;
    report(receiver, text);
  });
  return status == SHOAL_STATUS_OK ? shoal_status{SHOAL_STATUS_UNDECODABLE} : status;
}

}  // namespace shoal::detail
