// `shoal dev module`: builds a project after each save, and loads what has changed into a host of its own.

#include <algorithm>
#include <chrono>
#include <iomanip>
#include <iostream>
#include <map>
#include <system_error>
#include <utility>

#include "host/command/configuration.hpp"
#include "host/command/dev_processes.hpp"
#include "host/command/module_calls.hpp"
#include "host/command/module_project.hpp"
#include "host/command/output/json_table.hpp"
#include "host/command/output/module_text.hpp"
#include "host/command/output/report.hpp"
#include "host/command/output/text_table.hpp"
#include "host/command/perform.hpp"
#include "host/config/type_settings.hpp"
#include "host/process/data_directory.hpp"

namespace shoal::command {
namespace {

namespace fs = std::filesystem;
using Json = nlohmann::ordered_json;
using Clock = std::chrono::steady_clock;

constexpr std::chrono::milliseconds host_check_interval{200};
constexpr std::chrono::milliseconds host_start_interval{10};
// Editors write several files for one save.
constexpr std::chrono::milliseconds save_debounce{15};
// Between two saves: a host that crashes by itself would be started forever.
constexpr int host_starts_max = 5;

void print_line(const std::string& line) { std::cout << printable(line) << '\n' << std::flush; }

std::string stuck_reason(const Json& module) {
  const Json& stuck = list_of(module, "stuck");
  const Json first = stuck.empty() ? Json() : stuck.front();
  return cell_of(module, "stuck_count") + " stuck, such as " + cell_of(first, "type") + " " +
         cell_of(first, "id") + ": " + cell_of(first, "reason");
}

class EditLoop {
 public:
  // `source` is where `config` comes from.
  EditLoop(const DevModule& request, const ModuleProject& project, ConfigSource source, config::Config config,
           SourceWatcher watcher)
      : resets_(request.reset),
        project_(project),
        source_(std::move(source)),
        config_(std::move(config)),
        processes_(std::move(watcher)) {
    change_.client.port = config_.node.management_port;
    change_.allowed = {"one-way", "dead-letters", "drop-type"};
  }

  int run() {
    if (host_answers()) {
      return fail(error(ErrorCode::failed, "a host already listens on port " +
                                               std::to_string(change_.client.port) +
                                               ": stop it, or set another node.management_port"));
    }
    while (!processes_.is_stopping()) {
      if (processes_.has_saves()) {
        build_and_load();
      } else {
        processes_.pause(host_check_interval);
      }
      if (const auto ending = processes_.take_host_ending()) restart_host(*ending);
    }
    return process::exit_ok;
  }

 private:
  struct Module {
    std::string id;              // the file's stem until a host has named it
    fs::file_time_type built{};  // of the file that was last given to the host
  };

  // --- Building

  void build_and_load() {
    saved_ = Clock::now();
    while (Clock::now() < saved_ + save_debounce) processes_.pause(save_debounce);
    processes_.clear_saves();
    host_starts_ = 0;
    if (!build()) {
      if (!processes_.is_stopping()) print_line("build failed");
      return;
    }
    const std::vector<fs::path> files = project_.modules();
    for (const fs::path& file : files) modules_.try_emplace(file, Module{file.stem().string()});
    for (const fs::path& file : files) {
      if (const auto ending = processes_.take_host_ending()) restart_host(*ending);
      if (processes_.is_stopping() || (!processes_.has_host() && !start_host())) return;
      std::error_code ignored;
      const fs::file_time_type built = fs::last_write_time(file, ignored);
      Module& module = modules_.at(file);
      if (std::exchange(module.built, built) != built) print_result(module, load(file, module));
    }
  }

  bool build() {
    // Later the build tool runs CMake when it has to.
    is_configured_ = is_configured_ || processes_.run_tool(project_.configure_command());
    if (!is_configured_) return false;
    const fs::file_time_type began = fs::file_time_type::clock::now();
    const bool is_built = processes_.run_tool(project_.build_command());
    if (processes_.has_saves()) project_.remove_objects_since(began);
    return is_built;
  }

