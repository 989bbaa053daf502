#include "host/features/calls/entity_calls.hpp"

#include <algorithm>
#include <chrono>
#include <functional>
#include <utility>

#include "host/api/body_codec.hpp"
#include "host/sources/cluster_type.hpp"
#include "shoal/base/bytes.hpp"

namespace shoal::control {
namespace {

constexpr std::size_t messages_listed_max = 20;

std::string message_names(const modules::KnownType& type) {
  std::string names;
  std::size_t listed = 0;
  for (const modules::MessageType& known : type.messages()) {
    if (listed++ == messages_listed_max) return names + ", and more";
    names += (names.empty() ? "" : ", ") + known.name;
  }
  return names;
}

}  // namespace

static_assert(management::body_bytes_max == engine::body_bytes_max, "the lanes get what management takes");

EntityCalls::EntityCalls(HostParts& host) : host_(host) {
  add_call_routes(host.routes, std::bind_front(&EntityCalls::ask, this),
                  std::bind_front(&EntityCalls::tell, this));
  add_type_routes(host.routes, std::bind_front(&EntityCalls::describe_type, this));
  host.features.on_join(std::bind_front(&ForeignTypes::attach, &foreign_types_));
  host.features.on_poll(std::bind_front(&ForeignTypes::poll, &foreign_types_));
  host.health.add_checks([this](HostHealth::Checks& checks) {
    std::ranges::find(checks, "modules", &management::Check::name)
        ->add(management::Severity::starting, {.code = "type_loading", .cause = foreign_types_.issue()});
  });
}

Result<engine::Catalogue::Entry> EntityCalls::find_receiver(const std::string& type) const {
  const auto open = host_.refuses_local_messages ? host_.types.find(type) : nullptr;
  if (host_.refuses_messages || (open != nullptr && open->is_local))
    return error(ErrorCode::unavailable, "the host is shutting down");
  auto entry = host_.types.known(type);
  if (!entry) {
    const std::string learns = foreign_types_.issue(type);
    return learns.empty() ? host_.shards.why_not_open(type)
                          : error(ErrorCode::unavailable, learns + ": try again");
  }
  SHOAL_TRYV(host_.shards.check_runs(type));
  return std::move(*entry);
}

Result<EntityCalls::TypedMessage> EntityCalls::make_message(const management::EntityMessage& message) const {
  SHOAL_TRY(entry, find_receiver(message.type));
  SHOAL_TRYV(check_entity_id(message.id, message.type, *entry.placement));
  const modules::KnownType& type = *entry.type;
  const modules::MessageType* known = type.find_message(message.message);
  if (known == nullptr) {
    if (foreign_types_.is_outdated(message.type))
      return error(ErrorCode::unavailable, "this host is fetching the messages of type {}: try again",
                   message.type);
    const std::string advice =
        host_.config.get()->cluster.is_on()
            ? "; to add it, " + sources::module_advice(*host_.config.get(), message.type)
            : "";
    return error(ErrorCode::not_found, "type {} has no message '{}'; it has: {}{}", message.type,
                 message.message, message_names(type), advice);
  }
  using enum management::LongNumbers;
  const bool is_exact = (known->flags & SHOAL_MESSAGE_TYPE_EXACT_NUMBERS) != 0;
  SHOAL_TRY(body, management::transcode(message.body, known->codec, is_exact ? exact : rounded));
  engine::Message made;
  made.type = type.number;
  made.shard = entry.placement->place(to_bytes(message.id));
  made.id = message.id;
  made.message = known->number;
  made.body = std::move(body);
  made.traceparent = message.traceparent;
  made.request_id = message.idempotency_key;
  return TypedMessage{std::move(entry), std::move(made)};
}

void EntityCalls::ask(const management::EntityMessage& message,
                      management::Callback<management::Reply> done) const {
  auto made = make_message(message);
  if (!made) return done(made.error());
  if (message.receipt == "persisted" && !made.value().type.is_durable) {
    return done(management::Reply{SHOAL_STATUS_UNSUPPORTED, SHOAL_CODEC_JSON, "",
                                  fmt::format("the receipt \"persisted\" needs a durable type, but the "
                                              "durability of type {} is none: use \"processed\"",
                                              message.type)});
  }
  if (!message.receipt.empty()) {
    made.value().message.receipt =
        message.receipt == "accepted" ? engine::Receipt::accepted : engine::Receipt::processed;
  }
  await(made.value(), message.timeout_ms, std::move(done));
}

void EntityCalls::await(TypedMessage& made, std::uint32_t timeout_ms,
                        management::Callback<management::Reply> done) const {
  engine::Message& asked = made.message;
  asked.deadline = std::chrono::steady_clock::now() + std::chrono::milliseconds(timeout_ms);
  asked.on_reply = [done = std::move(done)](Result<engine::Reply> reply) {
    if (!reply) return done(reply.error());
    engine::Reply& turn = reply.value();
    if (turn.status == SHOAL_STATUS_OK)
      return done(management::Reply{turn.status, turn.codec, std::move(turn.body), ""});
    done(management::Reply{turn.status, turn.codec, "", std::move(turn.body)});
  };
  if (!host_.lanes.put(*made.type.placement, asked))
    asked.on_reply(error(ErrorCode::overloaded, "the inbox of the entity's lane is full: try again later"));
}

void EntityCalls::tell(const management::EntityMessage& message,
                       management::Callback<management::Reply> done) const {
  auto made = make_message(message);
  if (!made) return done(made.error());
  // A durable shard releases this receipt only after the turn's commit.
  if (made.value().type.is_durable) {
    made.value().message.receipt = engine::Receipt::processed;
    return await(made.value(), message.timeout_ms, std::move(done));
  }
  if (!host_.lanes.put(*made.value().type.placement, made.value().message)) {
    return done(error(ErrorCode::overloaded, "the inbox of the entity's lane is full: try again later"));
  }
  done(management::Reply{});
}

Result<management::TypeDescription> EntityCalls::describe_type(const std::string& type) const {
  SHOAL_TRYV(host_.shards.check_runs(type));
  return foreign_types_.description(type);
}

}  // namespace shoal::control
