#include "cluster/sharding/protocol/wire.hpp"

#include <algorithm>
#include <cstdint>

#include "cluster/codec.hpp"

namespace shoal::sharding {

namespace {

using cluster::Codec;

constexpr std::uint8_t wire_version = 1;
constexpr std::uint8_t about_homes = 2;
// Epochs and decision numbers continue from received values, and must never wrap around.
constexpr std::uint64_t counter_max = std::uint64_t{1} << 62;
constexpr std::uint64_t wall_ms_max = std::uint64_t{1} << 60;  // differences of times must not overflow
constexpr std::uint32_t lanes_max = 65'536;

void fields(Codec& codec, Uid& member) { codec.number("member", member.value); }

void fields(Codec& codec, Decision& decision) {
  codec.number("epoch", decision.epoch);
  codec.number("number", decision.number);
  codec.require(decision.epoch < counter_max && decision.number < counter_max, "a decision", "is too high");
}

void fields(Codec& codec, ShardKey& key) {
  codec.number("type", key.type.value);
  codec.number("shard", key.shard.value);
}

void fields(Codec& codec, TypeSpec& spec) {
  codec.text("name", spec.name, name_bytes_max);
  codec.number("shards", spec.shards);
  codec.require(spec.shards <= shards_max, "shards", "are too many");
  codec.choice("durability", spec.durability, Durability::events);
  codec.text("partitioner", spec.partitioner, name_bytes_max);
  codec.number("definition", spec.definition);
}

void fields(Codec& codec, TypeRecord& type) {
  codec.number("type", type.number.value);
  fields(codec, type.spec);
  fields(codec, type.barrier.since);
  codec.text("waits for", type.barrier.waits_for, text_bytes_max);
  codec.flag("overdue", type.barrier.is_overdue);
}

void fields(Codec& codec, WarmUp& warm_up) {
  codec.number("destination", warm_up.member.value);
  fields(codec, warm_up.decision);
  codec.choice("cause", warm_up.cause, Cause{0xff});
  codec.text("reason", warm_up.reason, text_bytes_max);
}

void fields(Codec& codec, HomeRecord& record) {
  auto& home = record.home;
  fields(codec, record.key);
  for (auto* owner : {&home.owner, &home.former}) {
    codec.number("member", owner->member.value);
    fields(codec, owner->decision);
  }
  codec.choice("cause", home.cause, Cause{0xff});
  codec.flag("overdue", home.is_overdue);
  codec.number("state version", home.state_version);
  codec.number("time", home.decided_at_ms);
  codec.text("text", home.text, text_bytes_max);
  codec.text("handover", home.handover, handover_bytes_max);
  codec.number("cooldown", home.cooldown_until_ms);
  codec.number("cooldown's members", home.cooldown_members);
  fields(codec, home.warm_up);
  codec.list("standbys", home.standbys, standbys_max + 1, fields);
}

void fields(Codec& codec, Setting& setting) {
  codec.text("key", setting.key, choice_bytes_max);
  codec.text("value", setting.value, choice_bytes_max);
}

void fields(Codec& codec, Choice& choice) {
  codec.text("strategy", choice.strategy, choice_bytes_max);
  codec.list("settings", choice.settings, choice_bytes_max, fields);
  codec.require(choice.bytes() <= choice_bytes_max, "settings", "are too long");
}

void fields(Codec& codec, PolicyRecord& record) {
  auto& policy = record.policy;
  codec.number("type", record.type.value);
  fields(codec, policy.choice);
  codec.number("time", policy.set_at_ms);
  codec.number("end of the pause", policy.paused_until_ms);
  codec.number("pause", policy.paused_for_ms);
  codec.require(policy.paused_for_ms <= pause_for_ms_max, "pause", "is too long");
}

void fields(Codec& codec, PinRecord& pin) {
  fields(codec, pin.key);
  codec.text("host", pin.host, cluster::wire_text_bytes_max);
}

void fields(Codec& codec, TypeChoice& chosen) {
  codec.number("type", chosen.type.value);
  fields(codec, chosen.choice);
}

void fields(Codec& codec, StrategyOffer& offer) {
  codec.text("name", offer.name, name_bytes_max);
  codec.text("version", offer.version, name_bytes_max);
}

void fields(Codec& codec, ShardLoad& load) {
  fields(codec, load.key);
  fields(codec, load.decision);
  codec.number("work", load.work_us);
  codec.number("time", load.measured_ms);
  codec.number("memory", load.memory_bytes);
  codec.number("log", load.log_bytes);
}

void fields(Codec& codec, LocalReader& reader) {
  fields(codec, reader.key);
  codec.choice("state", reader.state, ReaderState::blocked);
  codec.number("lag in bytes", reader.lag_bytes);
  codec.number("lag in time", reader.lag_ms);
}

void fields(Codec& codec, Loads& loads) {
  codec.number("memory", loads.memory_bytes);
  codec.number("memory limit", loads.memory_bytes_max);
  codec.list("shards", loads.shards, shards_max, fields);
  codec.list("readers", loads.readers, shards_max, fields);
}

void fields(Codec& codec, Offer& offer) {
  codec.number("type", offer.number.value);
  fields(codec, offer.spec);
  codec.require(offer.spec.shards > 0, "shards", "are missing");
  codec.number("wanted definition", offer.wanted_definition);
  codec.text("role", offer.role, name_bytes_max);
  codec.number("state version", offer.state_version);
  codec.flag("is preparing", offer.is_preparing);
  codec.text("group", offer.group, name_bytes_max);
  codec.text("assigned shards", offer.assigned, shards_max / 8);
  codec.choice("standbys", offer.standbys, std::uint8_t{standbys_max});
  if (codec.since(2)) codec.flag("is suspended", offer.is_suspended);
}

void fields(Codec& codec, LocalShard& shard) {
  fields(codec, shard.key);
  fields(codec, shard.decision);
  codec.choice("phase", shard.phase, Phase::refused);
  codec.number("state version", shard.state_version);
  fields(codec, shard.standing);
  codec.text("handover", shard.handover, handover_bytes_max);
  codec.choice("stall", shard.stall, Stall::own);
}

void fields(Codec& codec, Fitness& fitness) {
  codec.number("stalled", fitness.stalled.bits);
  codec.number("suspected", fitness.suspected.bits);
  codec.flag("probation", fitness.is_on_probation);
}

void fields(Codec& codec, Ping& ping) {
  codec.list("silent members", ping.silent, cluster::wire_list_max, fields);
  codec.list("broken links", ping.broken, cluster::wire_list_max, fields);
  codec.list("sidelined members", ping.sidelined, cluster::wire_list_max, fields);
  codec.flag("journal", ping.lacks_journal);
}

void fields(Codec& codec, ClockQuery& query) { codec.number("sent", query.sent_ms); }

void fields(Codec& codec, ClockReply& reply) {
  codec.number("sent", reply.sent_ms);
  codec.number("time", reply.wall_ms);
  codec.require(reply.wall_ms < wall_ms_max, "time", "is too high");
}

void fields(Codec& codec, std::string& name) { codec.text("name", name, name_bytes_max); }

void fields(Codec& codec, DeploymentVersion& version) {
  codec.text("module", version.module, name_bytes_max);
  codec.number("number", version.number);
  codec.require(version.number <= deployment_number_max, "number", "is too high");
}

void fields(Codec& codec, Deployment& deployment) {
  fields(codec, deployment.version);
  codec.text("contents", deployment.contents, Codec::any_size);
  codec.list("types", deployment.types, types_max, fields);
  codec.require(deployment.check().has_value(), "a deployment", "is out of bounds");
}

void fields(Codec& codec, SourcePause& pause) {
  codec.text("source", pause.source, name_bytes_max);
  codec.flag("paused", pause.is_paused);
}

void fields(Codec& codec, Update& update) {
  fields(codec, update.base);
  fields(codec, update.version);
  codec.require(update.base < update.version, "version", "is not above its base");
  codec.number("piece", update.piece);
  codec.number("pieces", update.pieces);
  codec.require(update.piece < update.pieces && update.pieces <= (update.is_whole() ? pieces_max : 1),
                "piece", "is invalid");
  codec.list("types", update.types, 2 * types_max, fields);
  codec.list("homes", update.homes, shards_max, fields);
  codec.list("policies", update.policies, 2 * types_max, fields);
  codec.list("pins", update.pins, cluster::wire_list_max, fields);
  codec.list("deployments", update.deployments, deployments_max, fields);
  codec.list("sources", update.sources, paused_sources_max, fields);
}

void fields(Codec& codec, Heartbeat& heartbeat) {
  fields(codec, heartbeat.version);
  codec.number("report", heartbeat.report_sequence);
  codec.flag("plans", heartbeat.plans_shards);
}

void fields(Codec&, TableWanted&) {}

void fields(Codec& codec, Report& report) {
  codec.number("sequence", report.sequence);
  codec.number("epoch", report.epoch);
  codec.require(report.epoch < counter_max, "epoch", "is too high");
  codec.number("coordinator", report.coordinator.value);
  fields(codec, report.version);
  codec.number("lanes", report.lanes);
  codec.require(report.lanes > 0 && report.lanes <= lanes_max, "lanes", "are out of range");
  codec.list("offers", report.offers, types_max, fields);
  const auto is_first = [&](const Offer& offer) { return report.find(offer.number) == &offer; };
  codec.require(std::ranges::all_of(report.offers, is_first), "offers", "name a type twice");
  codec.list("shards", report.shards, cluster::wire_list_max, fields);
  const auto disorder = std::ranges::adjacent_find(report.shards, std::greater_equal{}, &LocalShard::key);
  codec.require(disorder == report.shards.end(), "shards", "are out of order");
  codec.flag("broken", report.has_broken_journal);
  codec.number("revision", report.revision);
  codec.optional("settled revision", report.settled_revision);
  codec.list("choices", report.choices, types_max, fields);
  codec.list("strategies", report.strategies, strategies_max, fields);
  codec.list("deployments", report.deployments, deployments_max, fields);
  fields(codec, report.fitness);
  codec.list("readers", report.readers, shards_max, fields);
  const auto misplaced = std::ranges::adjacent_find(report.readers, std::greater_equal{}, &LocalReader::key);
  codec.require(misplaced == report.readers.end(), "readers", "are out of order");
  codec.flag("allows warm-up", report.allows_warm_up);
}

void fields(Codec& codec, ListedMember& member) {
  fields(codec, member.uid);
  codec.text("name", member.name, cluster::wire_text_bytes_max);
  codec.text("address", member.address, cluster::wire_text_bytes_max);
}

void fields(Codec& codec, ClusterRecord& record) {
  fields(codec, record.writer);
  codec.text("cluster", record.cluster, name_bytes_max);
  codec.text("data directory", record.data_directory_id, name_bytes_max);
  codec.list("members", record.members, cluster::wire_list_max, fields);
  codec.list("downed members", record.downed, ClusterRecord::downed_max, fields);
}

void fields(Codec&, Renewal&) {}

void fields(Codec& codec, Now& time) {
  codec.number("steady time", time.ms);
  codec.number("wall time", time.wall_ms);
  codec.require(static_cast<std::uint64_t>(time.ms) < counter_max && time.wall_ms < counter_max, "a time",
                "is out of range");
}

void fields(Codec& codec, LeaseRequest& request) {
  fields(codec, request.sent);
  fields(codec, request.echo);
}

void fields(Codec& codec, LeaseGrant& grant) {
  fields(codec, grant.requested);
  fields(codec, grant.sent);
  codec.number("duration", grant.duration_ms);
}

void message_fields(Codec& codec, Message& message) {
  codec.constant("version", wire_version);
  codec.constant("subject", about_homes);
  std::size_t kind = message.index();
  codec.choice("kind", kind, std::variant_size_v<Message> - 1);
  if (codec.is_reading()) {
    const Message kinds[] = {Update{},     Heartbeat{},    TableWanted{}, Report{},     Loads{},
                             Deployment{}, Ping{},         ClockQuery{},  ClockReply{}, ClusterRecord{},
                             Renewal{},    LeaseRequest{}, LeaseGrant{}};
    message = kinds[kind];
  }
  std::visit([&](auto& body) { fields(codec, body); }, message);
}

}  // namespace

std::string encode(const Message& message) { return Codec::encode(message, message_fields); }

Result<Message> decode(std::string_view bytes) {
  return Codec::decode<Message>("sharding message", bytes, message_fields, message_bytes_max);
}

}  // namespace shoal::sharding
