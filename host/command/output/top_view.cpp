#include "host/command/output/top_view.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <cstdint>
#include <string_view>
#include <vector>

#include "host/command/output/event_time_text.hpp"
#include "host/command/output/latency_text.hpp"
#include "host/command/output/text_table.hpp"

namespace shoal::command {
namespace {

using management::Overview;

constexpr std::array<std::string_view, 5> level_bars{"▁", "▂", "▄", "▆", "█"};
constexpr std::size_t sparkline_columns = 12;

std::string rate_text(double rate) { return fmt::format("{:.{}f}", rate, rate > 0 && rate < 10 ? 1 : 0); }

std::string lag_text(std::uint64_t lag_ms) {
  if (lag_ms < 120'000) return fmt::format("{} s", lag_ms / 1'000);
  return lag_ms < 7'200'000 ? fmt::format("{} min", lag_ms / 60'000)
                            : fmt::format("{} h", lag_ms / 3'600'000);
}

// Each bar is the largest value in its part of the history.
template <class Number>
std::string sparkline(const std::vector<Number>& values) {
  std::vector<double> parts(std::min(values.size(), sparkline_columns));
  double largest = 1;
  for (std::size_t index = 0; index < values.size(); ++index) {
    double& part = parts[index * parts.size() / values.size()];
    part = std::max(part, static_cast<double>(values[index]));
    largest = std::max(largest, part);
  }
  std::string line;
  for (const double part : parts)
    line += level_bars.at(static_cast<std::size_t>(std::lround(part / largest * 4)));
  return line;
}

std::string top_headline(const Overview& overview) {
  const auto answering =
      std::ranges::count_if(overview.hosts, [](const auto& host) { return host.busy_percent.has_value(); });
  std::uint64_t shards = 0;
  std::uint64_t entities = 0;
  for (const management::TypeActivity& type : overview.types) {
    shards += type.shards;
    entities += type.entities;
  }
  std::string text =
      fmt::format("host {}{}: {} of {} hosts, {} shards, {} active entities\n", printable(overview.host),
                  overview.cluster.empty() ? "" : " of cluster " + printable(overview.cluster), answering,
                  overview.hosts.size(), shards, entities);
  for (const management::UnansweredMember& member : overview.unanswered)
    text += printable(fmt::format("! no reply from {}: {}", member.name, member.reason)) + "\n";
  for (const management::HealthIssue& issue : overview.issues) text += "! " + printable(issue.message) + "\n";
  if (overview.issues_omitted > 0) text += "! there are more issues: run 'shoal why'\n";
  for (const management::SourceActivity& source : overview.sources) {
    if (source.state == "paused") text += "! source " + printable(source.name) + " is paused\n";
  }
  return text;
}

Rows totals_rows(const management::Totals& now, const management::TotalsHistory& history) {
  return {{"TOTAL", "NOW", "LAST HOUR"},
          {"records in", rate_text(now.records_in) + "/s", sparkline(history.records_in)},
          {"records done", rate_text(now.records_done) + "/s", sparkline(history.records_done)},
          {"messages", rate_text(now.messages) + "/s", sparkline(history.messages)},
          {"dead letters", rate_text(now.dead_letters) + "/s", sparkline(history.dead_letters)},
          {"lag", lag_text(now.lag_ms), sparkline(history.lag_ms)},
          {"p99 latency", now.p99_us == 0 ? "-" : latency_text(static_cast<double>(now.p99_us)),
           sparkline(history.p99_us)}};
}

std::string pipeline_tables(const Overview& overview) {
  Rows sources{{"SOURCE", "TYPE", "STATE", "IN/S", "LAG", "LATE BY"}};
  for (const management::SourceActivity& source : overview.sources) {
    sources.push_back({source.name, source.type, source.state, rate_text(source.records_in),
                       std::to_string(source.lag), lag_text(source.lag_ms)});
  }
  Rows types{{"TYPE", "VERSION", "SHARDS", "NO HOME", "ACTIVE", "STORED", "PARKED"}};
  for (const management::TypeActivity& type : overview.types) {
    const std::string next = fmt::format("{} ({} %) | ", type.next_version, type.share);
    types.push_back({type.name, (type.next_version.empty() ? "" : next) + cell(type.version),
                     std::to_string(type.shards), std::to_string(type.unassigned),
                     std::to_string(type.entities), std::to_string(type.stored_entities),
                     std::to_string(type.parked)});
  }
  Rows sinks{{"SINK", "TOPIC", "EMITTED/S"}};
  for (const management::SinkActivity& sink : overview.sinks)
    sinks.push_back({sink.name, sink.topic, rate_text(sink.emitted)});
  return table_below(sources) + table_below(types) + table_below(sinks) +
         event_time_tables(overview.event_time);
}

Rows host_rows(const Overview& overview) {
  Rows rows{{"HOST", "STATUS", "BUSY", "TURNS/S", "ACTIVE", "SHARDS"}};
  for (const management::HostActivity& host : overview.hosts) {
    std::string cells;
    for (const char symbol : host.cells) {
      const auto level = static_cast<std::size_t>(symbol - '0');
      level < level_bars.size() ? cells += level_bars.at(level) : cells += symbol;
    }
    if (host.busy_percent) {
      rows.push_back({host.name, host.status, fmt::format("{} %", *host.busy_percent), rate_text(host.turns),
                      std::to_string(host.entities), cell(cells)});
    } else {
      rows.push_back({host.name, host.status, "-", "-", "-", cell(cells)});
    }
  }
  return rows;
}

}  // namespace

std::string top_page(const Overview& overview, const management::TotalsHistory& history) {
  return top_headline(overview) + table_below(totals_rows(overview.totals, history)) +
         pipeline_tables(overview) + table_below(host_rows(overview));
}

}  // namespace shoal::command
