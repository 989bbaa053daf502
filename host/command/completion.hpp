#pragma once
// These functions generate shell completion scripts from a description of the command tree.

#include <string>
#include <string_view>
#include <vector>

namespace shoal::command {

// The completions for one argument: a list of words, file names, or nothing.
struct ValueDescription {
  std::vector<std::string> choices;
  bool is_file = false;
  std::string placeholder{};  // the name of a positional argument, or the form of an option's value
  std::string doc{};          // set only for a positional argument
  bool is_required = false;
};

struct OptionDescription {
  std::vector<std::string> names;  // the names, including their dashes
  std::string doc;
  bool takes_value = false;
  ValueDescription value;
};

struct CommandDescription {
  std::string name;
  std::string doc;
  std::vector<CommandDescription> commands;
  std::vector<OptionDescription> options;
  std::vector<ValueDescription> arguments;
  std::string footer{};
};

// Each function returns the script for its shell. `root.name` is the program's name.
std::string bash_completion(const CommandDescription& root);
std::string zsh_completion(const CommandDescription& root);
std::string fish_completion(const CommandDescription& root);

}  // namespace shoal::command
