#include "tests/paths.hpp"

namespace shoal::tests {

std::string in_sources(const std::string& relative_path) { return SHOAL_SOURCES "/" + relative_path; }

std::string in_build(const std::string& relative_path) { return SHOAL_BUILD "/" + relative_path; }

}  // namespace shoal::tests
