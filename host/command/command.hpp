#pragma once
// A Command is a node in the tree of command-line commands, with its options and its action. The class hides
// the CLI11 library, which is slow to compile. [main] For example:
//
//   const Command command = shard.add("move", "Move a shard now");
//   auto& request = command.state<management::PlaceShard>();
//   command.option("type", request.type, "The entity type").required();
//   const Client& client = add_client(command);
//   command.action([&] { return client.print(endpoints::move_shard, request, move_text); });

#include <algorithm>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <limits>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "host/command/completion.hpp"
#include "host/command/process_context.hpp"
#include "shoal/base/result.hpp"

namespace CLI {
class App;
class Option;
}  // namespace CLI

namespace shoal::command {

// An exit code, or an error that is reported on stderr and determines the exit code.
using Exit = Result<int>;

// Parses one argument. An error is reported as a usage error.
using Parser = std::function<Result<void>(const std::string&)>;

// The placeholder of an option that takes a configuration key. Shells complete the keys.
inline constexpr const char* config_key_form = "KEY";

class Option {
 public:
  explicit Option(CLI::Option* option) : option_(option) {}

  const Option& required() const;
  // Sets the placeholder shown in the help. Shells complete FILE, PATH and DIR as file names, and a|b as a
  // choice.
  const Option& form(const std::string& placeholder) const;
  const Option& check(Parser validate) const;
  // Rejects an empty argument, such as a shell variable that is not set.
  const Option& not_empty() const;
  const Option& one_of(std::span<const std::string_view> choices) const;
  // Lets the option be given without a value, in which case it has `value`.
  const Option& implicit(const std::string& value) const;
  const Option& needs(const std::string& other) const;
  const Option& excludes(const std::string& other) const;

 private:
  CLI::Option* option_;
};

// A non-owning handle to a command. An option whose name has no leading dash is positional.
class Command {
 public:
  struct Tree;
  struct Range {
    std::uint64_t min = 0;
    std::uint64_t max = std::numeric_limits<std::uint64_t>::max();
  };

  Command(Tree& tree, CLI::App* app) : tree_(&tree), app_(app) {}

  // Adds a command that only has subcommands.
  Command group(const std::string& name, const std::string& doc) const;
  Command add(const std::string& name, const std::string& doc) const;

  // Creates an object for the options to fill. The object lives until the action has returned.
  template <class T>
  T& state() const {
    const auto object = std::make_shared<T>();
    retain(object);
    return *object;
  }

  Option parsed(const std::string& name, Parser parse, const std::string& doc) const;
  // Adds an option that may be repeated. Each occurrence takes one value, and `parse` is called for that
  // value.
  Option repeated(const std::string& name, Parser parse, const std::string& doc) const;
  // Like `repeated`, but each occurrence takes any number of values.
  Option variadic(const std::string& name, Parser parse, const std::string& doc) const;

  Option option(const std::string& name, std::string& slot, const std::string& doc) const;
  Option option(const std::string& name, std::filesystem::path& slot, const std::string& doc) const;
  Option option(const std::string& name, std::vector<std::string>& slot, const std::string& doc) const;
  // `read` converts the argument to a Result<T>, whose value is stored in `slot`.
  template <class T, class Read>
  Option option(const std::string& name, T& slot, Read read, const std::string& doc) const {
    const auto parse = [&slot, read](const std::string& text) -> Result<void> {
      SHOAL_TRY(value, read(text));
      slot = std::move(value);
      return success();
    };
    return parsed(name, parse, doc);
  }
  template <class T>
  Option number(const std::string& name, T& slot, Range range, const std::string& doc) const {
    range.max = std::min<std::uint64_t>(range.max, std::numeric_limits<T>::max());
    return add_number(
        name, range, [&slot](std::uint64_t value) { slot = static_cast<T>(value); }, doc);
  }
  template <class T>
  Option number(const std::string& name, std::optional<T>& slot, Range range, const std::string& doc) const {
    range.max = std::min<std::uint64_t>(range.max, std::numeric_limits<T>::max());
    return add_number(
        name, range, [&slot](std::uint64_t value) { slot = static_cast<T>(value); }, doc);
  }
  void flag(const std::string& name, bool& slot, const std::string& doc) const;
  // If this command is chosen, calls `prepare` before the options are parsed, so the options override what it
  // takes from the environment. An error is a usage error. Requires: at most one call per command.
  void before_options(std::function<Result<void>()> prepare) const;

  void footer(const std::string& text) const;
  // Sets the function that runs if this command is chosen, after the whole command line has been parsed.
  // If one of its subcommands is chosen instead, this command's own options are a usage error.
  void action(std::function<Exit()> run) const;

  const Process& process() const;
  // The command line, without the program's name.
  const std::vector<std::string>& arguments() const;
  CommandDescription description() const;

 private:
  void retain(std::shared_ptr<void> object) const;
  Option add_number(const std::string& name, Range range, std::function<void(std::uint64_t)> store,
                    const std::string& doc) const;

  Tree* tree_;
  CLI::App* app_;
};

struct Program {
  std::string name;
  std::string doc;
  std::string version;
  void (*add_commands)(const Command& root) = nullptr;
};

// Parses the arguments, runs the chosen action and returns the exit code. Help and version go to stdout. A
// usage error goes to stderr, with exit code 2.
int run_program(const Program& program, const Process& process, int argument_count,
                const char* const* arguments);

}  // namespace shoal::command
