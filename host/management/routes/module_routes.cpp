// The routes of modules and their deployments.

#include <algorithm>
#include <utility>

#include "host/management/api/json.hpp"
#include "host/management/api/percent.hpp"
#include "host/management/http/problem.hpp"
#include "host/management/http/route_call.hpp"
#include "host/management/routes/request_body.hpp"
#include "host/management/routes/routes.hpp"
#include "host/management/routes/status_json.hpp"
#include "shoal/detail/names.hpp"

namespace shoal::management {
namespace {

using CommandKind = ModuleCommand::Kind;

CommandKind command_kind_of(const std::vector<std::string_view>& segments) {
  if (segments.size() < 4) return segments.size() == 2 ? CommandKind::load : CommandKind::show;
  if (segments[3] == "share") return CommandKind::share;
  if (segments[3] == "rollback") return CommandKind::rollback;
  return segments[3] == "unload" ? CommandKind::unload : CommandKind::forget;
}

Result<Losses> read_losses(const JsonMember& member) {
  const Error wrong = wrong_member(member.name, "a list of one-way, dead-letters, reset and drop-type");
  const Json names = Json::parse(member.value);
  if (!names.is_array()) return wrong;
  Losses losses;
  for (const Json& name : names) {
    if (!name.is_string()) return wrong;
    const auto* found = std::ranges::find(loss_names, name.get_ref<const std::string&>());
    if (found == loss_names.end()) return wrong;
    losses.add(static_cast<Loss>(found - loss_names.begin()));
  }
  return losses;
}

// Of `load`, `share` and `rollback`.
Result<void> read_arguments(std::string_view body, ModuleCommand& command) {
  const bool is_load = command.kind == CommandKind::load;
  const bool is_share = command.kind == CommandKind::share;
  bool has_share = false;
  SHOAL_TRY(members, json_members(body));
  for (const JsonMember& member : members) {
    if (member.name == "path" && is_load) {
      SHOAL_TRY(path, read_text(member));
      command.path = std::move(path);
    } else if (member.name == "share" && (is_load || is_share)) {
      SHOAL_TRY(share, read_count(member, is_load ? 1 : 0, 100));
      command.share = static_cast<std::uint32_t>(share);
      has_share = true;
    } else if (member.name == "allow") {
      SHOAL_TRY(allowed, read_losses(member));
      command.allowed = allowed;
    } else {
      return unknown_member(member.name, is_load    ? "path, share and allow"
                                         : is_share ? "share and allow"
                                                    : "allow");
    }
  }
  if (is_load && command.path.empty()) return wrong_member("path", "missing: name the module's file");
  if (is_share && !has_share) return wrong_member("share", "missing: give a percentage from 0 to 100");
  if (command.path.find('\0') == std::string::npos) return success();
  return error(ErrorCode::invalid_argument, "the member \"path\" has a NUL character");
}

Result<ModuleCommand> read_module_command(const RouteCall& call) {
  SHOAL_TRYV(query_value(call.target.query, ""));
  ModuleCommand command{command_kind_of(call.target.segments)};
  if (command.kind != CommandKind::load) {
    const std::string_view id = call.target.segments[2];
    command.module = percent_decode(id).value_or(std::string(id));
    if (!shoal::detail::is_type_name(command.module))
      return error(ErrorCode::not_found, "there is no module \"" + percent_encode(command.module) + "\"");
  }
  if (command.kind == CommandKind::unload || command.kind == CommandKind::forget) {
    SHOAL_TRYV(read_nothing(call.request.body));
  } else if (command.kind != CommandKind::show) {
    SHOAL_TRYV(read_arguments(call.request.body, command));
  }
  return command;
}

Json generation_json(const ModuleOverview::Generation& generation) {
  return {{"version", generation.version},
          {"sha256", generation.sha256},
          {"entities", generation.entities},
          {"turns", generation.turns},
          {"failed_turns", generation.failed_turns}};
}

Json stuck_json(const ModuleOverview::Stuck& stuck) {
  return {{"type", stuck.type}, {"id", percent_encode(stuck.id)}, {"reason", stuck.reason}};
}

Json module_member_json(const ModuleOverview::Member& member) {
  return {{"name", member.name}, {"sha256", member.sha256}, {"error", text_or_null(member.error)}};
}

std::string overview_json(const ModuleOverview& overview) {
  return line_of({{"id", overview.id},
                  {"phase", ModuleOverview::phase_names.at(static_cast<std::size_t>(overview.phase))},
                  {"share", overview.share},
                  {"note", text_or_null(overview.note)},
                  {"generations", array_of(overview.generations, generation_json)},
                  {"stuck_count", overview.stuck_count},
                  {"stuck", array_of(overview.stuck, stuck_json)},
                  {"members", array_of(overview.members, module_member_json)},
                  {"unanswered", overview.unanswered}});
}

Response module_response(const Result<ModuleAnswer>& result, CommandKind kind, const std::string& target) {
  if (!result) return problem(result.error(), target);
  if (kind == CommandKind::forget) return Response{204, {}, {}, {}};
  const ModuleAnswer::Outcome outcome = result.value().outcome;
  const unsigned status = outcome == ModuleAnswer::Outcome::unchanged ? 200
                          : outcome == ModuleAnswer::Outcome::created ? 201
                                                                      : 202;
  return json_response(status, overview_json(result.value().overview));
}

}  // namespace

Handling Routes::modules(const Call& call) {
  const auto none = query_value(call.target.query, "");
  if (!none.has_value()) return call.refuse(none.error());
  return answer(json_response(200, modules_json(host_.modules())));
}

Handling Routes::command_module(const Call& call) {
  Result<ModuleCommand> command = read_module_command(call);
  if (!command) return call.refuse(command.error());
  if (!call.deliver) return call.no_capacity();
  const auto done = [deliver = call.deliver, kind = command.value().kind,
                     target = call.request.target](Result<ModuleAnswer> result) {
    deliver([result = std::move(result), kind, target] { return module_response(result, kind, target); });
  };
  host_.command_module(std::move(command).value(), done);
  // The members alone have as long to load a file as another request may take.
  return wait_for(2 * options_.answer_timeout);
}

}  // namespace shoal::management
