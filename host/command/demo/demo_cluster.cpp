#include "host/command/demo/demo_cluster.hpp"

#include <fmt/format.h>
#include <netinet/in.h>
#include <sys/socket.h>

#include <algorithm>
#include <iostream>
#include <limits>
#include <map>
#include <sstream>
#include <system_error>
#include <utility>

#include "host/api/akka.hpp"
#include "host/api/health.hpp"
#include "host/api/shards.hpp"
#include "host/command/application_calls.hpp"
#include "host/command/module_calls.hpp"
#include "host/command/output/application_text.hpp"
#include "host/command/output/module_text.hpp"
#include "host/command/output/terminal.hpp"
#include "host/command/output/text_table.hpp"
#include "host/config/document.hpp"
#include "host/kafka/feed/feed_progress.hpp"
#include "host/kafka/feed/feed_topic.hpp"
#include "shoal/base/files.hpp"

namespace shoal::command::demo {
namespace {

constexpr const char* kafka_process = "the embedded Kafka";
constexpr std::size_t initial_hosts = 3;
constexpr std::size_t hosts_max = 8;  // one for each partition
constexpr std::uint16_t cluster_port_first = 25'620;
constexpr std::uint16_t ports_tried_max = 100;

// The embedded Kafka silently drops a partition's oldest records beyond 5 MiB. A flight takes at most 420
// bytes there, so this many uncommitted flights are safe even if all of them are in one partition.
constexpr std::uint64_t uncommitted_max = 10'000;

constexpr std::chrono::seconds step_timeout{90};
constexpr std::chrono::seconds broker_timeout{10};
constexpr std::chrono::milliseconds pause_time{25};
constexpr std::chrono::milliseconds status_poll_interval{250};
constexpr std::chrono::seconds status_line_interval{1};

bool is_free_port(std::uint16_t port) {
  const Descriptor listener(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0));
  const int enabled = 1;
  ::setsockopt(listener.number(), SOL_SOCKET, SO_REUSEADDR, &enabled, sizeof enabled);
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_port = htons(port);
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  return ::bind(listener.number(), reinterpret_cast<const sockaddr*>(&address), sizeof address) == 0;
}

// Also skips the ports of `hosts`, which may not be listening yet.
Result<std::uint16_t> find_free_port(std::uint16_t first, const std::vector<DemoHost>& hosts) {
  for (std::uint16_t port = first; port < first + ports_tried_max; ++port) {
    const auto has_port = [port](const DemoHost& host) {
      return host.client.port == port || host.cluster_port == port;
    };
    if (std::ranges::none_of(hosts, has_port) && is_free_port(port)) return port;
  }
  return error(ErrorCode::failed, "no port from {} to {} is free on 127.0.0.1", first,
               first + ports_tried_max - 1);
}

// The names are a to z, then a2 to z2, and so on.
std::string host_name(std::size_t index) {
  constexpr std::size_t letters = 26;
  const std::string letter(1, static_cast<char>('a' + index % letters));
  return index < letters ? letter : letter + std::to_string(index / letters + 1);
}

double seconds_since(std::chrono::steady_clock::time_point time) {
  return std::chrono::duration<double>(std::chrono::steady_clock::now() - time).count();
}

}  // namespace

DemoCluster::DemoCluster(DemoOptions options, std::filesystem::path directory, Supervisor& supervisor)
    : options_(std::move(options)),
      directory_(std::move(directory)),
      supervisor_(supervisor),
      bootstrap_servers_(options_.kafka) {}

// --- Starting and stopping

Result<void> DemoCluster::start() {
  for (const auto& file : {flights_file(), pipeline_file(), installation_.modules / "aircraft-1.1.so",
                           installation_.modules / "airport.so"}) {
    if (std::error_code ignored; std::filesystem::exists(file, ignored)) continue;
    return error(ErrorCode::not_found, "{} is missing: install the whole package, or run ./dev build",
                 file.string());
  }
  SHOAL_TRYV(options_.kafka.empty() ? start_kafka() : check_topics());
  std::vector<std::string> addresses;
  while (hosts_.size() < initial_hosts) {
    SHOAL_TRYV(start_host());
    addresses.push_back(hosts_.back().name + " at " + hosts_.back().address());
  }
  for (const DemoHost& host : hosts_) SHOAL_TRYV(await_ready(host));
  SHOAL_TRY(shares, await_shards(Shares::even));
  say(fmt::format("hosts {}", fmt::join(addresses, ", ")));
  say("they share the shards of type aircraft: " + shares);
  return success();
}