  // --- The host

  bool host_answers() const {
    const auto answer = call_host(change_.client, {"GET", "/v1/modules", ""});
    return answer || answer.error().code != ErrorCode::unreachable;
  }

  std::vector<std::string> host_arguments() const {
    std::vector<std::string> sets = source_.sets;
    Json directories = Json::array();
    for (const fs::path& directory : config_.node.module_directories)
      directories.push_back(directory.string());
    for (const auto& [file, module] : modules_) {
      directories.push_back(file.parent_path().string());
      // A configured module keeps its settings, but runs from this build.
      for (std::size_t index = 0; index < config_.modules.size(); ++index) {
        if (config_.modules[index].path.filename() == file.filename())
          sets.push_back("modules." + std::to_string(index) + ".path=" + file.string());
      }
    }
    sets.push_back("node.module_directories=" + body_of(directories));
    std::vector<std::string> arguments{"run"};
    if (source_.file) arguments.insert(arguments.end(), {"--config", source_.file->string()});
    for (const std::string& set : sets) arguments.insert(arguments.end(), {"--set", set});
    return arguments;
  }

  // It does not wait until the host is ready, which may need the modules that come next.
  bool start_host() {
    ++host_starts_;
    if (const auto started = processes_.start_host(host_arguments()); !started) {
      print_line("host: not started: " + started.error().message);
      return false;
    }
    while (processes_.pause(host_start_interval)) {
      if (host_answers()) return true;
      if (const auto ending = processes_.take_host_ending()) {
        print_line("host: ended " + *ending + " at its start; the next save tries again");
        return false;
      }
    }
    return false;
  }

  // The host's deployments bring the modules back, and roll back one that has crashed it.
  void restart_host(const std::string& ending) {
    if (processes_.is_stopping()) return;
    if (host_starts_ >= host_starts_max)
      return print_line("host: ended " + ending + " again; the next save starts it");
    if (!start_host()) return;
    std::string notes;
    for (const auto& [file, module] : modules_) {
      const auto shown = settle(show_call(module.id));
      if (shown && !member_of(shown.value(), "note").is_null())
        notes += "; " + module.id + ": " + cell_of(shown.value(), "note");
    }
    print_line("host: ended " + ending + ", started again" + notes);
  }

  // --- Loading

  Result<Json> await(Result<Json> answer) {
    if (!answer) return answer;
    return await_module(
        change_.client, std::move(answer).value(),
        [this](std::chrono::milliseconds time, const Json&) { return processes_.pause(time); });
  }

  Result<Json> settle(const Call& call) { return await(call_host_for_json(change_.client, call)); }

  ModuleChange with_reset() const {
    ModuleChange change = change_;
    change.allowed.emplace_back("reset");
    return change;
  }

  // The module's document once the file runs; else why it does not.
  Result<Json> load(const fs::path& file, Module& module) {
    // A host takes no third file: what a crash or an earlier run has left must end first.
    if (const auto before = settle(show_call(module.id)); before && is_stuck(before.value())) {
      if (!resets_) return roll_back_and_retry(file, module, before.value());
      SHOAL_TRYV(reset(before.value()));
    }
    return replace(file, module);
  }

  Result<Json> roll_back_and_retry(const fs::path& file, Module& module, const Json& stuck) {
    SHOAL_TRY(after, settle(rollback_call(module.id, change_)));
    if (!is_stuck(after)) return replace(file, module);
    return error(ErrorCode::refused, stuck_reason(stuck) + "; run this command with --reset");
  }

