// `shoal dev module`: rebuilds a project after each save, and loads the changed modules into a host that it
// starts itself. It also applies the project's application whenever its file is saved.

#include <algorithm>
#include <chrono>
#include <iostream>
#include <map>
#include <system_error>
#include <utility>

#include "host/command/application_calls.hpp"
#include "host/command/application_file.hpp"
#include "host/command/arguments.hpp"
#include "host/command/command_line.hpp"
#include "host/command/command_options.hpp"
#include "host/command/configuration.hpp"
#include "host/command/dev_processes.hpp"
#include "host/command/module_calls.hpp"
#include "host/command/module_project.hpp"
#include "host/command/output/application_text.hpp"
#include "host/command/output/module_text.hpp"
#include "host/command/output/report.hpp"
#include "host/command/output/text_table.hpp"
#include "host/config/document_text.hpp"

namespace shoal::command {
namespace {

namespace fs = std::filesystem;
using management::ModuleOverview;
using Clock = std::chrono::steady_clock;

constexpr std::chrono::milliseconds host_check_interval{200};
constexpr std::chrono::milliseconds host_start_interval{10};
// Editors write several files for one save.
constexpr std::chrono::milliseconds save_debounce{15};
// An editor may truncate the configuration before it writes it, and an empty file would remove everything.
constexpr std::chrono::milliseconds configuration_debounce{200};
// The maximum number of host starts between two saves, so that a host that keeps crashing is not restarted
// forever.
constexpr int host_starts_max = 5;

void print_line(const std::string& line) { std::cout << printable(line) << '\n' << std::flush; }

struct DevModule {
  fs::path directory = ".";
  std::optional<fs::path> config;  // default: host.toml in the directory, if it exists
  bool reset = false;
  bool shows_host_log = false;
  std::optional<std::uint16_t> debugpy_port;
};

class EditLoop {
 public:
  // `source` is where `config` comes from.
  EditLoop(const DevModule& request, ModuleProject& project, ConfigSource source, config::Config config,
           SourceWatcher watcher, Client client, const Process& process)
      : resets_(request.reset),
        process_(process),
        project_(project),
        source_(std::move(source)),
        config_(std::move(config)),
        client_(std::move(client)),
        processes_(std::move(watcher), request.shows_host_log) {
    if (request.debugpy_port)
      variables_.push_back(fmt::format("PYSHOAL_DEV_DEBUGPY={}", *request.debugpy_port));
    client_.port = config_.node.management_port;
    client_.timeout = apply_timeout;
  }

  int run() {
    if (host_answers()) {
      return fail(error(ErrorCode::failed,
                        "a host already listens on port {}: stop it, or set another node.management_port",
                        client_.port));
    }
    while (!processes_.is_stopping()) {
      if (processes_.has_saves()) {
        build_and_load();
      } else if (take_configuration_save()) {
        follow_configuration(Plans::shown);
      } else {
        processes_.pause(host_check_interval);
      }
      if (const auto ending = processes_.take_host_ending()) restart_host(*ending);
    }
    return process::exit_ok;
  }

 private:
  enum class Plans : std::uint8_t { shown, hidden };

  struct Module {
    std::string id;              // the file's stem until the host reports the id
    fs::file_time_type built{};  // the modification time of the last file loaded
  };

  // --- Building

  void build_and_load() {
    saved_ = Clock::now();
    while (Clock::now() < saved_ + save_debounce) processes_.pause(save_debounce);
    processes_.clear_saves();
    host_starts_ = 0;
    const auto files = project_.build(processes_);
    if (!files) {
      if (!processes_.is_stopping()) print_line("build failed");
      return;
    }
    for (const fs::path& file : *files) modules_.try_emplace(file, Module{file.stem().string()});
    load_built(*files);
    // A reset has emptied the host, so the modules before the stuck one are missing.
    if (std::exchange(is_emptied_, false)) load_built(*files);
  }

