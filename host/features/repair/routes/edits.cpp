// The handlers that change states and rows. They need the right to read as well, because an outcome reveals
// whether a guess of the data was right.

#include "host/api/edit_parts.hpp"
#include "host/api/json_codec.hpp"
#include "host/api/json_text.hpp"
#include "host/api/problem_document.hpp"
#include "host/features/repair/routes/repair_routes.hpp"
#include "host/http/audit.hpp"
#include "host/http/forwarding.hpp"
#include "host/http/problem.hpp"
#include "host/http/request_guard.hpp"

namespace shoal::management {
namespace {

struct EditHost {
  ShardsApi& shards;
  EditEntities edit_entities;
  DescribeType describe_type;
};

Result<EditBatch> batch_of(const SetRequest& request) {
  Edit edit{.id = request.id,
            .map = request.map,
            .key = request.key,
            .deletes = request.deletes,
            .etag = request.if_match};
  if (!request.body.empty()) {
    SHOAL_TRYV(check_json(request.body));
    (request.is_patch ? edit.patch : edit.is_row() ? edit.value : edit.state) = trim_json(request.body);
  }
  SHOAL_TRYV(edit.check());
  EditBatch batch{request.type, {std::move(edit)}, request.options};
  if (request.if_match.empty()) batch.options.mode = EditMode::overwrite;
  return batch;
}

Response set_response(const EditOutcome& outcome, const std::string& if_match,
                      const ResponseContext& context) {
  const auto stale = [&](std::string_view why) {
    return problem(412, "precondition_failed", why, context.target);
  };
  switch (outcome.status) {
    case EditStatus::conflict:
      return stale(outcome.detail);
    case EditStatus::invalid:
      return context.failure(error(ErrorCode::refused, outcome.detail));
    case EditStatus::unavailable:
      return context.failure(error(ErrorCode::unavailable, outcome.detail));
    case EditStatus::in_doubt:
      return context.failure(error(ErrorCode::unreachable, outcome.detail));
    default:
      if (outcome.is_change() || if_match.empty() || outcome.etag == if_match)
        return context.success(value_of(outcome), 0);
      return stale("the data has changed since its etag was read: read it again");
  }
}

Handling handle_set(const EditHost& host, const SetRequest& request, const RouteCall& call) {
  if (auto refusal = refuse_without({Right::read, request.type}, call.request))
    return answer(std::move(*refusal));
  // Headers are not forwarded to the entity's home, and a caller must not believe that these protect it.
  if (call.request.is_conditional || !call.request.idempotency_keys.empty()) {
    return call.refuse(error(ErrorCode::invalid_argument,
                             "If-Match, If-None-Match and Idempotency-Key do not apply here: guard the "
                             "change with ?if_match=ETAG"));
  }
  Result<EditBatch> batch = batch_of(request);
  if (!batch) return call.refuse(batch.error());
  return at_home(host.shards, call, request, [&] {
    host.edit_entities(std::move(batch).value(),
                       [context = call.context, if_match = request.if_match](Result<EditOutcomes> result) {
                         context.deliver([context, if_match, result = std::move(result)] {
                           return result ? set_response(result.value().outcomes.front(), if_match, context)
                                         : context.failure(result.error());
                         });
                       });
    return wait_for(call.timeout);
  });
}

Result<EditOutcomes> outcomes_of_member(const MemberName& member, const Result<MemberAnswer>& reply) {
  if (!reply)
    return error(reply.error().code, "the entity's home is {}, and {}", member.text(), reply.error().message);
  if (reply.value().status == 200) {
    if (auto outcomes = read_reply<EditOutcomes>(reply.value().body)) return outcomes;
  }
  const auto refusal = read_reply<Problem>(reply.value().body);
  return error(reply.value().status == 503 ? ErrorCode::unavailable : ErrorCode::unreachable, "{}: {}",
               member.text(), refusal ? refusal.value().detail : "its reply cannot be read");
}

Handling handle_import(const EditHost& host, EditBatch batch, const RouteCall& call) {
  if (auto refusal = refuse_without({Right::read, batch.type}, call.request))
    return answer(std::move(*refusal));
  if (batch.edits.size() > edits_max)
    return call.refuse(error(ErrorCode::invalid_argument, "send at most {} edits in a request", edits_max));
  if (const auto known = host.describe_type(batch.type); !known) return call.refuse(known.error());
  if (!call.context.deliver) return call.no_capacity();
  std::map<std::uint64_t, MemberName> others;
  constexpr std::uint64_t here = 0;
  const auto locate = [&, type = batch.type](const Edit& edit) -> Result<std::uint64_t> {
    SHOAL_TRYV(edit.check());
    SHOAL_TRY(home, host.shards.other_home(type, edit.id));
    if (!home) return std::uint64_t{here};
    if (call.asker == Asker::member) return error(ErrorCode::unavailable, "the entity's shard is moving");
    return others.try_emplace(home->uid, *home).first->first;
  };
  const auto send = [&](std::uint64_t uid, EditBatch part, const Callback<EditOutcomes>& done) {
    if (uid == here) return host.edit_entities(std::move(part), done);
    EncodedRequest encoded = encode_request(endpoints::import_entities.operation, value_of(part));
    const MemberName& member = others.at(uid);
    // A silent member must not cost the caller the other members' outcomes.
    host.shards.call(member, {"POST", encoded.target, std::move(encoded.body), describe_caller(call.request)},
                     call.timeout / 2, [member, done](const Result<MemberAnswer>& reply) {
                       done(outcomes_of_member(member, reply));
                     });
  };
  scatter_edits<std::uint64_t>(std::move(batch), locate, send, Responder<EditOutcomes>(call).callback());
  return wait_for(call.timeout);
}

}  // namespace

void add_edit_routes(RouteTable& routes, const EditEntities& edit, const DescribeType& describe_type) {
  routes.begin_section(Section::entities);
  const EditHost host{routes.shards(), edit, describe_type};
  routes.add_plain(endpoints::set_entity, [host](const SetRequest& request, const RouteCall& call) {
    return handle_set(host, request, call);
  });
  routes.add_plain(endpoints::import_entities, [host](EditBatch batch, const RouteCall& call) {
    return handle_import(host, std::move(batch), call);
  });
}

}  // namespace shoal::management
