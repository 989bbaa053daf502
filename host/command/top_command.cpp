#include <chrono>
#include <optional>

#include "host/command/arguments.hpp"
#include "host/command/client.hpp"
#include "host/command/command_line.hpp"
#include "host/command/command_options.hpp"
#include "host/command/output/report.hpp"
#include "host/command/output/terminal.hpp"
#include "host/command/output/top_view.hpp"
#include "host/command/output/watch.hpp"
#include "host/management/api/health.hpp"

namespace shoal::command {
namespace {

using Json = nlohmann::ordered_json;
using Clock = std::chrono::steady_clock;

// Polls a host, and retains the previous status in order to compute rates.
class Observer {
 public:
  explicit Observer(const Client& client) : client_(client) {}

  Result<Frame> poll() {
    SHOAL_TRY(reply, client_.call(endpoints::show_status, {}));
    Json status = Json::parse(reply.json, nullptr, false);
    const auto now = Clock::now();
    Frame found{top_page(last_, status, std::chrono::duration<double>(now - last_time_).count()),
                process::exit_ok};
    last_ = std::move(status);
    last_time_ = now;
    return found;
  }

 private:
  Client client_;
  Json last_;
  Clock::time_point last_time_{};
};

}  // namespace

void add_top_command(const Command& root) {
  const Command command = root.add("top", "Show a host's activity, live");
  const Client& client = add_connection(command);
  auto& interval = command.state<std::chrono::milliseconds>();
  auto& is_once = command.state<bool>();
  interval = std::chrono::seconds(1);
  command.option("--interval", interval, read_interval, "The refresh interval (default 1)").form("SECONDS");
  command.flag("--once", is_once, "Show the rates of one interval and exit");
  command.footer("Exits on q, SIGINT or SIGTERM. If stdout is not a terminal, each refresh is appended.");
  command.action([&]() -> Exit {
    Observer observer(client);
    const auto poll = [&observer] { return observer.poll(); };
    if (!is_once) return show(interval, Format::text, poll);
    // Rates need two polls.
    SHOAL_TRYV(poll());
    const process::StopSignals signals;
    if (wait_for(interval, signals) == WaitEnd::stop) return process::exit_failed;
    return show({}, Format::text, poll);
  });
}

}  // namespace shoal::command
