#pragma once
// The trial of a module file: a child process maps it beside the libraries that the host has. A library whose
// static constructors crash, or abort because it is in the process already, so ends the child and not the
// host. The module's `init` does not run there.

#include <filesystem>
#include <string>
#include <vector>

#include "shoal/base/result.hpp"

namespace shoal::control {

struct Trial {
  std::filesystem::path copy;    // in the host's directory of copies
  std::filesystem::path source;  // for messages
  std::vector<std::filesystem::path> loaded_copies;
  // Libraries are never unmapped. A file of one of these modules must therefore load twice.
  std::vector<std::string> mapped_modules;
};

struct TriedModule {
  std::string id;
  std::string version;
};

// Waits for the child, 20 s at most. refused: the file has failed; unavailable: there is no child. Requires:
// this program calls `try_module_if_asked`. [any-thread]
Result<TriedModule> try_module(const Trial& trial);

// Where these are the arguments of such a child, it does the trial and ends the process.
void try_module_if_asked(int argument_count, char** arguments);

}  // namespace shoal::control
