#include "host/command/module_command_line.hpp"

#include <cstdint>

#include "host/command/arguments.hpp"

namespace shoal::command {
namespace {

constexpr const char* change_footer =
    "Losses:\n"
    "  one-way       the new file can't write the old state version, so there is no rollback\n"
    "  dead-letters  it lacks a message, or adds one at a share below 100\n"
    "  reset         entities that can't switch start empty; durable ones are parked with their state\n"
    "  drop-type     it lacks a type, whose shards close\n"
    "Waits until the entities have switched. Exit code 1 where the result is not as asked. Interrupting the\n"
    "command stops nothing.";

void add_losses(CLI::App& command, ModuleChange& request) {
  command.add_option("--allow", request.allowed, "Accept a loss; may be repeated")
      ->check(CLI::IsMember({"one-way", "dead-letters", "reset", "drop-type"}))
      ->option_text("one-way|dead-letters|reset|drop-type")
      ->allow_extra_args(false);
  command.footer(change_footer);
}

CLI::Option* add_share(CLI::App& command, const std::string& name, std::uint32_t share_min,
                       ModuleChange& request, const std::string& doc) {
  const auto read = [share_min](const std::string& text) -> Result<std::uint32_t> {
    const auto number = read_number(text);
    if (number && number.value() >= share_min && number.value() <= 100)
      return static_cast<std::uint32_t>(number.value());
    return error(ErrorCode::invalid_argument, "it must be a whole number from " + std::to_string(share_min) +
                                                  " to 100, not '" + text + "'");
  };
  return add_read(command, name, request.share, read, doc)->option_text(std::to_string(share_min) + "..100");
}

}  // namespace

template <class T>
CLI::App& ModuleCommands::leaf(CLI::App& parent, const std::string& name, const std::string& doc,
                               T& request) {
  CLI::App& command = add_leaf(parent, name, doc, request, chosen_);
  command.add_option("id", request.id, "The module's id")->required()->check([](const std::string& text) {
    return text.empty() ? "it is empty" : "";
  });
  add_client(command, request.client);
  return command;
}

void ModuleCommands::add_to(CLI::App& root) {
  CLI::App& modules = group(root, "module", "Check, load, replace and roll back modules");
  CLI::App& check =
      add_leaf(modules, "check", "Load a module here, as a host would, and report", check_, chosen_);
  check.add_option("file", check_.file, "The shared library")->required()->option_text("FILE");
  add_config(check, check_.source);
  add_format(check, check_.format);
  add_changes(modules);
  add_watch(leaf(modules, "show", "Show a module's generations and stuck entities, over all hosts", show_),
            show_.watch);
  CLI::App& list = add_leaf(modules, "list", "List the modules of a host", list_, chosen_);
  add_client(list, list_.client);
  add_watch(list, list_.watch);
}

void ModuleCommands::add_changes(CLI::App& modules) {
  CLI::App& load = add_leaf(modules, "load", "Load a module, or replace its running version, on all hosts",
                            load_, chosen_);
  load.add_option("file", load_.file, "The shared library, in one of the host's node.module_directories")
      ->required()
      ->option_text("FILE");
  add_share(load, "--share", 1, load_, "The percentage of entities that switch to it (default 100)");
  add_losses(load, load_);
  add_client(load, load_.client);

  CLI::App& share = leaf(modules, "share", "Change the new generation's share of the entities", share_);
  add_share(share, "percent", 0, share_, "100 ends the old generation, 0 the new one")->required();
  add_losses(share, share_);

  add_losses(leaf(modules, "rollback", "Go back to the version before the last load", rollback_), rollback_);
  leaf(modules, "unload", "Close a module's types on all hosts", unload_)
      .footer("Logs stay and sources wait: a later load continues from there.");
  leaf(modules, "forget", "Drop a module's deployment", forget_)
      .footer("From its next start on, each host runs its configured file.");
}

void ModuleCommands::add_edit_loop(CLI::App& dev) {
  CLI::App& command =
      add_leaf(dev, "module", "Run a host, and build and load a project's modules after each save",
               edit_loop_, chosen_);
  command.add_option("directory", edit_loop_.directory, "The CMake project (default: the current directory)")
      ->option_text("DIR");
  command.add_option("--config", edit_loop_.config, "The host's configuration (default: DIR/host.toml)")
      ->option_text("FILE");
  command.add_flag("--reset", edit_loop_.reset,
                   "Start entities empty where the new code can't load their state");
  command.footer(
      "Builds without optimization in DIR/build/dev, where the host also keeps its data. Ends with SIGINT "
      "or\n"
      "SIGTERM.");
}

}  // namespace shoal::command
