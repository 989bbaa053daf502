#include <chrono>
#include <filesystem>
#include <iostream>
#include <utility>

#include "host/command/command_line.hpp"
#include "host/command/output/report.hpp"
#include "host/command/output/text_table.hpp"
#include "host/config/duration.hpp"
#include "host/http/token_file.hpp"
#include "host/process/exit_code.hpp"

namespace shoal::command {
namespace {

constexpr std::chrono::days token_lifetime_max{3'650};
constexpr const char* token_file_footer =
    "Hosts read the file again within 10 s of a change. Give all hosts the same file.";

const std::filesystem::path& add_token_file(const Command& command, const char* doc) {
  auto& file = command.state<std::filesystem::path>();
  command.option("--file", file, doc).required().not_empty();
  return file;
}

// A rotation that omits --rate would otherwise lift the name's limit unnoticed.
void warn_of_other_rate(const std::filesystem::path& path, const management::Caller& added) {
  const auto entries = management::read_tokens(path);
  if (!entries) return;
  for (const management::TokenEntry& entry : entries.value()) {
    const management::Caller& other = entry.caller;
    if (other.name != added.name || other.rate == 0 || added.rate > 0 || other.has_expired()) continue;
    report(fmt::format("warning: this token is unlimited, but another token of {} has --rate {}", other.name,
                       other.rate));
    return;
  }
}

void add_token_add(const Command& command) {
  auto& caller = command.state<management::Caller>();
  command.option("name", caller.name, "Who holds the token; shown in the audit log and in metrics")
      .required();
  const auto& file = add_token_file(command, "The token file; created if it does not exist");
  const auto allow = [&caller](const std::string& text) -> Result<void> {
    SHOAL_TRY(grant, management::Grant::parse(text));
    caller.grants.push_back(std::move(grant));
    return success();
  };
  command
      .repeated("--allow", allow,
                "One of call:TYPE, call:TYPE/MESSAGE, read:TYPE, monitor, operate and admin; repeatable")
      .form("RIGHT")
      .required();
  const auto expire = [&caller](const std::string& text) -> Result<void> {
    SHOAL_TRY(lifetime, config::read_duration(text, token_lifetime_max));
    caller.expiry = std::chrono::ceil<std::chrono::seconds>(std::chrono::system_clock::now() + lifetime);
    return success();
  };
  command.parsed("--expires-in", expire, "The token's lifetime, such as 8h or 90d; unlimited by default")
      .form("DURATION");
  command.number("--rate", caller.rate, {1, 10'000'000},
                 "The requests per second that each host allows this name; unlimited by default");
  command.footer(token_file_footer);
  command.action([&, command]() -> Exit {
    const std::filesystem::path path = command.process().working_directory / file;
    SHOAL_TRY(token, management::add_token(path, caller));
    if (!(std::cout << token << '\n' << std::flush)) {
      return error(ErrorCode::failed,
                   "the token was added, but cannot be written to stdout: delete the last line of {}",
                   file.string());
    }
    report("store this token now: the file has only its hash");
    warn_of_other_rate(path, caller);
    return process::exit_ok;
  });
}

void add_token_list(const Command& command) {
  const auto& file = add_token_file(command, "The token file");
  command.action([&, command]() -> Exit {
    SHOAL_TRY(entries, management::read_tokens(command.process().working_directory / file));
    constexpr std::size_t shown_digits = 8;
    Rows rows{{"NAME", "HASH", "EXPIRES", "RIGHTS"}};
    for (const management::TokenEntry& entry : entries) {
      std::vector<std::string> rights;
      rights.reserve(entry.caller.grants.size());
      for (const management::Grant& grant : entry.caller.grants) rights.push_back(grant.text());
      if (entry.caller.rate > 0) rights.push_back(fmt::format("rate={}", entry.caller.rate));
      rows.push_back({entry.caller.name, entry.hash.substr(0, shown_digits),
                      entry.caller.has_expired() ? "expired" : entry.caller.expiry_text(), cell(rights)});
    }
    std::cout << to_table(std::move(rows));
    return process::exit_ok;
  });
}

void add_token_remove(const Command& command) {
  auto& name = command.state<std::string>();
  auto& keeps_newest = command.state<bool>();
  command.option("name", name, "The token's name").required();
  const auto& file = add_token_file(command, "The token file");
  command.flag("--keep-newest", keeps_newest, "Keep the name's newest token, to complete a rotation");
  command.footer(token_file_footer);
  command.action([&, command]() -> Exit {
    const std::filesystem::path path = command.process().working_directory / file;
    SHOAL_TRY(count, management::remove_tokens(path, name, keeps_newest ? 1 : 0));
    std::cout << fmt::format("removed {} token{} of {}\n", count, count == 1 ? "" : "s", name);
    return process::exit_ok;
  });
}

}  // namespace

void add_token_commands(const Command& root) {
  const Command token = root.group("token", "Manage the access tokens of HTTP clients");
  add_token_add(token.add("add", "Create a token and print it"));
  add_token_list(token.add("list", "List the names, expiry times and rights of the tokens"));
  add_token_remove(token.add("remove", "Revoke the tokens of a name"));
}

}  // namespace shoal::command
