#pragma once
// `version` is the version of this build. The build system takes it from the project's version.

namespace shoal::process {

extern const char* const version;

}  // namespace shoal::process
