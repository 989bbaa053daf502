// The handlers for entities.

#include "host/management/api/entities.hpp"

#include <algorithm>

#include "host/management/api/body_codec.hpp"
#include "host/management/api/json_codec.hpp"
#include "host/management/api/trace_context.hpp"
#include "host/management/http/idempotency_key.hpp"
#include "host/management/http/problem.hpp"
#include "host/management/http/request_guard.hpp"
#include "host/management/routes/routes.hpp"

namespace shoal::management {
namespace {

Result<EntityMessage> message_of(AskRequest request, const RouteCall& call) {
  SHOAL_TRY(key, read_idempotency_key(call.request.idempotency_keys));
  EntityMessage message;
  message.type = std::move(request.type);
  message.id = std::move(request.id);
  message.message = std::move(request.message);
  message.body = std::move(request.body);
  message.timeout_ms = request.timeout_ms;
  if (const auto& header = call.request.traceparent) {
    TraceContext::Text buffer;
    message.traceparent = TraceContext::parse(*header).format(buffer);
  }
  const auto& caller = call.request.caller;
  message.idempotency_key =
      caller && !key.empty() ? scope_idempotency_key(caller->name, key) : std::move(key);
  return message;
}

Response reply_response(const Result<Reply>& result, const std::string& target) {
  if (!result) return problem_of_change(result.error(), target);
  const Reply& reply = result.value();
  if (reply.status == SHOAL_STATUS_NO_REPLY) return Response{204, {}, {}, {}};
  if (reply.status != SHOAL_STATUS_OK) return problem(reply.status, reply.error, target);
  Result<std::string> body = to_json(reply.body, reply.codec);
  if (!body)
    return problem(error(body.error().code, "the entity replied, but {}", body.error().message), target);
  return json_response(200, std::move(body).value());
}

Response receipt_response(const Result<Reply>& result, const std::string& level, const std::string& target) {
  const bool has_succeeded =
      result && (result.value().status == SHOAL_STATUS_OK || result.value().status == SHOAL_STATUS_NO_REPLY);
  if (!has_succeeded) return reply_response(result, target);
  if (level == "none") return Response{202, {}, {}, {}};
  return json_response(200, write_json(value_of(Receipt{level})));
}

Handling handle_ask(HostApi& host, AskRequest request, const RouteCall& call) {
  const std::chrono::milliseconds timeout(request.timeout_ms);
  Result<EntityMessage> message = message_of(std::move(request), call);
  if (!message) return call.refuse(message.error());
  if (!call.context.deliver) return call.no_capacity();
  host.ask(std::move(message).value(), [context = call.context](Result<Reply> result) mutable {
    context.deliver([result = std::move(result), target = std::move(context.target)] {
      return reply_response(result, target);
    });
  });
  return wait_for(timeout);
}

Handling handle_tell(HostApi& host, TellRequest request, const RouteCall& call) {
  const std::chrono::milliseconds timeout(request.timeout_ms);
  const std::string level = request.receipt;
  Result<EntityMessage> parsed = message_of(std::move(request), call);
  if (!parsed) return call.refuse(parsed.error());
  if (!call.context.deliver) return call.no_capacity();
  EntityMessage message = std::move(parsed).value();
  if (level == "none" && message.idempotency_key.empty()) {
    message.timeout_ms = 0;
    host.tell(std::move(message), [context = call.context](Result<void> result) {
      context.deliver([result = std::move(result), target = context.target] {
        return result ? Response{202, {}, {}, {}} : problem(result.error(), target);
      });
    });
    return wait_for(timeout);
  }
  // Only the entity's home knows whether a key is new, so a tell with a key waits for its turn.
  message.receipt = level == "none" ? "processed" : level;
  host.ask(std::move(message), [context = call.context, level](Result<Reply> result) {
    context.deliver([result = std::move(result), level, target = context.target] {
      return receipt_response(result, level, target);
    });
  });
  return wait_for(timeout);
}

// The host is asked for one item more than the limit, which shows whether the list is truncated.
template <class Item, class List>
Callback<std::vector<Item>> truncating(const ListQuery& query, const Responder<List>& respond) {
  return respond.template with<std::vector<Item>>([query](std::vector<Item> items) {
    const bool is_truncated = items.size() > query.limit;
    items.resize(std::min(items.size(), query.limit));
    return List{query.type, std::move(items), is_truncated};
  });
}

Result<EntityState> state_of(const EntityPath& entity, EntityState shown) {
  Result<std::string> state = to_json(shown.state, SHOAL_CODEC_JSON);
  if (!state)
    return error(ErrorCode::failed, "the module described the entity, but {}", state.error().message);
  shown.type = entity.type;
  shown.id = entity.id;
  shown.state = std::move(state).value();
  return shown;
}

}  // namespace

void add_entity_routes(Router& router, HostApi& host) {
  router.add_plain(endpoints::call_entity, [&host](CallRequest request, const RouteCall& call) {
    return handle_ask(host, std::move(request), call);
  });
  router.add_plain(endpoints::ask_entity, [&host](AskRequest request, const RouteCall& call) {
    return handle_ask(host, std::move(request), call);
  });
  router.add_plain(endpoints::tell_entity, [&host](TellRequest request, const RouteCall& call) {
    return handle_tell(host, std::move(request), call);
  });
  router.add(endpoints::list_entities, [&host](const ListQuery& query, const Responder<EntityList>& respond) {
    host.list_entities(query.type, query.limit + 1, truncating<std::string>(query, respond));
  });
  router.add(
      endpoints::show_entity, [&host](const EntityPath& entity, const Responder<EntityState>& respond) {
        const auto convert = [entity](EntityState shown) { return state_of(entity, std::move(shown)); };
        host.describe_entity(entity.type, entity.id, respond.with<EntityState>(convert));
      });
  router.add(endpoints::list_rows, [&host](const RowsRequest& request, const Responder<RowsPage>& respond) {
    host.list_rows(request, respond.with<RowsPage>([](RowsPage page) { return page; }));
  });
  router.add(endpoints::show_history,
             [&host](const HistoryRequest& request, const Responder<HistoryPage>& respond) {
               const auto convert = [request](const EntityHistory& history) {
                 return HistoryPage{request.type, request.id, history.records(), history.next};
               };
               host.entity_history(request.type, request.id, {request.from, request.limit},
                                   respond.with<EntityHistory>(convert));
             });
  router.add(endpoints::list_parked, [&host](const ListQuery& query, const Responder<ParkedList>& respond) {
    host.list_parked(query.type, query.limit + 1, truncating<ParkedEntity>(query, respond));
  });
  router.add(endpoints::park_entity, [&host](const EntityPath& entity, const Responder<Nothing>& respond) {
    host.park_entity(entity.type, entity.id, respond.with<void>([] { return Nothing{}; }));
  });
  router.add(endpoints::unpark_entity, [&host](const EntityPath& entity, const Responder<Nothing>& respond) {
    host.unpark_entity(entity.type, entity.id, respond.with<void>([] { return Nothing{}; }));
  });
  router.add(endpoints::erase_entity, [&host](const EntityPath& entity, const Responder<Nothing>& respond) {
    host.erase_entity(entity.type, entity.id, respond.with<void>([] { return Nothing{}; }));
  });
}

}  // namespace shoal::management
