#include "host/command/packer.hpp"

#include <unistd.h>

#include <cerrno>
#include <cstdlib>
#include <system_error>

#include "host/command/command_line.hpp"

namespace shoal::command {

Result<std::vector<std::string>> packer_command() {
  const char* const python = std::getenv("PYSHOAL_PROGRAM");
  if (python == nullptr || *python == '\0') {
    return error(
        ErrorCode::not_found,
        "Python modules need the program from Shoal's wheel: run `pip install PATH/shoal-*.whl` in a "
        "virtual environment, and activate that environment (docs/python/tutorial.md)");
  }
  // With -P, a file in the current directory cannot shadow a module that the packer imports.
  return std::vector<std::string>{python, "-P", "-m", "shoal._pack"};
}

void add_pack_command(const Command& root) {
  const Command command = root.add("pack", "Pack a Python file or project into a module");
  auto& source = command.state<std::string>() = ".";
  auto& output = command.state<std::string>() = ".";
  command
      .option("source", source, "A .py file, or a directory with pyproject.toml (default: the current one)")
      .not_empty()
      .form("PATH");
  command.option("--output", output, "The file to write, or its directory (default: ./NAME.shoal)")
      .not_empty()
      .form("PATH");
  command.footer("Prints the module's path. Works only if this program was installed from the Python wheel.");
  command.action([&]() -> Exit {
    SHOAL_TRY(words, packer_command());
    words.insert(words.end(), {"--output=" + output, "--", source});
    std::vector<char*> arguments;
    for (std::string& word : words) arguments.push_back(word.data());
    arguments.push_back(nullptr);
    ::execv(arguments.front(), arguments.data());
    return error(ErrorCode::failed, "cannot run {}: {}; install the wheel again", words.front(),
                 std::generic_category().message(errno));
  });
}

}  // namespace shoal::command
