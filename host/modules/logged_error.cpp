#include "host/modules/logged_error.hpp"

#include <array>
#include <cstddef>
#include <utility>

#include "host/modules/host_table.hpp"
#include "shoal/detail/printable.hpp"
#include "shoal/detail/utf8.hpp"

namespace shoal::modules {

namespace {

struct LoggedLine {
  std::array<char, 512> text{};
  std::size_t size = 0;
};

constinit thread_local LoggedLine error_of_thread;
constinit thread_local bool is_capturing = false;
constinit thread_local const HostTable* withheld_from = nullptr;  // null if no error is withheld

void log_withheld_error() {
  if (const HostTable* table = std::exchange(withheld_from, nullptr))
    table->log(SHOAL_LOG_ERROR, {error_of_thread.text.data(), error_of_thread.size});
}

}  // namespace

void set_logged_error(std::string_view text) noexcept {
  auto& [line, size] = error_of_thread;
  size = detail::utf8_prefix(text, line.size()).copy(line.data(), line.size());
}

void clear_logged_error() noexcept { error_of_thread.size = 0; }

std::string with_logged_error(std::string what) {
  const auto& [text, size] = error_of_thread;
  if (size > 0) what += " (" + detail::printable({text.data(), size}, size) + ")";
  return what;
}

void begin_error_capture() noexcept {
  clear_logged_error();
  is_capturing = true;
}

void end_error_capture(shoal_status status) noexcept {
  if (status == SHOAL_STATUS_OK) log_withheld_error();
  withheld_from = nullptr;
  is_capturing = false;
}

bool capture_error(const HostTable& table, std::string_view text) noexcept {
  log_withheld_error();
  set_logged_error(text);
  if (is_capturing) withheld_from = &table;
  return is_capturing;
}

}  // namespace shoal::modules
