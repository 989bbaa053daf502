// Connects the lanes' blockages to the management API and to the health issues.

#include <fmt/core.h>

#include <algorithm>
#include <memory>
#include <mutex>
#include <utility>

#include "host/api/issue_text.hpp"
#include "host/api/percent.hpp"
#include "host/engine/lane.hpp"
#include "host/features/dead_letters/recent_letters.hpp"
#include "host/features/repair/lane/skip_run.hpp"
#include "host/features/repair/repair.hpp"
#include "host/features/repair/routes/repair_routes.hpp"
#include "host/process/clock.hpp"
#include "shoal/base/shell_word.hpp"

namespace shoal::control {

namespace {

using BlockageKind = engine::BlockageName::Kind;

constexpr std::size_t skip_command_bytes_max = 1'000;

// Relates a kind of health issue to the blockages that its command skips.
struct SkipAdvice {
  std::string_view code;
  engine::EnumSet<BlockageKind> kinds;
  bool is_added = false;         // nothing else reports this issue
  bool is_of_old_tells = false;  // only for a stash that has held tells for node.progress_warning
};

constexpr SkipAdvice skip_advice[] = {
    {.code = "emits_rejected", .kinds = {BlockageKind::emits}, .is_added = true},
    {.code = "asks_retried", .kinds = {BlockageKind::ask, BlockageKind::asks}, .is_added = true},
    {.code = "tells_undeliverable", .kinds = {BlockageKind::tells}, .is_added = true},
    {.code = "record_misplaced", .kinds = {BlockageKind::record}, .is_added = true},
    {.code = "format_waiting", .kinds = {BlockageKind::format}, .is_added = true},
    {.code = "journal_unavailable", .kinds = {BlockageKind::emits}},
    {.code = "retrying_asks_full", .kinds = {BlockageKind::asks}},
    {.code = "dead_letters_rejected", .kinds = {BlockageKind::letters}},
    {.code = "turns_retried", .kinds = {BlockageKind::turn}},
    {.code = "records_stashed", .kinds = {BlockageKind::stash}},
    {.code = "tells_stashed", .kinds = {BlockageKind::stash}, .is_added = true, .is_of_old_tells = true},
};

std::string effect_of_skipping(const engine::BlockageName& name) {
  const std::string entity = management::percent_encode(name.subject);
  switch (name.kind) {
    case BlockageKind::emits:
      return "the outputs that Kafka rejects become dead letters, and the others are sent";
    case BlockageKind::letters:
      return fmt::format("the rejected dead letters are lost; their records remain only in {}", name.subject);
    case BlockageKind::record:
    case BlockageKind::format:
      return fmt::format("the record at {} offset {} becomes a dead letter", name.subject, name.number);
    case BlockageKind::turn:
      return fmt::format("the input that entity {} is retrying becomes a dead letter", entity);
    case BlockageKind::stash:
      return fmt::format("the input that entity {} has stashed becomes dead letters", entity);
    case BlockageKind::ask:
    case BlockageKind::asks:
      return "each failing ask becomes a dead letter, and its on_reply runs with the status `deadline`";
    case BlockageKind::tells:
      break;
  }
  return fmt::format("the undeliverable tells to type {} become dead letters", name.subject);
}

// Returns the end of an effect's text: what is lost for lack of a dead-letter topic, if anything.
std::string loss_by_skipping(const LetterParts& parts, const std::string& type, BlockageKind kind) {
  const bool is_input = kind == BlockageKind::turn || kind == BlockageKind::stash;
  std::string lost;
  const auto add = [&lost](const std::string& what) { lost += (lost.empty() ? "" : " or ") + what; };
  const bool is_record = kind == BlockageKind::record || kind == BlockageKind::format;
  if (is_input || is_record) {
    const auto config = parts.config->get();
    for (const config::Source& source : config->sources) {
      if (source.type == type && source.dead_letter_topic && source.dead_letter_topic->empty())
        add(fmt::format("a record of source '{}'", source.name));
    }
  }
  if (!is_record && kind != BlockageKind::letters && !stores_own_letters(parts, type))
    add(is_input ? "a message" : "a skipped output");
  if (lost.empty()) return "";
  return fmt::format("; but without a dead-letter topic, {} is not stored and cannot be replayed", lost);
}

// A partition's slash is left readable.
std::string encoded_name(const engine::BlockageName& name) {
  std::string text = management::percent_encode(text_of(name));
  for (std::size_t at = text.find("%2F"); at != std::string::npos; at = text.find("%2F", at))
    text.replace(at, 3, "/");
  return text;
}

management::Blockage api_blockage(const LetterParts& parts, const std::string& type,
                                  const engine::BlockageName& name, const std::string& text) {
  const std::string host = parts.config->get()->node.name;
  return {.id = text + "@" + host,
          .name = text,
          .host = host,
          .effect = effect_of_skipping(name) + loss_by_skipping(parts, type, name.kind)};
}

Result<std::vector<engine::BlockageName>> parse_blockage_names(const engine::OpenType& type,
                                                               const management::Skip& request) {
  std::vector<engine::BlockageName> names;
  for (const std::string& text : request.names) {
    const auto name = engine::parse_blockage_name(management::percent_decode(text).value_or(""));
    if (!name || name->shard.value >= type.placement->shard_count()) {
      return error(ErrorCode::not_found,
                   "'{}' is not the name of a blockage of type {}: 'shoal skip {}' lists them", text,
                   type.name, type.name);
    }
    names.push_back(*name);
  }
  return names;
}

// Collects the lanes' results for the names of one request.
struct SkipResults {
  void add(management::Blockage one, const std::optional<engine::SkipProgress>& progress) {
    const std::lock_guard lock(mutex);
    if (progress) {
      if (progress->remaining > 0) one.cause = progress->cause;
      one.skipped = progress->skipped;
      one.remaining = progress->remaining;
      one.obstacle = progress->obstacle;
      all.push_back(std::move(one));
    }
    if (--outstanding == 0) done(std::move(all));
  }

