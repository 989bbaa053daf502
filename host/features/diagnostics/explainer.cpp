#include "host/features/diagnostics/explainer.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <atomic>
#include <iterator>
#include <set>
#include <utility>

#include "host/api/issue_text.hpp"
#include "host/api/percent.hpp"
#include "host/config/pipelines.hpp"
#include "host/config/suggestion.hpp"
#include "host/config/type_settings.hpp"
#include "host/engine/lane.hpp"
#include "host/process/clock.hpp"
#include "shoal/base/bytes.hpp"
#include "shoal/base/numbers.hpp"

namespace shoal::control {

namespace {

using management::duration_text;
using management::HealthIssue;
using management::Why;

constexpr std::int64_t lane_reply_timeout_ms = 400;  // the other members wait for a second
constexpr std::size_t names_listed_max = 8;
constexpr double busy_share_min = 0.8;
constexpr double store_share_min = 0.2;
constexpr std::string_view parked_code = "parked_entities";

std::string partition_name(const LagMonitor::PartitionReport& report) {
  return fmt::format("{}/{}", report.topic, report.partition);
}

std::string backlog_text(const LagMonitor::PartitionReport& report) {
  if (report.lag_records == 0) return "no lag";
  return fmt::format("{} of lag, {} unfinished record{}", duration_text(report.lag_ms), report.lag_records,
                     report.lag_records == 1 ? "" : "s");
}

std::string event_time_text(const LagMonitor::PartitionReport& report) {
  if (!report.time.is_on()) return "";
  const engine::PartitionCounters& counters = *report.counters;
  const std::int64_t watermark_ms = counters.watermark_ms;
  return fmt::format(", watermark {}, disorder {} ms{}{}",
                     watermark_ms < 0 ? "none" : management::utc_text(watermark_ms),
                     counters.disorder_max_ms.load(), counters.is_idle ? ", idle" : "",
                     counters.blocker == engine::Blocker::aligned ? ", paused by alignment" : "");
}

std::string host_text(const management::Status& status) {
  std::uint32_t shards = 0;
  for (const management::TypeStatus& type : status.types) shards += type.shards_here;
  return fmt::format("{}, {} shards, {} active entities", status.ready ? "ready" : "not ready", shards,
                     status.entities);
}

std::string progress_text(const sharding::ReaderStatus& reader) {
  using sharding::ReaderState;
  if (reader.state == ReaderState::starting) return "starting";
  if (reader.state == ReaderState::blocked) return "blocked: " + reader.problem;
  return fmt::format("{}, {} KiB and {} of lag",
                     reader.state == ReaderState::caught_up ? "caught up" : "catching up",
                     reader.lag_bytes >> 10, duration_text(static_cast<std::int64_t>(reader.lag_ms)));
}

// A lane that works at the speed of its disk is a fact, not an issue.
void add_store_waits(const engine::Lane& lane, const TurnSampler::Profile& profile, std::string name,
                     Why& why) {
  std::vector<std::string> waits;
  if (profile.store_share >= store_share_min) {
    waits.push_back(fmt::format("reads take {:.0f} % of the lane's time, at {} µs each",
                                profile.store_share * 100, profile.store_read_us));
  }
  if (const std::uint64_t percent = lane.counters().store_wait_percent;
      static_cast<double>(percent) >= store_share_min * 100)
    waits.push_back(fmt::format("input waits for writes {} % of the time", percent));
  if (!waits.empty()) why.facts.push_back({std::move(name), fmt::format("{}", fmt::join(waits, "; "))});
}

// Forwarding is a fact, not an issue. An empty `type` stands for all types.
void add_forwarding(const management::Status& status, std::string_view type, Why& why) {
  for (const management::SourceStatus& source : status.sources) {
    if (source.forwarded_total == 0 || source.forwarding_cause.empty()) continue;
    if (!type.empty() && source.type != type) continue;
    const std::uint64_t total = std::max(source.in_total, source.forwarded_total);
    why.facts.push_back(
        {fmt::format("source {} on {}", source.name, status.node),
         fmt::format("has forwarded {} % of its records ({} of {}): {}", source.forwarded_total * 100 / total,
                     source.forwarded_total, total, source.forwarding_cause)});
  }
}

template <class Predicate>
void add_issues_if(const management::Status& status, Why& why, Predicate affects) {
  std::ranges::copy_if(status.issues, std::back_inserter(why.issues), [&](const HealthIssue& issue) {
    const bool is_of_pipeline =
        std::ranges::count(why.event_time.types, issue.type, &management::WatermarkStatus::type) > 0;
    return affects(issue) || (is_of_pipeline && issue.code.starts_with("watermark_"));
  });
}

// A watermark delays the windows downstream of it, and through alignment the rest of its pipeline.
management::EventTimeStatus part_of(management::EventTimeStatus all, const config::Pipeline& pipeline) {
  const auto is_unconnected = [&](const auto& one) {
    return !std::ranges::binary_search(pipeline.types, one.type);
  };
  std::erase_if(all.types, is_unconnected);
  std::erase_if(all.sources, is_unconnected);
  return all;
}

// A pause is a fact, not an issue. An empty `type` stands for all types.
void add_pauses(const management::Status& status, std::string_view type, Why& why) {
  for (const management::SourceStatus& source : status.sources) {
    if (source.state != "paused" || (!type.empty() && source.type != type)) continue;
    why.paused_sources.push_back(source.name);
    // The answer for a shard has the states of all its sources.
    if (why.kind <= Why::Kind::type) why.facts.push_back({"source " + source.name, source.state});
  }
}

}  // namespace

struct Explainer::Pending {
  // Replies unless it has replied already. `is_parked` is empty if the lane has not answered.
  void reply(std::optional<bool> is_parked, std::optional<bool> is_found = std::nullopt) {
    if (has_replied.exchange(true)) return;
    if (if_parked.empty() && !is_parked.has_value()) is_parked = false;
    if (is_parked == true) {
      for (HealthIssue& issue : if_parked) why.issues.push_back(std::move(issue));
    }
    why.is_found = is_found;
    if (is_found == false) why.facts.push_back({"entity", "not found"});
    why.facts.push_back({"parked", !is_parked   ? "unknown, because its lane is busy"
                                   : *is_parked ? "yes"
                                                : "no"});
    done(std::move(why));
  }