  void load_built(const std::vector<fs::path>& files) {
    bool has_loaded_all = true;
    for (const fs::path& file : files) {
      if (const auto ending = processes_.take_host_ending()) restart_host(*ending);
      if (processes_.is_stopping() || (!processes_.has_host() && !start_host())) return;
      if (is_application_due_ && has_no_revision() && !follow_configuration(Plans::hidden)) return;
      std::error_code ignored;
      const fs::file_time_type built = fs::last_write_time(file, ignored);
      Module& module = modules_.at(file);
      if (std::exchange(module.built, built) == built) continue;
      const std::set<std::string> former_types = loaded_types(client_);
      const Result<ModuleOverview> loaded = load(file, module);
      if (loaded) warn_of_dropped_types(client_, former_types);
      has_loaded_all = has_loaded_all && loaded;
      print_result(module, loaded);
    }
    // The file may have changed since the last run of this command.
    if (is_application_due_ && has_loaded_all) follow_configuration(Plans::hidden);
  }

  // --- The host

  bool host_answers() const {
    const auto answer = client_.call(endpoints::list_modules, {});
    return answer || answer.error().code != ErrorCode::unreachable;
  }

  std::vector<std::string> host_arguments() const {
    std::vector<std::string> sets = source_.sets;
    for (const auto& [file, module] : modules_) {
      // A configured module keeps its settings, but runs from this build.
      for (std::size_t index = 0; index < config_.modules.size(); ++index) {
        if (config_.modules[index].path.filename() == file.filename())
          sets.push_back("modules." + std::to_string(index) + ".path=" + file.string());
      }
    }
    std::vector<std::string> arguments{"run"};
    if (source_.file) arguments.insert(arguments.end(), {"--config", source_.file->string()});
    for (const std::string& set : sets) arguments.insert(arguments.end(), {"--set", set});
    return arguments;
  }

  // Does not wait until the host is ready, because readiness may depend on the modules that are loaded next.
  bool start_host() {
    ++host_starts_;
    client_.port = config_.node.management_port;
    if (const auto started = processes_.start_host(host_arguments(), variables_); !started) {
      print_line(fmt::format("host: not started: {}", started.error().message));
      return false;
    }
    while (processes_.pause(host_start_interval)) {
      if (host_answers()) return true;
      if (const auto ending = processes_.take_host_ending()) {
        print_line(fmt::format("host: ended {} at its start; the next save tries again", *ending));
        return false;
      }
    }
    return false;
  }

  // The host reloads the modules of its newest revision, and rolls back a module that crashed it.
  void restart_host(const std::string& ending) {
    if (processes_.is_stopping()) return;
    if (host_starts_ >= host_starts_max)
      return print_line(fmt::format("host: ended {} again; the next save starts it", ending));
    if (!start_host()) return;
    std::string notes;
    for (const auto& [file, module] : modules_) {
      const auto shown = settled(module.id);
      if (shown && !shown.value().note.empty())
        notes += fmt::format("; {}: {}", module.id, shown.value().note);
    }
    print_line(fmt::format("host: ended {}, started again{}", ending, notes));
  }

  // --- Loading

  Result<ModuleOverview> await(const CallResult<ModuleReply>& accepted) {
    if (!accepted) return accepted.error();
    const auto pause = [this](std::chrono::milliseconds time, const ModuleOverview&) {
      return processes_.pause(time);
    };
    SHOAL_TRY(reply, await_module(client_, accepted.value(), pause));
    return reply.value.overview;
  }

  Result<ModuleOverview> settled(const std::string& id) {
    return await(upload_and_call(client_, {}, endpoints::show_module, {id}, pause_));
  }

  Result<ModuleOverview> roll_back(const std::string& id) {
    return await(client_.call(endpoints::roll_back_module, {{id}, safe_losses_, author_}));
  }

  static std::vector<std::string> all_losses() {
    return {management::loss_names.begin(), management::loss_names.end()};
  }

  // Returns the module's state once the file runs.
  Result<ModuleOverview> load(const fs::path& file, Module& module) {
    // A host runs at most two generations, so an unfinished replacement must end first.
    if (const auto before = settled(module.id); before && is_stuck(before.value())) {
      if (!resets_) return roll_back_and_retry(file, module, before.value());
      SHOAL_TRYV(reset(file, module, before.value()));
    }
    return replace(file, module);
  }

