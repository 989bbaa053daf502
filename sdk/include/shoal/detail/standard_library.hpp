#pragma once
// StandardLibrary: a type whose mangled name differs between incompatible standard libraries and their modes.
//
// A codec's functions are templates over it. They are defined in every source that uses them, or compiled
// once a project by shoal_add_module. A module that disagrees with that object file about the layout of
// std::string then fails to link, rather than corrupting memory.

#include <string>
#include <vector>

namespace shoal::detail {

using StandardLibrary = std::vector<std::string>;

}  // namespace shoal::detail
