// Usage: compat_formats VERSION. Prints a line "NAME HEX" for a sample of each record and message, as this
// build writes it while that cluster version is active. Aborts unless each reads back.
#include <fmt/core.h>

#include "cluster/membership/wire.hpp"
#include "cluster/sharding/protocol/wire.hpp"
#include "cluster/transport/hello.hpp"
#include "host/application/calls.hpp"
#include "host/application/stored_history.hpp"
#include "host/deployment/report.hpp"
#include "host/lanes/ledgers/crash.hpp"
#include "host/lanes/remote/wire.hpp"
#include "host/lanes/replicas/pull_wire.hpp"
#include "host/management/http/member_wire.hpp"
#include "host/management/overview/report_wire.hpp"
#include "journal/kafka/kafka_message.hpp"
#include "journal/record_codec.hpp"
#include "tests/unit/cluster/sharding/sample_messages.hpp"

namespace shoal {
namespace {

void print(std::string_view name, std::string_view bytes) {
  fmt::print("{} ", name);
  for (const char byte : bytes) fmt::print("{:02x}", static_cast<unsigned char>(byte));
  fmt::print("\n");
}

constexpr auto encode_any = [](const auto& value) { return encode(value); };

template <class Value, class Decode, class Encode = decltype(encode_any)>
void sample(std::string_view name, const Value& value, Decode decode, Encode encode = {}) {
  const std::string bytes = encode(value);
  print(name, bytes);
  const auto decoded = decode(bytes);
  SHOAL_ASSERT(decoded && encode(decoded.value()) == bytes);
}

// Once a later version adds a kind, its sample is left out while an earlier version is active.
template <class Variant, class... Functions>
void each_kind(std::string_view name, const std::vector<Variant>& kinds, Functions... functions) {
  SHOAL_ASSERT(kinds.size() == std::variant_size_v<Variant> ||
               cluster::active_version() < cluster::this_build().version_max);
  for (const Variant& kind : kinds) sample(fmt::format("{}.{}", name, kind.index()), kind, functions...);
}

void print_records() {
  using namespace journal;
  const Event events[] = {{3, 1, "happened"}};
  const SourcePosition sources[] = {{9, 2, 40, 39, 1'700, 0xfedcba98, 11}};
  const Header headers[] = {{"id", "1"}, {"none", std::nullopt}};
  const Emit emits[] = {{"alerts", "key", std::nullopt, headers}};
  const Reminder reminders[] = {{"a", "check", 1'701, "payload"}};
  const StoredState states[] = {{"a", 1, 2, "state"}};
  const OffsetRange ranges[] = {{7, 9}};
  const SourceProgress progress[] = {{sources[0], ranges}};
  const PendingEmit pending[] = {{{Sequence(1), 2}, emits[0]}};
  const std::string_view entities[] = {"a", "b"};
  const ChangeTime times[] = {{"a", 1'702}};
  const TellBlock tells[] = {{"peer", ShardId(3), 77, 40, 1, "\1b\2do\2x\1a\1t\1r\6"}};
  const LetterMark letters[] = {{LetterEvent::settled, 1, 2, 3}};
  const AskAnswer answers[] = {{"key", 4, 5, 1, 2, 3, "body"}};
  const OpenAsk asks[] = {{1, 2, "content"}};
  Effects effects{1'703, "1.2.3", sources, emits, reminders, EmitId{Sequence(4), 2}};
  effects.answers = answers;
  effects.asks = asks;
  effects.tells = tells;
  effects.erased = entities;
  effects.letters = letters;
  RecordDecoder decoder;
  const auto read = [&](std::string_view bytes) -> Result<RecordBody> {
    SHOAL_TRY(record, decoder.decode(bytes));
    return record->body;
  };
  const auto write = [](const RecordBody& body) {
    std::string bytes(encoded_bytes(body), '\0');
    encode({{journal::TypeNumber(4), ShardId(5)}, Epoch(6), Sequence(7), kind_of(body)}, body, bytes.data());
    return bytes;
  };
  each_kind<RecordBody>(
      "record",
      {TurnRecord{"a", 12, 3, events, effects}, States{states, effects}, Snapshot{states[0], "1.2.3"},
       CheckpointBegin{}, CheckpointPart{progress, pending, reminders, answers, asks, tells, letters},
       CheckpointEnd{Sequence(50)}, Renew{effects.emits_done}, Closed{}, EntitiesStarted{entities},
       EntitiesStopped{entities}, Crashes{"crashes", "trace"}, Producer{"producer", Sequence{300}},
       ChangeTimes{times}, Watermarks{2, 3, 4, 5}},
      read, write);
  std::string message = std::string(kafka_head_bytes, '\0') + write(CheckpointBegin{});
  seal_kafka_message({KafkaMessageKind::records,
                      {},
                      {journal::TypeNumber(4), ShardId(5)},
                      Epoch(6),
                      OwnerId{8},
                      {9, 10},
                      0,
                      Sequence(7),
                      1,
                      11,
                      12},
                     "host", message);
  print("kafka", message);
}

void print_membership() {
  using namespace cluster;
  Member member{std::make_shared<Profile>(Profile{"a", "a:1", Uid{9}, {"role"}, 10, "0.1.0"}),
                MemberState::up,
                11,
                {12, 13, {}}};
  member.health.observers.insert(Uid{14});
  const Message message{MessageKind::refusal,
                        true,
                        false,
                        Uid{1},
                        Uid{2},
                        3,
                        4,
                        5,
                        Uid{6},
                        Bits(1),
                        {{member, 15'000}},
                        {{Uid{9}, 1, 2, 3, 4, 5, 6}},
                        {7},
                        8,
                        {{"key", "value"}},
                        "reason"};
  sample("membership", message, decode, [](const Message& one) {
    std::string bytes;
    encode(one, bytes);
    return bytes;
  });
  print("membership.hashes", fmt::format("{} {}", content_hash(member), view_hash(member)));
}

void print_transport() {
  using namespace transport;
  const Node node{"a", "a:1", cluster::Uid{1}};
  const Progresses progress{{{}, {FrameNumber{3}, FrameNumber{2}}}};
  each_kind<Greeting>("greeting",
                      {Hello{"shoal", node, SessionId{4}}, Welcome{node, progress}, Refusal{"reason"},
                       Acknowledgement{progress}, AckRequest{}},
                      decode_greeting);
  Batch batch(Channel::management);
  batch.set_number(FrameNumber{5});
  batch.add("message");
  print("frame", batch.frame());
}

const deployment::File old_file{std::string(64, 'a'), "1.0", 1};
const deployment::File new_file{std::string(64, 'b'), "2.0", 2};
const deployment::Promotion promotion{{5, 100}, 6};

void print_deployment() {
  using namespace deployment;
  sample("deployment",
         Deployment{"bank",
                    3,
                    Deployment::Step::switching,
                    Deployment::Cause::rollback,
                    old_file,
                    new_file,
                    {},
                    5,
                    {1},
                    7,
                    8,
                    9,
                    "note",
                    {"account"},
                    {{"account", "pay"}},
                    promotion,
                    {10, 11},
                    {12, 13},
                    14},
         decode_deployment, [](const Deployment& one) { return to_entry(one).bytes; });
  const Progress progress{true,
                          {{"1.0", old_file.sha256, 1, 2, 3}},
                          {{"account", true, false, true, 4, 1, {0, 3}}},
                          5,
                          {{"account", "id", "why"}},
                          "old",
                          "new",
                          {6, 7, 8, 9, 10, "example"},
                          11,
                          {{"library", "build"}}};
  const Differences differences{"a", "b", "c", "d", "e", {{"t", "x"}}, {{"t", "y"}}};
  sample("deployment.report",
         Report{3, true, {old_file}, false, {{new_file, "reason"}}, differences, progress}, decode_report);
}

void print_application() {
  using namespace application;
  const config::Document document{{{config::Document::Kind::sink, "out", {{"topic", "'out'"}}}}};
  const cluster::Version version = cluster::active_version();
  const Revision revision{3,
                          4,
                          "author",
                          "note",
                          document,
                          {{"bank", new_file, old_file, 5, {1}, true, 2, promotion}},
                          {{"account", 1}},
                          {"pause"},
                          AcceptedFile{7, document},
                          version,
                          version};
  sample("revision", revision, decode_revision);
  sample("history", History{revision}, decode_history, encode_history);
  print("history.signed", history_blob_of({revision}, journal::Sequence{8}, {"key"}));
  print("history.announcement", head_of(revision).announcement());
  print("history.page", encode_page({revision}, {}));
  sample("history.request", HistoryRequest{{1, "digest"}}, decode_history_request);
  sample("candidate", Candidate{revision, true, false}, decode_candidate);
  sample("verdict", Verdict{{"problem"}, {{"bank", "reset", "reason"}}, {{"in", "8"}}}, decode_verdict);
  sample("status",
         MemberStatus{{1, "digest"},
                      true,
                      2,
                      "waits",
                      "file",
                      "text",
                      {{"account", {"bank", 3, "murmur2", 4}}},
                      {"bank"},
                      {"audit"},
                      {"0.1.0", 5, 6}},
         decode_status);
}

void print_management() {
  using namespace management;
  each_kind<MemberMessage>(
      "call", {WireRequest{1, {"POST", "/v1", "body", "caller"}}, WireAnswer{1, 201, true, "piece"}},
      decode_member_message);
  HostReport report;
  report.busy_percent = 8;
  report.totals = {1, 2, 3, 4, 5, 6, 7};
  report.sources.emplace_back().name = "in";
  report.types.emplace_back().name = "account";
  report.sinks.emplace_back().name = "out";
  report.shards.emplace_back().shard = 9;
  sample("overview", report, decode_report, encode_report);
  sample("overview.history", std::vector<PeriodTotals>{{8, report.totals}}, decode_history, encode_history);
}

void print_lanes() {
  using namespace lanes;
  Hosts hosts(1);
  SectionWriter writer(hosts, 2);
  writer.begin(0);
  EnvelopeBuffer envelopes;
  const TellMark mark{.number = 3};
  writer.add(envelopes.add(
      {.hops = 4, .id = "to", .request_id = "key", .tell = &mark, .sender_id = "from", .event_time_ms = 5}));
  writer.add(envelopes.add({.kind = EnvelopeKind::ask,
                            .only_if_active = true,
                            .receipt = Receipt::processed,
                            .type = lanes::TypeNumber{8},
                            .shard = ShardId{9},
                            .message = MessageNumber{4},
                            .id = "to",
                            .traceparent = "trace",
                            .reply_to = {1, hosts.add(33), 6, 7},
                            .deadline_ns = 250'000'000,
                            .codec = SHOAL_CODEC_JSON}));
  writer.add(3, Credit{4, 5});
  writer.add(WatermarkReport{lanes::TypeNumber{8}, ShardId{9}, {1, 4, 3, 2}, false, true});
  print("section", writer.bytes());
  sample("pull", Pull{{1, 2, "id"}, true}, decode_pull, encode_pull);
  sample("pull.answer", PullAnswer{{1, 2}, true, {{FeedState::present, "id", "{}"}}}, decode_pull_answer,
         encode_pull_answer);
  Crash crash;
  crash.process = 1;
  crash.unix_ms = 2;
  crash.member = "a";
  crash.entity = "id";
  print("crash", encode_crash(crash));
}

}  // namespace
}  // namespace shoal

int main(int count, char** arguments) {
  using namespace shoal;
  SHOAL_ASSERT(count == 2);
  cluster::activate(static_cast<cluster::Version>(std::stoul(arguments[1])));
  print_records();
  print_membership();
  print_transport();
  each_kind("sharding", sharding::sample_messages(), sharding::decode);
  print_deployment();
  print_application();
  print_management();
  print_lanes();
}
