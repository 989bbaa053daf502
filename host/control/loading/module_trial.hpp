#pragma once
// A trial is a test load of a module file: a child process maps the file together with the libraries that the
// host has loaded. If the file's static constructors crash, or abort because the library is already in the
// process, only the child dies. The module's `init` does not run in the trial.

#include <filesystem>
#include <string>
#include <vector>

#include "shoal/base/result.hpp"

namespace shoal::control {

struct Trial {
  std::filesystem::path copy;    // the copy to load, in the host's directory of copies
  std::filesystem::path source;  // the original path, for error messages
  std::vector<std::filesystem::path> loaded_copies;
  // The ids of the modules that the host has already mapped. Libraries are never unmapped, so a new file of
  // such a module must survive being loaded twice.
  std::vector<std::string> mapped_modules;
};

struct TriedModule {
  std::string id;
  std::string version;
};

// Waits up to 20 s for the child. Errors: refused if the file failed the trial; unavailable if the child
// could not be started. [any-thread]
// Requires: this program calls `try_module_if_asked`.
Result<TriedModule> try_module(const Trial& trial);

// If the arguments are those of a trial process, runs the trial and exits. Otherwise it returns.
void try_module_if_asked(int argument_count, char** arguments);

}  // namespace shoal::control
