// `shoal shard`: where shards are, moves and pins.

#include <iostream>

#include "host/api/percent.hpp"
#include "host/command/arguments.hpp"
#include "host/command/command_line.hpp"
#include "host/command/command_options.hpp"
#include "host/command/output/shards_text.hpp"
#include "host/process/exit_code.hpp"

namespace shoal::command {
namespace {

void add_shard_number(const Command& command, management::ShardPath& shard) {
  add_entity_type(command, shard.type);
  command.number("shard", shard.shard, {}, "The shard's number").required();
}

management::PlaceShard& add_placement(const Command& command) {
  auto& request = command.state<management::PlaceShard>();
  add_shard_number(command, request);
  command.option("host", request.host, "The member's name or address").required().not_empty();
  return request;
}

void add_shard_list(const Command& command) {
  auto& request = command.state<management::TypePath>();
  command.option("type", request.type, "Only the shards of this type");
  const Client& client = add_client(command);
  const Watch& watch = add_watch(command);
  command.action([&] {
    if (request.type.empty()) return client.print(endpoints::list_shards, {}, shards_frame, watch);
    return client.print(endpoints::list_shards_of_type, request, shards_frame, watch);
  });
}

Exit explain_numbered_shard(const Client& client, const management::ShardPath& shard) {
  auto reply = client.call(endpoints::explain_shard, shard);
  if (!reply) {
    if (reply.error().http_status == 404)
      reply.error().message += fmt::format("\nif {} is the id of an entity, add --id", shard.shard);
    return reply.error();
  }
  std::cout << client.in_format({shard_text(reply.value().value)}, reply.value().json).page;
  return process::exit_ok;
}

void add_shard_explain(const Command& command) {
  auto& entity = command.state<management::EntityPath>();
  auto& is_id = command.state<bool>();
  add_entity_type(command, entity.type);
  command.option("which", entity.id, read_entity_id, "A shard's number, or an entity's id").required();
  command.flag("--id", is_id, "Treat a number as an entity's id");
  const Client& client = add_client(command, coordinator_timeout);
  command.action([&]() -> Exit {
    if (const auto number = read_number(entity.id); number && !is_id) {
      if (number.value() > UINT32_MAX)
        return error(ErrorCode::not_found, "there is no shard {0}\nif {0} is the id of an entity, add --id",
                     entity.id);
      return explain_numbered_shard(client, {entity.type, static_cast<std::uint32_t>(number.value())});
    }
    return client.print(endpoints::explain_shard_of_entity, entity, [&](const sharding::Explanation& shard) {
      return fmt::format("{} is in {}", management::percent_encode(entity.id), shard_text(shard));
    });
  });
}

void add_shard_move(const Command& command) {
  const auto& request = add_placement(command);
  const Client& client = add_client(command, coordinator_timeout);
  command.footer(
      "A durable shard keeps running until the new host has read its log, or has not gained on it for "
      "sharding.warm_up_timeout. The strategy leaves it there for sharding.cooldown. 'shoal shard pin' keeps "
      "it there.");
  command.action([&] { return client.print(endpoints::move_shard, request, move_text); });
}

void add_shard_pin(const Command& command) {
  const auto& request = add_placement(command);
  const Client& client = add_client(command, coordinator_timeout);
  command.footer("While that host is unavailable, the strategy allocates the shard.");
  command.action([&] {
    return client.print(endpoints::pin_shard, request,
                        [&](const management::Pins& pins) { return pin_text(pins, request.shard); });
  });
}

void add_shard_unpin(const Command& command) {
  auto& request = command.state<management::ShardPath>();
  add_shard_number(command, request);
  const Client& client = add_client(command, coordinator_timeout);
  command.action([&] {
    return client.print(endpoints::unpin_shard, request,
                        [&](const management::Pins& pins) { return pin_text(pins, request.shard); });
  });
}

}  // namespace

void add_shard_commands(const Command& root) {
  const Command shard = root.group("shard", "Inspect, move and pin shards");
  add_shard_list(shard.add("list", "Show where each shard is, or why it is not running"));
  add_shard_explain(shard.add("explain", "Explain where a shard is, since when, and why"));
  add_shard_move(shard.add("move", "Move a shard now"));
  add_shard_pin(shard.add("pin", "Keep a shard on a host, also across restarts"));
  add_shard_unpin(shard.add("unpin", "Let the strategy allocate a shard again"));
}

}  // namespace shoal::command
