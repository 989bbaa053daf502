#include "host/command/output/strategy_text.hpp"

#include <fmt/core.h>

#include <array>

#include "host/command/output/text_table.hpp"
#include "host/command/output/utc_text.hpp"
#include "shoal/base/shell_word.hpp"

namespace shoal::command {
namespace {

using management::Plan;

std::string tenths_text(std::uint64_t tenths) { return fmt::format("{}.{}", tenths / 10, tenths % 10); }

std::string plural(std::uint64_t count, const char* noun) {
  return fmt::format("{} {}{}", count, noun, count == 1 ? "" : "s");
}

std::string type_notes(const sharding::Strategies::Type& type) {
  const std::string& strategy = type.policy.choice.strategy;
  std::string text;
  const auto add = [&](const std::string& note) { text += printable(type.name + ": " + note) + "\n"; };
  if (const auto& failure = type.failure) {
    add(fmt::format("{} has failed {} ({}): {}{}", strategy, plural(failure->count, "time"),
                    cell(management::name_of(allocation_fault_names, failure->fault)), failure->text,
                    failure->retry_at_ms == 0 ? "" : "; next retry at " + time_cell(failure->retry_at_ms)));
  }
  if (!type.lacking.empty())
    add(fmt::format("{} is missing on {}: deploy it with 'shoal module load'", strategy, cell(type.lacking)));
  if (!type.waits_for.empty()) add(fmt::format("rebalancing is blocked: {}", type.waits_for));
  return text;
}

std::string plan_hosts_text(const Plan& plan) {
  Rows rows{{"HOST", "LANES", "SHARDS", "WORK", "OTHER WORK"}};
  for (const sharding::Plan::Host& host : plan.hosts) {
    rows.push_back({host.name, std::to_string(host.lanes),
                    fmt::format("{} -> {}", host.before.shards, host.after.shards),
                    fmt::format("{} -> {}", work_text(host.before.work_us), work_text(host.after.work_us)),
                    work_text(host.other_work_us)});
  }
  return table_below(rows);
}

std::string plan_moves_text(const Plan& plan) {
  if (plan.moves.empty()) return "\nno moves\n";
  Rows rows{{"SHARD", "FROM", "TO", "WORK", "MEMORY", "LOG", "REASON"}};
  std::uint64_t memory_bytes = 0;
  std::uint64_t log_bytes = 0;
  for (const Plan::Move& move : plan.moves) {
    memory_bytes += move.memory_bytes;
    log_bytes += move.log_bytes;
    rows.push_back({std::to_string(move.shard), cell(move.from), cell(move.to), work_text(move.work_us),
                    size_text(move.memory_bytes), size_text(move.log_bytes), cell(move.reason)});
  }
  return fmt::format("{}\n{}: {} of memory, {} of log to read\n", table_below(rows),
                     plural(plan.moves.size(), "move"), size_text(memory_bytes), size_text(log_bytes));
}

}  // namespace

std::string choice_text(const sharding::Choice& choice) {
  std::string settings;
  for (const sharding::Setting& setting : choice.settings)
    settings += fmt::format("{}{}={}", settings.empty() ? "" : " ", setting.key, setting.value);
  return printable(settings.empty() ? choice.strategy : fmt::format("{} ({})", choice.strategy, settings));
}

std::string work_text(std::uint64_t work_us) { return tenths_text((work_us + 500) / 1'000) + "%"; }

std::string size_text(std::uint64_t bytes) {
  constexpr std::array units{" KiB", " MiB", " GiB", " TiB"};
  if (bytes < 1'024) return fmt::format("{} B", bytes);
  std::size_t unit = 0;
  for (; bytes >= 1'024 * 1'024 && unit + 1 < units.size(); ++unit) bytes /= 1'024;
  return tenths_text((bytes * 10 + 512) / 1'024) + units.at(unit);
}

std::string strategies_text(const sharding::Strategies& all) {
  Rows offered{{"STRATEGY", "VERSION", "HOSTS"}};
  for (const sharding::Strategies::Strategy& strategy : all.strategies)
    offered.push_back({strategy.name, cell(strategy.version), cell(strategy.hosts)});
  Rows types{{"TYPE", "STRATEGY", "SINCE", "PINS", "MOVES LEFT", "PAUSED UNTIL"}};
  std::string notes;
  for (const sharding::Strategies::Type& type : all.types) {
    types.push_back({type.name, choice_text(type.policy.choice), time_cell(type.policy.set_at_ms),
                     std::to_string(type.pins), std::to_string(type.moves_left),
                     time_cell(type.policy.paused_until_ms)});
    notes += type_notes(type);
  }
  return fmt::format("coordinator: {}\n{}{}{}{}", cell(all.coordinator), table_below(offered),
                     table_below(types), notes.empty() ? "" : "\n", notes);
}

std::string pauses_text(const sharding::Strategies& all, const std::string& type) {
  std::string text;
  for (const sharding::Strategies::Type& each : all.types) {
    if (!type.empty() && each.name != type) continue;
    const std::uint64_t until_ms = each.policy.paused_until_ms;
    text += fmt::format("{}: {}\n", cell(each.name),
                        until_ms == 0 ? "not paused" : "paused until " + time_cell(until_ms));
  }
  return text.empty() ? "no types\n" : text;
}

std::string plan_text(const Plan& plan) {
  std::string text = fmt::format("plan {} for {}: {}\n{}{}", plan.number, cell(plan.type),
                                 choice_text(plan.choice), plan_hosts_text(plan), plan_moves_text(plan));
  for (const std::string& note : plan.notes) text += cell(note) + "\n";
  if (plan.is_applied) {
    return text + fmt::format("plan {} is applied{}\n", plan.number,
                              plan.moves.empty() ? "" : "; 'shoal strategy list' shows the remaining moves");
  }
  if (!plan.may_apply) return text + "nothing has changed\n";
  return text + fmt::format("nothing has changed; next: shoal strategy apply {}\n", plan.number);
}

std::string trial_text(const Plan& plan, const std::string& file) {
  return fmt::format("{}next: shoal module load {}, then shoal strategy use {} {}{}\n", plan_text(plan),
                     shell_word(file), cell(plan.type), cell(plan.choice.strategy),
                     plan.choice.settings.empty() ? "" : " with the same --set");
}

}  // namespace shoal::command
