#include "host/features/diagnostics/overview/cluster_activity.hpp"

#include <algorithm>
#include <cmath>
#include <iterator>
#include <map>
#include <unordered_map>
#include <utility>

#include "host/api/json_codec.hpp"
#include "host/features/diagnostics/overview/report_wire.hpp"

namespace shoal::management {
namespace {

using Reports = std::vector<std::pair<MemberName, HostReport>>;
using HostIndexes = std::unordered_map<std::uint64_t, std::size_t>;  // by uid

// A member closes a period of its history within this time.
constexpr std::int64_t period_closing_ms = 2'000;

// A sum of tenths would otherwise be written with 17 digits.
void round_rate(double& rate) { rate = std::round(rate * 10) / 10; }

void round_rates(Totals& totals) {
  for (double* rate : {&totals.records_in, &totals.records_done, &totals.messages, &totals.dead_letters})
    round_rate(*rate);
}

// Appends `item`, or lets `merge` add it to the item of the same name.
template <class Item, class Merge>
void merge_named(std::vector<Item>& items, const Item& item, Merge merge) {
  const auto found = std::ranges::find(items, item.name, &Item::name);
  found == items.end() ? items.push_back(item) : merge(*found);
}

void add_report(Overview& overview, const HostReport& report) {
  overview.totals.add(report.totals);
  round_rates(overview.totals);
  overview.is_rejecting = overview.is_rejecting || report.is_rejecting;
  overview.event_time.merge(report.event_time);
  for (const SourceActivity& source : report.sources) {
    merge_named(overview.sources, source, [&source](SourceActivity& sum) {
      if (sum.state == "running") sum.state = source.state;
      if (sum.topics.empty()) sum.topics = source.topics;
      round_rate(sum.records_in += source.records_in);
      sum.lag += source.lag;
      sum.lag_ms = std::max(sum.lag_ms, source.lag_ms);
    });
  }
  for (const TypeActivity& type : report.types) {
    merge_named(overview.types, type, [&type](TypeActivity& sum) {
      sum.entities += type.entities;
      sum.parked += type.parked;
      sum.memory_bytes += type.memory_bytes;
      sum.disk_bytes += type.disk_bytes;
      sum.stored_entities += type.stored_entities;
      sum.journal_bytes += type.journal_bytes;
    });
  }
  for (const SinkActivity& sink : report.sinks)
    merge_named(overview.sinks, sink,
                [&sink](SinkActivity& sum) { round_rate(sum.emitted += sink.emitted); });
}

void add_edges(Overview& overview, const Reports& reports) {
  std::map<Edge, double> sums;
  for (const auto& [member, report] : reports) {
    for (const auto& [edge, rate] : report.edges) round_rate(sums[edge] += rate);
  }
  for (const auto& [edge, rate] : sums) overview.edges.push_back({edge, rate});
}

void add_issues(Overview& overview, Reports& reports) {
  std::vector<HealthIssue> issues;
  for (auto& [member, report] : reports) {
    std::ranges::move(report.issues, std::back_inserter(issues));
    overview.issues_omitted += report.issues_omitted;
  }
  sort_worst_first(issues);
  std::size_t bytes = 0;
  for (HealthIssue& issue : issues) {
    if (bytes <= ClusterActivity::issues_bytes_max) bytes += write_json(value_of(issue)).size();
    if (bytes <= ClusterActivity::issues_bytes_max || overview.issues.empty()) {
      overview.issues.push_back(std::move(issue));
    } else {
      ++overview.issues_omitted;
    }
  }
}

// Lists the members that were asked, and then those that have no shards yet or any more.
HostIndexes add_hosts(Overview& overview, const ClusterLayout& layout, const MemberReplies& replies) {
  HostIndexes indexes;
  const auto host_of = [&](std::uint64_t uid, const std::string& name) -> HostActivity& {
    const auto [found, is_new] = indexes.try_emplace(uid, overview.hosts.size());
    if (is_new) overview.hosts.push_back({name, layout.view ? layout.view->self.status : "Up"});
    return overview.hosts[found->second];
  };
  for (const MemberReply& reply : replies) host_of(reply.member.uid, reply.member.name);
  if (!layout.view) return indexes;
  for (const ClusterMember& member : layout.view->members) {
    HostActivity& host = host_of(member.uid, member.name.empty() ? member.address : member.name);
    host.status = member.is_reachable || member.status == "Down" ? member.status : "Unreachable";
    host.zone = member.zone;
  }
  return indexes;
}

// The table of homes says where a shard is, and only that member's measurements count. So a moving shard is
// shown once, even if two members report it.
std::vector<ShardActivity*> find_measured(const TypeHomes& type, Reports& reports) {
  std::vector<ShardActivity*> measured(type.homes.size());
  for (auto& [member, report] : reports) {
    for (ShardActivity& shard : report.shards) {
      if (shard.shard < measured.size() && type.homes[shard.shard].uid == member.uid &&
          shard.type == type.type)
        measured[shard.shard] = &shard;
    }
  }
  return measured;
}

std::uint64_t measure_of(const ShardActivity& shard, OverviewQuery::Measure measure) {
  if (measure == OverviewQuery::Measure::lag) return shard.lag_ms;
  return measure == OverviewQuery::Measure::work ? shard.work_us : shard.entities;
}

// Lag has a fixed scale. The other measures are shown in fifths of the largest value.
std::vector<std::uint64_t> levels_of(const std::vector<std::vector<ShardActivity>>& hosts,
                                     OverviewQuery::Measure measure) {
  if (measure == OverviewQuery::Measure::lag) return {2'000, 10'000, 60'000, 600'000};
  std::uint64_t largest = 0;
  for (const std::vector<ShardActivity>& shards : hosts) {
    for (const ShardActivity& shard : shards) largest = std::max(largest, measure_of(shard, measure));
  }
  const std::uint64_t step = std::max<std::uint64_t>(largest / 5, 1);
  return {step, 2 * step, 3 * step, 4 * step};
}

}  // namespace

ClusterActivity::ClusterActivity(const ClusterLayout& layout, const MemberReplies& replies)
    : merged_{layout.time_ms, layout.view ? layout.view->cluster : "", layout.host} {
  using State = ShardActivity::State;
  Reports reports = decode_replies<HostReport>(replies, decode_report, merged_.unanswered);
  const HostIndexes indexes = add_hosts(merged_, layout, replies);
  for (const auto& [member, report] : reports) {
    add_report(merged_, report);
    HostActivity& host = merged_.hosts[indexes.at(member.uid)];
    host.busy_percent = report.busy_percent;
    round_rate(host.turns = report.totals.records_done + report.totals.messages);
    for (const TypeActivity& type : report.types) host.entities += type.entities;
  }
  merged_.cluster_version = layout.cluster_version;
  add_edges(merged_, reports);
  add_issues(merged_, reports);

  shards_.resize(merged_.hosts.size());
  for (const TypeHomes& type : layout.homes) {
    const std::vector<ShardActivity*> measured = find_measured(type, reports);
    auto shown = std::ranges::find(merged_.types, type.type, &TypeActivity::name);
    if (shown == merged_.types.end()) shown = merged_.types.insert(shown, {type.type});
    shown->shards = type.homes.size();
    for (std::uint32_t shard = 0; shard < type.homes.size(); ++shard) {
      const TypeHomes::Home& home = type.homes[shard];
      const auto host = home.is_assigned ? indexes.find(home.uid) : indexes.end();
      if (host == indexes.end()) {
        ++shown->unassigned;
      } else if (measured[shard] != nullptr && !home.is_moving) {
        shards_[host->second].push_back(*measured[shard]);
      } else {
        const State waiting = merged_.hosts[host->second].busy_percent ? State::opening : State::unknown;
        shards_[host->second].push_back(
            {.type = type.type, .shard = shard, .state = home.is_moving ? State::moving : waiting});
      }
    }
  }
}

Overview ClusterActivity::overview(const OverviewQuery& query) const {
  constexpr std::string_view state_symbols = " om?";  // indexed by ShardActivity::State
  Overview overview = merged_;
  overview.levels = levels_of(shards_, query.by);
  std::size_t shard_count = 0;
  for (const TypeActivity& type : overview.types) shard_count += type.shards;
  for (std::size_t index = 0; index < shards_.size(); ++index) {
    HostActivity& host = overview.hosts[index];
    const std::string* type = nullptr;
    for (const ShardActivity& shard : shards_[index]) {
      if (type != nullptr && *type != shard.type) host.cells += ' ';
      type = &shard.type;
      if (shard_count <= named_cells_max)
        host.cell_names.push_back(*type + '/' + std::to_string(shard.shard));
      const auto above = std::ranges::upper_bound(overview.levels, measure_of(shard, query.by));
      host.cells += shard.state == ShardActivity::State::open
                        ? static_cast<char>('0' + (above - overview.levels.begin()))
                        : state_symbols.at(static_cast<std::size_t>(shard.state));
    }
    // A restarted host may be listed twice, but only one incarnation has shards.
    if (host.name == query.host && overview.shards.empty()) overview.shards = shards_[index];
  }
  // Shorter names come first, so that host-2 precedes host-10.
  std::ranges::stable_sort(overview.hosts, [](const HostActivity& left, const HostActivity& right) {
    return left.name.size() == right.name.size() ? left.name < right.name
                                                 : left.name.size() < right.name.size();
  });
  return overview;
}

TotalsHistory merge_histories(const MemberReplies& replies, std::int64_t now_ms) {
  TotalsHistory history;
  const auto end = static_cast<std::uint64_t>((now_ms - period_closing_ms) / history_period_ms);
  std::map<std::uint64_t, Totals> sums;
  for (const auto& [member, periods] :
       decode_replies<std::vector<PeriodTotals>>(replies, decode_history, history.unanswered)) {
    for (const auto& [period, totals] : periods) {
      if (period < end && period + history_periods >= end) sums[period].add(totals);
    }
  }
  for (auto& [period, totals] : sums) {
    round_rates(totals);
    history.time_ms.push_back(static_cast<std::int64_t>(period + 1) * history_period_ms);
    history.records_in.push_back(totals.records_in);
    history.records_done.push_back(totals.records_done);
    history.messages.push_back(totals.messages);
    history.dead_letters.push_back(totals.dead_letters);
    history.lag.push_back(totals.lag);
    history.lag_ms.push_back(totals.lag_ms);
    history.p99_us.push_back(totals.p99_us);
  }
  return history;
}

}  // namespace shoal::management
