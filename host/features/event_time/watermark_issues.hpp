#pragma once
// These pure functions word the health issues of event time. host/api/issue_codes.cpp supplies the
// fields that they leave empty.

#include <cstdint>
#include <string>

#include "host/features/event_time/watermark_cause.hpp"

namespace shoal::control {

// `about` names what holds the watermark. Requires: the finding's state is `waiting` or `stuck`.
management::HealthIssue held_watermark_issue(const management::WatermarkStatus& type,
                                             const std::string& about, const HoldFinding& finding);

// `source` is the one of the type's pipeline with the most records behind the watermark on this host, if any.
management::HealthIssue late_records_issue(const std::string& type, std::uint64_t total,
                                           const management::SourceTimeStatus& source);
management::HealthIssue no_time_records_issue(const management::SourceTimeStatus& source);
management::HealthIssue future_records_issue(const management::SourceTimeStatus& source);
// `timestamp` is the last Kafka timestamp or the watermark of `partition`, which is TOPIC/NUMBER.
management::HealthIssue timestamps_in_seconds_issue(const config::Source& source,
                                                    const std::string& partition, std::int64_t timestamp);
management::HealthIssue alignment_stuck_issue(const config::Source& source,
                                              const management::WatermarkStatus& slowest);

}  // namespace shoal::control
