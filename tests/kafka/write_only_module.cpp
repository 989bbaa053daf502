// A module with the format FORMAT_NAME, which only writes, for test_sink_formats.py.

#include "shoal/format.hpp"
#include "shoal/shoal.hpp"

namespace {

struct WriteOnly {
  static void encode(const shoal::FormatInput& input, shoal::Buffer& out) { out.append(input.bytes); }
};

}  // namespace

SHOAL_MODULE("write-only", "1.0.0", shoal::format<WriteOnly>(FORMAT_NAME))
