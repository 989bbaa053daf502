#pragma once
// IngressStatus is the part of a host's status (status.hpp) that describes its ingress.

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "host/api/fields.hpp"

namespace shoal::management {

struct IngressCalls {
  std::string type;
  std::string token;
  std::uint32_t status = 0;
  std::uint64_t total = 0;
};

void describe(Fields& fields, IngressCalls& calls);

struct IngressStatus {
  std::string address;
  std::uint64_t connections = 0;
  std::uint64_t connections_max = 0;
  std::uint64_t followers = 0;
  std::uint64_t evictions_total = 0;
  std::uint64_t handshake_failures_total = 0;
  std::optional<std::int64_t> certificate_expiry_seconds;
  std::vector<IngressCalls> calls;
};

void describe(Fields& fields, IngressStatus& ingress);

}  // namespace shoal::management