Result<void> DemoCluster::start_kafka() {
  const std::filesystem::path file = directory_ / "bootstrap";
  std::vector<std::string> words{"dev",     "kafka",     "--bootstrap-file", file.string(),
                                 "--topic", "flights:8", "alerts:8",         "flights.dead-letters:8"};
  if (options_.admits_any_user) words.emplace_back("--any-user");
  SHOAL_TRYV(supervisor_.start(kafka_process, std::move(words)));
  runs_kafka_ = true;
  SHOAL_TRYV(await(kafka_process, [&]() -> Result<void> {
    const Result<std::string> line = read_text_file(file, config::document_bytes_max);
    if (!line) return error(ErrorCode::unavailable, "it has not written its address");
    bootstrap_servers_ = line.value().substr(0, line.value().find('\n'));
    return success();
  }));
  say("embedded Kafka at " + bootstrap_servers_);
  return success();
}

Result<void> DemoCluster::check_topics() {
  config::Kafka brokers;
  brokers.bootstrap_servers = bootstrap_servers_;
  for (const char* topic : {flights_topic, "alerts"}) {
    const Result<void> found = kafka::check_feed_topic(brokers, topic, broker_timeout);
    if (found) continue;
    return error(ErrorCode::failed, "the demo needs topic {} on your broker:\n{}", topic,
                 found.error().message);
  }
  say("your Kafka at " + bootstrap_servers_);
  return success();
}

Result<void> DemoCluster::start_host() {
  SHOAL_TRY(management_port, find_free_port(management_port_default, hosts_));
  SHOAL_TRY(cluster_port, find_free_port(cluster_port_first, hosts_));
  DemoHost host{host_name(hosts_started_++), {}, cluster_port};
  host.client.port = management_port;
  std::vector<std::string> sets{
      "node.name=" + host.name,
      // Each lane preallocates its own journal segments, which adds up on a machine with many cores.
      "node.lanes=2",
      "node.data_dir=" + (directory_ / host.name).string(),
      fmt::format("node.management_port={}", management_port),
      "node.accept_modules=true",
      "modules.0.path=" + (installation_.modules / "aircraft.so").string(),
      fmt::format("cluster.bind=127.0.0.1:{}", cluster_port),
      fmt::format("cluster.members_min={}", initial_hosts),
      "kafka.bootstrap_servers=" + bootstrap_servers_,
      "journal.directory=" + (directory_ / "journal").string(),
      // The journal of an earlier run was deleted with its directory.
      "sources.0.lost_journal=continue",
      // The embedded Kafka has no real transactions.
      fmt::format("types.aircraft.outputs={}", runs_kafka_ ? "at_least_once" : "exactly_once"),
  };
  sets.insert(sets.end(), options_.sets.begin(), options_.sets.end());
  const std::uint16_t seed_port = hosts_.empty() ? cluster_port : hosts_.front().cluster_port;
  std::vector<std::string> arguments{"run", "--config", (installation_.data / "demo/aircraft.toml").string(),
                                     "--seed", fmt::format("127.0.0.1:{}", seed_port)};
  for (const std::string& set : sets) arguments.insert(arguments.end(), {"--set", set});
  SHOAL_TRYV(supervisor_.start(host.process_name(), std::move(arguments)));
  hosts_.push_back(std::move(host));
  return success();
}

Result<void> DemoCluster::start_feed() {
  SHOAL_TRY(feed, FlightFeed::start({flights_file(), bootstrap_servers_, options_.rate_per_second}));
  feed_ = std::move(feed);
  say(fmt::format("replaying {} flights at {}/s",
                  options_.records ? kafka::with_thousands(*options_.records) : "a year of",
                  kafka::with_thousands(static_cast<std::uint64_t>(options_.rate_per_second))));
  say("about 1 % of them have no tailnum, so they belong to no aircraft and become dead letters");
  shows_status_ = true;
  shown_at_ = Clock::now();
  return success();
}

// The hosts stop together, so that no shard moves to a host that is about to stop. They need Kafka to commit
// their offsets.
Result<void> DemoCluster::stop() {
  end_status_line();
  feed_.reset();
  std::vector<std::string> names;
  for (const DemoHost& host : std::exchange(hosts_, {})) names.push_back(host.process_name());
  SHOAL_TRYV(supervisor_.stop(names));
  if (!std::exchange(runs_kafka_, false)) return success();
  return supervisor_.stop({kafka_process});
}

// --- Steps

