#pragma once
// Exports the metrics that modules have registered or published, as `shoal_module_NAME`.

#include "host/api/status.hpp"
#include "host/features/diagnostics/routes/metrics_text.hpp"

namespace shoal::management {

// A malformed document or name is left out, so that one module cannot make the whole page invalid.
void add_module_metrics(MetricsText& text, const Status& status);

}  // namespace shoal::management
