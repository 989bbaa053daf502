#pragma once
// The packer, which turns Python code into a bundle, is part of the package in sdk/python. It runs in the
// interpreter that the wheel's launcher names in the environment. [main]

#include <string>
#include <vector>

#include "shoal/base/result.hpp"

namespace shoal::command {

// Returns the program and its first arguments. Fails unless the wheel has started this process.
Result<std::vector<std::string>> packer_command();

}  // namespace shoal::command
