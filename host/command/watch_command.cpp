// `shoal entity watch`.

#include <fmt/core.h>

#include <chrono>
#include <iostream>
#include <string>
#include <utility>

#include "host/api/json_codec.hpp"
#include "host/api/percent.hpp"
#include "host/command/command_line.hpp"
#include "host/command/command_options.hpp"
#include "host/command/output/json_line.hpp"
#include "host/command/output/report.hpp"
#include "host/command/output/terminal.hpp"
#include "host/command/output/turn_text.hpp"

namespace shoal::command {
namespace {

// Each poll is a line in the audit log, so an idle entity is polled less often.
constexpr std::chrono::milliseconds busy_watch_interval{200};
constexpr std::chrono::milliseconds idle_watch_interval{1'000};

struct EntityWatchOptions : management::TurnsRequest {
  std::size_t count = SIZE_MAX;
};

class TurnPrinter {
 public:
  TurnPrinter(const Client& client, const EntityWatchOptions& options)
      : client_(client),
        entity_(options.type + "/" + management::percent_encode(options.id)),
        left_(options.count) {}

  // Returns false once no more turns are wanted.
  bool print(const management::TurnsPage& page) {
    if (host_.empty()) report(fmt::format("watching {} on {}", entity_, page.host));
    if (page.was_interrupted) {
      print_line(page.host == host_ ? "the watch was interrupted, and turns may be missing"
                                    : fmt::format("{} has moved from {} to {}, and turns may be missing",
                                                  entity_, host_, page.host),
                 fmt::format(R"({{"kind":"interrupted","host":{}}})", json_of(page.host)));
    }
    host_ = page.host;
    for (const management::EntityTurn& turn : page.turns) {
      if (client_.format == Format::text) print_dropped(turn.dropped_before);
      std::cout << client_.in_format({turn_text(turn)}, json_of(turn)).page;
      if (--left_ == 0) return false;
    }
    print_dropped(page.dropped_after);
    return std::cout.flush().good();
  }

 private:
  template <class T>
  static std::string json_of(const T& value) {
    return on_one_line(management::write_json(management::value_of(value)));
  }
  void print_line(const std::string& text, const std::string& json) const {
    std::cout << client_.in_format({"-- " + text + "\n"}, json).page;
  }
  void print_dropped(std::uint64_t turns) const {
    if (turns == 0) return;
    print_line(fmt::format("{} turn{} not shown", turns, turns == 1 ? "" : "s"),
               fmt::format(R"({{"kind":"dropped","dropped_before":{}}})", turns));
  }

  const Client& client_;
  std::string entity_;
  std::size_t left_;
  std::string host_;
};

// A watch that has begun outlasts any outage, including a host that does not know the type while it starts.
bool ends_watch(const CallError& failure, const management::TurnsRequest& request) {
  if (request.cursor.empty()) return failure.http_status != 503 && failure.http_status != 504;
  return failure.http_status == 401 || failure.http_status == 403;
}

int watch_turns(const Client& client, EntityWatchOptions& options) {
  const process::StopSignals signals(host_was_silent);
  TurnPrinter printer(client, options);
  bool is_failing = false;
  bool is_busy = false;
  do {
    const auto reply = client.call(endpoints::watch_entity, options);
    is_busy = reply && (options.cursor != reply.value().value.cursor);
    if (!reply) {
      if (ends_watch(reply.error(), options)) return fail(reply.error());
      if (!std::exchange(is_failing, true)) report("retrying: " + reply.error().message);
      continue;
    }
    if (std::exchange(is_failing, false) && !options.cursor.empty()) report("watching again");
    options.cursor = reply.value().value.cursor;
    if (!printer.print(reply.value().value)) break;
  } while (wait_for(is_busy ? busy_watch_interval : idle_watch_interval, signals) == WaitEnd::time);
  return process::exit_ok;
}

}  // namespace

void add_entity_watch(const Command& entity) {
  const Command command =
      entity.add("watch", "Show an entity's turns as they run, with their changes and effects");
  auto& options = command.state<EntityWatchOptions>();
  add_entity(command, options);
  command.number("--count", options.count, {1, 1'000'000'000}, "Exit after this many turns");
  Client& client = add_client(command);
  client.keeps_connection = true;
  command.action([&] { return watch_turns(client, options); });
}

}  // namespace shoal::command