  Result<ModuleOverview> roll_back_and_retry(const fs::path& file, Module& module,
                                             const ModuleOverview& stuck) {
    SHOAL_TRY(after, roll_back(module.id));
    if (!is_stuck(after)) return replace(file, module);
    return error(ErrorCode::refused, "{}; run this command with --reset", stuck_reason(stuck));
  }

  Result<ModuleOverview> replace(const fs::path& file, Module& module) {
    SHOAL_TRY(local, read_local_module(file));
    management::LoadModule request{local.sha256, local.name, 100, safe_losses_, author_};
    auto accepted = upload_and_call(client_, {std::move(local)}, endpoints::load_module, request, pause_);
    // `one-way` is allowed only where it is needed, because it prevents the rollback after a crash.
    if (!accepted && accepted.error().http_status == 422) {
      request.allowed.emplace_back("one-way");
      accepted = client_.call(endpoints::load_module, request);
    }
    // `reset` is allowed only as a last resort, because it would hide stuck entities from this command.
    if (resets_ && !accepted && accepted.error().http_status == 422) {
      request.allowed = all_losses();
      std::erase(request.allowed, "stored-data");
      accepted = client_.call(endpoints::load_module, request);
    }
    const bool misreads = resets_ && !accepted && accepted.error().http_status == 422;
    if (misreads) {
      request.allowed = all_losses();
      accepted = client_.call(endpoints::load_module, request);
    }
    if (!accepted) return accepted.error();
    module.id = accepted.value().value.overview.id;
    const ModuleTarget target = target_of(accepted.value().value.overview, 100);
    SHOAL_TRY(after, await(accepted));
    if (is_stuck(after) && resets_) return reset(file, module, after);
    if (misreads && !durable_types(client_).empty()) return delete_journal(file, module, after);
    if (is_stuck(after)) {
      SHOAL_TRY(rolled_back, roll_back(module.id));
      return error(ErrorCode::refused, "{}; {}. {}; --reset starts the entities empty", stuck_reason(after),
                   is_stuck(rolled_back) ? "the rollback is stuck too" : "rolled back",
                   project_.migration_advice());
    }
    const std::string shortfall = shortfall_of(after, target);
    if (!shortfall.empty()) return error(ErrorCode::refused, shortfall);
    return after;
  }

  // A host parks durable entities instead of discarding their state, so resetting them requires a new
  // journal. The application is deleted with the journal, so all modules are loaded again.
  Result<ModuleOverview> reset(const fs::path& file, Module& module, const ModuleOverview& stuck) {
    SHOAL_TRY(after, await(client_.call(endpoints::share_module, {{stuck.id}, 100, all_losses(), author_})));
    const std::set<std::string> durable = durable_types(client_);
    const bool is_durable = std::ranges::any_of(
        stuck.stuck, [&](const ModuleOverview::Stuck& entity) { return durable.contains(entity.type); });
    return is_durable ? delete_journal(file, module, after) : after;
  }

  Result<ModuleOverview> delete_journal(const fs::path& file, Module& module, const ModuleOverview& after) {
    const config::Journal& journal = config_.journal;
    if (journal.log != "file" || !journal.directory.empty() || !journal.state_store_directory.empty()) {
      report(
          "entities keep their stored data: --reset does not delete a journal that the configuration names");
      return after;
    }
    report("deleting the journal: all entities start empty");
    processes_.stop_host();
    std::error_code failed;
    fs::remove_all(config_.node.data_dir, failed);
    if (failed)
      return error(ErrorCode::failed, "cannot delete {}: {}", config_.node.data_dir.string(),
                   failed.message());
    if (!start_host()) return error(ErrorCode::failed, "the host failed to restart: see its log above");
    is_emptied_ = true;
    if (has_application_file()) follow_configuration(Plans::hidden);
    for (auto& [other_file, other] : modules_) {
      if (other_file != file) other.built = {};
    }
    return replace(file, module);
  }

  void print_result(const Module& module, const Result<ModuleOverview>& loaded) const {
    if (processes_.is_stopping()) return;
    if (!loaded) return print_line(fmt::format("{}: refused: {}", module.id, loaded.error().message));
    const std::chrono::duration<double> seconds = Clock::now() - saved_;
    print_line(fmt::format("{}: loaded in {:.1f} s, {} entities", module.id, seconds.count(),
                           entity_count_of(loaded.value())));
  }

