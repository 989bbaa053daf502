#include "host/process/version.hpp"

namespace shoal::process {

const char* const version = SHOAL_VERSION;

#ifdef __OPTIMIZE__
const char* const unoptimized_notice = nullptr;
#else
const char* const unoptimized_notice =
    "this build is unoptimized and many times slower; ./dev build makes the optimized one";
#endif

}  // namespace shoal::process
