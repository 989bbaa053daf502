// `shoal source`: pauses, resumes and seeks sources.

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <iostream>
#include <map>
#include <set>

#include "host/api/sources.hpp"
#include "host/command/command_line.hpp"
#include "host/command/command_options.hpp"
#include "host/command/output/entity_text.hpp"
#include "host/command/output/terminal.hpp"
#include "host/command/output/text_table.hpp"
#include "host/command/pipeline_steps.hpp"
#include "host/config/timestamp.hpp"
#include "host/process/exit_code.hpp"
#include "host/process/stop_signals.hpp"
#include "shoal/base/numbers.hpp"

namespace shoal::command {

namespace {

using management::Seek;
using management::SourceHosts;
using management::SourceNames;

constexpr std::chrono::milliseconds drain_poll_interval{100};
constexpr std::chrono::seconds drain_timeout{60};
constexpr std::chrono::seconds seek_timeout{610};  // longer than the host's own

enum class SourceState { paused, resumed };

// Returns what keeps the hosts from being in that state, or an empty string.
std::string source_obstacle(const SourceHosts& source, SourceState wanted) {
  for (const management::SourceOnHost& host : source.hosts) {
    if (!host.obstacle.empty()) return printable(fmt::format("host {}: {}", host.id, host.obstacle));
    if (host.is_paused != (wanted == SourceState::paused))
      return printable(fmt::format("host {} has not received the change", host.id));
  }
  return unanswered_text(source.unanswered);
}

Result<void> await_sources(const Client& client, const SourceNames& names, SourceState wanted) {
  const process::StopSignals signals([] {
    return process::LastWords{"shoal: stopped waiting: the change continues\n", process::exit_failed};
  });
  const auto until = std::chrono::steady_clock::now() + client.timeout;
  for (const std::string& name : names.sources) {
    for (;;) {
      const auto reply = client.call(endpoints::list_source_hosts, {name});
      const std::string why = reply ? source_obstacle(reply.value().value, wanted) : reply.error().message;
      if (why.empty()) break;
      if (std::chrono::steady_clock::now() < until && wait_for(drain_poll_interval, signals) != WaitEnd::stop)
        continue;
      return error(ErrorCode::failed,
                   "source {} is {}, but {} yet: {}; run this command again to keep waiting", name,
                   wanted == SourceState::paused ? "paused" : "resumed",
                   wanted == SourceState::paused ? "has not drained" : "not on all hosts", why);
    }
  }
  return success();
}

void add_source_change(const Command& command, SourceState wanted) {
  auto& names = command.state<SourceNames>();
  const auto add = [&names](const std::string& name) -> Result<void> {
    names.sources.push_back(name);
    return success();
  };
  command.variadic("source", add, "The sources, which change together").required();
  const Client& client = add_client(command, drain_timeout);
  command.action([&, wanted]() -> Exit {
    const bool pauses = wanted == SourceState::paused;
    SHOAL_TRY(reply, client.call(pauses ? endpoints::pause_sources : endpoints::resume_sources, names));
    SHOAL_TRYV(await_sources(client, names, wanted));
    std::cout << client.in_format({pauses ? "paused and drained\n" : "resumed\n"}, reply.json).page;
    return process::exit_ok;
  });
}

std::optional<management::SeekOffset> read_seek_offset(std::string_view text) {
  management::SeekOffset named;
  if (const std::size_t slash = text.find('/'); slash != std::string_view::npos) {
    named.topic = text.substr(0, slash);
    text.remove_prefix(slash + 1);
  }
  const std::size_t equals = text.find('=');
  const auto partition = parse_number<std::uint32_t>(text.substr(0, equals));
  const auto offset = parse_number<std::uint64_t>(text.substr(equals + 1));
  if (equals == std::string_view::npos || !partition || !offset) return std::nullopt;
  named.partition = *partition;
  named.offset = *offset;
  return named;
}

struct SeekArguments {
  Result<void> add_target(const std::string& text) {
    const auto offset = read_seek_offset(text);
    if (!target.empty() && (!offset || seek.offsets.empty()))
      return error(ErrorCode::invalid_argument, "only PARTITION=OFFSET may be given several times");
    target = text;
    if (offset) {
      seek.to = Seek::To::offsets;
      seek.offsets.push_back(*offset);
    } else if (const auto time_ms = config::read_timestamp(text)) {
      seek.to = Seek::To::time;
      seek.time_ms = static_cast<std::uint64_t>(*time_ms);
    } else if (text == "earliest" || text == "latest") {
      seek.to = text == "earliest" ? Seek::To::earliest : Seek::To::latest;
    } else {
      return error(
          ErrorCode::invalid_argument,
          "'{}' is not earliest, latest, a time such as 2026-03-01T00:00:00Z, or [TOPIC/]PARTITION=OFFSET",
          text);
    }
    return success();
  }