Result<void> DemoCluster::replace_module() {
  const Clock::time_point began = Clock::now();
  Client client = hosts_.front().client;
  client.timeout = deployment_timeout;
  const std::filesystem::path file = installation_.modules / "aircraft-1.1.so";
  say(is_upgraded_ ? "shoal module rollback aircraft" : "shoal module load " + file.filename().string());
  SHOAL_TRY(module_file, read_local_module(file));
  const auto pause = [](std::chrono::milliseconds, const std::string&) { return true; };
  if (!is_upgraded_) SHOAL_TRYV(upload_module(client, module_file, pause));
  SHOAL_TRY(accepted, is_upgraded_ ? client.call(endpoints::roll_back_module, {{"aircraft"}, {}, "demo"})
                                   : client.call(endpoints::load_module,
                                                 {module_file.sha256, module_file.name, 100, {}, "demo"}));
  const ModuleTarget target =
      is_upgraded_ ? rollback_target_of(accepted.value.overview) : target_of(accepted.value.overview, 100);
  is_upgraded_ = !is_upgraded_;
  management::ModuleOverview module;
  SHOAL_TRYV(await("the new version", [&]() -> Result<void> {
    SHOAL_TRY(reply, client.call(endpoints::show_module, {"aircraft"}));
    module = std::move(reply.value.overview);
    if (!is_in_progress(module)) return success();
    return error(ErrorCode::unavailable, module_progress_text(module));
  }));
  if (const std::string shortfall = shortfall_of(module, target); !shortfall.empty())
    return error(ErrorCode::failed, shortfall);
  say(fmt::format("version {} runs on all hosts after {:.1f} s: {} aircraft {} field last_flight",
                  is_upgraded_ ? "1.1.0" : "1.0.0", seconds_since(began),
                  kafka::with_thousands(entity_count_of(module)),
                  is_upgraded_ ? "have the new" : "no longer have the"));
  return success();
}

Result<void> DemoCluster::add_pipeline() {
  if (has_second_pipeline_) return error(ErrorCode::refused, "the second pipeline is already running");
  const Clock::time_point began = Clock::now();
  Client client = hosts_.front().client;
  client.timeout = apply_timeout;
  say("shoal apply, with a second pipeline that reads the alerts");
  SHOAL_TRY(module, read_local_module(installation_.modules / "airport.so"));
  SHOAL_TRY(running, client.call(endpoints::show_application, {}));
  SHOAL_TRY(pipeline, read_text_file(pipeline_file(), config::document_bytes_max));
  std::ostringstream document;
  document << running.value.document
           << fmt::format("\n[[modules]]\npath = \"{}\"\nsha256 = \"{}\"\n", module.name, module.sha256)
           << pipeline;
  management::ApplyApplication request;
  request.document = document.str();
  request.author = "demo";
  const auto keep_running = [this](std::chrono::milliseconds, const std::string&) {
    return pause().has_value();
  };
  SHOAL_TRY(plan, upload_and_call(client, {module}, endpoints::apply_application, request, keep_running));
  has_second_pipeline_ = true;
  std::istringstream plan_text(application_plan_text(plan.value));
  for (std::string line; std::getline(plan_text, line);) say(line);
  SHOAL_TRYV(await("the second pipeline", [&]() -> Result<void> {
    SHOAL_TRY(shown, client.call(endpoints::show_application, {}));
    if (shown.value.newest_revision >= plan.value.to_revision && shown.value.phase == "converged")
      return success();
    return error(ErrorCode::unavailable, convergence_text(shown.value));
  }));
  say(fmt::format("it runs on all hosts after {:.1f} s: try `shoal ask airport HNL get`",
                  seconds_since(began)));
  return success();
}

void DemoCluster::remove_host(std::size_t index) {
  const DemoHost host = hosts_[index];
  hosts_.erase(hosts_.begin() + static_cast<std::ptrdiff_t>(index));
  supervisor_.kill(host.process_name());
  progress_.remove(host.name);
  killed_hosts_.push_back(host.name);
  std::error_code ignored;
  std::filesystem::remove_all(directory_ / host.name, ignored);
}

Result<void> DemoCluster::kill_host() {
  if (hosts_.size() == 1)
    return error(ErrorCode::refused, "the last host serves the dashboard: add one first");
  const Clock::time_point began = Clock::now();
  say("kill -9 " + hosts_[1].process_name());
  remove_host(1);
  SHOAL_TRY(shares, await_shards(Shares::any));
  say(fmt::format("its shards are open again after {:.1f} s: {}", seconds_since(began), shares));
  return success();
}

Result<void> DemoCluster::add_host() {
  if (hosts_.size() == hosts_max)
    return error(ErrorCode::refused, "{} hosts have one shard each: kill one first", hosts_max);
  // No host becomes a full member while another is unreachable. The cluster downs such a host by itself, but
  // only after several seconds.
  for (const std::string& name : std::exchange(killed_hosts_, {})) {
    const auto downed = hosts_.front().client.call(endpoints::change_member, {{name}, "down"});
    if (downed) say("shoal cluster down " + name);
  }
  const Clock::time_point began = Clock::now();
  SHOAL_TRYV(start_host());
  say(hosts_.back().process_name() + " joins at " + hosts_.back().address());
  SHOAL_TRYV(await_ready(hosts_.back()));
  SHOAL_TRY(shares, await_shards(Shares::even));
  say(fmt::format("it has its share after {:.1f} s: {}", seconds_since(began), shares));
  return success();
}

