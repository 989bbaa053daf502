// The handlers for asks and tells.

#include <chrono>
#include <functional>
#include <utility>

#include "host/api/body_codec.hpp"
#include "host/api/entities.hpp"
#include "host/api/json_codec.hpp"
#include "host/api/trace_context.hpp"
#include "host/features/calls/routes/call_routes.hpp"
#include "host/http/idempotency_key.hpp"
#include "host/http/problem.hpp"
#include "host/http/token_file.hpp"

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

Handling handle_ask(const AskEntity& ask, AskRequest request, const RouteCall& call) {
  const std::chrono::milliseconds timeout(request.timeout_ms);
  Result<EntityMessage> message = message_of(std::move(request), call);
  if (!message) return call.refuse(message.error());
  if (!call.context.deliver) return call.no_capacity();
  ask(std::move(message).value(), [context = call.context](Result<Reply> result) mutable {
    context.deliver([result = std::move(result), target = std::move(context.target)] {
      return reply_response(result, target);
    });
  });
  return wait_for(timeout);
}

Handling handle_tell(const AskEntity& ask, const TellEntity& tell, TellRequest request,
                     const RouteCall& call) {
  const std::chrono::milliseconds timeout(request.timeout_ms);
  const std::string level = request.receipt;
  Result<EntityMessage> parsed = message_of(std::move(request), call);
  if (!parsed) return call.refuse(parsed.error());
  if (!call.context.deliver) return call.no_capacity();
  EntityMessage message = std::move(parsed).value();
  // Only the entity's home knows whether a key is new, so a tell with a key waits for its turn.
  const bool has_receipt = level != "none" || !message.idempotency_key.empty();
  if (has_receipt) message.receipt = level == "none" ? "processed" : level;
  (has_receipt ? ask : tell)(std::move(message), [context = call.context, level](Result<Reply> result) {
    context.deliver([result = std::move(result), level, target = context.target] {
      return receipt_response(result, level, target);
    });
  });
  return wait_for(timeout);
}

}  // namespace

void add_call_routes(RouteTable& routes, const AskEntity& ask, const TellEntity& tell) {
  routes.begin_section(Section::entities);
  routes.add_plain(endpoints::call_entity, std::bind_front(handle_ask, ask));
  routes.add_plain(endpoints::ask_entity, std::bind_front(handle_ask, ask));
  routes.add_plain(endpoints::tell_entity, std::bind_front(handle_tell, ask, tell));
}

}  // namespace shoal::management
