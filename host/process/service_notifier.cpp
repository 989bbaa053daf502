#include "host/process/service_notifier.hpp"

#include <spdlog/spdlog.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <cerrno>
#include <cstddef>
#include <cstdlib>
#include <cstring>
#include <system_error>

#include "shoal/base/numbers.hpp"

namespace shoal::process {
namespace {

std::string variable(const char* name) {
  const char* value = std::getenv(name);
  return value == nullptr ? "" : value;
}

// Returns half of the service manager's watchdog timeout.
std::optional<std::chrono::microseconds> watchdog_interval(const ServiceNotifier::Options& options) {
  if (!options.watchdog_pid.empty() && options.watchdog_pid != std::to_string(::getpid()))
    return std::nullopt;
  const std::int64_t microseconds = parse_number<std::int64_t>(options.watchdog_usec).value_or(0);
  if (microseconds <= 0) return std::nullopt;
  return std::chrono::microseconds(microseconds / 2);
}

std::string why() { return std::generic_category().message(errno); }

}  // namespace

ServiceNotifier::Options ServiceNotifier::options_of_environment() {
  return {variable("NOTIFY_SOCKET"), variable("WATCHDOG_USEC"), variable("WATCHDOG_PID")};
}

ServiceNotifier::ServiceNotifier(const Options& options) : watchdog_interval_(watchdog_interval(options)) {
  if (options.socket.empty()) return;
  if (const auto opened = open(options.socket); !opened) {
    spdlog::warn("NOTIFY_SOCKET is {}, but {}: the service manager will not be notified", options.socket,
                 opened.error().message);
  }
}

ServiceNotifier::~ServiceNotifier() {
  if (socket_ >= 0) ::close(socket_);
}

Result<void> ServiceNotifier::open(const std::string& name) {
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  const bool is_abstract = name.front() == '@';
  if (!is_abstract && name.front() != '/') {
    return error(ErrorCode::invalid_argument,
                 "the socket name is neither an absolute path nor an abstract name that begins with @");
  }
  // A path needs a terminating NUL, whereas the address length delimits an abstract name.
  if (name.size() + (is_abstract ? 0 : 1) > sizeof(address.sun_path)) {
    return error(ErrorCode::invalid_argument, "the socket name is too long for a socket address");
  }
  std::memcpy(address.sun_path, name.data(), name.size());
  if (is_abstract) address.sun_path[0] = '\0';
  const std::size_t size = offsetof(sockaddr_un, sun_path) + name.size() + (is_abstract ? 0 : 1);
  const int made = ::socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
  if (made < 0) return error(ErrorCode::failed, "creating a socket failed: {}", why());
  if (::connect(made, reinterpret_cast<const sockaddr*>(&address), static_cast<socklen_t>(size)) != 0) {
    const std::string reason = why();
    ::close(made);
    return error(ErrorCode::unreachable, "cannot connect to the notification socket: {}", reason);
  }
  socket_ = made;
  return success();
}

bool ServiceNotifier::send(std::string_view text) {
  const ssize_t sent = ::send(socket_, text.data(), text.size(), MSG_NOSIGNAL);
  if (sent == static_cast<ssize_t>(text.size())) return true;
  if (!warned_) spdlog::warn("cannot send {} to the service manager: {}; retrying", text, why());
  warned_ = true;
  return false;
}

void ServiceNotifier::poll(Clock::time_point now, const std::function<bool()>& is_ready) {
  if (socket_ < 0) return;
  if (!sent_ready_ && !stopping_ && is_ready()) sent_ready_ = send("READY=1");
  if (!watchdog_interval_ || now < watchdog_due_) return;
  if (send("WATCHDOG=1")) watchdog_due_ = now + *watchdog_interval_;
}

void ServiceNotifier::stopping() {
  stopping_ = true;
  if (socket_ >= 0) send("STOPPING=1");
}

}  // namespace shoal::process
