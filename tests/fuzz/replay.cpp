// Passes each file of a corpus to its fuzz target, without libFuzzer: fuzz_replay NAME FOLDER.
#include "replay.hpp"

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <iostream>
#include <iterator>
#include <set>
#include <string>

#include "target.hpp"

int main(int count, char** arguments) {
  using shoal::fuzz::require;
  using shoal::fuzz::targets;
  require(count == 3 && targets.contains(arguments[1]), "the arguments are a target and a folder");
  const std::set<std::filesystem::path> paths(std::filesystem::directory_iterator(arguments[2]), {});
  require(!paths.empty(), "the corpus has an input");
  for (const std::filesystem::path& path : paths) {
    std::cerr << path.string() << '\n';  // before the run, so that a crash follows the name of its input
    std::ifstream file(path, std::ios::binary);
    require(file.is_open(), "the input can be read");
    targets.at(arguments[1])(std::string(std::istreambuf_iterator<char>(file), {}));
  }
  return EXIT_SUCCESS;
}
