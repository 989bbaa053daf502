// `shoal new`: creates a module project from the SDK's template.

#include <fstream>
#include <iostream>
#include <iterator>
#include <system_error>

#include "host/command/command_line.hpp"
#include "host/command/installation.hpp"
#include "host/process/exit_code.hpp"

namespace shoal::command {
namespace {

namespace fs = std::filesystem;

// Quotes a text for CMake. The result is also valid in a POSIX shell.
std::string double_quoted(const std::string& text) {
  std::string quoted = "\"";
  for (const char character : text) {
    if (std::string_view("\"\\$`").find(character) != std::string_view::npos) quoted += '\\';
    quoted += character;
  }
  return quoted + '"';
}

// Copies a file of the template, and fills in the SDK's location if the file has the placeholder.
Result<void> instantiate(const fs::path& source, const fs::path& target, const fs::path& sdk) {
  constexpr std::string_view placeholder = "HINTS \"\"";
  std::ifstream in(source);
  if (!in) return error(ErrorCode::failed, "cannot read {}: check its permissions", source.string());
  std::string text(std::istreambuf_iterator<char>(in), {});
  if (const std::size_t found = text.find(placeholder); found != std::string::npos)
    text.replace(found, placeholder.size(), "HINTS " + double_quoted(sdk.string()));
  if (std::ofstream(target) << text << std::flush) return success();
  return error(ErrorCode::failed, "cannot write {}: check the directory's permissions and the free space",
               target.string());
}

Exit create_project(const fs::path& directory) {
  const Installation installation = Installation::of_this_program();
  std::error_code failed;
  for (const fs::path& needed : {installation.sdk / "share/cmake/shoal", installation.data / "template"}) {
    if (fs::is_directory(needed, failed)) continue;
    return error(ErrorCode::not_found, "{} is missing: install the whole package, or run ./dev build",
                 needed.string());
  }
  fs::create_directories(directory, failed);
  const bool is_empty = !failed && fs::is_empty(directory, failed);
  if (failed) return error(ErrorCode::failed, "cannot create {}: {}", directory.string(), failed.message());
  if (!is_empty)
    return error(ErrorCode::already_exists, "{} is not empty: name a new or empty directory",
                 directory.string());
  for (fs::directory_iterator file(installation.data / "template", failed), end; !failed && file != end;
       file.increment(failed)) {
    if (file->is_regular_file(failed))
      SHOAL_TRYV(instantiate(file->path(), directory / file->path().filename(), installation.sdk));
  }
  if (failed) return error(ErrorCode::failed, "cannot read the template: {}", failed.message());
  std::cout << "Created a project with the module `counter`. Build it, and see its README.md for more:\n"
            << "  cd " << double_quoted(directory.string()) << "\n"
            << "  cmake -S . -B build\n"
            << "  cmake --build build\n";
  return process::exit_ok;
}

}  // namespace

void add_new_command(const Command& root) {
  const Command command = root.add("new", "Create a module project from the template");
  auto& directory = command.state<fs::path>();
  command.option("directory", directory, "A new or empty directory").required().not_empty().form("DIR");
  command.footer("The project uses the SDK that was installed or built with this program.");
  command.action([&] { return create_project(directory); });
}

}  // namespace shoal::command
