// `shoal new`: creates a module project from the SDK's template, or one that fits a Kafka topic.

#include <algorithm>
#include <cstdlib>
#include <fstream>
#include <iostream>
#include <iterator>
#include <system_error>

#include "host/command/arguments.hpp"
#include "host/command/command_line.hpp"
#include "host/command/command_options.hpp"
#include "host/command/installation.hpp"
#include "host/command/output/report.hpp"
#include "host/command/scaffold/topic_project.hpp"
#include "host/config/names.hpp"
#include "host/process/exit_code.hpp"
#include "shoal/base/files.hpp"
#include "shoal/base/shell_word.hpp"

namespace shoal::command {
namespace {

namespace fs = std::filesystem;

// Quotes a text for CMake.
std::string double_quoted(const std::string& text) {
  std::string quoted = "\"";
  for (const char character : text) {
    if (std::string_view("\"\\$`").find(character) != std::string_view::npos) quoted += '\\';
    quoted += character;
  }
  return quoted + '"';
}

// Replacements are not searched again. One that ends in a line break replaces the template's line break, too.
std::string filled_in(std::string_view text, const Placeholders& placeholders) {
  std::string filled;
  while (!text.empty()) {
    const auto found =
        std::ranges::find_if(placeholders, [&](const auto& entry) { return text.starts_with(entry.first); });
    if (found == placeholders.end()) {
      filled += text.front();
      text.remove_prefix(1);
      continue;
    }
    filled += found->second;
    text.remove_prefix(found->first.size());
    if (found->second.ends_with('\n') && text.starts_with('\n')) text.remove_prefix(1);
  }
  return filled;
}

constexpr std::size_t template_bytes_max = 1024 * 1024;

// Copies a file of a template into the directory, without the extension `.in`.
Result<void> instantiate(const fs::path& source, const fs::path& directory,
                         const Placeholders& placeholders) {
  const fs::path target = directory / (source.extension() == ".in" ? source.stem() : source.filename());
  SHOAL_TRY(text, read_text_file(source, template_bytes_max));
  if (std::ofstream(target) << filled_in(text, placeholders) << std::flush) return success();
  return error(ErrorCode::failed, "cannot write {}: check the directory's permissions and the free space",
               target.string());
}

// The project gets the files of all these template folders, but not those of their subfolders.
Result<void> write_project(const fs::path& directory, const Language& language,
                           std::vector<fs::path> templates, Placeholders placeholders) {
  const Installation installation = Installation::of_this_program();
  placeholders["HINTS \"\""] = "HINTS " + double_quoted(installation.sdk.string());
  std::error_code failed;
  for (fs::path& folder : templates) folder = installation.data / folder;
  std::vector<fs::path> folders = templates;
  if (!language.is_python()) folders.insert(folders.begin(), installation.sdk / "share/cmake/shoal");
  for (const fs::path& needed : folders) {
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
  for (const fs::path& folder : templates) {
    for (fs::directory_iterator file(folder, failed), end; !failed && file != end; file.increment(failed)) {
      if (file->is_regular_file(failed)) SHOAL_TRYV(instantiate(file->path(), directory, placeholders));
    }
    if (failed) return error(ErrorCode::failed, "cannot read the template: {}", failed.message());
  }
  return success();
}

Exit create_counter_project(const fs::path& directory, const Language& language) {
  if (directory.empty()) {
    report("name a directory for the project, or a topic with --from-topic");
    return process::exit_usage;
  }
  SHOAL_TRYV(write_project(directory, language, {language.counter_template}, {}));
  std::cout << "Created a project with the module `counter`. Try it, and see its README.md for more:\n"
            << "  cd " << shell_word(directory.string()) << "\n"
            << language.first_commands << "  shoal run --config host.toml &\n"
            << "  until shoal status >/dev/null 2>&1; do sleep 0.2; done\n"
            << "  shoal apply app.toml --yes\n"
            << "Or run `shoal dev module` there, which does all that, and reloads the module on each save.\n";
  return process::exit_ok;
}

Exit create_topic_project(fs::path directory, const Language& language, const TopicProjectOptions& options,
                          const Process& process) {
  SHOAL_TRY(project, topic_project(options, language, process));
  const std::string& name = project.placeholders.at("@name@");
  if (directory.empty()) directory = options.topic;
  SHOAL_TRYV(
      write_project(directory, language, {"topic-template", language.topic_template}, project.placeholders));
  for (const std::string& warning : project.warnings) report("warning: " + warning);
  std::cout << project.summary << "\nCreated a project with the entity type `" << name << "`. Run it:\n"
            << "  shoal dev module " << shell_word(directory.string()) << "\n"
            << "Then see your data from another terminal:\n"
            << "  shoal entity list " << name << " --states\n";
  return process::exit_ok;
}

// Testing and packing work without the library, so its absence would otherwise show only at the first apply.
void warn_of_missing_libpython() {
  const char* library = std::getenv("PYSHOAL_LIBRARY");
  std::error_code failed;
  if (library == nullptr || fs::exists(library, failed)) return;
  report(std::string("warning: a host cannot run Python modules, because ") + library +
         " is missing: install the package that has it, or install Shoal's wheel in a virtual environment of "
         "another Python, such as the system's");
}

Result<void> check_sampled_topic(const std::string& topic) {
  const std::string problem(config::topic_problem(topic));
  if (problem.empty()) return success();
  return error(ErrorCode::invalid_argument, problem);
}

TopicProjectOptions& add_topic_options(const Command& command) {
  auto& options = command.state<TopicProjectOptions>();
  ConnectionOptions& connection = options.connection;
  const std::string from_topic = "--from-topic";
  command.option(from_topic, options.topic, "Fit the structs and the configuration to a sample of this topic")
      .check(check_sampled_topic)
      .form("TOPIC");
  command
      .option(
          "--id-field", options.id_fields,
          "Take entity ids from this field, such as order.id, instead of the key; repeat it for fallbacks")
      .needs(from_topic)
      .form("FIELD");
  command.option("--bootstrap", connection.bootstrap_servers, "Kafka's bootstrap servers")
      .needs(from_topic)
      .form("HOST:PORT,...");
  add_assignments(command, "--client", connection.client,
                  "A librdkafka property, or a secret's file as in sasl.password_file=PATH; repeatable")
      .needs(from_topic);
  command.option("--registry", connection.registry_url, "The schema registry")
      .not_empty()
      .needs(from_topic)
      .form("URL");
  add_assignments(command, "--registry-setting", connection.registry,
                  "A setting of the module `registry`, such as username=NAME; repeatable")
      .needs("--registry");
  command
      .option("--timeout", options.timeout, read_timeout,
              "How long to wait for a broker or the registry (default 15s)")
      .needs(from_topic)
      .form("DURATION");
  return options;
}

}  // namespace

void add_new_command(const Command& root) {
  const Command command = root.add("new", "Create a module project from the template, or for a Kafka topic");
  auto& directory = command.state<fs::path>();
  command.option("directory", directory, "A new or empty directory (default with --from-topic: TOPIC)")
      .not_empty()
      .form("DIR");
  auto& is_python = command.state<bool>();
  command.flag("--python", is_python, "Write the project in Python instead of C++");
  const TopicProjectOptions& options = add_topic_options(command);
  command.footer(
      "The project uses the SDK that was installed or built with this program. Sampling commits no offsets,\n"
      "and no secret is written into the project.");
  command.action([&, command] {
    const Language& language = is_python ? python_language : cpp_language;
    if (is_python) warn_of_missing_libpython();
    return options.topic.empty() ? create_counter_project(directory, language)
                                 : create_topic_project(directory, language, options, command.process());
  });
}

}  // namespace shoal::command
