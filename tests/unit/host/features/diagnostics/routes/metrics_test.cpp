// Goal: every metric is served with its documented name, type and labels, and no other metric is served.
// Method: render a full status, and read it back with a strict parser.
#include "host/features/diagnostics/routes/metrics.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <set>
#include <sstream>

#include "shoal/abi/module.h"
#include "tests/unit/host/http/metrics_parser.hpp"

namespace shoal::management {
namespace {

using Labels = std::map<std::string, std::string>;

Status full_status() {
  Status status;
  status.ready = true;
  status.version = "0.1.0";
  status.deployments = {{"aircraft", 7, 2, 5, 3}};
  status.replicas = {{"carrier", true, 16, 640, 0.5}};
  SourceStatus source;
  source.name = "flights";
  source.type = "aircraft";
  source.state = "running";
  source.lag = 7;
  source.in_total = 10;
  source.done_total = 6;
  source.dead_letters_total = 1;
  source.in_flight = 3;
  source.lost_total = 2;
  source.partitions.push_back({"flights", 0, 8, 10, 17, 7});
  source.partitions.push_back({"flights", 1, 4, 5, 6, 2});
  status.sources.push_back(source);
  status.sinks.push_back({"alerts", "out", 5, 3, 1, 1, 90});
  status.types.push_back({"aircraft", "flying", 2, 8, 12, 3, 70, 6, 4, 11, 5, 17, 19, 900, {}, 3});
  status.types.back().retrying_asks = {2, 7, 1.5, "HTTP status 503"};
  status.types.back().memory_bytes = 71;
  status.types.back().disk_bytes = 72;
  status.types.back().recovery = RecoveryStatus{2, 40, 20, 30};
  status.types.push_back({"invoice", "invoices", 3, 4, 2, 0, 0, 0, 0, 0, 0, 0, 0, 0,
                          BlockingStatus{16, 2, 700, 9, 4'096, 61.5, {}}});
  status.record_latency.buckets = {{1e-06, 4}, {10, 9}};
  status.record_latency.count = 11;
  status.record_latency.sum_seconds = 30.5;
  status.lanes.push_back({0, 30, 20, 4, 512, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, {}});
  const StuckTurn stuck{"aircraft", "N1", 2, "flying", "1.0", 0};
  status.lanes.push_back({1, 31, 21, 5, 513, 60, 61, 62, 63, 64, 65, 66, 67, 68, 69, 7.5, stuck});
  status.message_dead_letters = {{"deadline", 3}, {"no_shard", 0}};
  status.record_dead_letters = {{"undecodable", 2}};
  ClusterStatus cluster;
  cluster.view.is_converged = true;
  cluster.view.members = {{"a:1", "a", 1, "Up", {}, true, {}}, {"b:1", "b", 2, "Up", {}, false, {"a:1"}}};
  cluster.channels = {{"membership", 10, 20, 100, 200}};
  cluster.dropped = {{"stranger", 3}};
  cluster.connections_lost = 4;
  status.cluster = cluster;
  status.sharding = ShardingStatus{"a", {{"open", 1}}, 2, 3, {{"first", 4}}, 5, 6, 7, 8, 9, 10, 11, 12};
  status.sharding->strategies = {{"aircraft", "mine", true}};
  status.sharding->strategy_failures = {{"aircraft", "mine", "timeout", 13}};
  status.sharding->standbys = {{"aircraft", {{"caught_up", 14}}, 15}};
  status.memory = {1'000, 820, 30, true, 6};
  status.state_store = StateStoreStatus{7, 8, 9, 10, "made"};
  status.process = {1.5, 4'096, 8'192, 1'384'000'000.25, 7, 1'024, 3};
  status.event_time = {{{.type = "aircraft", .watermark_ms = 1'500}}, {{"flights", "aircraft"}}};
  status.sources[0].partitions[0].event_time = PartitionTimeStatus{.watermark_ms = 2'500};
  status.log_lines_lost = 5;
  status.journal_foreign_records = 4;
  status.messages.push_back({"aircraft", "flight", 3, 1, {{{1e-06, 2}}, 3, 0.5}});
  status.tracing = TracingStatus{5, {{"queue_full", 2}}, ""};
  status.ingress =
      IngressStatus{"0.0.0.0:8443", 3, 10'000, 0, 2, 1, 1'900'000'000, {{"aircraft", "shop", 200, 7}}};
  return status;
}

// The value of the one sample with this name and these labels.
double sample_value(const std::string& page, const std::string& family, const std::string& name,
                    const Labels& labels) {
  const auto families = MetricsParser::parse(page);
  for (const ParsedSample& sample : families.at(family).samples) {
    if (sample.name == name && sample.labels == labels) return sample.value;
  }
  ADD_FAILURE() << "no sample " << name << " " << testing::PrintToString(labels) << " in\n" << page;
  return 0;
}

double sample_value(const std::string& page, const std::string& name, const Labels& labels = {}) {
  return sample_value(page, name, name, labels);
}

TEST(Metrics, HostAndProcess) {
  const std::string page = metrics_page(full_status());
  EXPECT_EQ(
      sample_value(page, "shoal_build_info", {{"version", "0.1.0"}, {"abi", std::to_string(SHOAL_ABI)}}), 1);
  EXPECT_EQ(sample_value(page, "shoal_ready"), 1);
  EXPECT_EQ(sample_value(metrics_page({}), "shoal_ready"), 0);
  EXPECT_EQ(sample_value(page, "shoal_log_lines_lost_total"), 5);
  EXPECT_EQ(sample_value(page, "shoal_journal_foreign_records_total"), 4);
  EXPECT_EQ(sample_value(page, "process_cpu_seconds_total"), 1.5);
  EXPECT_EQ(sample_value(page, "process_resident_memory_bytes"), 4'096);
  EXPECT_EQ(sample_value(page, "process_virtual_memory_bytes"), 8'192);
  EXPECT_EQ(sample_value(page, "process_start_time_seconds"), 1'384'000'000.25);
  EXPECT_EQ(sample_value(page, "process_open_fds"), 7);
  EXPECT_EQ(sample_value(page, "process_max_fds"), 1'024);
  EXPECT_EQ(sample_value(page, "process_threads"), 3);
}

TEST(Metrics, Sources) {
  const std::string page = metrics_page(full_status());
  const Labels source = {{"source", "flights"}, {"type", "aircraft"}};
  EXPECT_EQ(sample_value(page, "shoal_source_running", source), 1);
  EXPECT_EQ(sample_value(page, "shoal_source_records_total", source), 10);
  EXPECT_EQ(sample_value(page, "shoal_source_records_done_total", source), 6);
  EXPECT_EQ(sample_value(page, "shoal_source_dead_letters_total", source), 1);
  EXPECT_EQ(sample_value(page, "shoal_source_records_in_flight", source), 3);
  EXPECT_EQ(sample_value(page, "shoal_source_lost_offsets_total", source), 2);
  EXPECT_EQ(sample_value(page, "shoal_source_lag_records", source), 7);
  const Labels partition = {{"source", "flights"}, {"topic", "flights"}, {"partition", "1"}};
  EXPECT_EQ(sample_value(page, "shoal_source_partition_committed_offset", partition), 4);
  EXPECT_EQ(sample_value(page, "shoal_source_partition_position_offset", partition), 5);
  EXPECT_EQ(sample_value(page, "shoal_source_partition_high_watermark_offset", partition), 6);
  EXPECT_EQ(sample_value(page, "shoal_source_partition_lag_records", partition), 2);
}

TEST(Metrics, WhatIsNotKnownIsAbsent) {
  Status status = full_status();
  status.sources[0].lag.reset();
  status.sources[0].state = "held";
  status.sources[0].partitions[0] = {"flights", 0, {}, {}, {}, {}};
  const std::string page = metrics_page(status);
  const auto families = MetricsParser::parse(page);
  EXPECT_FALSE(families.contains("shoal_source_lag_records"));
  EXPECT_EQ(families.at("shoal_source_partition_committed_offset").samples.size(), 1U);
  EXPECT_EQ(sample_value(page, "shoal_source_running", {{"source", "flights"}, {"type", "aircraft"}}), 0);
}

TEST(Metrics, SinksTypesAndLanes) {
  const std::string page = metrics_page(full_status());
  const Labels sink = {{"sink", "alerts"}, {"topic", "out"}};
  EXPECT_EQ(sample_value(page, "shoal_sink_records_emitted_total", sink), 5);
  EXPECT_EQ(sample_value(page, "shoal_sink_records_acknowledged_total", sink), 3);
  EXPECT_EQ(sample_value(page, "shoal_sink_records_failed_total", sink), 1);
  EXPECT_EQ(sample_value(page, "shoal_sink_records_in_flight", sink), 1);
  EXPECT_EQ(sample_value(page, "shoal_sink_in_flight_bytes", sink), 90);
  const Labels type = {{"type", "aircraft"}};
  EXPECT_EQ(sample_value(page, "shoal_type_entities", type), 12);
  EXPECT_EQ(sample_value(page, "shoal_type_parked_entities", type), 3);
  EXPECT_EQ(sample_value(page, "shoal_type_retained_bytes", type), 70);
  EXPECT_EQ(sample_value(page, "shoal_type_entities_shed_total", type), 6);
  EXPECT_EQ(sample_value(page, "shoal_type_stop_timeouts_total", type), 4);
  EXPECT_EQ(sample_value(page, "shoal_type_remembered_entities", type), 11);
  EXPECT_EQ(sample_value(page, "shoal_type_remembered_entities_to_start", type), 5);
  EXPECT_EQ(sample_value(page, "shoal_type_reminders", type), 17);
  EXPECT_EQ(sample_value(page, "shoal_type_reminders_run_total", type), 19);
  EXPECT_EQ(sample_value(page, "shoal_retrying_asks", type), 2);
  EXPECT_EQ(sample_value(page, "shoal_retrying_asks_retries_total", type), 7);
  EXPECT_EQ(sample_value(page, "shoal_retrying_asks_oldest_seconds", type), 1.5);
  const Labels blocking = {{"type", "invoice"}};
  EXPECT_EQ(sample_value(page, "shoal_blocking_threads", blocking), 16);
  EXPECT_EQ(sample_value(page, "shoal_blocking_turns_running", blocking), 2);
  EXPECT_EQ(sample_value(page, "shoal_blocking_turns_total", blocking), 700);
  EXPECT_EQ(sample_value(page, "shoal_blocking_waiting", blocking), 9);
  EXPECT_EQ(sample_value(page, "shoal_blocking_waiting_bytes", blocking), 4'096);
  EXPECT_EQ(sample_value(page, "shoal_blocking_turn_seconds", blocking), 61.5);
  EXPECT_EQ(sample_value(page, "shoal_type_shards", type), 8);
  EXPECT_EQ(sample_value(page, "shoal_type_generation", type), 2);
  EXPECT_EQ(sample_value(page, "shoal_lane_records_total", {{"lane", "1"}}), 31);
  EXPECT_EQ(sample_value(page, "shoal_lane_messages_total", {{"lane", "1"}}), 21);
  EXPECT_EQ(sample_value(page, "shoal_lane_message_dead_letters_total", {{"lane", "1"}}), 5);
  EXPECT_EQ(sample_value(page, "shoal_lane_inbox_bytes", {{"lane", "1"}}), 513);
  EXPECT_EQ(sample_value(page, "shoal_lane_outbox_bytes", {{"lane", "1"}}), 60);
  EXPECT_EQ(sample_value(page, "shoal_lane_outgoing_bytes", {{"lane", "1"}}), 61);
  EXPECT_EQ(sample_value(page, "shoal_lane_asks", {{"lane", "1"}}), 62);
  EXPECT_EQ(sample_value(page, "shoal_lane_tells", {{"lane", "1"}}), 64);
  EXPECT_EQ(sample_value(page, "shoal_lane_tells_resent_total", {{"lane", "1"}}), 65);
  EXPECT_EQ(sample_value(page, "shoal_lane_tells_repeated_total", {{"lane", "1"}}), 66);
  EXPECT_EQ(sample_value(page, "shoal_lane_journal_bytes", {{"lane", "1"}}), 67);
  EXPECT_EQ(sample_value(page, "shoal_lane_journal_freed_bytes_total", {{"lane", "1"}}), 68);
  EXPECT_EQ(sample_value(page, "shoal_lane_journal_growing_shards", {{"lane", "1"}}), 69);
  EXPECT_EQ(sample_value(page, "shoal_lane_timers", {{"lane", "1"}}), 63);
  EXPECT_EQ(sample_value(page, "shoal_lane_turn_seconds", {{"lane", "0"}}), 0);
  EXPECT_EQ(sample_value(page, "shoal_lane_turn_seconds", {{"lane", "1"}}), 7.5);
}

TEST(Metrics, MessageDeadLettersHaveTheirReasonAlsoWhereThereWereNone) {
  const std::string page = metrics_page(full_status());
  EXPECT_EQ(sample_value(page, "shoal_message_dead_letters_total", {{"reason", "deadline"}}), 3);
  EXPECT_EQ(sample_value(page, "shoal_message_dead_letters_total", {{"reason", "no_shard"}}), 0);
  EXPECT_EQ(sample_value(page, "shoal_record_dead_letters_total", {{"reason", "undecodable"}}), 2);
}

TEST(Metrics, PublishedMetricsCannotBreakThePage) {
  const auto json = [](const char* text) { return [text] { return std::string(text); }; };
  Status status;
  status.module_metrics = {{"native", 3, "seen_total", "Orders.", true, 7}};
  const auto shop = json(R"([
    ["seen_total", "counter", "", [["", {"module": "m\"1"}, "2.5"], ["", {"a b": ""}, "1"]]],
    ["wait", "histogram", "Waits.", [["_bucket", {"le": "+Inf"}, "2"], ["_sum", {}, "nan"]]],
    ["no name", "gauge", "", [["", {}, "1"]]]])");
  status.published_metrics = {{"shop", 1, shop}, {"broken", 2, json(R"([["seen_total", "counter"]])")}};
  const std::string page = metrics_page(status);
  EXPECT_EQ(page.substr(page.find("# HELP shoal_module_seen_total")),
            R"(# HELP shoal_module_seen_total Orders.
# TYPE shoal_module_seen_total counter
shoal_module_seen_total{module="native",generation="3"} 7
shoal_module_seen_total{module="shop",exported_module="m\"1",generation="1"} 2.5
# HELP shoal_module_wait Waits.
# TYPE shoal_module_wait histogram
shoal_module_wait_bucket{module="shop",generation="1",le="+Inf"} 2
shoal_module_wait_sum{module="shop",generation="1"} NaN
)");
  EXPECT_EQ(page.find("no name"), std::string::npos);
}

TEST(Metrics, WhatModulesCountThemselves) {
  Status status;
  status.module_metrics = {{"orders", 1, "paid_total", "Orders\npaid \xff.", true, 7},
                           {"stock", 2, "paid_total", "Other words.", true, 9},
                           {"stock", 2, "level", "Parts.", false, -3},
                           {"orders", 1, "level", "Levels reached.", true, 4}};
  const std::string page = metrics_page(status);
  const Labels orders = {{"module", "orders"}, {"generation", "1"}};
  const Labels stock = {{"module", "stock"}, {"generation", "2"}};
  EXPECT_EQ(sample_value(page, "shoal_module_paid_total", orders), 7);
  EXPECT_EQ(sample_value(page, "shoal_module_paid_total", stock), 9);
  EXPECT_EQ(sample_value(page, "shoal_module_level", stock), -3);
  const auto families = MetricsParser::parse(page);
  EXPECT_EQ(families.at("shoal_module_paid_total").type, "counter");
  EXPECT_EQ(families.at("shoal_module_paid_total").help, "Orders\npaid \xef\xbf\xbd.");
  EXPECT_EQ(families.at("shoal_module_level").type, "untyped");
}

TEST(Metrics, Deployments) {
  const std::string page = metrics_page(full_status());
  const Labels module = {{"module", "aircraft"}};
  EXPECT_EQ(sample_value(page, "shoal_deployment_number", module), 7);
  EXPECT_EQ(sample_value(page, "shoal_deployment_generations", module), 2);
  EXPECT_EQ(sample_value(page, "shoal_deployment_share_percent", module), 5);
  EXPECT_EQ(sample_value(page, "shoal_deployment_stuck_entities", module), 3);
}

TEST(Metrics, TheMemoryThatDecidesOnEntities) {
  const std::string page = metrics_page(full_status());
  EXPECT_EQ(sample_value(page, "shoal_state_store_entities", {}), 7);
  EXPECT_EQ(sample_value(page, "shoal_state_store_disk_bytes", {}), 8);
  EXPECT_EQ(sample_value(page, "shoal_state_store_backlog_bytes", {}), 9);
  EXPECT_EQ(sample_value(page, "shoal_state_store_rebuilds_total", {}), 10);
  const Labels type = {{"type", "aircraft"}};
  EXPECT_EQ(sample_value(page, "shoal_type_memory_bytes", type), 71);
  EXPECT_EQ(sample_value(page, "shoal_type_disk_bytes", type), 72);
  EXPECT_EQ(sample_value(page, "shoal_type_recovering_shards", type), 2);
  EXPECT_EQ(sample_value(page, "shoal_type_recovery_remaining_seconds", type), 30);
  EXPECT_EQ(sample_value(page, "shoal_memory_limit_bytes", {}), 1'000);
  EXPECT_EQ(sample_value(page, "shoal_memory_used_bytes", {}), 820);
  EXPECT_EQ(sample_value(page, "shoal_memory_shedding", {}), 1);
}

TEST(Metrics, RecordLatencyIsAHistogramInSeconds) {
  const std::string page = metrics_page(full_status());
  const std::string name = "shoal_record_latency_seconds";
  EXPECT_EQ(sample_value(page, name, name + "_bucket", {{"le", "1e-06"}}), 4);
  EXPECT_EQ(sample_value(page, name, name + "_bucket", {{"le", "10"}}), 9);
  EXPECT_EQ(sample_value(page, name, name + "_bucket", {{"le", "+Inf"}}), 11);
  EXPECT_EQ(sample_value(page, name, name + "_count", {}), 11);
  EXPECT_EQ(sample_value(page, name, name + "_sum", {}), 30.5);
}

TEST(Metrics, Cluster) {
  const std::string page = metrics_page(full_status());
  EXPECT_EQ(sample_value(page, "shoal_cluster_members", {{"status", "Up"}}), 2);
  EXPECT_EQ(sample_value(page, "shoal_cluster_members", {{"status", "Exiting"}}), 0);
  EXPECT_EQ(sample_value(page, "shoal_cluster_unreachable_members"), 1);
  EXPECT_EQ(sample_value(page, "shoal_cluster_converged"), 1);
  EXPECT_EQ(sample_value(page, "shoal_cluster_connections_lost_total"), 4);
  const Labels channel = {{"channel", "membership"}};
  EXPECT_EQ(sample_value(page, "shoal_cluster_messages_sent_total", channel), 10);
  EXPECT_EQ(sample_value(page, "shoal_cluster_messages_received_total", channel), 20);
  EXPECT_EQ(sample_value(page, "shoal_cluster_sent_bytes_total", channel), 100);
  EXPECT_EQ(sample_value(page, "shoal_cluster_received_bytes_total", channel), 200);
  EXPECT_EQ(sample_value(page, "shoal_cluster_messages_dropped_total", {{"reason", "stranger"}}), 3);
  EXPECT_FALSE(MetricsParser::parse(metrics_page({})).contains("shoal_cluster_converged"));
}

TEST(Metrics, Sharding) {
  const std::string page = metrics_page(full_status());
  EXPECT_EQ(sample_value(page, "shoal_type_shards_here", {{"type", "aircraft"}}), 3);
  EXPECT_EQ(sample_value(page, "shoal_sharding_shards", {{"phase", "open"}}), 1);
  EXPECT_EQ(sample_value(page, "shoal_sharding_homeless_shards"), 2);
  EXPECT_EQ(sample_value(page, "shoal_sharding_moving_shards"), 3);
  EXPECT_EQ(sample_value(page, "shoal_sharding_moves_total", {{"cause", "first"}}), 4);
  EXPECT_EQ(sample_value(page, "shoal_sharding_strategy_info", {{"type", "aircraft"}, {"strategy", "mine"}}),
            1);
  EXPECT_EQ(sample_value(page, "shoal_sharding_paused", {{"type", "aircraft"}}), 1);
  EXPECT_EQ(sample_value(page, "shoal_sharding_strategy_failures_total",
                         {{"type", "aircraft"}, {"strategy", "mine"}, {"fault", "timeout"}}),
            13);
  EXPECT_EQ(sample_value(page, "shoal_standby_shards", {{"type", "aircraft"}, {"state", "caught_up"}}), 14);
  EXPECT_EQ(sample_value(page, "shoal_standby_lag_bytes", {{"type", "aircraft"}}), 15);
  int expected = 5;
  for (const std::string name :
       {"messages_sent_total", "messages_received_total", "messages_held_total", "held_bytes",
        "messages_returned_total", "messages_refused_total", "messages_in_doubt_total", "bad_frames_total"}) {
    EXPECT_EQ(sample_value(page, "shoal_sharding_" + name), expected++) << name;
  }
  EXPECT_FALSE(MetricsParser::parse(metrics_page({})).contains("shoal_sharding_held_bytes"));
}

TEST(Metrics, AHostWithNothingServesAPage) {
  const auto families = MetricsParser::parse(metrics_page({}));
  EXPECT_TRUE(families.contains("process_open_fds"));
  EXPECT_FALSE(families.contains("shoal_source_records_total"));
}

TEST(Metrics, NamesKeepPrometheusRules) {
  for (const auto& [name, family] : MetricsParser::parse(metrics_page(full_status()))) {
    EXPECT_EQ(family.type == "counter", name.ends_with("_total")) << name;
    for (const char* unit : {"_us", "_ms", "_ns", "_milliseconds", "_kilobytes"}) {
      EXPECT_EQ((name + "_").find(std::string(unit) + "_"), std::string::npos) << name;
    }
    for (const ParsedSample& sample : family.samples) {
      for (const auto& [label, value] : sample.labels) {
        EXPECT_THAT(label, testing::AnyOf("source", "type", "message", "topic", "partition", "sink", "lane",
                                          "reason", "le", "version", "abi", "status", "channel", "phase",
                                          "cause", "strategy", "fault", "module", "token", "state"))
            << name;
      }
    }
  }
}

struct Described {
  std::string type;
  std::set<std::string> labels;
  std::string meaning;

  bool operator==(const Described&) const = default;
};

void PrintTo(const Described& described, std::ostream* out) {
  *out << described.type << " " << testing::PrintToString(described.labels) << " " << described.meaning;
}

std::map<std::string, Described> described_metrics() {
  std::map<std::string, Described> all;
  for (const MetricDescription& metric : describe_metrics()) {
    Described described{std::string(name_of(metric.type)), {}, std::string(metric.help)};
    for (const std::string_view label : metric.labels) described.labels.emplace(label);
    EXPECT_FALSE(metric.help.empty()) << metric.name;
    EXPECT_TRUE(all.emplace(metric.name, described).second) << metric.name;
  }
  return all;
}

TEST(Metrics, TheCatalogDescribesWhatIsServed) {
  Status status = full_status();
  status.issues.push_back({"hot_entity"});
  status.sources[0].partitions[0].lag_seconds = 1.5;
  std::map<std::string, Described> served;
  for (const auto& [name, family] : MetricsParser::parse(metrics_page(status))) {
    Described described{family.type, {}, family.help};
    for (const auto& [label, value] : family.samples.at(0).labels) described.labels.insert(label);
    served.emplace(name, described);
  }
  EXPECT_EQ(described_metrics(), served);
}

}  // namespace
}  // namespace shoal::management
