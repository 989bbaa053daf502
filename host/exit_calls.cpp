// The program replaces the C library's functions that end a process, so that a module's call counts as a
// crash. An exit handler is not enough: `_exit` runs none, and `exit` first destroys static variables that
// the other lanes are still using. It also replaces the function that registers the destructor of a
// `thread_local` variable (see modules::ThreadExits).

#include <dlfcn.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <cstdlib>

#include "host/engine/turns/crash_report.hpp"
#include "host/modules/thread_exits.hpp"

namespace {

[[noreturn]] void exit_with_handlers(const char* function, int status) {
  shoal::engine::crash_on_exit(function);
  reinterpret_cast<void (*)(int)>(::dlsym(RTLD_NEXT, function))(status);
  std::abort();
}

// This avoids `dlsym`, which is unsafe in a signal handler and after a fork.
[[noreturn]] void exit_at_once(const char* function, int status) {
  shoal::engine::crash_on_exit(function);
  ::syscall(SYS_exit_group, status);
  std::abort();
}

}  // namespace

#pragma GCC visibility push(default)
extern "C" {
void exit(int status) noexcept { exit_with_handlers("exit", status); }
void quick_exit(int status) noexcept { exit_with_handlers("quick_exit", status); }
void _exit(int status) { exit_at_once("_exit", status); }
void _Exit(int status) noexcept { exit_at_once("_Exit", status); }

int register_in_c_library(void (*destructor)(void*), void* object, void* dso) asm("__cxa_thread_atexit_impl");
int register_thread_exit(void (*destructor)(void*), void* object, void* dso) asm("__cxa_thread_atexit");
int register_thread_exit(void (*destructor)(void*), void* object, void* dso) {
  return shoal::modules::ThreadExits::add(destructor, object, dso)
             ? 0
             : register_in_c_library(destructor, object, dso);
}
}
#pragma GCC visibility pop
