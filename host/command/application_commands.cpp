// `shoal apply` and `shoal app`: deploying an application, and showing, saving and rolling back revisions.

#include <algorithm>
#include <iostream>
#include <utility>

#include "host/application/changes.hpp"
#include "host/command/application_calls.hpp"
#include "host/command/application_file.hpp"
#include "host/command/arguments.hpp"
#include "host/command/command_line.hpp"
#include "host/command/command_options.hpp"
#include "host/command/output/application_text.hpp"
#include "host/command/output/progress_line.hpp"
#include "host/command/output/report.hpp"
#include "host/command/output/text_table.hpp"
#include "host/config/document_text.hpp"
#include "host/process/exit_code.hpp"

namespace shoal::command {
namespace {

// What `apply` and `app rollback` have in common.
struct ChangeOptions {
  bool is_confirmed = false;
  std::chrono::milliseconds wait = std::chrono::minutes(10);
  const Client* client = nullptr;
};

const ChangeOptions& add_change_options(const Command& command, management::ApplyOptions& request) {
  auto& options = command.state<ChangeOptions>();
  command.flag("--yes", options.is_confirmed, "Carry out the plan; without this option, only print it");
  command.option("--allow", request.allowed, "Accept a risk that the plan names; repeatable")
      .form("one-way|dead-letters|reset|drop-type|failures|stored-data|end-trial|pause|remove=NAME")
      .check([](const std::string& text) -> Result<void> {
        if (application::is_consent(text)) return success();
        return error(ErrorCode::invalid_argument, "'{}' is not a consent", text);
      });
  command.number("--if-revision", request.if_revision, {},
                 "Fail unless this is the newest revision; 0 for none");
  command
      .option("--wait", options.wait, read_timeout,
              "How long to wait for the members to converge (default 10m)")
      .form("DURATION");
  Client& client = add_client(command, apply_timeout);
  client.keeps_connection = true;
  options.client = &client;
  command.footer(
      "The plan lists the consents that it needs. Without --yes, the exit code is 0 if nothing differs, and "
      "3\n"
      "otherwise. With --yes, the command waits until all members run the revision, and the exit code is 1 "
      "if\n"
      "it is refused, rolled back or not reached in time. Interrupting the command does not cancel the "
      "change.");
  return options;
}

constexpr const char* stored_data_risk =
    "to keep the stored data readable, fix what the plan lists under stored-data\n"
    "--allow stored-data converts nothing: data that no longer fits is missed or misread, or fails turns\n";

// Prints the plan and, with --yes, waits for its revision.
template <class Request>
Exit change_application(const Command& command, const ChangeOptions& options,
                        const management::Endpoint<Request, management::ApplicationPlan>& endpoint,
                        Request request, const std::vector<LocalModule>& files, const ProgressPause& pause) {
  Client client = *options.client;
  request.author = author_of(command.process());
  request.dry_run = !options.is_confirmed;
  if (options.is_confirmed)
    client.in_doubt_advice = "the change may have been committed: see `shoal app history`";
  auto reply = upload_and_call(client, files, endpoint, request, pause);
  if (!reply && reply.error().http_status == 422 && options.is_confirmed) {
    // Only a dry run lists the missing consents.
    request.dry_run = true;
    auto planned = upload_and_call(client, files, endpoint, request, pause);
    if (planned && !planned.value().value.missing_consents.empty()) reply = std::move(planned);
  }
  if (!reply) return reply.error();
  const management::ApplicationPlan& plan = reply.value().value;
  std::cout << client.in_format({application_plan_text(plan)}, reply.value().json).page << std::flush;
  const auto conclude = [&client](const std::string& text) {
    if (client.format == Format::text) std::cout << text << '\n';
  };
  if (plan.to_revision == plan.from_revision && !files.empty())
    conclude("if you have changed a module's code, build or pack it first");
  if (!plan.missing_consents.empty()) {
    conclude(fmt::format("nothing was changed: {}to consent, run\n  {}",
                         std::ranges::count(plan.missing_consents, "stored-data") > 0 ? stored_data_risk : "",
                         consenting_command(command.arguments(), plan.missing_consents)));
    if (!options.is_confirmed) return process::exit_differs;
    return error(ErrorCode::refused, "the plan needs consents: {}", cell(plan.missing_consents));
  }
  if (!options.is_confirmed) {
    if (plan.to_revision == plan.from_revision) return process::exit_ok;
    conclude("nothing was changed: add --yes");
    return process::exit_differs;
  }
  // An unchanged revision is awaited too, since an earlier attempt may have committed it.
  if (plan.to_revision == 0) return process::exit_ok;
  SHOAL_TRY(overview, await_revision(client, plan.to_revision, options.wait, pause));
  conclude(convergence_text(overview));
  return process::exit_ok;
}

// Without this warning, a rebuild would seem to be deployed although the hash still selects the former code.
void warn_of_other_build(const config::Document::Element& pinned, const std::filesystem::path& directory) {
  const Result<LocalModule> file = read_local_module(directory / pinned.name);
  if (!file || pinned.keys.at("sha256").find(file.value().sha256) != std::string::npos) return;
  report(fmt::format("warning: {} is pinned to other code: remove its sha256 to deploy the local build",
                     cell(pinned.name)));
}

// Reads the modules that the document names only by path, and adds their hashes to it.
Result<std::vector<LocalModule>> attach_modules(config::Document& document,
                                                const std::filesystem::path& directory) {
  std::vector<LocalModule> files;
  for (config::Document::Element& element : document.elements) {
    if (element.kind != config::Document::Kind::module) continue;
    if (element.keys.contains("sha256")) {
      warn_of_other_build(element, directory);
      continue;
    }
    SHOAL_TRY(file, read_local_module(directory / element.name));
    set_uploaded(element, file.name, file.sha256);
    files.push_back(std::move(file));
  }
  return files;
}

void add_apply(const Command& command) {
  auto& file = command.state<std::filesystem::path>();
  auto& request = command.state<management::ApplyApplication>();
  command.option("file", file, "The application's modules, types, sources and sinks, as TOML").required();
  add_canary(command, request.share, request.promotion);
  const ChangeOptions& options = add_change_options(command, request);
  command.action([&, command]() -> Exit {
    SHOAL_TRY(document, read_application_file(file));
    ProgressLine progress(options.client->format);
    const ProgressPause pause = std::bind_front(&ProgressLine::pause, &progress);
    SHOAL_TRY(shown, upload_and_call(*options.client, {}, endpoints::show_application, {}, pause));
    std::vector<LocalModule> files;
    if (shown.value.accepts_modules) {
      SHOAL_TRY(attached, attach_modules(document, file.parent_path()));
      files = std::move(attached);
    }
    request.document = config::to_toml(document);
    ChangeOptions with_holds = options;
    for (std::size_t step = 1; step < request.promotion.steps.size(); ++step)
      with_holds.wait += std::chrono::milliseconds(request.promotion.hold_ms);
    return change_application(command, with_holds, endpoints::apply_application, request, files, pause);
  });
}

// Returns the revision before the last change. A canary's later shares belong to the change that began it.
Result<std::uint64_t> rollback_target(const std::vector<management::RevisionInfo>& revisions) {
  const auto last = std::ranges::find_if(revisions, [](const management::RevisionInfo& revision) {
    return !revision.changes.empty() && !changes_only_shares(revision);
  });
  if (revisions.end() - last < 2)
    return error(ErrorCode::not_found, "there is no earlier revision: see `shoal app history`");
  if (last->author == "shoal") {
    return error(ErrorCode::refused,
                 "revision {} has already rolled back a faulty one: name the revision to return to, from "
                 "`shoal app history`",
                 last->number);
  }
  return last[1].number;
}

void add_app_rollback(const Command& command) {
  auto& request = command.state<management::RollBackApplication>();
  command.number("revision", request.revision, {1},
                 "The revision to return to (default: the one before the newest)");
  const ChangeOptions& options = add_change_options(command, request);
  command.action([&, command]() -> Exit {
    ProgressLine progress(options.client->format);
    const ProgressPause pause = std::bind_front(&ProgressLine::pause, &progress);
    if (!request.revision) {
      // The request names its target, because otherwise a retry could undo the rollback.
      SHOAL_TRY(history, upload_and_call(*options.client, {}, endpoints::application_history, {}, pause));
      SHOAL_TRY(target, rollback_target(history.value.revisions));
      request.revision = target;
    }
    const Exit exit =
        change_application(command, options, endpoints::roll_back_application, request, {}, pause);
    return options.is_confirmed ? with_save_advice(*options.client, exit) : exit;
  });
}

void add_app_show(const Command& command) {
  auto& query = command.state<management::ApplicationQuery>();
  auto& is_document = command.state<bool>();
  command.number("revision", query.revision, {1}, "The revision (default: the newest)");
  command.flag("--document", is_document, "Print only the revision's file, which `shoal apply` accepts");
  const Client& client = add_client(command);
  const Watch& watch = add_watch(command);
  command.action([&] {
    return client.print(endpoints::show_application, query,
                        is_document ? application_file_text : application_text, watch);
  });
}

void add_app_save(const Command& command) {
  auto& file = command.state<std::filesystem::path>();
  command.option("file", file, "The application's file, such as app.toml").required().not_empty();
  const Client& client = add_connection(command);
  command.footer(
      "Applying the file then changes nothing. Only the keys that differ are edited, and all comments\n"
      "stay. An uploaded module is named by its local file, or by its hash if that file has other code.");
  command.action([&]() -> Exit {
    if (file == "-") {
      report("name the application's file, or print it with 'shoal app show --document'");
      return process::exit_usage;
    }
    SHOAL_TRY(shown, client.call(endpoints::show_application, {}));
    SHOAL_TRY(saved, save_application_file(file, shown.value));
    std::cout << fmt::format("{} {} revision {}\n", file.string(),
                             saved.is_changed ? "now has" : "already has", shown.value.newest_revision);
    for (const std::string& path : saved.pinned_modules)
      report(
          fmt::format("warning: {} is pinned to the code that runs: remove its sha256 to deploy a new build",
                      cell(path)));
    if (const std::string& phase = shown.value.phase; phase != "converged" && phase != "converging")
      report("warning: the file has no share, so applying it without --share completes the canary");
    return process::exit_ok;
  });
}

void add_app_history(const Command& command) {
  const Client& client = add_client(command);
  command.action([&] { return client.print(endpoints::application_history, {}, revisions_text); });
}

}  // namespace

void add_application_commands(const Command& root) {
  add_apply(root.add("apply", "Deploy an application into a running cluster, or show what would change"));
  const Command group = root.group("app", "Show, save and roll back the revisions of the application");
  add_app_show(
      group.add("show", "Show a revision, what each member runs, and the drift from the hosts' file"));
  add_app_save(group.add("save", "Write the newest revision back to the application's file"));
  add_app_history(group.add("history", "List the revisions with their authors and differences"));
  add_app_rollback(group.add("rollback", "Apply an earlier revision again"));
}

}  // namespace shoal::command
