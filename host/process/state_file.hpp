#pragma once
// A state file is a file in the data directory in which a host keeps something across restarts. If an
// unreadable or damaged one were taken for a missing one, the host would silently forget that state. The
// functions block. [any-thread]

#include <filesystem>
#include <string>
#include <string_view>

#include "shoal/base/files.hpp"
#include "shoal/base/result.hpp"

namespace shoal::process {

inline constexpr std::size_t state_file_bytes_max = 256 * 1024 * 1024;

// Passes the file's content to `decode`, which takes a std::string_view and returns a Result<void>. It is not
// called if the file is missing. The error is bad_config, and names the file and the way out.
// `loss` completes the sentence "Remove the file, in which case ...".
template <class Decode>
Result<void> read_state_file(const std::filesystem::path& path, std::string_view loss, const Decode& decode) {
  const auto refuse = [loss](const std::string& problem) {
    return error(ErrorCode::bad_config, "{}: restore the file, or remove it, in which case {}", problem,
                 loss);
  };
  const Result<std::string> bytes = read_file(path, state_file_bytes_max);
  if (!bytes && bytes.error().code == ErrorCode::not_found) return success();
  if (!bytes) return refuse(bytes.error().message);
  const Result<void> decoded = decode(std::string_view(bytes.value()));
  if (!decoded) return refuse(fmt::format("{} is damaged ({})", path.native(), decoded.error().message));
  return success();
}

// Decodes a text file. `take_line` takes a std::string without the newline, and returns false if that line is
// invalid. A last line without a newline has been truncated.
template <class TakeLine>
Result<void> decode_lines(std::string_view text, const TakeLine& take_line) {
  for (std::size_t number = 1; !text.empty(); ++number) {
    const std::size_t end = text.find('\n');
    if (end == std::string_view::npos) return error(ErrorCode::failed, "line {} is truncated", number);
    if (!take_line(std::string(text.substr(0, end))))
      return error(ErrorCode::failed, "line {} is invalid", number);
    text.remove_prefix(end + 1);
  }
  return success();
}

// Like `read_state_file`, for a text file that may be empty.
template <class TakeLine>
Result<void> read_state_lines(const std::filesystem::path& path, std::string_view loss,
                              const TakeLine& take_line) {
  return read_state_file(path, loss, [&](std::string_view text) { return decode_lines(text, take_line); });
}

}  // namespace shoal::process
