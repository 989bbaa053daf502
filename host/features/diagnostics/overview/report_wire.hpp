#pragma once
// These functions encode and decode a member's part of the overview and of its history, as specified in
// host/http/WIRE.md. The format is binary, because one host decodes the reports of all members every
// second. Rates are rounded to tenths, and a text that is too long is truncated.

#include <string>
#include <string_view>
#include <vector>

#include "host/api/activity_api.hpp"
#include "shoal/base/result.hpp"

namespace shoal::management {

std::string encode_report(const HostReport& report);
std::string encode_history(const std::vector<PeriodTotals>& history);

// These fail with invalid_argument if the bytes are malformed. Bytes that a later version appends are
// ignored.
Result<HostReport> decode_report(std::string_view bytes);
Result<std::vector<PeriodTotals>> decode_history(std::string_view bytes);

}  // namespace shoal::management
