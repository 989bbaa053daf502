#pragma once
// The pieces that the tree of commands is made of: groups, leaves, and the options that many commands have.

#include <CLI/CLI.hpp>
#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "host/command/request.hpp"

namespace shoal::command {

// Gives the request of the command that was given, once the line is parsed.
using Chosen = std::function<Request()>;

CLI::App& group(CLI::App& parent, const std::string& name, const std::string& doc);

// A command that fills `request`, and sets `chosen` when it was given.
template <class T>
CLI::App& add_leaf(CLI::App& parent, const std::string& name, const std::string& doc, T& request,
                   Chosen& chosen) {
  CLI::App* command = parent.add_subcommand(name, doc);
  command->callback([&chosen, &request] { chosen = [&request] { return Request{request}; }; });
  return *command;
}

// An option whose value is read by `read` into `slot`; its error becomes a usage error.
template <class T, class Read>
CLI::Option* add_read(CLI::App& command, const std::string& name, T& slot, Read read,
                      const std::string& doc) {
  return command.add_option_function<std::string>(
      name,
      [&slot, read, name](const std::string& text) {
        auto value = read(text);
        if (!value) throw CLI::ValidationError(name, value.error().message);
        slot = std::move(value).value();
      },
      doc);
}

// KEY=VALUE, any number of times; of one key the last counts.
void add_assignments(CLI::App& command, const std::string& name, Assignments& slot, const std::string& doc);
// --config and --set.
void add_config(CLI::App& command, ConfigSource& source);
void add_format(CLI::App& command, Format& format);
// --management and --timeout, whose default is what `client` has.
void add_connection(CLI::App& command, Client& client);
// Both of the above.
void add_client(CLI::App& command, Client& client);
void add_watch(CLI::App& command, Watch& watch);

}  // namespace shoal::command
