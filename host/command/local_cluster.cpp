#include "host/command/local_cluster.hpp"

#include <fmt/core.h>
#include <poll.h>
#include <sys/signalfd.h>

#include <algorithm>
#include <array>
#include <iostream>

#include "host/config/cluster_values.hpp"
#include "host/process/child_process.hpp"
#include "host/process/data_directory.hpp"
#include "host/process/exit_code.hpp"
#include "host/process/memory_limit.hpp"

namespace shoal::command {
namespace {

using Clock = std::chrono::steady_clock;

constexpr std::chrono::seconds restart_delay_min{1};
constexpr std::chrono::seconds restart_delay_max{30};  // a host that has run this long restarts quickly again
constexpr int exit_poll_ms = 100;
constexpr std::size_t line_bytes_max = 65'536;

// Port 0 selects a free port, and so stays.
std::uint32_t port_after(std::uint32_t port, std::uint32_t index) { return port == 0 ? 0 : port + index; }

// Requires: the address has been validated.
std::string address_after(const std::string& address, std::uint32_t index) {
  const std::uint16_t port = config::read_host_port(address).value_or(config::HostPort{}).port;
  return fmt::format("{}:{}", address.substr(0, address.rfind(':')), port_after(port, index));
}

std::string name_of_host(const config::Config& config, std::uint32_t index) {
  return index == 0 ? config.node.name : fmt::format("{}-{}", config.node.name, index + 1);
}

// The first host keeps the configured name, directory and ports, so the count may change between runs.
std::vector<std::string> overrides_of_host(const config::Loaded& loaded, std::uint32_t index,
                                           std::uint32_t count) {
  const config::Config& config = loaded.config;
  const config::Cluster& cluster = config.cluster;
  const auto is_default = [&loaded](std::string_view path) {
    return std::ranges::all_of(loaded.settings, [path](const config::Setting& setting) {
      return setting.path != path || setting.origin == "default";
    });
  };
  const auto own = [index](const std::filesystem::path& directory) {
    return (index == 0 ? directory : directory / fmt::format("process-{}", index + 1)).string();
  };
  std::vector<std::string> sets{
      "node.name=" + name_of_host(config, index), "node.data_dir=" + own(config.node.data_dir),
      fmt::format("node.management_port={}", port_after(config.node.management_port, index))};
  if (is_default("node.lanes")) sets.emplace_back("node.lanes=1");
  if (config.node.memory_limit_bytes == 0)
    sets.push_back(fmt::format("node.memory_limit={}MiB", control::read_memory_limit() / count >> 20));
  if (config.journal.log == "file")
    sets.push_back("journal.directory=" + process::journal_directory(config).string());
  if (const std::filesystem::path& store = config.journal.state_store_directory; !store.empty())
    sets.push_back(fmt::format("journal.state_store_directory={}/process-{}", store.string(), index + 1));
  const std::string bind = cluster.is_on() ? cluster.bind : config::default_cluster_bind;
  for (const auto& [key, address] : {std::pair{"ingress.bind", config.ingress.bind},
                                     {"cluster.bind", bind},
                                     {"cluster.advertise", cluster.advertise}}) {
    if (!address.empty()) sets.push_back(fmt::format("{}={}", key, address_after(address, index)));
  }
  if (!cluster.seeds.empty()) return sets;
  std::string seeds;
  for (std::uint32_t seed = 0; seed < count; ++seed)
    seeds +=
        fmt::format("\"{}\",", address_after(cluster.advertise.empty() ? bind : cluster.advertise, seed));
  sets.push_back("cluster.seeds=[" + seeds + "]");
  if (is_default("cluster.members_min")) sets.push_back(fmt::format("cluster.members_min={}", count));
  return sets;
}

class LocalCluster {
 public:
  LocalCluster() {
    sigset_t signals;
    sigemptyset(&signals);
    for (const int number : {SIGINT, SIGTERM, SIGHUP, SIGPIPE}) sigaddset(&signals, number);
    ::pthread_sigmask(SIG_BLOCK, &signals, nullptr);
    signals_ = Descriptor(::signalfd(-1, &signals, SFD_NONBLOCK | SFD_CLOEXEC));
  }

  void add(std::string name, std::string prefix, std::vector<std::string> arguments) {
    hosts_.push_back({std::move(name), std::move(prefix), std::move(arguments)});
  }

