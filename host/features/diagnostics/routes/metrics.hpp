#pragma once
// These functions derive the Prometheus metrics from the `describe` functions of the status (see
// api/status.hpp).

#include <string>
#include <string_view>
#include <vector>

#include "host/api/status.hpp"
#include "host/features/diagnostics/routes/metrics_text.hpp"

namespace shoal::management {

// Returns the body of GET /metrics.
std::string metrics_page(Status status);

struct MetricDescription {
  std::string_view name;
  MetricType type = MetricType::gauge;
  std::string_view help;
  std::vector<std::string_view> labels;
  std::string_view group;  // the name of the schema that has the field
  std::string_view group_description;
};

// Describes every metric that a host can serve, except the metrics that modules register.
std::vector<MetricDescription> describe_metrics();

}  // namespace shoal::management
