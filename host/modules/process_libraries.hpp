#pragma once
// These functions compare what a module needs with the libraries that the whole process shares. The dynamic
// linker maps one library for each name, and silently uses it for every later module. [any-thread]

#include <filesystem>
#include <map>
#include <optional>
#include <string>

#include "host/modules/elf_check.hpp"
#include "shoal/base/result.hpp"

namespace shoal::modules {

// The file of each library by its name. The path is empty if the library is not found.
using ResolvedLibraries = std::map<std::string, std::filesystem::path>;

// Returns the libraries that the file would get in a new process, as ldd does, without the system libraries.
// It runs none of their code. Fails with unavailable if the dynamic linker cannot be started, or takes more
// than 10 s.
Result<ResolvedLibraries> resolve_libraries(const std::filesystem::path& file, const ElfSummary& elf);

// Fails if a library is missing, or if this process has mapped a different one under its name.
Result<void> check_libraries(const ResolvedLibraries& libraries);

// Returns a hash that identifies the build of the mapped library with this name, if there is one.
std::optional<std::string> mapped_fingerprint(const std::string& name);

// Fails, naming both versions, if the file needs a newer system library than this process has.
Result<void> check_system_versions(const ElfSummary& elf);

}  // namespace shoal::modules
