#pragma once
// Derives the Prometheus metrics from the description of the status (api/status.hpp). Pure.

#include <string>
#include <string_view>
#include <vector>

#include "host/management/api/status.hpp"
#include "host/management/routes/metrics_text.hpp"

namespace shoal::management {

// The body of GET /metrics.
std::string metrics_page(Status status);

struct MetricDescription {
  std::string_view name;
  MetricType type = MetricType::gauge;
  std::string_view help;
  std::vector<std::string_view> labels;
  std::string_view group;  // the name of the schema that has the field
  std::string_view group_description;
};

// Every metric that a host can serve, except those that modules register.
std::vector<MetricDescription> describe_metrics();

}  // namespace shoal::management
