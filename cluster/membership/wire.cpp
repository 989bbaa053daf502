#include "cluster/membership/wire.hpp"

#include <algorithm>
#include <memory>
#include <utility>

#include "cluster/codec.hpp"

namespace shoal::cluster {

namespace {

constexpr std::int64_t milliseconds_per_second = 1'000;

void fields(Codec& codec, Profile& profile) {
  codec.number("uid of a record", profile.uid.value);
  codec.require(profile.uid != Uid{}, "uid of a record", "is 0");
  codec.text("name", profile.name);
  codec.text("address", profile.address);
  codec.list("roles", profile.roles, wire_list_max,
             [](Codec& each, std::string& role) { each.text("role", role); });
  codec.number("downing timeout", profile.stable_after_ms);
  codec.text("release", profile.release);
}

void fields(Codec& codec, Observers& observers) {
  std::size_t count = observers.size();
  codec.choice("number of observers", count, Observers::observers_max);
  Uid last;
  for (std::size_t index = 0; index < count; ++index) {
    Uid uid = observers.begin()[index];
    codec.number("observer", uid.value);
    codec.require(std::exchange(last, uid) < uid, "observer", "is out of order");
    if (codec.is_reading() && codec.ok()) observers.insert(uid);
  }
}

void fields(Codec& codec, Record& record) {
  Member& member = record.member;
  if (codec.is_reading()) member.profile = std::make_shared<Profile>();
  fields(codec, const_cast<Profile&>(*member.profile));
  codec.number("up number", member.up_number);
  codec.number("refutation", member.health.refutation);
  codec.number("unreachable_through", member.health.unreachable_through);
  auto age_s = static_cast<std::uint32_t>(
      std::clamp<std::int64_t>(record.removed_age_ms / milliseconds_per_second, 0, UINT32_MAX));
  codec.number("age", age_s);
  if (codec.is_reading()) record.removed_age_ms = age_s * milliseconds_per_second;
  codec.choice("state", member.state, MemberState::removed);
  fields(codec, member.health.observers);
}

void fields(Codec& codec, NodeMetrics& metrics) {
  codec.number("uid of metrics", metrics.uid.value);
  codec.require(metrics.uid != Uid{}, "uid of metrics", "is 0");
  codec.number("sequence of metrics", metrics.sequence);
  codec.number("processor use", metrics.cpu_permille);
  codec.number("lanes' load", metrics.lanes_permille);
  codec.number("memory", metrics.memory_mib);
  codec.number("shards", metrics.shards);
  codec.number("lag", metrics.lag);
}

void fields(Codec& codec, Settings::value_type& setting) {
  codec.text("name of a setting", setting.first);
  codec.text("setting", setting.second);
}

void fields(Codec& codec, Message& message) {
  codec.constant("version", wire_version);
  codec.choice("kind", message.kind, MessageKind::refusal);
  codec.flag("accepted", message.accepted);
  codec.flag("converged", message.is_view_agreed);
  codec.number("sender", message.from.value);
  codec.number("receiver", message.to.value);
  codec.number("content", message.content);
  codec.number("view", message.view);
  codec.number("sequence", message.sequence);
  codec.number("subject", message.subject.value);
  codec.number("wanted buckets", message.wanted);
  std::vector<std::uint64_t> acknowledged = message.acknowledged.words();
  codec.list("acknowledgements", acknowledged);
  if (codec.is_reading()) message.acknowledged = Bits(std::move(acknowledged));
  codec.list("buckets", message.buckets);
  codec.list("records", message.records, wire_list_max, fields);
  codec.list("metrics", message.metrics, wire_list_max, fields);
  codec.list("settings", message.settings, wire_list_max, fields);
  codec.note("reason", message.reason);
}

}  // namespace

std::size_t wire_bytes(const Record& record) {
  return Codec::encoded_bytes(record,
                              [](Codec& codec, Record& one) { codec.element("record", one, fields); });
}

std::size_t wire_bytes(const Message& message) { return Codec::encoded_bytes(message, fields); }

void encode(const Message& message, std::string& bytes) { bytes += Codec::encode(message, fields); }

Result<Message> decode(std::string_view bytes) {
  return Codec::decode<Message>("membership message", bytes, fields, wire_message_bytes_max);
}

}  // namespace shoal::cluster
