#pragma once
// Looks up a function that some versions of librdkafka lack. A direct call would keep the program from
// loading with such a version, so that make_kafka_conf could not say what to install. A weak reference would
// not do either, because mold makes it a strong one if the library defines it at link time.

#include <dlfcn.h>

namespace shoal::journal {

// Returns null if the loaded library has no such function.
template <class Function>
Function* find_kafka_function(const char* name) {
  return reinterpret_cast<Function*>(::dlsym(RTLD_DEFAULT, name));
}

}  // namespace shoal::journal
