#pragma once
// WatchedCall marks a running call into the user's code, which the watchdog thread interrupts after a
// timeout. It reads no clock, because the watchdog does the counting. Everything here requires the GIL.

#include <pthread.h>
#include <time.h>

#include <cstdint>
#include <utility>

#include "interpreter.hpp"
#include "shoal/abi/entity.h"

namespace shoal::python {

class WatchedCall {
 public:
  // A blocking type may wait indefinitely, so its timeout applies to processor time.
  WatchedCall(std::int64_t timeout_ms, shoal_execution execution)
      : timeout_ms_(timeout_ms), execution_(execution), next_(std::exchange(first_, this)) {}
  ~WatchedCall() {
    WatchedCall** link = &first_;
    while (*link != this) link = &(*link)->next_;
    *link = next_;
    // An exception that has not been delivered must not reach the next call.
    if (exception_ != nullptr) PyThreadState_SetAsyncExc(thread_, nullptr);
  }
  WatchedCall(const WatchedCall&) = delete;
  WatchedCall& operator=(const WatchedCall&) = delete;

  // Takes ownership of the call's result. An interrupted call fails even if it has caught the exception,
  // which may have left the state half changed.
  Object finish(PyObject* returned) const {
    Object result(returned);
    if (exception_ == nullptr || !result) return result;
    PyErr_SetNone(exception_);
    return nullptr;
  }

  // Raises `exception` in each call that has timed out. `clock_ms` is the watchdog's clock.
  static void interrupt_overdue(PyObject* exception, std::int64_t clock_ms) {
    for (WatchedCall* call = first_; call != nullptr; call = call->next_) {
      const std::int64_t now_ms = call->execution_ == SHOAL_EXECUTION_LANE ? clock_ms : call->processor_ms();
      if (call->first_seen_ms_ < 0) call->first_seen_ms_ = now_ms;
      if (now_ms - call->first_seen_ms_ < call->timeout_ms_) continue;
      call->exception_ = exception;
      PyThreadState_SetAsyncExc(call->thread_, exception);
    }
  }

 private:
  std::int64_t processor_ms() const {
    clockid_t clock{};
    timespec used{};
    if (::pthread_getcpuclockid(thread_, &clock) == 0) ::clock_gettime(clock, &used);
    return used.tv_sec * 1000 + used.tv_nsec / 1'000'000;
  }

  static inline WatchedCall* first_ = nullptr;

  const pthread_t thread_ = ::pthread_self();
  const std::int64_t timeout_ms_;
  const shoal_execution execution_;
  std::int64_t first_seen_ms_ = -1;
  PyObject* exception_ = nullptr;
  WatchedCall* next_;
};

}  // namespace shoal::python
