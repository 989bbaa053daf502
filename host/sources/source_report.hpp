#pragma once
// SourceReport describes a source to the operator: its state, the reason for it, and the offsets of the
// partitions on this host. [any-thread]

#include <string>
#include <vector>

#include "host/api/check.hpp"
#include "host/api/status.hpp"
#include "host/sources/fed_types.hpp"
#include "host/sources/source.hpp"

namespace shoal::sources {

class SourceReport {
 public:
  SourceReport(const SourceContext& ctx, const FedTypes& types) : ctx_(ctx), types_(types) {}

  management::Check check(const Source& source) const;
  management::SourceStatus status(const Source& source) const;
  static void add_warnings(const Source& source, std::vector<management::HealthIssue>& issues);

 private:
  // These functions require that the source's mutex is locked.
  std::string why_no_member_reads(const Source& source) const;
  std::string whole_reason(const Source& source) const;
  std::string state_of(const Source& source) const;

  const SourceContext& ctx_;
  const FedTypes& types_;
};

}  // namespace shoal::sources
