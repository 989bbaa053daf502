// Usage: compat_formats VERSION [NAME HEX]... Prints a line "NAME HEX" for a sample of each record and
// message, as this build writes it while that cluster version is active. It also decodes those of the given
// samples that have a decoder here, and prints "decoded NAME" for each. Aborts if a sample does not decode.
#include <fmt/core.h>

#include <map>

#include "cluster/membership/wire.hpp"
#include "cluster/sharding/protocol/wire.hpp"
#include "cluster/transport/hello.hpp"
#include "host/application/calls.hpp"
#include "host/application/stored_history.hpp"
#include "host/deployment/report.hpp"
#include "host/engine/context/beat.hpp"
#include "host/engine/messages/stored_message.hpp"
#include "host/engine/remote/wire.hpp"
#include "host/engine/replicas/pull_wire.hpp"
#include "host/engine/shard_log/transactional_emits.hpp"
#include "host/engine/shard_tables/stored_keys.hpp"
#include "host/engine/shard_tables/stored_timers.hpp"
#include "host/engine/shard_tables/tell_windows.hpp"
#include "host/engine/turns/crash.hpp"
#include "host/engine/turns/forwarded_record.hpp"
#include "host/engine/turns/row_changes.hpp"
#include "host/engine/turns/turn_trace.hpp"
#include "host/features/backup/manifest.hpp"
#include "host/features/dead_letters/lane/letter_wire.hpp"
#include "host/features/dead_letters/retained_wire.hpp"
#include "host/features/diagnostics/overview/report_wire.hpp"
#include "host/http/member_wire.hpp"
#include "host/node/loopback_key.hpp"
#include "host/transactions/output_offsets.hpp"
#include "journal/file/sector.hpp"
#include "journal/kafka/kafka_catalog.hpp"
#include "journal/kafka/kafka_message.hpp"
#include "journal/record_codec.hpp"
#include "journal/store/store_codec.hpp"
#include "tests/unit/cluster/sharding/sample_messages.hpp"

