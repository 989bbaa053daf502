#pragma once
// Misuse is thrown when the module or the test violates a rule of the ABI or the testkit. Its message names
// the rule.

#include <stdexcept>
#include <string>

namespace shoal::testkit {

class Misuse : public std::logic_error {
 public:
  using std::logic_error::logic_error;
};

inline void require(bool condition, const std::string& rule) {
  if (!condition) throw Misuse(rule);
}

}  // namespace shoal::testkit