  // --- The configuration

  fs::file_time_type configuration_time() const {
    std::error_code ignored;
    return std::max(fs::last_write_time(source_.file.value_or(""), ignored),
                    fs::last_write_time(application_file_, ignored));
  }

  bool has_application_file() const {
    std::error_code ignored;
    return fs::exists(application_file_, ignored);
  }

  bool has_no_revision() {
    const auto shown = upload_and_call(client_, {}, endpoints::show_application, {}, pause_);
    return shown && shown.value().value.newest_revision == 0;
  }

  bool take_configuration_save() {
    const fs::file_time_type time = configuration_time();
    if (time != configuration_seen_) {
      configuration_seen_ = time;
      configuration_due_ = Clock::now() + configuration_debounce;
    }
    if (Clock::now() < configuration_due_) return false;
    configuration_due_ = Clock::time_point::max();
    return true;
  }

  bool follow_configuration(Plans plans) {
    const Result<void> applied = apply_configuration(plans);
    if (applied && processes_.has_host()) is_application_due_ = false;
    if (!applied && !processes_.is_stopping()) {
      report(applied.error().message);
      print_line("configuration: refused");
    }
    return applied.has_value();
  }

  Result<void> apply_configuration(Plans plans) {
    SHOAL_TRY(loaded, load_project(source_, project_.directory(), process_));
    config_ = std::move(loaded.config);
    if (!processes_.has_host()) {
      is_application_due_ = has_application_file();
      if (plans == Plans::shown) build_and_load();
      return success();
    }
    host_starts_ = 0;
    SHOAL_TRY(files, attach_running_modules(loaded.document, std::move(loaded.module_paths)));
    management::ApplyApplication request;
    request.document = config::to_toml(loaded.document);
    request.author = author_;
    request.dry_run = true;
    SHOAL_TRY(planned, upload_and_call(client_, files, endpoints::apply_application, request, pause_));
    std::cout << granted_consents_text(planned.value) << std::flush;
    request.allowed = planned.value.missing_consents;
    request.allowed.emplace_back("failures");
    request.dry_run = false;
    SHOAL_TRY(applied, upload_and_call(client_, files, endpoints::apply_application, request, pause_));
    if (plans == Plans::shown) std::cout << application_plan_text(applied.value) << std::flush;
    if (applied.value.to_revision == applied.value.from_revision) return success();
    const auto pause = [this](std::chrono::milliseconds time, const std::string&) {
      if (const auto ending = processes_.take_host_ending()) restart_host(*ending);
      return processes_.has_host() && processes_.pause(time);
    };
    SHOAL_TRY(overview, await_revision(client_, applied.value.to_revision, apply_timeout, pause));
    if (plans == Plans::shown) print_line(convergence_text(overview));
    return success();
  }

  // Adds the project's modules to the document, whether or not it lists them, and gives each module a hash.
  // A module of the project keeps the file that it runs, because its last build may have been refused.
  // `paths` are those of the document's modules. Returns the files to upload.
  Result<std::vector<LocalModule>> attach_running_modules(config::Document& document,
                                                          std::vector<fs::path> paths) {
    for (const auto& [file, module] : modules_) {
      if (const auto listed = std::ranges::find(paths, file.filename(), &fs::path::filename);
          listed != paths.end()) {
        *listed = file;
        continue;
      }
      document.elements.insert(document.elements.begin() + std::ssize(paths),
                               {config::Document::Kind::module, file.string()});
      paths.push_back(file);
    }
    std::vector<LocalModule> files;
    for (std::size_t index = 0; index < paths.size(); ++index) {
      config::Document::Element& element = document.elements.at(index);
      if (element.keys.contains("sha256")) continue;
      std::string sha256 = running_hash(paths[index]);
      if (sha256.empty()) {
        SHOAL_TRY(file, read_local_module(paths[index]));
        sha256 = files.emplace_back(std::move(file)).sha256;
      }
      set_uploaded(element, paths[index].filename().string(), sha256);
    }
    return files;
  }