  Result<Json> replace(const fs::path& file, Module& module) {
    auto answer = call_host_for_json(change_.client, load_call(file, change_));
    // Only now with `reset`, which would hide stuck entities from this command.
    if (resets_ && has_status(answer, 422))
      answer = call_host_for_json(change_.client, load_call(file, with_reset()));
    if (!answer) return answer;
    module.id = cell_of(answer.value(), "id");
    const ModuleTarget target = target_of(answer.value(), change_.share);
    SHOAL_TRY(after, await(std::move(answer)));
    if (is_stuck(after) && resets_) return reset(after);
    if (is_stuck(after)) {
      SHOAL_TRY(rolled_back, settle(rollback_call(module.id, change_)));
      return error(
          ErrorCode::refused,
          stuck_reason(after) + (is_stuck(rolled_back) ? "; the rollback is stuck too" : "; rolled back") +
              ". A changed field needs .state<Older>() and migrate; --reset starts the entities empty");
    }
    const std::string shortfall = shortfall_of(after, target);
    if (!shortfall.empty()) return error(ErrorCode::refused, shortfall);
    return after;
  }

  // A host parks durable entities rather than lose their state. Only a new journal makes them empty.
  Result<Json> reset(const Json& stuck) {
    const std::string id = cell_of(stuck, "id");
    SHOAL_TRY(after, settle(share_call(id, with_reset())));
    const bool is_durable = std::ranges::any_of(list_of(stuck, "stuck"), [this](const Json& entity) {
      return config::durability_of(config_, cell_of(entity, "type")) != "none";
    });
    if (!is_durable) return after;
    const config::Journal& journal = config_.journal;
    if (journal.log != "file" || !journal.directory.empty() || !journal.state_store_directory.empty()) {
      report("the stuck entities are parked: --reset does not delete a journal that the configuration names");
      return after;
    }
    report("deleting the journal: all entities start empty");
    processes_.stop_host();
    for (const fs::path& directory :
         {process::journal_directory(config_), process::state_store_directory(config_)}) {
      std::error_code failed;
      fs::remove_all(directory, failed);
      if (failed)
        return error(ErrorCode::failed, "cannot delete " + directory.string() + ": " + failed.message());
    }
    if (!start_host()) return error(ErrorCode::failed, "the host has not started again");
    return settle(show_call(id));
  }

  void print_result(const Module& module, const Result<Json>& loaded) const {
    if (processes_.is_stopping()) return;
    if (!loaded) return print_line(module.id + ": refused: " + loaded.error().message);
    const std::chrono::duration<double> seconds = Clock::now() - saved_;
    std::cout << module.id << ": loaded in " << std::fixed << std::setprecision(1) << seconds.count()
              << " s, " << entity_count_of(loaded.value()) << " entities\n"
              << std::flush;
  }

  const bool resets_;
  const ModuleProject& project_;
  const ConfigSource source_;
  const config::Config config_;
  ModuleChange change_;
  DevProcesses processes_;
  std::map<fs::path, Module> modules_;
  Clock::time_point saved_;
  bool is_configured_ = false;
  int host_starts_ = 0;
};

}  // namespace

int perform(const DevModule& request, const Process& process) {
  std::error_code ignored;
  const ModuleProject project(fs::weakly_canonical(process.working_directory / request.directory, ignored),
                              process);
  if (!fs::exists(project.directory() / "CMakeLists.txt", ignored)) {
    return fail(error(
        ErrorCode::not_found,
        request.directory.string() + " has no CMakeLists.txt: name a project that calls shoal_add_module"));
  }
  // The host's data is this command's own, so that its unoptimized builds do not outlive it in a deployment.
  ConfigSource source{request.config, {"node.data_dir=" + (project.build_directory() / "data").string()}};
  if (const fs::path file = project.directory() / "host.toml"; !source.file && fs::exists(file, ignored))
    source.file = file;
  auto loaded = load_configuration(source, process);
  if (!loaded) return fail(loaded.error());
  if (loaded.value().config.node.management_port == 0)
    return fail(error(ErrorCode::bad_config, "node.management_port is 0: this command needs a fixed port"));
  auto watcher = SourceWatcher::start(project.directory());
  if (!watcher) return fail(watcher.error());
  return EditLoop(request, project, std::move(source), std::move(loaded).value().config,
                  std::move(watcher).value())
      .run();
}

}  // namespace shoal::command
