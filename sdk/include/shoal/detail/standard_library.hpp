#pragma once
// StandardLibrary is a type whose mangled name differs between incompatible standard libraries and library
// modes.
//
// A codec's functions take it as a template argument. They are either defined in every source that uses them,
// or compiled once per project by shoal_add_module. If a module and that object file disagree about the
// layout of std::string, the link fails instead of memory being corrupted.

#include <string>
#include <vector>

namespace shoal::detail {

using StandardLibrary = std::vector<std::string>;

}  // namespace shoal::detail
