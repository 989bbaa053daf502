#pragma once
// Installation locates the files that come with this program. All paths are derived from the location of the
// executable, so an installed tree can be moved. The executable is either PREFIX/bin/shoal in an installed
// tree, or build/PRESET/shoal in a source build. [any-thread]

#include <filesystem>

namespace shoal::command {

// The paths are absolute. The directories may be missing.
struct Installation {
  static Installation of_this_program();

  std::filesystem::path sdk;      // the prefix in which CMake finds the package `shoal`
  std::filesystem::path modules;  // the bundled modules
  std::filesystem::path data;     // has the project templates, and the folder `demo`
};

}  // namespace shoal::command
