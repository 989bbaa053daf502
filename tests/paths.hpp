#pragma once
// Where a test finds its files. Only runner/paths.cpp is compiled with the checkout's location, so that
// checkouts can share all other objects through ccache.

#include <string>

namespace shoal::tests {

// Both return an absolute path.
std::string in_sources(const std::string& relative_path);
std::string in_build(const std::string& relative_path);

}  // namespace shoal::tests
