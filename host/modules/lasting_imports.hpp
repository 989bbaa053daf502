#pragma once
// The functions of the C and C++ runtime with which a library may leave a thread, or a pointer to itself, in
// the process. A module that imports one of them is never unmapped. [any-thread]

#include <string_view>

namespace shoal::modules {

// `function` is the name of a dynamic symbol.
bool has_lasting_effect(std::string_view function);

}  // namespace shoal::modules
