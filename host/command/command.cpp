#include "host/command/command.hpp"

#include <CLI/CLI.hpp>

#include "host/command/arguments.hpp"
#include "host/command/output/report.hpp"
#include "host/config/explain.hpp"

namespace shoal::command {

struct Command::Tree {
  const Process& process;
  std::vector<std::string> arguments;
  std::vector<std::shared_ptr<void>> states{};
  std::function<Exit()> chosen{};
};

namespace {

// The words of "text|json". Empty if the placeholder is not a choice.
std::vector<std::string> choices_of(const std::string& text) {
  std::vector<std::string> choices;
  if (text.find('|') == std::string::npos) return choices;
  for (std::size_t begin = 0; begin <= text.size();) {
    const std::size_t end = std::min(text.find('|', begin), text.size());
    choices.push_back(text.substr(begin, end - begin));
    begin = end + 1;
  }
  return choices;
}

// CLI11 names neither an unknown subcommand nor the valid ones.
std::string usage_problem(const CLI::App& command, const std::string& path, const CLI::ParseError& problem) {
  if (const auto chosen = command.get_subcommands(); !chosen.empty())
    return usage_problem(*chosen.front(), path + " " + chosen.front()->get_name(), problem);
  std::string names;
  for (const CLI::App* inner : command.get_subcommands([](const CLI::App*) { return true; }))
    names += (names.empty() ? "" : ", ") + inner->get_name();
  const std::vector<std::string> rest = command.remaining();
  if (!names.empty() && !rest.empty() && !rest.front().starts_with('-'))
    return fmt::format("`{}` has no subcommand '{}'; it has: {}", path, rest.front(), names);
  if (command.get_require_subcommand_min() > 0 &&
      dynamic_cast<const CLI::RequiredError*>(&problem) != nullptr)
    return fmt::format("`{}` needs a subcommand: {}", path, names);
  return problem.what();
}

CommandDescription description_of(const CLI::App& command) {
  CommandDescription described{command.get_name(),  command.get_description(), {}, {}, {},
                               command.get_footer()};
  for (const CLI::App* inner : command.get_subcommands([](const CLI::App*) { return true; })) {
    described.commands.push_back(description_of(*inner));
  }
  for (const CLI::Option* option : command.get_options()) {
    const std::string& form = option->get_option_text();
    ValueDescription value{form == config_key_form ? config::key_patterns() : choices_of(form),
                           form == "FILE" || form == "PATH" || form == "DIR", form, "",
                           option->get_required()};
    if (!option->nonpositional()) {
      value.placeholder = option->get_name();
      value.doc = option->get_description();
      described.arguments.push_back(std::move(value));
      continue;
    }
    OptionDescription made{
        {}, option->get_description(), option->get_items_expected_max() > 0, std::move(value)};
    for (const std::string& name : option->get_snames()) made.names.push_back("-" + name);
    for (const std::string& name : option->get_lnames()) made.names.push_back("--" + name);
    described.options.push_back(std::move(made));
  }
  return described;
}

void parse_or_throw(const std::string& name, const Parser& parse, const std::string& text) {
  if (const Result<void> parsed = parse(text); !parsed)
    throw CLI::ValidationError(name, parsed.error().message);
}

}  // namespace

const Option& Option::required() const {
  option_->required();
  return *this;
}

const Option& Option::form(const std::string& placeholder) const {
  option_->option_text(placeholder);
  return *this;
}

const Option& Option::check(Parser validate) const {
  option_->check([validate = std::move(validate)](const std::string& text) {
    const Result<void> checked = validate(text);
    return checked ? "" : checked.error().message;
  });
  return *this;
}

const Option& Option::not_empty() const {
  return check([](const std::string& text) -> Result<void> {
    if (text.empty()) return error(ErrorCode::invalid_argument, "the value must not be empty");
    return success();
  });
}

const Option& Option::one_of(std::span<const std::string_view> choices) const {
  std::string placeholder;
  for (const std::string_view choice : choices)
    placeholder.append(placeholder.empty() ? "" : "|").append(choice);
  return form(placeholder)
      .check([placeholder, all = std::vector<std::string>(choices.begin(), choices.end())](
                 const std::string& text) -> Result<void> {
        if (std::ranges::count(all, text) > 0) return success();
        return error(ErrorCode::invalid_argument, "'{}' is not one of {}", text, placeholder);
      });
}

const Option& Option::implicit(const std::string& value) const {
  option_->expected(0, 1)->default_str(value);
  return *this;
}

const Option& Option::needs(const std::string& other) const {
  option_->needs(other);
  return *this;
}

const Option& Option::excludes(const std::string& other) const {
  option_->excludes(other);
  return *this;
}

Command Command::group(const std::string& name, const std::string& doc) const {
  return {*tree_, app_->add_subcommand(name, doc)->require_subcommand(1)};
}

Command Command::add(const std::string& name, const std::string& doc) const {
  return {*tree_, app_->add_subcommand(name, doc)};
}

Option Command::parsed(const std::string& name, Parser parse, const std::string& doc) const {
  const auto take = [name, parse = std::move(parse)](const std::string& text) {
    parse_or_throw(name, parse, text);
  };
  return Option(app_->add_option_function<std::string>(name, take, doc));
}

Option Command::repeated(const std::string& name, Parser parse, const std::string& doc) const {
  const Option added = variadic(name, std::move(parse), doc);
  app_->get_option(name)->allow_extra_args(false);
  return added;
}

Option Command::variadic(const std::string& name, Parser parse, const std::string& doc) const {
  const auto take = [name, parse = std::move(parse)](const std::vector<std::string>& texts) {
    for (const std::string& text : texts) parse_or_throw(name, parse, text);
  };
  return Option(app_->add_option_function<std::vector<std::string>>(name, take, doc));
}

Option Command::option(const std::string& name, std::string& slot, const std::string& doc) const {
  return Option(app_->add_option(name, slot, doc));
}

Option Command::option(const std::string& name, std::filesystem::path& slot, const std::string& doc) const {
  return option(name, slot, read_path, doc).form("FILE");
}

Option Command::option(const std::string& name, std::vector<std::string>& slot,
                       const std::string& doc) const {
  const auto append = [&slot](const std::string& text) {
    slot.push_back(text);
    return success();
  };
  return repeated(name, append, doc);
}

Option Command::add_number(const std::string& name, Range range, std::function<void(std::uint64_t)> store,
                           const std::string& doc) const {
  const auto parse = [range, store = std::move(store)](const std::string& text) -> Result<void> {
    SHOAL_TRY(value, read_number(text));
    if (value < range.min || value > range.max)
      return error(ErrorCode::invalid_argument, "{} is not between {} and {}", value, range.min, range.max);
    store(value);
    return success();
  };
  return parsed(name, parse, doc).form("N");
}

void Command::flag(const std::string& name, bool& slot, const std::string& doc) const {
  app_->add_flag(name, slot, doc);
}

void Command::footer(const std::string& text) const { app_->footer(text); }

void Command::action(std::function<Exit()> run) const {
  app_->require_subcommand(0, 1)->callback([tree = tree_, app = app_, run = std::move(run)] {
    if (app->get_subcommands().empty()) {
      tree->chosen = run;
    } else if (!app->parse_order().empty()) {
      throw CLI::ValidationError(app->parse_order().front()->get_name(), "put it after the subcommand");
    }
  });
}

const Process& Command::process() const { return tree_->process; }

const std::vector<std::string>& Command::arguments() const { return tree_->arguments; }

void Command::before_options(std::function<Result<void>()> prepare) const {
  app_->preparse_callback([prepare = std::move(prepare)](std::size_t) {
    if (const Result<void> prepared = prepare(); !prepared)
      throw CLI::ValidationError(prepared.error().message);
  });
}

CommandDescription Command::description() const { return description_of(*app_); }

void Command::retain(std::shared_ptr<void> object) const { tree_->states.push_back(std::move(object)); }

int run_program(const Program& program, const Process& process, int argument_count,
                const char* const* arguments) {
  Command::Tree tree{process, {arguments + std::min(argument_count, 1), arguments + argument_count}};
  CLI::App root{program.doc, program.name};
  root.set_version_flag("--version", program.version);
  root.require_subcommand(1);
  program.add_commands({tree, &root});
  try {
    root.parse(argument_count, arguments);
  } catch (const CLI::Success& answer) {
    return root.exit(answer);
  } catch (const CLI::ParseError& problem) {
    report(fmt::format("{}\nadd --help to a command to see its usage",
                       usage_problem(root, program.name, problem)));
    return process::exit_usage;
  }
  const Exit exit = tree.chosen();
  return exit ? exit.value() : fail(exit.error());
}

}  // namespace shoal::command
