#include "host/api/health.hpp"

namespace shoal::management {

void describe(Fields& fields, Probe& probe) {
  fields.add("verbose", probe.is_verbose, "List each check on a line.").optional();
}

}  // namespace shoal::management
