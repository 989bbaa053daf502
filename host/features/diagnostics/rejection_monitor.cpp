#include "host/features/diagnostics/rejection_monitor.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <iterator>

#include "host/api/percent.hpp"
#include "host/process/clock.hpp"

namespace shoal::control {

namespace {

DeadLetterWindow::Totals dead_letter_totals(const engine::OpenType& type) {
  DeadLetterWindow::Totals totals;
  for (const auto& counters : type.counters) {
    for (std::size_t reason = 0; reason < engine::dead_letter_reasons; ++reason)
      totals.dead_letters[reason] += counters->dead_letters[reason].load(std::memory_order_acquire);
  }
  totals.turns_succeeded = type.sum(&engine::TypeCounters::turns_succeeded);
  return totals;
}

// For example: "the record flights/3 offset 17 for entity N1: field 'dep': expected a number".
std::string example_text(const engine::DeadLetterEntry& letter) {
  std::string text = fmt::format("the {}", engine::name_of(letter.kind));
  if (const auto& position = letter.position) {
    text += fmt::format(" {}/{} offset {}", position->topic, position->partition, position->offset);
  } else if (!letter.message.empty()) {
    text += " " + letter.message;
  }
  if (!letter.id.empty()) text += " for entity " + management::percent_encode(letter.id);
  return letter.detail.empty() ? text : text + ": " + letter.detail;
}

}  // namespace

management::Check RejectionMonitor::check_breakers() const {
  management::Check check{"circuit_breakers"};
  for (const auto& type : options_.types->all()) {
    std::vector<std::uint32_t> shards;
    for (const auto& counters : type->counters)
      std::ranges::copy(counters->open_breakers.shards(), std::back_inserter(shards));
    if (shards.empty()) continue;
    std::ranges::sort(shards);
    std::string cause = "too many consecutive inputs became dead letters";
    const auto letter = options_.dead_letters->find_newest([&type](const engine::DeadLetterEntry& entry) {
      const bool is_guarded = entry.position || entry.kind == engine::DeadLetterKind::tell;
      return is_guarded && engine::is_unintended(entry.reason) && entry.type == type->name;
    });
    if (letter)
      cause +=
          fmt::format(", most recently as {}: {}", engine::name_of(letter->reason), example_text(*letter));
    std::string message = fmt::format(
        "type {}: the circuit breaker is open in {} of its shards on {}, so records and reliable tells wait, "
        "apart from probes that grow every 10 s",
        type->name, shards.size(), options_.host);
    check.add(management::Severity::unhealthy, {.code = "breaker_open",
                                                .message = std::move(message),
                                                .cause = std::move(cause),
                                                .type = type->name,
                                                .shards = std::move(shards)});
  }
  return check;
}

void RejectionMonitor::add_warnings(std::vector<management::HealthIssue>& issues) {
  // The counters are read under the lock, so that no sample is newer than the totals.
  const std::lock_guard lock(mutex_);
  for (const auto& type : options_.types->all()) {
    const auto excess = windows_[type->number].check(dead_letter_totals(*type), process::steady_ms());
    if (!excess) continue;
    std::string cause = fmt::format("the most common reason is {}", engine::name_of(excess->commonest));
    const auto letter = options_.dead_letters->find_newest([&](const engine::DeadLetterEntry& entry) {
      return entry.reason == excess->commonest && entry.type == type->name;
    });
    if (letter) cause += ", as for " + example_text(*letter);
    issues.push_back(
        {.code = "dead_letters",
         .message = fmt::format("type {}: {} of {} inputs on {} became dead letters in the last minute, "
                                "not counting intended ones, such as those that a handler has refused",
                                type->name, excess->unintended, excess->inputs, options_.host),
         .cause = std::move(cause),
         .type = type->name});
  }
}

}  // namespace shoal::control
