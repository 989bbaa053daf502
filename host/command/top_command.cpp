#include <algorithm>
#include <chrono>
#include <string>
#include <utility>

#include "host/api/overview.hpp"
#include "host/command/arguments.hpp"
#include "host/command/client.hpp"
#include "host/command/command_line.hpp"
#include "host/command/command_options.hpp"
#include "host/command/output/report.hpp"
#include "host/command/output/top_view.hpp"
#include "host/command/output/watch.hpp"

namespace shoal::command {
namespace {

Result<management::OverviewQuery::Measure> read_measure(const std::string& text) {
  const auto& names = management::OverviewQuery::measure_names;
  const auto* found = std::ranges::find(names, text);
  if (found == names.end()) return error(ErrorCode::invalid_argument, "expected lag, work or entities");
  return static_cast<management::OverviewQuery::Measure>(found - names.begin());
}

// Polls the overview, and less often its history, which is larger and changes slowly.
class Observer {
 public:
  Observer(const Client& client, management::OverviewQuery query)
      : client_(client), query_(std::move(query)) {}

  Result<Frame> poll() {
    SHOAL_TRY(overview, client_.call(endpoints::show_overview, query_));
    if (const auto now = std::chrono::steady_clock::now(); now >= history_due_) {
      SHOAL_TRY(history, client_.call(endpoints::show_totals_history, {}));
      history_ = std::move(history.value);
      history_due_ = now + std::chrono::minutes(1);
    }
    return Frame{top_page(overview.value, history_), process::exit_ok};
  }

 private:
  const Client& client_;
  management::OverviewQuery query_;
  management::TotalsHistory history_;
  std::chrono::steady_clock::time_point history_due_{};
};

}  // namespace

void add_top_command(const Command& root) {
  const Command command = root.add("top", "Show the cluster's activity, live");
  const Client& client = add_connection(command);
  auto& interval = command.state<std::chrono::milliseconds>();
  auto& query = command.state<management::OverviewQuery>();
  auto& is_once = command.state<bool>();
  interval = std::chrono::seconds(2);
  command.option("--interval", interval, read_interval, "The refresh interval (default 2s)").form("DURATION");
  command.option("--by", query.by, read_measure, "What the height of a shard's bar shows (default lag)")
      .form("lag|work|entities");
  command.flag("--once", is_once, "Show the overview once and exit");
  command.footer(
      "Each shard is a bar, or o while it opens, m while it moves, and ? if its host does not reply. Exits "
      "on "
      "q, SIGINT or SIGTERM. If stdout is not a terminal, each refresh is appended.");
  command.action([&]() -> Exit {
    Observer observer(client, query);
    return show(is_once ? Watch() : interval, Format::text, [&observer] { return observer.poll(); });
  });
}

}  // namespace shoal::command