  int run() {
    while (std::ranges::any_of(hosts_, [](const Host& host) { return host.process || host.start_at; })) {
      std::vector<pollfd> sources{{signals_.number(), POLLIN, 0}};
      for (Host& host : hosts_) {
        if (host.start_at && Clock::now() >= *host.start_at) start(host);
        if (host.process) sources.push_back({host.process->output(), POLLIN, 0});
      }
      ::poll(sources.data(), sources.size(), exit_poll_ms);
      for (signalfd_siginfo signal{}; ::read(signals_.number(), &signal, sizeof signal) > 0;) {
        if (signal.ssi_signo != SIGPIPE) forward(static_cast<int>(signal.ssi_signo));
      }
      for (Host& host : hosts_) {
        if (host.process) watch(host);
      }
    }
    return exit_code_;
  }

 private:
  struct Host {
    std::string name;
    std::string prefix;  // of its log lines
    std::vector<std::string> arguments;
    std::unique_ptr<process::ChildProcess> process{};
    std::optional<Clock::time_point> start_at = Clock::now();
    Clock::time_point started{};
    std::chrono::seconds delay{0};  // before its last start
    std::string output{};           // an incomplete line
  };

  void start(Host& host) {
    host.start_at.reset();
    host.started = Clock::now();
    auto started = process::ChildProcess::start("/proc/self/exe", host.arguments);
    if (!started) return restart(host, "could not be started: " + started.error().message);
    host.process = std::move(started).value();
  }

  static void restart(Host& host, const std::string& why) {
    if (Clock::now() - host.started >= restart_delay_max) host.delay = {};
    host.delay = std::clamp(2 * host.delay, restart_delay_min, restart_delay_max);
    host.start_at = Clock::now() + host.delay;
    std::cerr << fmt::format("shoal: host {} {}; restarting it in {} s\n", host.name, why,
                             host.delay.count());
  }

  void forward(int signal) {
    is_stopping_ = is_stopping_ || signal != SIGHUP;
    for (Host& host : hosts_) {
      if (host.process) host.process->send_signal(signal);
      if (is_stopping_) host.start_at.reset();
    }
  }

  // A host that exits with 0 has been told to leave the cluster, and stays away. One that exits early in its
  // first run has a fault, such as a port in use, that a restart would not cure.
  void watch(Host& host) {
    const std::optional<std::string> ending = host.process->ending();
    copy_output(host);
    if (!ending) return;
    const std::optional<int> code = host.process->exit_code();
    host.process.reset();
    host.output.clear();
    if (code == process::exit_ok) return;
    const bool was_refused =
        code && host.delay.count() == 0 && Clock::now() - host.started < restart_delay_max;
    if (!is_stopping_ && !was_refused) return restart(host, "ended " + *ending);
    if (exit_code_ == process::exit_ok) exit_code_ = code.value_or(process::exit_failed);
    if (!is_stopping_) forward(SIGTERM);
  }

  static void copy_output(Host& host) {
    std::array<char, line_bytes_max> buffer;  // the capacity of a pipe
    const ssize_t size = ::read(host.process->output(), buffer.data(), buffer.size());
    host.output.append(buffer.data(), static_cast<std::size_t>(std::max<ssize_t>(size, 0)));
    if (host.output.size() > line_bytes_max && host.output.find('\n') == std::string::npos)
      host.output += '\n';
    std::size_t begin = 0;
    for (std::size_t end = 0; (end = host.output.find('\n', begin)) != std::string::npos; begin = end + 1)
      std::cerr << host.prefix + host.output.substr(begin, end + 1 - begin);
    host.output.erase(0, begin);
  }

  Descriptor signals_;
  std::vector<Host> hosts_;
  bool is_stopping_ = false;
  int exit_code_ = process::exit_ok;
};

}  // namespace

Result<int> run_local_cluster(std::uint32_t count, const ConfigSource& source, const config::Loaded& loaded) {
  const config::Config& config = loaded.config;
  if (config.cluster.seeds.empty() && config.cluster.bind.ends_with(":0"))
    return error(ErrorCode::bad_config, "--processes needs a fixed port in cluster.bind, or cluster.seeds");
  LocalCluster cluster;
  for (std::uint32_t index = 0; index < count; ++index) {
    std::vector<std::string> arguments{"shoal", "run"};
    if (source.file) arguments.insert(arguments.end(), {"--config", source.file->string()});
    for (const auto& sets : {source.sets, overrides_of_host(loaded, index, count)}) {
      for (const std::string& set : sets) arguments.insert(arguments.end(), {"--set", set});
    }
    const std::string name = name_of_host(config, index);
    cluster.add(name, config.log.format == "text" ? name + " | " : "", std::move(arguments));
  }
  return cluster.run();
}

}  // namespace shoal::command
