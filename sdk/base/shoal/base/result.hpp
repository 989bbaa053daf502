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

// Returns an Error whose message is formatted with fmt.
template <class First, class... Rest>
Error error(ErrorCode code, fmt::format_string<First, Rest...> format, First&& first, Rest&&... rest) {
  return Error{code, fmt::vformat(format, fmt::make_format_args(first, rest...))};
}

inline auto success() { return BOOST_OUTCOME_V2_NAMESPACE::success(); }

}  // namespace shoal

// SHOAL_TRY(name, expression) evaluates a Result. On success it declares the variable `name` with the value;
// on failure it returns the error from the enclosing function. SHOAL_TRYV(expression) does the same but
// declares no variable. Boost.Outcome's own macros are not used, because they differ between the supported
// Boost versions.
#define SHOAL_TRY(name, ...)                                   \
  auto name##_result = (__VA_ARGS__);                          \
  if (!name##_result) return std::move(name##_result).error(); \
  auto name = std::move(name##_result).value()
#define SHOAL_TRYV(...)                                        \
  do {                                                         \
    auto tried_result = (__VA_ARGS__);                         \
    if (!tried_result) return std::move(tried_result).error(); \
  } while (false)
