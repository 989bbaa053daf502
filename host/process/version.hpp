#pragma once
// Describes this build.

namespace shoal::process {

// The build system takes it from the project's version.
extern const char* const version;

// A sentence for the user if this build is unoptimized, and otherwise null.
extern const char* const unoptimized_notice;

}  // namespace shoal::process
