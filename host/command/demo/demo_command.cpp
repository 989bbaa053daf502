// `shoal demo`: its options, its temporary directory, and the keys of the interactive demo.

#include <unistd.h>

#include <cerrno>
#include <cstdlib>
#include <system_error>

#include "host/command/arguments.hpp"
#include "host/command/command_line.hpp"
#include "host/command/demo/demo_cluster.hpp"
#include "host/command/demo/script.hpp"
#include "host/command/output/report.hpp"
#include "host/command/output/terminal.hpp"

namespace shoal::command {
namespace demo {
namespace {

constexpr std::uint64_t january_records = 27'004;
constexpr std::uint64_t year_records = 336'776;
constexpr const char* keys_help =
    "keys: k kills a host, j lets one join, u upgrades the module or rolls it back, a applies a second "
    "pipeline, Ctrl+C stops";

// A background job is stopped by the kernel when it touches the terminal.
bool can_read_keys() { return writes_to_terminal() && ::tcgetpgrp(STDIN_FILENO) == ::getpgrp(); }

Result<void> run_key(DemoCluster& cluster, char key) {
  if (key == 'k') return cluster.kill_host();
  if (key == 'j') return cluster.add_host();
  if (key == 'u') return cluster.replace_module();
  if (key == 'a') return cluster.add_pipeline();
  cluster.say(keys_help);
  return success();
}

// Runs until a stop signal or the key q. The user may experiment with the cluster from outside, so a failure
// ends the demo only if it persists, as when Kafka or the first host has ended.
Result<void> run_interactively(DemoCluster& cluster, const Supervisor& supervisor) {
  const KeyInput keys;
  SHOAL_TRYV(cluster.start_feed());
  cluster.say("\ndashboard: http://" + cluster.hosts().front().address() + "/ui/");
  cluster.say(std::string(keys_help) + "\n");
  for (;;) {
    const std::optional<char> key = keys.take();
    if (key == 'q') return success();
    const Result<void> done = key ? run_key(cluster, *key) : cluster.pause();
    if (done) continue;
    if (supervisor.stop_signal() != 0) return success();
    cluster.remove_ended_hosts();
    SHOAL_TRYV(cluster.pause());
    cluster.say(done.error().message);
  }
}

int run_in(const std::filesystem::path& directory, Supervisor& supervisor, const DemoOptions& options) {
  DemoCluster cluster(options, directory, supervisor);
  Result<void> ran = cluster.start();
  if (ran) ran = options.records ? run_script(cluster) : run_interactively(cluster, supervisor);
  const int signal = supervisor.stop_signal();
  if (ran || signal != 0) cluster.say("stopping");
  const Result<void> stopped = cluster.stop();
  if (!ran) return signal != 0 ? 128 + signal : fail(ran.error());
  if (!stopped) return fail(stopped.error());
  cluster.say("stopped, nothing is left behind");
  return process::exit_ok;
}

Exit run_demo(DemoOptions options) {
  if (!options.records && !(options.kafka.empty() && can_read_keys())) options.records = january_records;
  std::optional<Supervisor> supervisor(std::in_place);
  const char* const variable = std::getenv("TMPDIR");
  const std::string parent = variable != nullptr && *variable != '\0' ? variable : "/tmp";
  std::string directory = parent + "/shoal-demo-XXXXXX";
  if (::mkdtemp(directory.data()) == nullptr) {
    return error(ErrorCode::failed, "cannot create a directory in {}: {}; set TMPDIR to another one", parent,
                 std::generic_category().message(errno));
  }
  const int exit_code = run_in(directory, *supervisor, options);
  supervisor.reset();
  std::error_code ignored;
  std::filesystem::remove_all(directory, ignored);
  return exit_code;
}

}  // namespace
}  // namespace demo

void add_demo_command(const Command& root) {
  const Command command = root.add("demo", "Run three hosts on real flights, with an embedded Kafka");
  auto& options = command.state<demo::DemoOptions>();
  command.option("--kafka", options.kafka, "Use your own broker, with exactly-once output")
      .not_empty()
      .form("HOST:PORT");
  command.number("--records", options.records, {1, demo::year_records},
                 "The number of flights for the script (default: 27004, January)");
  command.option("--rate", options.rate_per_second, read_rate, "Flights per second (default: 3000)")
      .form("N");
  command.option("--set", options.sets, "Set a key of each host's configuration; repeatable")
      .form("KEY=VALUE");
  command.flag("--any-user", options.admits_any_user, "Admit all local users to the embedded Kafka");
  command.footer(
      "On a terminal the demo runs until Ctrl+C: k kills a host, j lets one join, u upgrades the module,\n"
      "and a applies a second pipeline. Without a terminal, or with --kafka or --records, a script takes\n"
      "these steps, checks the results, and exits. All data is kept in a temporary directory, which is\n"
      "deleted at the end.");
  command.action([&] { return demo::run_demo(options); });
}

}  // namespace shoal::command
