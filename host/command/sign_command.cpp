// `shoal journal sign`, which introduces, replaces or removes the key of the application's revisions.

#include <fmt/format.h>

#include <algorithm>
#include <iostream>
#include <set>

#include "host/command/command_line.hpp"
#include "host/command/command_options.hpp"
#include "host/command/output/text_table.hpp"
#include "host/features/backup/stored_application.hpp"
#include "host/process/data_directory.hpp"
#include "host/process/exit_code.hpp"
#include "host/process/logging.hpp"
#include "host/storage/revision_log.hpp"

namespace shoal::command {
namespace {

// Lists each uploaded file that the history names, with the first revision that has it.
std::string uploads_text(const application::History& history) {
  Rows rows{{"REVISION", "AUTHOR", "MODULE", "SHA-256"}};
  std::set<std::string> listed;
  for (const application::Revision& revision : history) {
    for (const deployment::Target& target : revision.targets) {
      if (!is_uploaded(revision, target) || !listed.insert(target.file.sha256).second) continue;
      rows.push_back(
          {std::to_string(revision.number), cell(revision.author), target.module, target.file.sha256});
    }
  }
  return listed.empty() ? "they name no uploaded module\n" : to_table(rows);
}

Exit run_sign(const config::Config& config, const std::string& accepted) {
  SHOAL_TRY(keys, application::read_keys(config.node.module_key_file));
  SHOAL_TRY(journal, control::open_journal(config, control::JournalUser::command));
  // This refuses a journal with an unfinished import.
  if (const auto tail = journal->open_tail(); !tail) {
    if (tail.error().code != ErrorCode::not_found) return tail.error();
    std::cout << fmt::format("there is nothing to sign: {}\n", tail.error().message);
    return process::exit_ok;
  }
  SHOAL_TRY(stored, backup::history_in(*journal));
  if (stored.history.empty()) {
    std::cout << "the journal has no revisions, so there is nothing to sign\n";
    return process::exit_ok;
  }
  const std::uint64_t newest = stored.history.back().number;
  const std::string digest = application::digest_of(stored.history);
  if (!is_authentic(stored, keys) && accepted != digest) {
    std::cout << fmt::format("the revisions up to {} are not signed with a key of this configuration\n",
                             newest)
              << uploads_text(stored.history);
    return error(ErrorCode::refused, "nothing was changed: if you trust these revisions, add --accept {}",
                 digest);
  }
  SHOAL_TRY(logs, journal->application_logs());
  if (!logs) return error(ErrorCode::not_found, "the revisions have been deleted meanwhile");
  SHOAL_TRYV(control::RevisionLog({std::move(logs), config.node.module_key_file}).sign(stored.history));
  std::cout << fmt::format("{} the revisions up to {}\n",
                           keys.empty() ? "removed the signature of" : "signed", newest);
  return process::exit_ok;
}

}  // namespace

void add_sign_command(const Command& journal) {
  const Command command =
      journal.add("sign", "Sign the application's revisions with the first key in node.module_key_file");
  const ConfigSource& source = add_config(command);
  auto& accepted = command.state<std::string>();
  command
      .option("--accept", accepted, "Trust the revisions with this digest, although no key has signed them")
      .form("DIGEST");
  command.footer("Hosts may be running. Without node.module_key_file, the command removes the signature.");
  command.action([&, command]() -> Exit {
    SHOAL_TRY(loaded, load_with_login(source, command.process()));
    process::start_logging({"warning", "text"});
    process::create_private_files();
    Exit outcome = run_sign(loaded.config, accepted);
    process::await_log();
    return outcome;
  });
}

}  // namespace shoal::command
