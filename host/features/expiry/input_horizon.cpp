#include "host/features/expiry/input_horizon.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <sstream>

namespace shoal::control {
namespace {

// A backlog at any later stage delays each of these hops too, because all tells are awaited.
constexpr std::uint32_t awaited_hops = 3;
constexpr std::size_t candidates_max = 16;
constexpr std::int64_t slow_tell_ms = 10'000;

}  // namespace

std::string encode_input_report(const engine::InputReport& report) {
  std::string text = fmt::format("{}\n", report.tell_age_ms);
  for (const auto& [name, type] : report.types) {
    text += fmt::format("{} {} {}", name, type.shard_count, type.finished_until_ms);
    for (const std::uint32_t shard : type.open_shards) text += fmt::format(" {}", shard);
    text += '\n';
  }
  for (const auto& [name, type] : report.types) {
    text += fmt::format("> {} {}", name, type.tell_age_ms);
    for (const std::uint32_t receiver : type.receivers) text += fmt::format(" {}", receiver);
    text += '\n';
  }
  return text;
}

engine::InputReport decode_input_report(const std::string& text) {
  engine::InputReport report;
  std::istringstream lines(text);
  if (!(lines >> report.tell_age_ms) || report.tell_age_ms < 0) return {};
  for (std::string line; std::getline(lines >> std::ws, line);) {
    std::istringstream fields(line);
    std::string name;
    if (line.starts_with('>')) {
      const auto known = fields.ignore() >> name ? report.types.find(name) : report.types.end();
      if (known == report.types.end() || !(fields >> known->second.tell_age_ms)) break;
      for (std::uint32_t receiver = 0; fields >> receiver;) known->second.receivers.insert(receiver);
      continue;
    }
    engine::InputReport::OfType type;
    if (!(fields >> name >> type.shard_count >> type.finished_until_ms) || type.finished_until_ms < 0) break;
    for (std::uint32_t shard = 0; fields >> shard && shard < type.shard_count;)
      type.open_shards.insert(shard);
    report.types[name] = std::move(type);
  }
  return report;
}

std::set<std::string> senders_apart_from(const std::string& type, const KnownSenders& senders) {
  KnownSenders apart = senders;
  apart.erase(type);
  for (std::size_t removed = 1; removed > 0;) {
    std::set<std::uint32_t> numbers;
    for (const auto& [name, sender] : apart) numbers.insert(sender.number);
    removed = std::erase_if(
        apart, [&](const auto& sender) { return !std::ranges::includes(numbers, sender.second.receivers); });
  }
  std::set<std::string> names;
  for (const auto& [name, sender] : apart) names.insert(name);
  return names;
}

engine::InputReport without_types(engine::InputReport report, const std::set<std::string>& types) {
  if (types.empty()) return report;
  std::erase_if(report.types, [&](const auto& type) { return types.contains(type.first); });
  report.tell_age_ms = 0;
  for (const auto& [name, type] : report.types)
    report.tell_age_ms = std::max(report.tell_age_ms, type.tell_age_ms);
  return report;
}

void InputHorizon::add(const engine::InputReport& report, const std::set<std::string>& types, Period period) {
  for (const std::string& name : types) {
    const auto type = report.types.find(name);
    if (type != report.types.end() && type->second.is_complete()) continue;
    obstacle_ = fmt::format("not all shards of type {} are open on a reachable host of this release", name);
    return;
  }
  std::int64_t finished_ms = INT64_MAX;
  for (const auto& [name, type] : report.types) {
    if (type.finished_until_ms >= finished_ms) continue;
    finished_ms = type.finished_until_ms;
    obstacle_ = fmt::format("type {} has unfinished Kafka records or overdue reminders", name);
  }
  if (finished_ms == INT64_MAX) return;
  if (report.tell_age_ms >= slow_tell_ms) obstacle_ = "reliable tells are not acknowledged";
  // A seek can add a backlog.
  unix_ms_ = std::min(unix_ms_, finished_ms);
  for (Candidate& candidate : candidates_) {
    candidate.unix_ms = std::min(candidate.unix_ms, finished_ms);
    if (report.tell_age_ms > period.began_ms - candidate.since_ms) continue;
    candidate.since_ms = period.ended_ms;
    ++candidate.hops;
  }
  for (; !candidates_.empty() && candidates_.front().hops >= awaited_hops; candidates_.pop_front())
    unix_ms_ = candidates_.front().unix_ms;
  if (candidates_.size() < candidates_max) candidates_.push_back({finished_ms, period.ended_ms});
}

}  // namespace shoal::control