void DemoCluster::remove_ended_hosts() {
  for (std::size_t index = hosts_.size() - 1; index > 0; --index) {
    if (supervisor_.ending(hosts_[index].process_name())) remove_host(index);
  }
}

// --- Waiting

Result<void> DemoCluster::await_ready(const DemoHost& host) {
  return await(host.process_name(), [&host]() -> Result<void> {
    SHOAL_TRYV(host.client.call(endpoints::readyz, {}));
    return success();
  });
}

Result<std::string> DemoCluster::await_shards(Shares shares) {
  std::vector<std::string> texts;
  SHOAL_TRYV(await("the shards", [&]() -> Result<void> {
    SHOAL_TRY(reply, hosts_.front().client.call(endpoints::list_shards_of_type, {"aircraft"}));
    const std::vector<management::ShardRow>& shards = reply.value.shards;
    std::size_t open_count = 0;
    texts.clear();
    for (const DemoHost& host : hosts_) {
      const auto count = static_cast<std::size_t>(std::ranges::count_if(shards, [&host](const auto& shard) {
        return shard.phase == "open" && shard.home && shard.home->name == host.name;
      }));
      texts.push_back(fmt::format("{} has {}", host.name, count));
      if (shares == Shares::even && count < shards.size() / hosts_.size())
        return error(ErrorCode::unavailable, "host {} of {}", texts.back(), shards.size());
      open_count += count;
    }
    if (open_count > 0 && open_count == shards.size()) return success();
    return error(ErrorCode::unavailable, "{} of {} are open", open_count, shards.size());
  }));
  return fmt::to_string(fmt::join(texts, ", "));
}

Result<void> DemoCluster::await(const std::string& what, const Condition& condition) {
  Clock::time_point began = Clock::now();
  for (std::uint64_t finished = progress_.finished();;) {
    const Result<void> met = condition();
    if (met) return success();
    SHOAL_TRYV(pause());
    if (options_.records && std::exchange(finished, progress_.finished()) != progress_.finished())
      began = Clock::now();
    if (Clock::now() - began > step_timeout)
      return error(ErrorCode::deadline, "timed out waiting for {}: {}", what, met.error().message);
  }
}

Result<void> DemoCluster::pause() {
  supervisor_.pause(pause_time);
  if (supervisor_.stop_signal() != 0) return error(ErrorCode::failed, "interrupted");
  SHOAL_TRYV(check_processes());
  if (!feed_) return success();
  if (Clock::now() - polled_at_ >= status_poll_interval) poll_hosts();
  return feed_->send_due(feed_limit());
}

Result<void> DemoCluster::check_processes() {
  std::vector<std::string> names;
  if (runs_kafka_) names.emplace_back(kafka_process);
  for (const DemoHost& host : hosts_) names.push_back(host.process_name());
  for (const std::string& name : names) {
    if (const auto ending = supervisor_.ending(name)) return supervisor_.failure(name, "ended " + *ending);
  }
  return success();
}

// The embedded Kafka's offsets start at 0, so their sum is the number of committed records.
std::uint64_t DemoCluster::feed_limit() const {
  const std::uint64_t records = options_.records.value_or(std::numeric_limits<std::uint64_t>::max());
  return runs_kafka_ ? std::min(records, progress_.committed() + uncommitted_max) : records;
}

// --- The status line

void DemoCluster::poll_hosts() {
  for (const DemoHost& host : hosts_) {
    const auto status = host.client.call(endpoints::show_status, {});
    if (status) progress_.update(host.name, status.value().value);
  }
  polled_at_ = Clock::now();
  if (!shows_status_ || polled_at_ - shown_at_ < status_line_interval) return;
  const std::string line = progress_.line(polled_at_ - std::exchange(shown_at_, polled_at_));
  is_inside_line_ = writes_to_terminal();
  // A line that reaches the right edge would wrap, and could not be overwritten.
  if (is_inside_line_) {
    std::cout << '\r' << first_columns(line, terminal_size().columns - 1) << "\x1b[K" << std::flush;
  } else {
    std::cout << line << '\n' << std::flush;
  }
}

void DemoCluster::end_status_line() {
  if (std::exchange(is_inside_line_, false)) std::cout << "\r\x1b[K" << std::flush;
}

void DemoCluster::say(const std::string& text) {
  end_status_line();
  std::cout << text << '\n' << std::flush;
}

}  // namespace shoal::command::demo