namespace shoal {
namespace {

std::map<std::string, std::string, std::less<>> given_samples;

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
  if (const auto given = given_samples.find(name); given != given_samples.end()) {
    SHOAL_ASSERT(decode(given->second).has_value());
    fmt::print("decoded {}\n", name);
  }
}

// Once a later version adds a kind, its sample is left out while an earlier version is active.
template <class Variant, class... Functions>
void each_kind(std::string_view name, const std::vector<Variant>& kinds, Functions... functions) {
  SHOAL_ASSERT(kinds.size() == std::variant_size_v<Variant> ||
               cluster::active_version() < cluster::this_build().version_max);
  for (const Variant& kind : kinds) sample(fmt::format("{}.{}", name, kind.index()), kind, functions...);
}

std::string write_record(const journal::RecordBody& body) {
  using namespace journal;
  std::string bytes(encoded_bytes(body), '\0');
  encode({{journal::TypeNumber(4), ShardId(5)}, Epoch(6), Sequence(7), kind_of(body)}, body, bytes.data());
  return bytes;
}

void print_records() {
  using namespace journal;
  const Event events[] = {{3, 1, "happened"}};
  const SourcePosition sources[] = {
      {9, 2, 40, 39, 1'700, 0xfedcba98, 11}, {9, 3, seek_offset, 41}, {9, 4, watermark_offset, 42, 1'699}};
  const Header headers[] = {{"id", "1"}, {"none", std::nullopt}};
  const Emit emits[] = {{"alerts", "key", std::nullopt, headers}};
  const Reminder reminders[] = {{"a", "check", 1'701, "payload"},
                                {"a", "over", reminder_cancelled, ""},
                                {"a", "", 1'698, ""},
                                {"a", "row", row_put, "value"},
                                {"a", "gone", row_erased, ""}};
  const StoredState states[] = {{"a", 1, 2, "state"}};
  const OffsetRange ranges[] = {{7, 9}};
  const SourceProgress progress[] = {{sources[0], ranges}};
  const PendingEmit pending[] = {{{Sequence(1), 2}, emits[0]}};
  const std::string_view entities[] = {"a", "b"};
  const ChangeTime times[] = {{"a", 1'702}};
  const TellBlock tells[] = {{"peer", ShardId(3), 77, 40, 1, "\1b\2do\2x\1a\1t\1r\6"},
                             {"", ShardId(4), 78, 41, 1, "\1b\2do\2x\1a\1t\1r\6"}};
  const LetterMark letters[] = {{LetterEvent::issued, 1, 2, 4}, {LetterEvent::settled, 1, 2, 3}};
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
  std::vector<RecordBody> kinds{TurnRecord{"a", 12, 3, events, effects},
                                States{states, effects},
                                Snapshot{states[0], "1.2.3"},
                                CheckpointBegin{},
                                CheckpointPart{progress, pending, reminders, answers, asks, tells, letters},
                                CheckpointEnd{Sequence(50)},
                                Renew{effects.emits_done},
                                Closed{},
                                EntitiesStarted{entities},
                                EntitiesStopped{entities},
                                Crashes{"crashes", "trace"},
                                Producer{"producer", Sequence{300}, Sequence{200}, "journal"},
                                ChangeTimes{times},
                                Watermarks{2, 3, 4, 5},
                                Fragment{40, "piece"},
                                LightBegin{60},
                                LightEnd{Sequence(70)},
                                Annotation{AnnotationKind::parked, "entity", 80}};
  each_kind("record", kinds, read, write_record);
  const SourcePosition newest[] = {{9, 5, timestamp_offset, 0, 1'704}};
  effects.sources = newest;
  sample("record.timestamp", RecordBody{States{states, effects}}, read, write_record);
  const Reminder keys[] = {{"a", "key", request_key, "outcome"}, {"a", "key", request_reply, "reply"}};
  if (cluster::active_version() >= engine::stored_keys_version)
    sample("record.keys", RecordBody{CheckpointPart{{}, {}, keys}}, read, write_record);
  if (cluster::active_version() < engine::expiring_rows_version) return;
  const Reminder expiring[] = {{"a", "row", row_put_expiring - 1'705, "value"}};
  sample("record.expiring", RecordBody{CheckpointPart{{}, {}, expiring}}, read, write_record);
  sample("record.resets", RecordBody{Annotation{AnnotationKind::resets, "", 2}}, read, write_record);
  sample("record.horizon", RecordBody{Annotation{AnnotationKind::horizon, "", 1'706}}, read, write_record);
  sample("record.published", RecordBody{Annotation{AnnotationKind::published, "topic", 7}}, read,
         write_record);
  sample("record.remains", RecordBody{Annotation{AnnotationKind::remains, "", 1'707}}, read, write_record);
}

void print_floors() {
  if (cluster::active_version() < engine::output_floors_version) return;
  const auto read = [](std::string_view bytes) -> Result<transactions::OutputOffsets> {
    if (const auto floors = transactions::decode_offsets(bytes)) return *floors;
    return error(ErrorCode::refused, "malformed floors");
  };
  sample("producer.floors", transactions::OutputOffsets{{"out", {Offset{0}, Offset{300}}}}, read,
         transactions::encode_offsets);
}

void print_kafka_message() {
  using namespace journal;
  std::string message = std::string(kafka_head_bytes, '\0') + write_record(CheckpointBegin{});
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

void print_files() {
  using namespace journal;
  const JournalId id{1, 2, 3};
  const LogShard shard{type_number("account"), ShardId(1)};
  const auto print_sector = [](std::string_view name, const Sector& sector) {
    print(name, view_of(sector).substr(0, view_of(sector).find_last_not_of('\0') + 1));
  };
  print_sector("file.identity", encode_identity(id));
  print_sector("file.count", encode_shard_count(id, 4));
  print_sector("file.claim", encode_claim(id, {shard,
                                               Epoch(3),
                                               OwnerId(4),
                                               {5, 6},
                                               Volume(7),
                                               Position(512),
                                               Sequence(8),
                                               Seal{Epoch(2), Position(900)},
                                               9,
                                               10}));
  print_sector("file.segment", encode_segment_head({id, Volume(7), 1, 1 << 20, Position(900)}));
  std::string commit(commit_head_bytes, '\0');
  encode_commit_head({Position(512), 40, 1}, sum_seed(id, Volume(7), 1), commit.data());
  print("file.commit", commit);
  const Writer writer{"host", {"topic"}, "function", "renamed"};
  print("file.writer", text_of(writer));
  print("kafka.catalog", catalog_record(CatalogEntry{id, writer}));
  print("source.numbers", fmt::format("{} {}", source_number("topic", ""), source_number("topic", "name")));
  print("store.version", version_key() + version_value());
  print("store.mark",
        mark_key(shard) + mark_value(shard, {Epoch(1), OwnerId(2), Sequence(5), Sequence(3), Sequence(4)}));
  if (cluster::active_version() >= cluster::this_build().new_keys.at("types.indexes")) {
    StoreMark indexed;
    indexed.index = {7, Sequence(5)};
    print("store.mark.index", mark_value(shard, indexed));
    indexed.resume = {.begin = Sequence(4), .log = {.erased_ms = 1'708, .earlier_erased_ms = 1'709}};
    print("store.mark.erased", mark_value(shard, indexed));
  }
  print("store.state", state_key(shard, "a") + state_value(state_key(shard, "a"), {"a", 1, 2, "state"}));
  sample("manifest",
         backup::Manifest{
             "id",
             1,
             "cluster",
             {{"account", 2, writer}},
             {{"account", ShardId(1), Sequence(3), 4, 500, 6}},
             {{"account", "topic", Partition(1), ShardId(1), Offset(8), {Offset(7), 9, 10}, 11, "name"}},
             backup::ExportedRevision{12, {{"bank", "1.0", std::string(64, 'a'), true}}},
             cluster::active_version()},
         backup::decode_manifest);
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
  const Hello hello{"shoal", node, SessionId{4}};
  std::vector<Greeting> greetings{hello, Welcome{node, progress}, Refusal{"reason"},
                                  Acknowledgement{progress}, AckRequest{}};
  if (cluster::active_version() >= shoal::node::loopback_key_version)
    greetings.insert(greetings.end(), {Challenge{"proof"}, KeyedHello{hello, "proof"}});
  each_kind("greeting", greetings, decode_greeting);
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
  const Progress progress{
      true,
      {{"1.0", old_file.sha256, 1, 2, 3}},
      {{"account", true, false, true, 4, 1, {0, 3}, {{1, 2, -3, 4}, {5, 6, 7, 8}, {9, 10, 11, 12}}}},
      5,
      {{"account", "id", "why"}},
      "old",
      "new",
      {6, 7, 8, 9, 10, "example", {12, 13}, {14, 15}, {16, 17}},
      11,
      {{"library", "build"}},
      "topic/1"};
  const Differences differences{"a", "b", "c", "d", "e", {{"t", "x"}}, {{"t", "y"}}};
  sample(
      "deployment.report",
      Report{3, true, {old_file}, false, {{new_file, "reason"}}, differences, progress, {1, 2, 3, 4, true}},
      decode_report);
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
                      {{"account", {"bank", 3, "murmur2", 4, true, false}}},
                      {"bank"},
                      {"audit"},
                      {"0.1.0", 5, 6},
                      {{"bank", "doubt"}}},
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
  report.sources.back().topics = {"payments"};
  report.edges = {{{"account", Edge::Kind::records, "out"}, 10}};
  report.types.back().memory_bytes = 11;
  report.types.back().disk_bytes = 12;
  report.types.back().stored_entities = 13;
  report.types.back().journal_bytes = 14;
  report.is_rejecting = true;
  sample("overview", report, decode_report, encode_report);
  sample("overview.history", std::vector<PeriodTotals>{{8, report.totals}}, decode_history, encode_history);
}

void print_lanes() {
  using namespace engine;
  Hosts hosts(1);
  SectionWriter writer(hosts, 2);
  writer.begin(0);
  EnvelopeBuffer envelopes;
  const TellMark mark{.number = 3};
  writer.add(envelopes.add({.hops = 4,
                            .id = "to",
                            .request_id = "key",
                            .tell = &mark,
                            .sender_id = "from",
                            .event_time_ms = 5,
                            .behind = journal::Behind{7}}));
  writer.add(envelopes.add({.kind = EnvelopeKind::ask,
                            .only_if_active = true,
                            .receipt = Receipt::processed,
                            .type = engine::TypeNumber{8},
                            .shard = ShardId{9},
                            .message = MessageNumber{4},
                            .id = "to",
                            .traceparent = "trace",
                            .reply_to = {1, hosts.add(33), 6, 7},
                            .deadline_ns = 250'000'000,
                            .codec = SHOAL_CODEC_JSON}));
  writer.add(3, Credit{4, 5});
  writer.add(WatermarkReport{engine::TypeNumber{8}, ShardId{9}, {1, 4, 3, 2}, false, true, 5});
  print("section", writer.bytes());
  writer.begin(0);
  using enum EnvelopeKind;
  for (const EnvelopeKind kind : {reply, acknowledgement, flush, returned, flush_ack, pause, resume,
                                  leave_flush_ack, leave_flush, forwarded}) {
    writer.add(envelopes.add({.kind = kind,
                              .reply_to = {1, hosts.add(33), 6, 7},
                              .tell = kind == acknowledgement ? &mark : nullptr}));
  }
  print("section.kinds", writer.bytes());
  if (are_forwards_merged()) {
    writer.begin(0);
    writer.add(
        Frontier{engine::TypeNumber{8}, 7, Partition{6}, true, 5, 4, Offset{3}, 2, {{ShardId{9}, 10, 11}}});
    print("section.frontier", writer.bytes());
  }
  if (cluster::active_version() >= beat_version) {
    writer.begin(0);
    const TellMark unawaited{.number = 3, .unawaited_s = awaited_for_s};
    writer.add(envelopes.add({.kind = acknowledgement, .tell = &unawaited}));
    print("section.unawaited", writer.bytes());
  }
  sample("pull", Pull{{1, 2, "id"}, true}, decode_pull, encode_pull);
  sample("pull.answer", PullAnswer{{1, 2}, true, {{FeedState::present, "id", "{}"}}}, decode_pull_answer,
         encode_pull_answer);
  Crash crash;
  crash.process = 1;
  crash.unix_ms = 2;
  crash.member = "a";
  crash.entity = "id";
  print("crash", encode_crash(crash));
  print("crash.trace", TraceNote{true, crash, false, {{3, true}}}.encode());
}

// These are opaque to the records and envelopes that hold them.
void print_bodies() {
  using namespace engine;
  const auto header_of = [](const shoal_record*, std::uint32_t index, shoal_header* header) -> shoal_status {
    *header = {to_bytes("name"), to_bytes("header")};
    return index == 0 ? SHOAL_STATUS_OK : SHOAL_STATUS_NOT_FOUND;
  };
  const shoal_record record{sizeof(shoal_record),
                            1,
                            to_bytes("topic"),
                            2,
                            3,
                            to_bytes("key"),
                            to_bytes("value"),
                            nullptr,
                            header_of,
                            to_bytes("group"),
                            to_bytes("id"),
                            to_bytes("body"),
                            4,
                            SHOAL_TIMING_TIMED,
                            5,
                            0};
  std::string body;
  encode_forwarded_record(body, record, {6, "letters", false, SIZE_MAX, 7, true});
  print("forwarded", body);
  encode_forwarded_record(body, record, {6, "topic.dead-letters"});
  print("forwarded.defaults", body);
  print("record.crc", std::to_string(record_crc(record)));
  std::string ask;
  FieldAppender fields(ask);
  put_stored_ask(fields, {.only_if_active = true,
                          .receipt = Receipt::processed,
                          .hops = 1,
                          .inherits_key = true,
                          .type = engine::TypeNumber{3},
                          .shard = ShardId{4},
                          .message = MessageNumber{5},
                          .id = "to",
                          .body = to_bytes("body"),
                          .traceparent = "trace",
                          .request_id = "key",
                          .codec = SHOAL_CODEC_JSON,
                          .event_time_ms = 6,
                          .behind = journal::Behind{7}});
  print("ask", ask);
  if (cluster::active_version() >= stored_timers_version) print("timer", reminder_of_timer("name"));
  if (are_forwards_merged()) print("forwarded.type", forward_type_of(1, Partition{2}));
  if (cluster::active_version() < stored_keys_version) return;
  for (const RequestState state : {RequestState::replied, RequestState::deferred}) {
    const RequestEntry entry{5, 0, {state, SHOAL_STATUS_NOT_FOUND, SHOAL_CODEC_JSON, "body"}};
    StoredKeys::for_each_item({{"a", RequestKey{1, 2}}, 3, 4}, entry, [&](const journal::Reminder& item) {
      print(fmt::format("key.{}{}", static_cast<int>(state), item.due_ms),
            fmt::format("{}={}", item.name, item.payload));
    });
  }
}

void print_dead_letters() {
  using namespace engine;
  const kafka::RecordCopy record{"key",
                                 std::nullopt,
                                 {{"shoal-reason", "late"},
                                  {"shoal-letter-id", text_of(derive_letter_id("unique"))},
                                  {"shoal-letter-order", text_of(LetterOrder{1, 2})},
                                  {"shoal-entity-type", "account"},
                                  {"shoal-source-offset", "3"}},
                                 4};
  for (const auto& [name, action] : {std::pair("check", LetterAction::check),
                                     {"replay", LetterAction::replay},
                                     {"discard", LetterAction::discard},
                                     {"confirm", LetterAction::confirm}}) {
    if (action == LetterAction::confirm && cluster::active_version() < letter_confirmation_version) continue;
    std::string request = begin_letter_request(action);
    put_letter(request, action, read_letter(record).value());
    SHOAL_ASSERT(decode_letter_request(request).has_value());
    print(fmt::format("letters.{}", name), request);
  }
  using enum LetterOutcome;
  print("letters.outcomes",
        encode_letter_outcomes(std::array{pending, done, failed_again, settled, obsolete, retry, truncated,
                                          no_receiver, unknown_type, unknown_message, refused}));
  std::string retained;
  control::put_retained(retained, 5, record);
  print("letters.retained", retained);
}

}  // namespace
}  // namespace shoal

int main(int count, char** arguments) {
  using namespace shoal;
  SHOAL_ASSERT(count % 2 == 0);
  for (int index = 2; index < count; index += 2) {
    const std::string hex = arguments[index + 1];
    for (std::size_t at = 0; at < hex.size(); at += 2)
      given_samples[arguments[index]] += static_cast<char>(std::stoul(hex.substr(at, 2), nullptr, 16));
  }
  cluster::activate(static_cast<cluster::Version>(std::stoul(arguments[1])));
  print_records();
  print_floors();
  print_kafka_message();
  print_files();
  print_membership();
  print_transport();
  each_kind("sharding", sharding::sample_messages(), sharding::decode);
  print_deployment();
  print_application();
  print_management();
  print_lanes();
  print_bodies();
  print_dead_letters();
}