  // Returns an empty string unless the file is a module of the project, and a version of it runs.
  std::string running_hash(const fs::path& file) {
    const auto module = modules_.find(file);
    if (module == modules_.end()) return "";
    const auto running = settled(module->second.id);
    return running ? target_of(running.value(), 100).sha256 : "";
  }

  const bool resets_;
  const Process& process_;
  const std::string author_ = author_of(process_);
  ModuleProject& project_;
  std::vector<std::string> variables_ = project_.debugger_variables();
  const ConfigSource source_;
  config::Config config_;
  const fs::path application_file_ = project_.directory() / application_file_name;
  bool is_application_due_ = has_application_file();  // the host may not have it yet
  // A developer wants to see the failures of the saved code, not the replies of the code before it.
  const std::vector<std::string> safe_losses_{"dead-letters", "drop-type", "failures"};
  Client client_;
  DevProcesses processes_;
  const ProgressPause pause_ = [this](std::chrono::milliseconds time, const std::string&) {
    return processes_.pause(time);
  };
  std::map<fs::path, Module> modules_;
  Clock::time_point saved_;
  fs::file_time_type configuration_seen_ = configuration_time();
  Clock::time_point configuration_due_ = Clock::time_point::max();
  bool is_emptied_ = false;
  int host_starts_ = 0;
};

int run_edit_loop(const DevModule& request, const Process& process) {
  std::error_code ignored;
  const auto opened = ModuleProject::open(
      fs::weakly_canonical(process.working_directory / request.directory, ignored), process);
  if (!opened) return fail(opened.error());
  ModuleProject& project = *opened.value();
  // The host uses a separate data directory, so that unoptimized builds do not remain deployed after this
  // command ends.
  ConfigSource source{
      request.config,
      {"node.data_dir=" + (project.build_directory() / "data").string(), "node.accept_modules=true"}};
  // A turn may wait at a breakpoint indefinitely.
  if (!project.debugger_variables().empty()) {
    source.sets.insert(source.sets.end(), {"node.turn_timeout=0s", "node.turn_warning=0s"});
  } else if (request.debugpy_port) {
    return fail(error(ErrorCode::invalid_argument,
                      "--debugpy needs a Python project: attach gdb to the host instead"));
  }
  if (const fs::path file = project.directory() / "host.toml"; !source.file && fs::exists(file, ignored))
    source.file = file;
  auto loaded = load_project(source, project.directory(), process);
  if (!loaded) return fail(loaded.error());
  if (loaded.value().config.node.management_port == 0)
    return fail(error(ErrorCode::bad_config, "node.management_port is 0: this command needs a fixed port"));
  Client client;
  if (const Result<void> taken = take_token(process, client); !taken) return fail(taken.error());
  auto watcher = SourceWatcher::start(project.directory());
  if (!watcher) return fail(watcher.error());
  return EditLoop(request, project, std::move(source), std::move(loaded).value().config,
                  std::move(watcher).value(), std::move(client), process)
      .run();
}

}  // namespace

void add_dev_module(const Command& dev) {
  const Command command =
      dev.add("module", "Run a host, and rebuild and reload a project's modules on each save");
  auto& request = command.state<DevModule>();
  command
      .option("directory", request.directory, "The CMake or Python project (default: the current directory)")
      .form("DIR");
  command.option("--config", request.config, read_path, "The host's configuration (default: DIR/host.toml)")
      .form("FILE");
  command.flag("--reset", request.reset, "Start entities empty if the new code cannot load their state");
  command.flag("--host-log", request.shows_host_log,
               "Show the host's whole log, not only its warnings and errors");
  command.number("--debugpy", request.debugpy_port, {1, 65'535},
                 "Let a Python debugger attach at this port of 127.0.0.1");
  command.footer(
      "Builds without optimization, or packs, in DIR/build/dev, where the host also stores its data.\n"
      "Exits on SIGINT or SIGTERM. DIR/app.toml is applied with all consents, at the start and on each\n"
      "save. The host's own keys take effect when you run the command again.");
  command.action([&, command] { return run_edit_loop(request, command.process()); });
}

}  // namespace shoal::command
