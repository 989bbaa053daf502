#include "host/features/crashes/crash_monitor.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <cstdint>
#include <fstream>

#include "host/api/percent.hpp"
#include "host/engine/entities/failures/crash_guard.hpp"
#include "host/http/member_wire.hpp"
#include "host/process/clock.hpp"
#include "host/process/state_file.hpp"
#include "host/services/host_parts.hpp"
#include "shoal/base/files.hpp"

namespace shoal::control {

namespace {

static_assert(engine::CrashList::crashes_max * engine::crash_bytes_max <= management::member_field_bytes_max);

constexpr std::chrono::milliseconds crashes_call_timeout{2'000};
constexpr std::chrono::milliseconds crashes_retry{200};
constexpr std::int64_t crash_warning_ms = 3'600'000;

void warn_of_unsaved_crashes(const std::filesystem::path& file) {
  spdlog::warn("cannot write {}, so a restart may repeat a crash: check its disk", file.string());
}

std::string_view manner_of(const engine::Crash& crash) {
  if (crash.kind == engine::CrashKind::hang) return " by exceeding node.turn_timeout";
  return crash.kind == engine::CrashKind::exit ? " by calling exit" : "";
}

std::string culprit_of(const engine::Crash& crash) {
  if (crash.turn == engine::whole_batch) return "a batch";
  return crash.precedes_entity() ? "record conversion" : "entity " + management::percent_encode(crash.entity);
}

std::string_view consequence_of(const engine::Crash& crash, const engine::CrashList& crashes) {
  if (crash.verdict == engine::CrashVerdict::rolled_back)
    return "the module has been rolled back or replaced";
  if (crashes.parks_entity(crash)) return "the entity is parked";
  if (crash.turn == engine::whole_batch)
    return "the type's inputs run alone for ten minutes, to find the cause";
  if (crash.turn.cause == engine::CrashCause::record)
    return "the record becomes a dead letter, unless its source has crashing_records = \"retry\"";
  return crash.turn.has_message() ? "the message is not run again" : "the entity has been unparked since";
}

// Whether the type is suspended on this host alone, and other hosts have all of its shards.
bool has_moved_away(const HostParts& host, const engine::OpenType& type) {
  const auto view = host.shards.view();
  if (view == nullptr || type.is_local || host.lanes.suspension_of(type) != engine::Suspension::on_member)
    return false;
  const sharding::HomeTable::Type* known = view->table->find(sharding::TypeNumber{type.number.value});
  return known != nullptr && std::ranges::all_of(known->homes, [&](const sharding::Home& home) {
           return home.owner.exists() && home.owner.member != view->self;
         });
}

management::Check check_suspensions(const HostParts& host) {
  management::Check check{"types"};
  for (const auto& type : host.types.all()) {
    if (host.lanes.suspension_of(*type) == engine::Suspension::none || has_moved_away(host, *type)) continue;
    check.add(management::Severity::unhealthy,
              {.code = "type_suspended", .cause = engine::why_suspended(type->name), .type = type->name});
  }
  return check;
}

}  // namespace

void add_crash_warnings(const engine::CrashList& crashes, const engine::TypeDirectory& types,
                        std::int64_t unix_ms, std::vector<management::HealthIssue>& issues) {
  for (const auto& type : types.all()) {
    std::vector<const engine::Crash*> recent;
    for (const engine::Crash& crash : crashes.all()) {
      if (crash.type == type->number && unix_ms - crash.unix_ms < crash_warning_ms) recent.push_back(&crash);
    }
    if (recent.empty()) continue;
    const engine::Crash& last = *recent.back();
    issues.push_back(
        {.code = "recent_crashes",
         .message = fmt::format("type {} has crashed a host {} in the last hour", type->name,
                                recent.size() == 1 ? "once" : fmt::format("{} times", recent.size())),
         .cause =
             fmt::format("{} crashed host {} at {}{}: {}", culprit_of(last), last.member,
                         management::utc_text(last.unix_ms), manner_of(last), consequence_of(last, crashes)),
         .since = management::utc_text(recent.front()->unix_ms),
         .type = type->name});
  }
  const auto last =
      std::find_if(crashes.all().rbegin(), crashes.all().rend(),
                   [](const engine::Crash& crash) { return crash.type == engine::TypeNumber{}; });
  if (last == crashes.all().rend() || unix_ms - last->unix_ms >= crash_warning_ms) return;
  issues.push_back({.code = "recent_crashes",
                    .message = "a module has crashed a host outside of any turn in the last hour",
                    .cause = fmt::format("the module file {:.12} crashed host {}{}", last->file, last->member,
                                         manner_of(*last)),
                    .since = management::utc_text(last->unix_ms)});
}

CrashMonitor::CrashMonitor(Options options)
    : options_(std::move(options)),
      board_(options_.member, [this](const engine::CrashList& crashes) { save(crashes); }) {
  const auto decode = [this](std::string_view bytes) -> Result<void> {
    const bool is_intact = saved_.merge_encoded(bytes);
    board_.merge_encoded(bytes);
    // This also drops a truncated last entry, which would hide the entries that are appended after it.
    const std::string compacted = saved_.encode();
    if (compacted != bytes && !replace_file(options_.file, compacted)) warn_of_unsaved_crashes(options_.file);
    if (!is_intact)
      spdlog::warn("{} was damaged, and has lost its last entries: a crash may be repeated",
                   options_.file.string());
    return success();
  };
  const auto read = process::read_state_file(options_.file, "a crash may be repeated", decode);
  if (!read) spdlog::warn("{}", read.error().message);
  for (const engine::Crash& crash : saved_.all()) {
    if (crash.verdict != engine::CrashVerdict::pending) logged_.merge(crash);
  }
}

void CrashMonitor::attach(OtherMembers& others) {
  others_ = &others;
  others.serve(crashes_call, [this](management::Nothing, const std::string& crashes, const auto& respond) {
    if (!board_.merge_encoded(crashes)) return respond(undecodable_call());
    options_.wake();
    respond(board_.list()->encode());
  });
}

void CrashMonitor::poll(deployment::Deployer& deployer, Clock::time_point now) {
  using Rollback = deployment::Deployer::Rollback;
  if (board_.version() == 0 && others_ == nullptr) return;
  auto crashes = board_.list();
  for (const engine::Crash& crash : crashes->all()) {
    if (crash.verdict != engine::CrashVerdict::pending) continue;
    const Rollback rollback =
        deployer.roll_back_after(deployment::crash_in(crash.file, crash.unix_ms), crash.member);
    if (rollback == Rollback::pending) continue;
    engine::Crash decided = crash;
    decided.verdict =
        rollback == Rollback::done ? engine::CrashVerdict::rolled_back : engine::CrashVerdict::counted;
    board_.merge(decided);
  }
  crashes = board_.list();
  if (others_ != nullptr) replicate(now);
  log_new(*crashes);
}

// The file is only appended to, because the signal handler keeps it open.
void CrashMonitor::save(const engine::CrashList& crashes) {
  std::string changes;
  for (const engine::Crash& crash : crashes.all()) {
    if (saved_.merge(crash)) changes += engine::encode_crash(crash);
  }
  if (!changes.empty() && !(std::ofstream(options_.file, std::ios::app) << changes << std::flush))
    warn_of_unsaved_crashes(options_.file);
}

// A crash is logged once its verdict and the name of its type are known.
void CrashMonitor::log_new(const engine::CrashList& crashes) {
  for (const auto& type : options_.types->all()) {
    bool is_suspended = false;
    for (const engine::Crash& crash : crashes.all()) {
      if (crash.type != type->number || crash.verdict == engine::CrashVerdict::pending ||
          logged_.has(crash.process) || !logged_.merge(crash))
        continue;
      spdlog::warn("type {} {} has crashed host {}{}: {}", type->name, culprit_of(crash), crash.member,
                   manner_of(crash), consequence_of(crash, crashes));
      is_suspended = crashes.suspends(crash.type, crash.file, options_.member);
    }
    if (is_suspended) spdlog::error("{}", engine::why_suspended(type->name));
  }
}

void CrashMonitor::exchange(const management::MemberName& name, std::shared_ptr<Member> member) {
  const auto on_answer = [this, member = std::move(member),
                          version = board_.version()](const Result<std::string>& answer) {
    if (answer) {
      board_.merge_encoded(answer.value());
      member->version = version;
    }
    member->is_tried = true;
  };
  crashes_call.call(others_->calls(), name, {}, board_.list()->encode(), crashes_call_timeout, on_answer);
}

void CrashMonitor::replicate(Clock::time_point now) {
  const auto view = others_->view();
  std::erase_if(members_, [&view](const auto& entry) { return view->find(entry.first) == nullptr; });
  has_tried_all_ = view->find(view->self) != nullptr;
  for (const host_sharding::ShardingView::Member& each : view->members) {
    if (each.uid == view->self || each.presence != sharding::Presence::reachable) continue;
    std::shared_ptr<Member>& member = members_[each.uid];
    if (member == nullptr) member = std::make_shared<Member>();
    const bool is_tried = member->is_tried;
    if (!is_tried && each.is_up_or_leaving()) has_tried_all_ = false;
    if ((is_tried && member->version == board_.version()) || now < member->retry_due) continue;
    member->retry_due = now + crashes_retry;
    exchange(name_in(*view, each.uid), member);
  }
}

void add_crashes(HostParts& host, CrashMonitor& crashes) {
  host.features.on_join(std::bind_front(&CrashMonitor::attach, &crashes));
  host.health.add_checks([&](HostHealth::Checks& checks) {
    if (management::Check types = check_suspensions(host); !types.ok) checks.push_back(std::move(types));
  });
  host.health.add_warnings([&](HostHealth::Issues& issues) {
    for (const auto& type : host.types.all()) {
      if (!has_moved_away(host, *type)) continue;
      issues.push_back(
          {.code = "host_excluded",
           .message = fmt::format("type {} keeps crashing this host, which therefore gets none of its shards",
                                  type->name),
           .command = "shoal type resume " + type->name,
           .type = type->name});
    }
    add_crash_warnings(*crashes.board().list(), host.types, process::unix_ms(), issues);
  });
}

}  // namespace shoal::control