  std::set<std::string> sources;
  Seek seek;
  std::string target;  // the last one, as on the command line
  bool is_confirmed = false;
};

// Returns why the seek cannot be, or has not been, completed, or an empty string.
std::string seek_obstacle(const SourceHosts& source) {
  if (std::string why = source_obstacle(source, SourceState::paused); !why.empty()) return why;
  std::uint64_t wanted = 0;
  std::uint64_t shard_count = 0;
  std::set<std::uint32_t> shards;
  std::set<std::pair<std::string, std::int32_t>> found;
  for (const management::SourceOnHost& host : source.hosts) {
    wanted = std::max(wanted, host.partition_count);
    shard_count = std::max(shard_count, host.reset_shard_count);
    shards.insert(host.reset_shards.begin(), host.reset_shards.end());
    for (const auto& partition : host.partitions) found.emplace(partition.topic, partition.partition);
  }
  if (wanted == 0) return "the source has not started: see 'shoal status'";
  if (found.size() < wanted) {
    return fmt::format("{} of its {} partitions are not read by any host now: see 'shoal shard list'",
                       wanted - found.size(), wanted);
  }
  if (shards.size() >= shard_count) return "";
  return fmt::format("{} of the shards to reset are not open on any host now: see 'shoal shard list'",
                     shard_count - shards.size());
}

// The sources that have to be reset together with this one, including itself. Empty unless its type is timed.
std::set<std::string> pipeline_sources(const SourceHosts& source) {
  std::set<std::string> all;
  for (const management::SourceOnHost& host : source.hosts)
    all.insert(host.pipeline_sources.begin(), host.pipeline_sources.end());
  return all;
}

std::string seek_text(const SourceHosts& source, const Seek& seek) {
  Rows rows{{"PARTITION", "HOST", "FROM", "TO", "EFFECT"}};
  std::string warning;
  for (const management::SourceOnHost& host : source.hosts) {
    if (!host.warning.empty()) warning = fmt::format("Warning: {}.\n", printable(host.warning));
    for (const management::PartitionPosition& one : host.partitions) {
      const std::int64_t to = one.target.value_or(0);
      const std::int64_t back = one.position.value_or(to) - to;
      rows.push_back({fmt::format("{}/{}", one.topic, one.partition), host.id,
                      one.position ? std::to_string(*one.position) : "-", std::to_string(to),
                      back == 0  ? "none"
                      : back > 0 ? fmt::format("reprocess {}", back)
                                 : fmt::format("skip {}", -back)});
    }
  }
  if (seek.resets_state && !pipeline_sources(source).empty()) return to_table(rows);
  return to_table(rows) +
         fmt::format(seek.resets_state ? fmt::runtime("All entities of type {} in these shards are erased.\n")
                                       : fmt::runtime("The entities of type {} keep their state.\n"),
                     printable(source.type)) +
         warning;
}

std::string spaced(const std::set<std::string>& names) {
  return printable(fmt::to_string(fmt::join(names, " ")));
}

// One run of `shoal source seek`. The dry run keeps one host from seeking when another would refuse.
class SeekRun {
 public:
  SeekRun(const Client& client, const SeekArguments& arguments)
      : client_(client), arguments_(arguments), seek_(arguments.seek) {}