  Why why;
  std::vector<HealthIssue> if_parked;
  management::Callback<Why> done;
  std::int64_t deadline_ms = 0;
  std::atomic<bool> has_replied{false};
};

void Explainer::explain(const std::string& about, const management::Status& status,
                        management::Callback<Why> done) {
  const Result<Subject> resolved = resolve(about);
  if (!resolved) return done(resolved.error());
  const Subject& subject = resolved.value();
  Why why{about, subject.kind};
  why.event_time = subject.kind == Kind::cluster
                       ? status.event_time
                       : part_of(status.event_time, pipeline_of(*options_.config->get(), subject.type));
  add_pauses(status, subject.type, why);
  if (subject.kind == Kind::cluster) {
    why.issues = status.issues;
    why.facts.push_back({status.node, host_text(status)});
    add_forwarding(status, "", why);
    add_busy_threads(why);
  } else if (subject.kind == Kind::host) {
    explain_host(subject, status, why);
  } else if (subject.kind == Kind::type) {
    explain_type(subject, status, why);
  } else if (explain_shard(subject, status, why) && subject.kind == Kind::entity) {
    return ask_lane(subject, std::move(why), std::move(done));
  }
  done(std::move(why));
}

void Explainer::poll(std::int64_t now_ms) {
  const std::lock_guard lock(mutex_);
  for (const auto& pending : pending_) {
    if (now_ms >= pending->deadline_ms) pending->reply(std::nullopt);
  }
  std::erase_if(pending_, [](const auto& pending) { return pending->has_replied.load(); });
}

// --- Subjects

Explainer::ShardCounts Explainer::shard_counts() const {
  ShardCounts counts;
  const auto config = options_.config->get();
  for (const config::Source& source : config->sources) counts[source.type] = 0;
  for (const auto& type : options_.types->all()) counts[type->name] = type->shard_count;
  if (const auto view = options_.shards->view()) {
    for (const auto& [number, type] : view->table->types()) counts[type.spec.name] = type.spec.shards;
  }
  return counts;
}

std::vector<std::string> Explainer::host_names() const {
  std::vector<std::string> names{options_.config->get()->node.name};
  if (const auto view = options_.shards->view()) {
    for (const auto& member : view->members) {
      if (member.uid != view->self && member.presence != sharding::Presence::gone)
        names.push_back(member.name);
    }
  }
  return names;
}

// A partition is preferred to a shard of the same name, since its answer covers its shard. A topic stands for
// the type that it feeds.
Result<Explainer::Subject> Explainer::resolve(const std::string& about) const {
  if (about.empty()) return Subject{};
  if (std::ranges::count(host_names(), about) > 0) return Subject{Kind::host, about};
  const ShardCounts counts = shard_counts();
  if (counts.contains(about)) return Subject{Kind::type, "", about};
  for (const auto reports = options_.lag->partitions(); const auto& report : *reports) {
    if (!about.starts_with(report.topic)) continue;
    if (about == report.topic) return Subject{Kind::type, "", report.type};
    if (about == partition_name(report)) return Subject{Kind::partition, about, report.type, report.shard};
  }
  // A source has no reports until it has started.
  for (const auto config = options_.config->get(); const config::Source& source : config->sources) {
    if (std::ranges::count(source.topics, about) > 0) return Subject{Kind::type, "", source.type};
  }
  const std::size_t split = about.find_first_of(" /");
  const auto type = counts.find(about.substr(0, split));
  if (type == counts.end()) return unknown(about);
  if (type->second == 0) return Subject{Kind::type, "", type->first};
  const std::string rest = about.substr(split + 1);
  if (about[split] == ' ') return resolve_entity(type->first, management::percent_decode_leniently(rest));
  const auto shard = parse_number<std::uint32_t>(rest);
  if (shard && *shard < type->second) return Subject{Kind::shard, "", type->first, *shard};
  return error(ErrorCode::not_found, "type {0} has no shard '{1}': its shards are {0}/0 to {0}/{2}",
               type->first, rest, type->second - 1);
}

Result<Explainer::Subject> Explainer::resolve_entity(const std::string& type, const std::string& id) const {
  if (id.empty() || id.size() > SHOAL_ENTITY_ID_BYTES_MAX)
    return error(ErrorCode::not_found, "an entity id has 1 to {} bytes", SHOAL_ENTITY_ID_BYTES_MAX);
  const auto open = options_.types->find(type);
  if (open != nullptr && open->placement->accepts(id))
    return Subject{Kind::entity, id, type, open->placement->home(to_bytes(id)).value};
  if (open != nullptr) return error(ErrorCode::not_found, open->placement->refusal(type).message);
  const Result<std::uint32_t> shard = options_.shards->shard_of(type, id);
  if (!shard) return error(ErrorCode::not_found, shard.error().message);
  return Subject{Kind::entity, id, type, shard.value()};
}

Error Explainer::unknown(const std::string& about) const {
  const std::size_t split = std::min(about.find_first_of(" /"), about.size());
  const std::string name = about.substr(0, split);
  std::map<std::string, std::int32_t> last_partitions;
  for (const auto reports = options_.lag->partitions(); const auto& report : *reports)
    last_partitions[report.topic] = std::max(last_partitions[report.topic], report.partition);
  if (const auto topic = last_partitions.find(name); topic != last_partitions.end()) {
    return error(ErrorCode::not_found,
                 "'{0}' is not a partition of topic {1}, which has {1}/0 to {1}/{2}; to ask about an entity, "
                 "name its type instead of the topic",
                 about, name, topic->second);
  }
  std::set<std::string> distinct;
  for (const auto& [type, count] : shard_counts()) distinct.insert(type);
  for (const auto& [topic, last] : last_partitions) distinct.insert(topic);
  std::vector<std::string> names(distinct.begin(), distinct.end());
  if (split == about.size()) std::ranges::copy(host_names(), std::back_inserter(names));
  const std::string problem =
      fmt::format("no {}type or consumed topic is named '{}'", split == about.size() ? "host, " : "", name);
  if (const std::string nearest = config::nearest(name, names); !nearest.empty())
    return error(ErrorCode::not_found, "{}: did you mean '{}{}'?", problem, nearest, about.substr(split));
  if (names.empty()) return error(ErrorCode::not_found, problem);
  const char* more = names.size() > names_listed_max ? ", ..." : "";
  names.resize(std::min(names.size(), names_listed_max));
  return error(ErrorCode::not_found, "{}: the known names are {}{}", problem, fmt::join(names, ", "), more);
}

// --- Answers

void Explainer::explain_host(const Subject& host, const management::Status& status, Why& why) const {
  if (const auto view = options_.shards->view()) {
    for (const auto& member : view->members) {
      if (member.name != host.name || member.presence == sharding::Presence::gone) continue;
      why.facts.push_back({"address", member.address});
      if (member.presence == sharding::Presence::unreachable) why.facts.push_back({"member", "unreachable"});
    }
  }
  if (host.name != status.node) return;
  why.issues = status.issues;
  why.facts.push_back({"state", host_text(status)});
  why.facts.push_back({"version", status.version});
  why.facts.push_back({"memory", fmt::format("{} MiB in use{}", status.memory.used_bytes >> 20,
                                             status.memory.is_shedding ? ", passivating entities" : "")});
  for (std::uint32_t lane = 0; lane < options_.lanes->count(); ++lane) {
    const TurnSampler::Profile profile = options_.lag->profile_of(LaneIndex{lane});
    why.facts.push_back({fmt::format("lane {}", lane), activity_text(profile)});
    add_store_waits(options_.lanes->lane(LaneIndex{lane}), profile, fmt::format("disk of lane {}", lane),
                    why);
  }
}

// An error of a host as a whole affects the types that have shards there.
void Explainer::explain_type(const Subject& type, const management::Status& status, Why& why) const {
  why.facts.push_back({"type", type.type});
  const auto here = std::ranges::find(status.types, type.type, &management::TypeStatus::name);
  const bool runs_here = here != status.types.end() && here->shards_here > 0;
  add_issues_if(status, why, [&](const HealthIssue& issue) {
    return issue.type == type.type ||
           (runs_here && issue.severity == HealthIssue::Level::error && (issue.type.empty() || issue.lane));
  });
  if (!runs_here) return;
  std::int64_t lag_ms = 0;
  for (const auto reports = options_.lag->partitions(); const auto& report : *reports) {
    if (report.type == type.type && report.is_read_here) lag_ms = std::max(lag_ms, report.lag_ms);
  }
  why.facts.push_back(
      {status.node, fmt::format("{} of {} shards, {} active entities, lag {}", here->shards_here,
                                here->shards, here->entities, duration_text(lag_ms))});
  add_forwarding(status, type.type, why);
  add_busy_threads(why);
}

// Also explains a partition or an entity, which have the problems of their shard. Returns true if the shard
// is on this host.
bool Explainer::explain_shard(const Subject& shard, const management::Status& status, Why& why) const {
  why.facts.push_back({"shard", fmt::format("{}/{}", shard.type, shard.shard)});
  const auto type = options_.types->find(shard.type);
  const bool is_here = add_home(shard, why) && type != nullptr && shard.shard < type->shard_count;
  const std::uint32_t lane = is_here ? type->placement->lane_of(ShardId{shard.shard}).value : 0;
  add_issues_if(status, why, [&](const HealthIssue& issue) {
    if (issue.lag_ms && shard.kind == Kind::partition) return issue.about == shard.name;
    if (issue.type == shard.type && std::ranges::count(issue.shards, shard.shard) > 0) return true;
    if (!is_here) return false;
    if (issue.lane) return *issue.lane == lane;
    if (issue.type.empty()) return issue.severity == HealthIssue::Level::error;
    return issue.type == shard.type && issue.shards.empty();
  });
  for (const auto reports = options_.lag->partitions(); const auto& report : *reports) {
    if (report.is_read_here && report.type == shard.type && report.shard == shard.shard)
      why.facts.push_back({partition_name(report), backlog_text(report) + event_time_text(report)});
  }
  for (const management::SourceStatus& source : status.sources) {
    if (is_here && source.type == shard.type) why.facts.push_back({"source " + source.name, source.state});
  }
  if (is_here) add_forwarding(status, shard.type, why);
  if (is_here) add_threads(shard, *type, why);
  add_busy_threads(why);  // they may run the receivers of the shard's messages
  return is_here;
}

// Returns true if this host has the shard, or is about to.
bool Explainer::add_home(const Subject& shard, Why& why) const {
  if (settings_of(*options_.config->get(), shard.type).local) {
    why.facts.push_back({"home", "every host, because the type is local"});
    return true;
  }
  const auto table = options_.shards->table(shard.type);
  if (!table || shard.shard >= table.value().shards.size()) return !options_.config->get()->cluster.is_on();
  const management::ShardHome& home = table.value().shards[shard.shard];
  std::string text = home.home ? home.home->name : "none";
  if (home.former) text += ", moving from " + home.former->name;
  if (home.warming_host) text += ", warming up for a move to " + home.warming_host->name;
  if (home.since_ms != 0) text += ", since " + management::utc_text(static_cast<std::int64_t>(home.since_ms));
  why.facts.push_back({"home", text});
  for (const management::ReaderHere& reader : options_.shards->readers_here(shard.type)) {
    if (reader.shard != shard.shard) continue;
    const std::string self = options_.config->get()->node.name;
    const bool is_standby = std::ranges::count(home.standby_hosts, self, &management::MemberName::name) > 0;
    why.facts.push_back({(is_standby ? "standby on " : "warm-up on ") + self, progress_text(reader.status)});
  }
  const auto is_self = [this](const auto& member) {
    return member && member->name == options_.config->get()->node.name;
  };
  return is_self(home.home) || is_self(home.former);
}

void Explainer::add_threads(const Subject& shard, const engine::OpenType& type, Why& why) const {
  const LaneIndex lane = type.placement->lane_of(ShardId{shard.shard});
  const TurnSampler::Profile of_lane = options_.lag->profile_of(lane);
  const TurnSampler::Profile of_pool = options_.lag->profile_of_pool(type);
  why.facts.push_back(
      {fmt::format("lane {} of {}", lane.value, options_.config->get()->node.name), activity_text(of_lane)});
  if (type.pool) {
    why.facts.push_back({"thread pool", fmt::format("{} of {} threads are running a turn",
                                                    type.pool->running(), type.pool->threads())});
  }
  if (shard.kind != Kind::entity) return;
  const auto is_subject = [&](const TurnSampler::Turn& turn) {
    return turn.type == type.number && turn.id_bytes == shard.name.size() &&
           shard.name.starts_with(turn.id());
  };
  const TurnSampler::Profile& profile = type.pool ? of_pool : of_lane;
  const auto share = std::ranges::find_if(profile.entities, is_subject, &TurnSampler::EntityShare::entity);
  why.facts.push_back({"its turns", fmt::format("{:.0f} % of the last {}",
                                                share == profile.entities.end() ? 0 : share->share * 100,
                                                duration_text(evidence_window_ms))});
}

// Adds this host's busiest lane, its busy pools, and its lanes that wait for the disk, if there are any.
void Explainer::add_busy_threads(Why& why) const {
  TurnSampler::Profile busiest;
  std::uint32_t index = 0;
  for (std::uint32_t lane = 0; lane < options_.lanes->count(); ++lane) {
    TurnSampler::Profile profile = options_.lag->profile_of(LaneIndex{lane});
    add_store_waits(options_.lanes->lane(LaneIndex{lane}), profile,
                    fmt::format("disk of lane {} of {}", lane, options_.config->get()->node.name), why);
    if (profile.busy <= busiest.busy) continue;
    busiest = std::move(profile);
    index = lane;
  }
  const std::string name = fmt::format("lane {} of {}", index, options_.config->get()->node.name);
  if (busiest.busy >= busy_share_min && std::ranges::count(why.facts, name, &management::Fact::name) == 0)
    why.facts.push_back({name, activity_text(busiest)});
  for (const auto& type : options_.types->all()) {
    TurnSampler::Profile pool = options_.lag->profile_of_pool(*type);
    if (pool.busy < busy_share_min) continue;
    pool.busy /= type->pool->threads();
    why.facts.push_back({fmt::format("pool of {} on {}", type->name, options_.config->get()->node.name),
                         activity_text(pool)});
  }
}

std::string Explainer::activity_text(const TurnSampler::Profile& profile) const {
  if (!profile.running.empty()) {
    const TurnSampler::RunningTurn& running = profile.running.front();
    if (const std::int64_t age_ms = process::steady_ms() - running.since_ms; age_ms >= 1'000) {
      return fmt::format("has been in one turn of {} for {}", options_.lag->entity_of(running.turn).name,
                         duration_text(age_ms));
    }
  }
  std::string text = fmt::format("in turns {:.0f} % of the time", profile.busy * 100);
  if (!profile.entities.empty() && profile.entities.front().share >= 0.1) {
    text += fmt::format(", {:.0f} % for {}", profile.entities.front().share * 100,
                        options_.lag->entity_of(profile.entities.front().entity).name);
  }
  return text;
}

// The type's warning about parked entities applies only if this entity is one of them.
void Explainer::ask_lane(const Subject& entity, Why why, management::Callback<Why> done) {
  const auto pending = std::make_shared<Pending>();
  for (HealthIssue issue : why.issues) {
    if (issue.code != parked_code) continue;
    issue.about = management::entity_subject(entity.type, entity.shard, entity.name, entity.name.size());
    issue.count.reset();
    issue.message = fmt::format("{} {} is parked", entity.type, management::percent_encode(entity.name));
    issue.cause = "its turns have failed, or an operator or the configuration has parked it";
    pending->if_parked.push_back(std::move(issue));
  }
  std::erase_if(why.issues, [](const HealthIssue& issue) { return issue.code == parked_code; });
  pending->why = std::move(why);
  pending->done = std::move(done);
  const auto type = options_.types->find(entity.type);
  if (type == nullptr || entity.shard >= type->shard_count) return pending->reply(false);
  pending->deadline_ms = process::steady_ms() + lane_reply_timeout_ms;
  {
    const std::lock_guard lock(mutex_);
    pending_.push_back(pending);
  }
  // The queue of a lane that hangs keeps only a weak reference.
  const ShardId shard{entity.shard};
  options_.lanes->lane(*type, shard)
      .put([weak = std::weak_ptr(pending), number = type->number, shard,
            id = entity.name](engine::Lane& lane) {
        const auto call = weak.lock();
        if (call == nullptr) return;
        const engine::Shard* const home = lane.find_shard(number, shard);
        if (home == nullptr) return call->reply(false);
        const bool is_parked =
            home->guard().is_parked(id) || lane.find_memory(number)->failures.is_parked(id);
        if (!home->is_open() || home->is_closing()) return call->reply(is_parked);
        call->reply(is_parked, home->has(id));
      });
}

}  // namespace shoal::control