  std::mutex mutex;
  std::size_t outstanding = 0;
  std::vector<management::Blockage> all;
  management::Callback<std::vector<management::Blockage>> done;
};

// An entity's input needs a decision of its own, so a command names only one entity.
void set_skip_command(const std::string& type, const std::vector<engine::Blockage>& blockages,
                      management::HealthIssue& issue) {
  std::string names;
  for (const engine::Blockage& one : blockages) {
    if (!issue.shards.empty() && std::ranges::count(issue.shards, one.name.shard.value) == 0) continue;
    // The last entity is also the one that `turns_retried` quotes.
    if (one.name.kind == BlockageKind::turn || one.name.kind == BlockageKind::stash) names.clear();
    if (names.size() < skip_command_bytes_max) names += " " + shell_word(encoded_name(one.name));
  }
  if (!names.empty()) issue.command = "shoal skip " + type + names;
}

void serve_blockages(const HostParts& host, const LetterParts& parts, const management::Skip& request,
                     management::Callback<std::vector<management::Blockage>> done) {
  const auto open = host.shards.find_open(request.type);
  if (!open) return done(open.error());
  const engine::OpenType& type = *open.value();
  if (request.names.empty()) {
    const auto list = [number = type.number, name = type.name, parts](engine::Lane& lane) {
      std::vector<management::Blockage> all;
      for (const engine::Blockage& one :
           lane.part<engine::SkipRun>().find(number, engine::BlockageSearch::all))
        all.emplace_back(api_blockage(parts, name, one.name, encoded_name(one.name))).cause = one.cause;
      return all;
    };
    return host.lanes.gather<management::Blockage>(list, std::move(done));
  }
  const auto names = parse_blockage_names(type, request);
  if (!names) return done(names.error());
  const auto results = std::make_shared<SkipResults>();
  results->outstanding = request.names.size();
  results->done = std::move(done);
  for (std::size_t index = 0; index < request.names.size(); ++index) {
    const engine::BlockageName& name = names.value()[index];
    const auto add = [results, one = api_blockage(parts, type.name, name, request.names[index])](
                         const std::optional<engine::SkipProgress>& progress) {
      results->add(one, progress);
    };
    parts.lanes->lane(type, name.shard)
        .put([number = type.number, name, add, applies = request.applies](engine::Lane& lane) {
          const auto& skips = lane.part<engine::SkipRun>();
          applies ? skips.skip(number, name, add) : add(skips.inspect(number, name));
        });
  }
}

// Gives each issue about one of the type's blockages the command that skips it, and adds the issues that only
// blockages cause.
void add_skip_commands(const engine::OpenType& type, std::int64_t old_before_ms,
                       std::vector<management::HealthIssue>& issues) {
  std::vector<engine::Blockage> all;
  for (const auto& counters : type.counters)
    std::ranges::move(counters->blockages.all(), std::back_inserter(all));
  for (const SkipAdvice& advice : skip_advice) {
    std::vector<engine::Blockage> own;
    std::ranges::copy_if(all, std::back_inserter(own), [&](const engine::Blockage& one) {
      const bool is_old = one.tells_since_ms != 0 && one.tells_since_ms < old_before_ms;
      return advice.kinds.has(one.name.kind) && (is_old || !advice.is_of_old_tells);
    });
    if (own.empty()) continue;
    if (advice.is_added) {
      management::HealthIssue added{
          .code = std::string(advice.code),
          .cause = fmt::format("shard {}: {}", own.front().name.shard.value, own.front().cause),
          .type = type.name};
      for (const engine::Blockage& one : own) added.shards.push_back(one.name.shard.value);
      issues.push_back(std::move(added));
    }
    for (management::HealthIssue& issue : issues) {
      if (issue.code == advice.code && (issue.type.empty() || issue.type == type.name))
        set_skip_command(type.name, own, issue);
    }
  }
}

}  // namespace

void add_blockages(HostParts& host, const LetterParts& letters) {
  add_blockage_routes(host.routes, std::bind_front(serve_blockages, std::cref(host), std::cref(letters)));
  host.health.add_warnings([&host](HostHealth::Issues& issues) {
    const std::int64_t old_before_ms = process::unix_ms() - host.config.get()->node.progress_warning_ms;
    for (const auto& type : host.types.all()) add_skip_commands(*type, old_before_ms, issues);
  });
}

}  // namespace shoal::control
