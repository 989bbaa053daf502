#pragma once
// A Problem is the body of every HTTP error response (RFC 9457).

#include <cstdint>
#include <string>

#include "host/api/fields.hpp"

namespace shoal::management {

struct Problem {
  std::string title;
  std::uint32_t status = 0;
  std::string detail;
  std::string instance;
  std::string code;
};

void describe(Fields& fields, Problem& problem);

}  // namespace shoal::management
