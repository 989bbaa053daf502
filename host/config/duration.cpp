#include "host/config/duration.hpp"

#include <string>
#include <utility>

#include "shoal/detail/units.hpp"

namespace shoal::config {

Result<std::chrono::milliseconds> read_duration(std::string_view text, std::chrono::days max) {
  const auto wrong = [&](const std::string& what) {
    return error(ErrorCode::invalid_argument, "'{}' is not a duration: {}", text, what);
  };
  const auto duration_ms = detail::parse_duration_ms(text);
  if (!duration_ms) return wrong("write an integer followed by ms, s, m, h or d, such as 5s");
  if (std::cmp_greater(*duration_ms, std::chrono::milliseconds{max}.count()))
    return wrong("the maximum is " + std::to_string(max.count()) + " days");
  return std::chrono::milliseconds{*duration_ms};
}

}  // namespace shoal::config