  Exit run() {
    if (seek_.to == Seek::To::offsets && arguments_.sources.size() > 1)
      return error(ErrorCode::invalid_argument,
                   "several sources can only seek to earliest, latest or a time");
    if (const auto planned = plan(); !planned)
      return error(planned.error().code, "nothing was changed: {}", planned.error().message);
    if (!arguments_.is_confirmed) {
      std::cout << page_ << note(erased_) << std::flush;
      return error(ErrorCode::failed, "nothing was changed: add --yes to do this");
    }
    std::cout << note(erased_) << std::flush;
    if (const auto done = apply(); !done)
      return error(ErrorCode::failed,
                   "the seek may be incomplete: {}; run this command again before you resume",
                   done.error().message);
    std::cout << page_
              << note(fmt::format("Done. Run 'shoal source resume {}' to continue.\n",
                                  spaced(arguments_.sources)));
    return process::exit_ok;
  }

 private:
  std::string note(const std::string& text) const { return client_.format == Format::text ? text : ""; }

  Result<void> plan() {
    SHOAL_TRYV(seek_all());
    for (auto& [sources, pipeline] : pipelines_) {
      SHOAL_TRY(text, pipeline.inspect());
      erased_ += text;
    }
    return success();
  }

  Result<void> apply() {
    seek_.applies = true;
    for (auto& [sources, pipeline] : pipelines_) SHOAL_TRYV(pipeline.erase());
    SHOAL_TRYV(seek_all());
    for (auto& [sources, pipeline] : pipelines_) SHOAL_TRYV(pipeline.finish());
    return success();
  }

  Result<void> seek_all() {
    page_.clear();
    for (const std::string& source : arguments_.sources) {
      seek_.source = source;
      SHOAL_TRY(reply, client_.call(endpoints::seek_source, seek_));
      if (seek_.resets_state) SHOAL_TRYV(add_pipeline(reply.value));
      if (std::string why = seek_obstacle(reply.value); !why.empty())
        return error(ErrorCode::failed, std::move(why));
      page_ += client_.in_format({seek_text(reply.value, seek_)}, reply.json).page;
    }
    return success();
  }

  Result<void> add_pipeline(const SourceHosts& source) {
    const std::set<std::string> sources = pipeline_sources(source);
    if (!std::ranges::includes(arguments_.sources, sources)) {
      return error(ErrorCode::failed,
                   "the sources of a pipeline can only be reset together: run 'shoal source pause {0}' and "
                   "'shoal source seek {0} --to {target} --reset-state'",
                   spaced(sources),
                   fmt::arg("target", seek_.to == Seek::To::offsets ? "earliest" : arguments_.target));
    }
    if (!sources.empty()) pipelines_.try_emplace(sources, client_, source.type);
    return success();
  }

  const Client& client_;
  const SeekArguments& arguments_;
  Seek seek_;
  std::map<std::set<std::string>, PipelineSteps> pipelines_;  // by their sources
  std::string page_;                                          // the hosts' last replies
  std::string erased_;                                        // lists the types of the pipelines
};

void add_source_seek(const Command& command) {
  auto& arguments = command.state<SeekArguments>();
  const auto add = [&arguments](const std::string& name) -> Result<void> {
    if (name.empty()) return error(ErrorCode::invalid_argument, "a source's name must not be empty");
    arguments.sources.insert(name);
    return success();
  };
  command.variadic("source", add, "The sources").required();
  command
      .repeated(
          "--to", [&arguments](const std::string& text) { return arguments.add_target(text); },
          "earliest, latest, a time such as 2026-03-01T00:00:00Z, or [TOPIC/]PARTITION=OFFSET, which may be "
          "repeated")
      .required()
      .form("TARGET");
  command.flag("--reset-state", arguments.seek.resets_state,
               "Also erase all entities of these partitions' shards; on event time, of the whole pipeline");
  command.flag("--yes", arguments.is_confirmed, "Do it; otherwise only show what would happen");
  const Client& client = add_client(command, seek_timeout);
  command.action([&] { return SeekRun(client, arguments).run(); });
}

}  // namespace

void add_source_commands(const Command& root) {
  const Command source = root.group("source", "Pause, resume and reprocess Kafka sources");
  add_source_change(
      source.add("pause", "Stop reading on all hosts, and wait until the records in flight finish"),
      SourceState::paused);
  add_source_change(source.add("resume", "Let paused sources continue on all hosts"), SourceState::resumed);
  add_source_seek(source.add("seek", "Move a paused source to other offsets, to reprocess or skip records"));
}

}  // namespace shoal::command
