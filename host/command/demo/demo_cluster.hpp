#pragma once
// DemoCluster is the demo's Kafka, hosts and feed, with the steps that change them. A step prints what it
// does, and blocks until the cluster has settled. Whenever a step waits, the feed and the status line keep
// running. The first host is never killed, because the dashboard and the user's commands connect to it.
//
// Every function that waits fails on a stop signal, on a timeout, or if a process has ended. [main]

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "host/command/client.hpp"
#include "host/command/demo/flight_feed.hpp"
#include "host/command/demo/progress.hpp"
#include "host/command/demo/supervisor.hpp"
#include "host/command/installation.hpp"

namespace shoal::command::demo {

struct DemoOptions {
  std::string kafka;                     // empty for the embedded Kafka
  std::optional<std::uint64_t> records;  // empty for an endless feed
  double rate_per_second = 3'000;
  std::vector<std::string> sets;  // passed to each host with --set
  bool admits_any_user = false;   // to the embedded Kafka
};

struct DemoHost {
  std::string process_name() const { return "host " + name; }
  std::string address() const { return fmt::format("{}:{}", client.host, client.port); }

  std::string name;
  Client client;
  std::uint16_t cluster_port = 0;
};

class DemoCluster {
 public:
  // An error means "not yet", and is shown if the wait times out.
  using Condition = std::function<Result<void>()>;

  // The hosts keep their files in `directory`. Requires: `supervisor` outlives this object.
  DemoCluster(DemoOptions options, std::filesystem::path directory, Supervisor& supervisor);

  // Starts Kafka, unless the options name a broker, and three hosts.
  Result<void> start();
  Result<void> start_feed();
  // Replaces version 1.0 of the module with 1.1, or 1.1 with 1.0.
  Result<void> replace_module();
  // Applies the running application together with the module `airport` and its source.
  Result<void> add_pipeline();
  // Kills the oldest host after the first.
  Result<void> kill_host();
  Result<void> add_host();
  // Stops the feed, the hosts and Kafka, in this order. Fails if a process does not exit cleanly.
  Result<void> stop();

  // Waits briefly, and feeds the flights that are due.
  Result<void> pause();
  // `what` completes the sentence "timed out waiting for". With a finite feed, the timeout restarts
  // whenever a flight has been processed.
  Result<void> await(const std::string& what, const Condition& condition);
  // Forgets the hosts, except for the first, that have exited or were killed from outside.
  void remove_ended_hosts();

  // Prints a line above the status line.
  void say(const std::string& text);
  void hide_status_line() { shows_status_ = false; }

  const DemoOptions& options() const { return options_; }
  const std::vector<DemoHost>& hosts() const { return hosts_; }
  const Progress& progress() const { return progress_; }
  std::uint64_t flights_sent() const { return feed_ ? feed_->acknowledged() : 0; }
  std::filesystem::path flights_file() const { return installation_.data / "demo/flights-2013.csv.gz"; }

 private:
  using Clock = std::chrono::steady_clock;
  enum class Shares { any, even };

  std::filesystem::path pipeline_file() const { return installation_.data / "demo/pipeline.toml"; }
  Result<void> start_kafka();
  Result<void> check_topics();
  Result<void> start_host();
  void remove_host(std::size_t index);
  Result<void> await_ready(const DemoHost& host);
  // Waits until all shards are open on running hosts. Returns a text such as "a has 4, c has 4".
  Result<std::string> await_shards(Shares shares);
  Result<void> check_processes();
  void poll_hosts();
  std::uint64_t feed_limit() const;
  void end_status_line();

  const DemoOptions options_;
  const std::filesystem::path directory_;
  const Installation installation_ = Installation::of_this_program();
  Supervisor& supervisor_;
  std::string bootstrap_servers_;
  bool runs_kafka_ = false;
  std::vector<DemoHost> hosts_;            // the running hosts, oldest first
  std::vector<std::string> killed_hosts_;  // those that may still be members
  std::size_t hosts_started_ = 0;
  bool is_upgraded_ = false;
  bool has_second_pipeline_ = false;
  std::unique_ptr<FlightFeed> feed_;
  Progress progress_;
  Clock::time_point polled_at_;
  Clock::time_point shown_at_;
  bool shows_status_ = false;
  bool is_inside_line_ = false;
};

}  // namespace shoal::command::demo
