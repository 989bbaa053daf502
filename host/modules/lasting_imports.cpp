#include "host/modules/lasting_imports.hpp"

#include <algorithm>

namespace shoal::modules {

// The C library itself forgets the `atexit` and `pthread_atfork` handlers of an unmapped file.
bool has_lasting_effect(std::string_view function) {
  constexpr std::string_view names[] = {"pthread_create",
                                        "thrd_create",
                                        "clone",
                                        "pthread_key_create",
                                        "__pthread_key_create",
                                        "tss_create",
                                        "timer_create",
                                        "mq_notify",
                                        "lio_listio",
                                        "getaddrinfo_a",
                                        "signal",
                                        "sysv_signal",
                                        "__sysv_signal",
                                        "sigset",
                                        "sigaction",
                                        "sigaltstack",
                                        "on_exit",
                                        "putenv",
                                        "setbuf",
                                        "setbuffer",
                                        "initstate",
                                        "setstate",
                                        "syscall",
                                        "register_printf_specifier",
                                        "__cxa_thread_atexit_impl",
                                        "setvbuf",
                                        "openlog",
                                        "fopencookie",
                                        "dlopen",
                                        "dlmopen",
                                        "dlsym",
                                        "dlvsym"};
  // The mangled names of libstdc++ and libc++ differ in their namespaces. Inline functions such as `tie`
  // can store a pointer in a standard stream.
  constexpr std::string_view parts[] = {"15_M_start_thread",
                                        "4cout",
                                        "4cerr",
                                        "4clog",
                                        "3cin",
                                        "5wcout",
                                        "5wcerr",
                                        "13set_terminate",
                                        "15set_new_handler",
                                        "6locale6global",
                                        "20set_default_resource",
                                        "17register_callback",
                                        "5rdbufEP",
                                        "5imbueE",
                                        "24notify_all_at_thread_exit"};
  return std::ranges::count(names, function) > 0 || function.starts_with("aio_") ||
         std::ranges::any_of(parts, [&](std::string_view part) {
           return function.starts_with("_Z") && function.find(part) != std::string_view::npos;
         });
}

}  // namespace shoal::modules
