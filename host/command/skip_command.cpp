// `shoal skip`: lists a type's blockages, and turns them into dead letters.

#include <fmt/core.h>

#include <algorithm>
#include <iostream>
#include <map>

#include "host/api/blockages.hpp"
#include "host/api/json_codec.hpp"
#include "host/command/arguments.hpp"
#include "host/command/command_line.hpp"
#include "host/command/command_options.hpp"
#include "host/command/long_task.hpp"
#include "host/command/output/entity_text.hpp"
#include "host/command/output/text_table.hpp"
#include "host/process/exit_code.hpp"

namespace shoal::command {

namespace {

using management::Blockage;
using management::BlockageList;

constexpr std::chrono::seconds skip_request_timeout{15};
// This exceeds the longest pause between two attempts of an emit or an ask.
constexpr std::chrono::seconds skip_stall_timeout{90};
constexpr std::string_view nothing_to_skip =
    "nothing to skip: it has ended, or has a new name because its shard was reopened";

Exit print_blockages(const Client& client, const std::string& type) {
  SHOAL_TRY(reply, client.call(endpoints::list_blockages, {type, management::page_limit_max}));
  Rows rows{{"BLOCKAGE", "HOST", "CAUSE"}};
  for (const Blockage& one : reply.value.blockages) rows.push_back({one.name, one.host, one.cause});
  const std::string text =
      rows.size() == 1 ? "no blockages\n" : to_table(rows) + (reply.value.is_truncated ? "and more\n" : "");
  std::cout << client.in_format({text}, reply.json).page << std::flush;
  if (const std::string missing = unanswered_text(reply.value.unanswered); !missing.empty())
    return error(ErrorCode::failed, missing);
  return process::exit_ok;
}

// Returns why the name is not done with, or an empty string.
std::string why_still_blocked(const BlockageList& list, const std::string& name) {
  if (std::ranges::count(list.blockages, name, &Blockage::name) == 0)
    return name + ": its shard is not open, or its host has not answered";
  for (const Blockage& one : list.blockages) {
    if (one.name == name && one.remaining > 0U)
      return fmt::format("{}: {} waiting: {}", name, *one.remaining, one.cause);
  }
  return "";
}

Exit preview_skip(const Client& client, const management::Skip& request) {
  SHOAL_TRY(reply, client.call(endpoints::skip_blockages, request));
  std::string text;
  for (const std::string& name : request.names) {
    const std::string why = why_still_blocked(reply.value, name);
    text += printable(why.empty() ? fmt::format("{}: {}", name, nothing_to_skip) : why) + "\n";
    const auto one = std::ranges::find(reply.value.blockages, name, &Blockage::name);
    if (!why.empty() && one != reply.value.blockages.end())
      text += "  effect: " + printable(one->effect) + "\n";
  }
  std::cout << client.in_format({text}, reply.json).page << std::flush;
  return error(ErrorCode::failed, "nothing was changed: add --yes to do this");
}

// `totals` gets the last state of each blockage, by id, with all that was skipped of it.
// Requires: the request has one name.
Result<void> skip_until_done(LongTask& task, const management::Skip& request,
                             std::map<std::string, Blockage>& totals) {
  for (auto progressed_at = std::chrono::steady_clock::now();; task.pause()) {
    SHOAL_TRY(reply, task.call(endpoints::skip_blockages, request));
    const BlockageList& list = reply.value;
    const auto now = std::chrono::steady_clock::now();
    std::string obstacle;
    for (Blockage one : list.blockages) {
      Blockage& total = totals[one.id];
      if (one.skipped > 0 || one.remaining != total.remaining) progressed_at = now;
      if (!one.obstacle.empty()) obstacle = one.name + ": " + one.obstacle;
      one.skipped += total.skipped;
      total = std::move(one);
    }
    if (!obstacle.empty()) return error(ErrorCode::failed, printable(obstacle));
    const std::string why = printable(why_still_blocked(list, request.names.front()));
    if (why.empty()) return success();
    if (now >= progressed_at + skip_stall_timeout)
      return error(ErrorCode::failed, "no progress with {}; see 'shoal why', and run this command again",
                   why);
    task.progress(why);
  }
}

Exit run_skip(const Client& client, const management::Skip& request) {
  std::map<std::string, Blockage> totals;
  LongTask task(client);
  task.set_resume_advice("run this command again to continue");
  Result<void> outcome = success();
  // One at a time, or the emits of two shards would share their batches, and fail together.
  for (const std::string& name : request.names) {
    if (outcome) outcome = skip_until_done(task, {request.type, {name}, true}, totals);
  }
  BlockageList all{request.type};
  std::string text;
  for (const auto& [id, one] : totals) {
    all.blockages.push_back(one);
    text += one.skipped == 0 && one.remaining == 0U
                ? fmt::format("{}: {}\n", printable(one.name), nothing_to_skip)
                : fmt::format("{}: {} skipped\n", printable(one.name), one.skipped);
    if (one.skipped > 0) text += "  effect: " + printable(one.effect) + "\n";
  }
  if (!totals.empty())
    std::cout << client.in_format({text}, management::write_json(management::value_of(all))).page
              << std::flush;
  SHOAL_TRYV(outcome);
  return process::exit_ok;
}

}  // namespace

void add_skip_command(const Command& root) {
  const Command command =
      root.add("skip", "Turn a rejected emit, a retried turn or other blocked work into dead letters");
  auto& request = command.state<management::Skip>();
  add_entity_type(command, request.type);
  command.variadic(
      "blockage",
      [&request](const std::string& name) -> Result<void> {
        request.names.push_back(name);
        return success();
      },
      "Names as 'shoal why' prints them; without any, the type's blockages are listed");
  command.flag("--yes", request.applies, "Do it; otherwise only show what would happen");
  const Client& client = add_client(command, skip_request_timeout);
  command.action([&]() -> Exit {
    if (!request.names.empty())
      return request.applies ? run_skip(client, request) : preview_skip(client, request);
    if (!request.applies) return print_blockages(client, request.type);
    return error(ErrorCode::failed, "name what to skip: 'shoal skip {}' lists the blockages", request.type);
  });
}

}  // namespace shoal::command
