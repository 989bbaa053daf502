#pragma once
// Result<T> is the return type of calls that can fail for external reasons. Bugs use SHOAL_ASSERT instead.

#include <fmt/core.h>

#include <boost/outcome/basic_result.hpp>
#include <boost/outcome/policy/all_narrow.hpp>
#include <string>
#include <utility>

namespace shoal {

enum class ErrorCode {
  failed,            // any error without a more specific code
  invalid_argument,  // the caller's input is invalid
  bad_config,        // a configuration value is invalid
  not_found,         // the named thing does not exist
  already_exists,    // the name is already in use
  unavailable,       // a temporary failure; retry later
  overloaded,        // a limit has been reached
  deadline,          // the call timed out
  refused,           // the peer rejected the request
  unreachable,       // the peer could not be reached
};

// The message names what failed and the operator's next step. Hot paths leave it empty to avoid allocating.
struct Error {
  ErrorCode code = ErrorCode::failed;
  std::string message;
};

template <class T>
using Result =
    BOOST_OUTCOME_V2_NAMESPACE::basic_result<T, Error, BOOST_OUTCOME_V2_NAMESPACE::policy::all_narrow>;

inline Error error(ErrorCode code, std::string message) { return Error{code, std::move(message)}; }

// SHOAL_TRY(name, expression) declares `name` with the value, or returns the error. SHOAL_TRYV(expression) is
// for results without a value. Outcome's own macros differ between the supported Boost versions.
template <class First, class... Rest>
Error error(ErrorCode code, fmt::format_string<First, Rest...> format, First&& first, Rest&&... rest) {
  return Error{code, fmt::vformat(format, fmt::make_format_args(first, rest...))};
}

inline auto success() { return BOOST_OUTCOME_V2_NAMESPACE::success(); }

}  // namespace shoal

// SHOAL_TRY(name, expression): `name` is the value, or the error is returned. SHOAL_TRYV(expression) for no
// value. Own macros, since Outcome's changed their meaning between the versions of Boost that we build with.
#define SHOAL_TRY(name, ...)                                   \
  auto name##_result = (__VA_ARGS__);                          \
  if (!name##_result) return std::move(name##_result).error(); \
  auto name = std::move(name##_result).value()
#define SHOAL_TRYV(...)                                        \
  do {                                                         \
    auto tried_result = (__VA_ARGS__);                         \
    if (!tried_result) return std::move(tried_result).error(); \
  } while (false)
