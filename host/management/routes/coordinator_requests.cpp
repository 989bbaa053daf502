#include "host/management/routes/coordinator_requests.hpp"

#include <algorithm>
#include <charconv>
#include <limits>
#include <map>
#include <nlohmann/json.hpp>
#include <utility>

#include "host/management/routes/request_body.hpp"
#include "shoal/allocation_json.hpp"

namespace shoal::management {
namespace {

using PlanMode = sharding::PlanRequest::Mode;

constexpr std::uint64_t uint32_max = std::numeric_limits<std::uint32_t>::max();

template <class Number>
Result<Number> number_in_path(std::string_view segment, const std::string& what) {
  Number number = 0;
  const auto [end, failure] = std::from_chars(segment.data(), segment.data() + segment.size(), number);
  if (failure == std::errc() && end == segment.data() + segment.size()) return number;
  return error(ErrorCode::not_found,
               "there is no " + what + " \"" + std::string(segment) + "\": name it by its number");
}

Result<std::uint32_t> shard_in_path(const RouteCall& call) {
  return number_in_path<std::uint32_t>(call.target.segments[3], "shard");
}

Result<std::uint64_t> plan_in_path(const RouteCall& call) {
  return number_in_path<std::uint64_t>(call.target.segments[2], "plan");
}

Result<PlanMode> read_plan_mode(const JsonMember& member) {
  SHOAL_TRY(mode, read_text(member));
  if (mode == "show") return PlanMode::show;
  if (mode == "use") return PlanMode::use;
  if (mode == "trial") return PlanMode::trial;
  return wrong_member(member.name, "show, use or trial");
}

// Equal values get equal texts.
Result<std::vector<sharding::Setting>> read_settings(const JsonMember& member) {
  if (!member.value.starts_with('{')) return wrong_member(member.name, "an object");
  SHOAL_TRY(given, json_members(member.value));
  std::vector<sharding::Setting> settings;
  for (const JsonMember& one : given) settings.push_back({one.name, nlohmann::json::parse(one.value).dump()});
  std::ranges::sort(settings);
  return settings;
}

Result<std::vector<std::string>> read_hosts(const JsonMember& member) {
  const auto value = nlohmann::json::parse(member.value);
  const auto is_text = [](const nlohmann::json& item) { return item.is_string(); };
  if (!value.is_array() || !std::all_of(value.begin(), value.end(), is_text))
    return wrong_member(member.name, "a list of hosts");
  return value.get<std::vector<std::string>>();
}

template <class Slot, class Value>
Result<void> read_into(Slot& slot, Result<Value> read) {
  if (!read) return read.error();
  slot = static_cast<Slot>(std::move(read).value());
  return success();
}

Result<void> read_plan_member(const JsonMember& member, sharding::PlanRequest& plan) {
  if (member.name == "type") return read_into(plan.type, read_text(member));
  if (member.name == "mode") return read_into(plan.mode, read_plan_mode(member));
  if (member.name == "strategy") return read_into(plan.strategy, read_text(member));
  if (member.name == "settings") return read_into(plan.settings, read_settings(member));
  if (member.name == "join") return read_into(plan.joining, read_count(member, 0, uint32_max));
  if (member.name == "leave") return read_into(plan.leaving, read_hosts(member));
  return unknown_member(member.name, "type, mode, strategy, settings, join and leave");
}

Result<std::vector<sharding::Pin>> read_pins(const JsonMember& member) {
  const Error wrong = wrong_member(member.name, R"(an object with the shards of each host: {"a": [1, 2]})");
  if (!member.value.starts_with('{')) return wrong;
  SHOAL_TRY(hosts, json_members(member.value));
  std::map<std::uint32_t, const std::string*> host_of;
  for (const JsonMember& host : hosts) {
    const auto shards = nlohmann::json::parse(host.value);
    // Each pin gets a copy of the name.
    if (host.name.empty() || host.name.size() > sharding::text_bytes_max || !shards.is_array()) return wrong;
    for (const nlohmann::json& shard : shards) {
      if (!shard.is_number_unsigned() || shard.get<std::uint64_t>() > uint32_max) return wrong;
      if (host_of.emplace(shard.get<std::uint32_t>(), &host.name).second) continue;
      return error(ErrorCode::invalid_argument, "shard " + shard.dump() + " comes twice: give it one host");
    }
  }
  std::vector<sharding::Pin> pins;
  for (const auto& [shard, host] : host_of) pins.push_back({shard, *host});
  return pins;
}

Result<std::string> read_host(const RouteCall& call) {
  return read_single(call.request.body, "host", "name a member, or give its address");
}

}  // namespace

namespace coordinator_requests {

Result<sharding::Request> list(const RouteCall&, CoordinatorApi&) { return sharding::ListRequest{}; }

Result<sharding::Request> pause(const RouteCall& call, CoordinatorApi&) {
  SHOAL_TRY(members, json_members(call.request.body));
  sharding::PauseRequest request;
  for (const JsonMember& member : members) {
    if (member.name == "type") {
      SHOAL_TRYV(read_into(request.type, read_text(member)));
    } else if (member.name == "for_ms") {
      SHOAL_TRYV(read_into(request.for_ms, read_count(member, 1, sharding::pause_for_ms_max)));
    } else {
      return unknown_member(member.name, "type and for_ms");
    }
  }
  if (request.for_ms == 0) return wrong_member("for_ms", "missing: every pause has an end");
  return request;
}

Result<sharding::Request> resume(const RouteCall& call, CoordinatorApi&) {
  if (read_nothing(call.request.body)) return sharding::PauseRequest{};
  SHOAL_TRY(type, read_single(call.request.body, "type", "name a type, or send {} for all"));
  return sharding::PauseRequest{std::move(type)};
}

Result<sharding::Request> plan(const RouteCall& call, CoordinatorApi&) {
  SHOAL_TRY(members, json_members(call.request.body));
  sharding::PlanRequest request;
  for (const JsonMember& member : members) SHOAL_TRYV(read_plan_member(member, request));
  if (request.type.empty()) return wrong_member("type", "missing: name an entity type");
  return request;
}

Result<sharding::Request> apply(const RouteCall& call, CoordinatorApi&) {
  SHOAL_TRY(number, plan_in_path(call));
  SHOAL_TRYV(read_nothing(call.request.body));
  return sharding::ApplyRequest{number};
}

Result<sharding::Request> trial(const RouteCall& call, CoordinatorApi&) {
  SHOAL_TRY(number, plan_in_path(call));
  SHOAL_TRY(members, json_members(call.request.body));
  if (members.empty()) return wrong_member("homes", "missing: give each shard the index of a member");
  for (const JsonMember& member : members) {
    if (member.name != "homes") return unknown_member(member.name, "homes");
  }
  try {
    return sharding::TrialRequest{number, answer_from_json(call.request.body)};
  } catch (const DecodeError& failure) {
    return error(ErrorCode::invalid_argument, failure.what());
  }
}

Result<sharding::Request> pins(const RouteCall& call, CoordinatorApi&) {
  sharding::PinsRequest request{call.type};
  if (call.request.method != "PUT") return request;
  SHOAL_TRY(members, json_members(call.request.body));
  for (const JsonMember& member : members) {
    if (member.name == "pins") {
      request.mode = sharding::PinsRequest::Mode::replace;
      SHOAL_TRYV(read_into(request.pins, read_pins(member)));
    } else if (member.name != "type") {
      return unknown_member(member.name, "pins and type");
    } else if (nlohmann::json::parse(member.value) != call.type) {
      return wrong_member(member.name, "that of the path, " + call.type);
    }
  }
  if (request.mode == sharding::PinsRequest::Mode::replace) return request;
  return wrong_member("pins", R"(missing: {"pins": {}} removes all pins of the type)");
}

Result<sharding::Request> pin(const RouteCall& call, CoordinatorApi&) {
  sharding::Pin changed;
  SHOAL_TRYV(read_into(changed.shard, shard_in_path(call)));
  if (call.request.method == "PUT") SHOAL_TRYV(read_into(changed.host, read_host(call)));
  return sharding::PinsRequest{.type = call.type, .pins = {std::move(changed)}};
}

Result<sharding::Request> move(const RouteCall& call, CoordinatorApi&) {
  SHOAL_TRY(number, shard_in_path(call));
  SHOAL_TRY(host, read_host(call));
  return sharding::MoveRequest{call.type, number, std::move(host)};
}

Result<sharding::Request> shard(const RouteCall& call, CoordinatorApi&) {
  SHOAL_TRY(number, shard_in_path(call));
  return sharding::ExplainRequest{call.type, number};
}

Result<sharding::Request> shard_of_entity(const RouteCall& call, CoordinatorApi& host) {
  SHOAL_TRY(number, host.shard_of(call.type, call.id));
  return sharding::ExplainRequest{call.type, number};
}

}  // namespace coordinator_requests

bool is_change(const sharding::Request& request) {
  if (const auto* plan = std::get_if<sharding::PlanRequest>(&request)) return plan->mode == PlanMode::use;
  if (const auto* pins = std::get_if<sharding::PinsRequest>(&request))
    return pins->mode == sharding::PinsRequest::Mode::replace || !pins->pins.empty();
  return std::holds_alternative<sharding::ApplyRequest>(request) ||
         std::holds_alternative<sharding::MoveRequest>(request) ||
         std::holds_alternative<sharding::PauseRequest>(request);
}

}  // namespace shoal::management
