#include "host/modules/logged_error.hpp"

#include <array>
#include <cstddef>

#include "shoal/detail/printable.hpp"

namespace shoal::modules {

namespace {

struct LoggedLine {
  std::array<char, 512> text{};
  std::size_t size = 0;
};

constinit thread_local LoggedLine error_of_thread;

}  // namespace

void set_logged_error(std::string_view text) noexcept {
  error_of_thread.size = text.copy(error_of_thread.text.data(), error_of_thread.text.size());
}

void clear_logged_error() noexcept { error_of_thread.size = 0; }

std::string with_logged_error(std::string what) {
  const auto& [text, size] = error_of_thread;
  if (size > 0) what += " (" + detail::printable({text.data(), size}, size) + ")";
  return what;
}

}  // namespace shoal::modules
