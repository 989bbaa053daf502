// `shoal module`: checking, loading, replacing and rolling back modules.

#include <chrono>
#include <iostream>
#include <system_error>
#include <utility>

#include "host/api/json_codec.hpp"
#include "host/command/application_calls.hpp"
#include "host/command/command_line.hpp"
#include "host/command/command_options.hpp"
#include "host/command/module_calls.hpp"
#include "host/command/output/module_text.hpp"
#include "host/command/output/progress_line.hpp"
#include "host/command/output/report.hpp"
#include "host/command/output/text_table.hpp"
#include "host/config/needed_logs.hpp"
#include "host/config/type_settings.hpp"
#include "host/deployment/shape_catalog.hpp"
#include "host/features/backup/export_files.hpp"
#include "host/features/backup/stored_application.hpp"
#include "host/http/call_openapi.hpp"
#include "host/modules/check.hpp"
#include "host/modules/module_interface.hpp"
#include "host/process/version.hpp"

namespace shoal::command {
namespace {

using management::ModuleOverview;

// The module's table in the configuration, if it has one.
config::ModuleTable module_table(const config::Config& config, const std::filesystem::path& file) {
  for (const config::Module& module_entry : config.modules) {
    std::error_code ignored;
    if (std::filesystem::equivalent(module_entry.path, file, ignored)) return module_entry.config;
  }
  return {};
}

Result<deployment::ShapeCatalog> shapes_in(const std::string& place, const Client& client) {
  if (place == "cluster") {
    SHOAL_TRY(reply, client.call(endpoints::stored_shapes, {}));
    return deployment::ShapeCatalog::decode(reply.value.catalog);
  }
  SHOAL_TRY(manifest, backup::read_manifest(place));
  SHOAL_TRY(stored, backup::history_in(place, manifest));
  if (!stored.shapes.empty()) return deployment::ShapeCatalog::decode(stored.shapes);
  return error(ErrorCode::refused,
               "the export {} has no shapes: export again once this release has run its durable types, or "
               "use --against cluster",
               place);
}

// The file is judged as in a rolling update. The configuration may lack the application.
std::vector<std::string> conflicts_with(const deployment::ShapeCatalog& catalog, const config::Loaded& loaded,
                                        const std::string& shapes) {
  config::Config config = loaded.config;
  for (const std::string& log : catalog.logs()) {
    if (!config.modules.empty() && type_of_log(config, log) == nullptr)
      assume_durable(config, loaded.document, log);
  }
  deployment::Arrival arrival = arrival_of(config, deployment::Arrival::Way::start, shapes);
  arrival.meets_former = true;
  for (deployment::Arrival::Type& type : arrival.types)
    type.log = catalog.log_of(type.shapes.type).value_or(type.log);
  std::vector<std::string> consents = config.application_file.allow;
  std::erase_if(consents, std::not_fn(deployment::is_named_consent));
  std::vector<std::string> lines;
  for (const deployment::Conflict& conflict : catalog.conflicts(arrival, consents))
    lines.push_back(deployment::text_of({conflict}));
  return lines;
}

void add_module_check(const Command& command) {
  auto& file = command.state<std::filesystem::path>();
  auto& format = command.state<Format>();
  command.option("file", file, "The shared library").required();
  auto& against = command.state<std::string>();
  command.option("--against", against, "Also compare it with the stored data of the cluster, or of an export")
      .form("cluster|DIRECTORY")
      .not_empty();
  const ConfigSource& source = add_config(command);
  const Client& client = add_connection(command, coordinator_timeout);
  add_format(command, format);
  command.action([&, command]() -> Exit {
    SHOAL_TRY(loaded, load_configuration(source, command.process()));
    const config::Config& config = loaded.config;
    modules::CheckOptions options;
    options.host_version = process::version;
    options.module_config = module_table(config, command.process().working_directory / file);
    options.type_config = [&config](std::string_view type) { return settings_of(config, type).config; };
    if (!against.empty()) {
      SHOAL_TRY(catalog, shapes_in(against, client));
      options.check_stored_data = std::bind_front(conflicts_with, std::move(catalog), std::cref(loaded));
    }
    const modules::CheckReport checked = modules::check_module_file(file, options);
    if (format == Format::text) std::cout << checked.text;
    if (format == Format::json) {
      std::cout << fmt::format("{{\"passed\":{},\"report\":{}}}\n", checked.passed,
                               management::write_json(management::value_of(checked.text)));
    }
    return checked.exit_code();
  });
}

void add_module_openapi(const Command& command) {
  auto& file = command.state<std::filesystem::path>();
  command.option("file", file, "The shared library").required();
  const ConfigSource& source = add_config(command);
  command.footer("Runs the module's initialization, with its settings from the configuration.");
  command.action([&, command]() -> Exit {
    SHOAL_TRY(loaded, load_configuration(source, command.process()));
    modules::InterfaceOptions options;
    options.host_version = process::version;
    options.module_config = module_table(loaded.config, command.process().working_directory / file);
    options.log = [](shoal_log_level level, std::string_view module, std::string_view text) {
      if (level >= SHOAL_LOG_WARNING) report(fmt::format("{}: {}", module, text));
    };
    SHOAL_TRY(api, modules::read_module_interface(file, options));
    SHOAL_TRY(document, management::call_openapi_document(api));
    std::cout << document;
    return process::exit_ok;
  });
}

// Waits for an accepted change, and prints the result. Fails unless the module has reached `target`.
Exit finish_change(const Client& client, const ModuleReply& accepted, const ModuleTarget& target,
                   ProgressLine& progress) {
  const auto reply =
      await_module(client, accepted, [&](std::chrono::milliseconds time, const ModuleOverview& module) {
        const std::string note = module.note.empty() ? "" : fmt::format(" ({})", module.note);
        return progress.pause(time, module_progress_text(module) + note);
      });
  if (!reply) {
    return error(ErrorCode::failed,
                 "{}: the change was accepted; run `shoal module show {}` to see the result",
                 reply.error().message, cell(accepted.value.overview.id));
  }
  const ModuleOverview& module = reply.value().value.overview;
  std::cout << client.in_format({module_text(module)}, reply.value().json).page;
  const std::string shortfall = shortfall_of(module, target);
  if (shortfall.empty()) return with_save_advice(client, process::exit_ok);
  return error(ErrorCode::failed, shortfall);
}

const Client& add_deployment_client(const Command& command) {
  Client& client = add_client(command, deployment_timeout);
  client.keeps_connection = true;
  client.in_doubt_advice = "the change may have been accepted: see `shoal module show ID` for what runs";
  return client;
}

void add_module_id(const Command& command, management::ModulePath& module) {
  command.option("id", module.id, "The module's id").required().not_empty();
}

void add_losses(const Command& command, std::vector<std::string>& allowed) {
  command.option("--allow", allowed, "Accept a loss; repeatable").one_of(management::loss_names);
  command.footer(
      "Losses:\n"
      "  one-way       the new file cannot write the old state version, so no rollback is possible\n"
      "  dead-letters  the new file lacks a message or a handler, or adds a message at a share below 100\n"
      "  reset         entities that cannot switch start empty; durable ones keep their state, and wait\n"
      "  stored-data   the new file could miss or misread what is stored\n"
      "  drop-type     the new file lacks a type, whose shards are closed\n"
      "  failures      the new file is meant to fail more turns: they are dead letters, and cause no "
      "rollback\n"
      "  end-trial     the load ends a trial that has evidence against the running version\n"
      "Waits until the entities have switched, and for the last step of a promotion. Exit code 1 if the\n"
      "result is not the requested one. Interrupting the command does not cancel the change.");
}

void add_module_load(const Command& command) {
  auto& request = command.state<management::LoadModule>();
  auto& path = command.state<std::filesystem::path>();
  command.option("file", path, "The shared library to upload; the hosts need node.accept_modules").required();
  add_canary(command, request.share, request.promotion);
  add_losses(command, request.allowed);
  const Client& client = add_deployment_client(command);
  command.action([&, command]() -> Exit {
    SHOAL_TRY(file, read_local_module(path));
    request.sha256 = file.sha256;
    request.path = file.name;
    request.author = author_of(command.process());
    ProgressLine progress(client.format);
    SHOAL_TRY(reply, upload_and_call(client, {std::move(file)}, endpoints::load_module, request,
                                     std::bind_front(&ProgressLine::pause, &progress)));
    if (!reply.value.warning.empty()) report("warning: " + cell(reply.value.warning));
    const std::vector<std::uint32_t>& steps = request.promotion.steps;
    return finish_change(client, reply,
                         target_of(reply.value.overview, steps.empty() ? request.share : steps.back()),
                         progress);
  });
}

void add_module_share(const Command& command) {
  auto& request = command.state<management::ShareModule>();
  add_module_id(command, request);
  command.number("percent", request.share, {0, 100}, "100 retires the old generation, 0 the new one")
      .required()
      .form("0..100");
  add_losses(command, request.allowed);
  const Client& client = add_deployment_client(command);
  command.action([&, command]() -> Exit {
    request.author = author_of(command.process());
    ProgressLine progress(client.format);
    SHOAL_TRY(reply, client.call(endpoints::share_module, request));
    return finish_change(client, reply, target_of(reply.value.overview, request.share), progress);
  });
}

void add_module_rollback(const Command& command) {
  auto& request = command.state<management::RollBackModule>();
  add_module_id(command, request);
  add_losses(command, request.allowed);
  const Client& client = add_deployment_client(command);
  command.action([&, command]() -> Exit {
    request.author = author_of(command.process());
    ProgressLine progress(client.format);
    SHOAL_TRY(reply, client.call(endpoints::roll_back_module, request));
    return finish_change(client, reply, rollback_target_of(reply.value.overview), progress);
  });
}

void add_module_unload(const Command& command) {
  auto& request = command.state<management::UnloadModule>();
  add_module_id(command, request);
  const Client& client = add_deployment_client(command);
  command.footer("Logs are retained and sources pause, so a later load resumes from there.");
  command.action([&, command]() -> Exit {
    request.author = author_of(command.process());
    ProgressLine progress(client.format);
    SHOAL_TRY(reply, client.call(endpoints::unload_module, request));
    return finish_change(client, reply, {}, progress);
  });
}

void add_module_show(const Command& command) {
  auto& path = command.state<management::ModulePath>();
  add_module_id(command, path);
  const Client& client = add_client(command);
  const Watch& watch = add_watch(command);
  command.action([&] {
    const auto to_text = [](const management::ModuleAnswer& answer) { return module_text(answer.overview); };
    return client.print(endpoints::show_module, path, to_text, watch);
  });
}

void add_module_list(const Command& command) {
  const Client& client = add_client(command);
  const Watch& watch = add_watch(command);
  command.action([&] { return client.print(endpoints::list_modules, {}, modules_text, watch); });
}

}  // namespace

void add_module_commands(const Command& root) {
  const Command group = root.group("module", "Check, load, replace and roll back modules");
  add_module_check(group.add("check", "Load a module locally, as a host would, and report the result"));
  add_module_openapi(group.add("openapi", "Print the OpenAPI document for calls to a module's entities"));
  add_module_rehearse(group);
  add_module_load(
      group.add("load", "Upload and load a module, or replace its running version, on all hosts"));
  add_module_share(group.add("share", "Change the new generation's share of the entities"));
  add_module_rollback(group.add("rollback", "Roll back to the version before the last load"));
  add_module_unload(group.add("unload", "Close a module's types on all hosts"));
  add_module_show(group.add("show", "Show a module's generations and stuck entities across all hosts"));
  add_module_list(group.add("list", "List the modules of a host"));
}

}  // namespace shoal::command
