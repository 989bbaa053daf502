#include "host/process/stop_signals.hpp"

#include <poll.h>
#include <pthread.h>
#include <sys/eventfd.h>
#include <sys/signalfd.h>
#include <unistd.h>

#include <array>
#include <cstdlib>
#include <optional>
#include <utility>

#include "shoal/base/assert.hpp"

namespace shoal::process {
namespace {

using Clock = std::chrono::steady_clock;

constexpr std::chrono::milliseconds grace{1'500};

int milliseconds_until(std::optional<Clock::time_point> deadline) {
  if (!deadline) return -1;
  const auto left = std::chrono::ceil<std::chrono::milliseconds>(*deadline - Clock::now());
  return left.count() > 0 ? static_cast<int>(left.count()) : 0;
}

}  // namespace

StopSignals::StopSignals(std::function<LastWords()> last_words) : last_words_(std::move(last_words)) {
  sigset_t signals;
  sigemptyset(&signals);
  sigaddset(&signals, SIGINT);
  sigaddset(&signals, SIGTERM);
  const int blocked = pthread_sigmask(SIG_BLOCK, &signals, &mask_before_);
  SHOAL_ASSERT(blocked == 0);
  signals_ = signalfd(-1, &signals, SFD_NONBLOCK | SFD_CLOEXEC);
  come_ = eventfd(0, EFD_NONBLOCK | EFD_CLOEXEC | EFD_SEMAPHORE);
  over_ = eventfd(0, EFD_NONBLOCK | EFD_CLOEXEC);
  SHOAL_ASSERT(signals_ >= 0 && come_ >= 0 && over_ >= 0);
  thread_ = std::thread([this] { watch(); });
  pthread_setname_np(thread_.native_handle(), "stop");
}

StopSignals::~StopSignals() {
  eventfd_write(over_, 1);
  thread_.join();
  signalfd_siginfo signal{};
  while (read(signals_, &signal, sizeof signal) > 0) {
  }
  for (const int descriptor : {signals_, come_, over_}) close(descriptor);
  pthread_sigmask(SIG_SETMASK, &mask_before_, nullptr);
}

bool StopSignals::take() const {
  eventfd_t one = 0;
  return eventfd_read(come_, &one) == 0;
}

void StopSignals::wait() const {
  pollfd readable{come_, POLLIN, 0};
  while (!take()) poll(&readable, 1, -1);
}

void StopSignals::watch() const {
  std::optional<Clock::time_point> deadline;
  for (;;) {
    std::array<pollfd, 2> readable{pollfd{signals_, POLLIN, 0}, pollfd{over_, POLLIN, 0}};
    const int ready = poll(readable.data(), readable.size(), milliseconds_until(deadline));
    if (readable[1].revents != 0) return;
    if (ready == 0) end_process();
    signalfd_siginfo signal{};
    if (read(signals_, &signal, sizeof signal) != static_cast<ssize_t>(sizeof signal)) continue;
    eventfd_write(come_, 1);
    if (deadline) end_process();
    deadline = Clock::now() + grace;
  }
}

// This must not block: other threads may hold locks, including those of the standard streams, and stderr may
// be a pipe that nobody reads.
void StopSignals::end_process() const {
  const LastWords words = last_words_();
  pollfd writable{STDERR_FILENO, POLLOUT, 0};
  if (!words.text.empty() && poll(&writable, 1, 0) == 1) {
    [[maybe_unused]] const ssize_t written = write(STDERR_FILENO, words.text.data(), words.text.size());
  }
  std::_Exit(words.exit_code);
}

}  // namespace shoal::process
