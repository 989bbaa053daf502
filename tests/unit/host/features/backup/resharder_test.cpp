// Goal: resharding keeps each entity's history, each pending tell, ask and outcome, and each position.
// Method: random journals are exported and resharded twice. What a recovery would find in the result is
// compared with what the generator has done. Planted bugs spoil the result, and must be noticed.
#include "host/features/backup/reshard/resharder.hpp"

#include <fmt/core.h>
#include <gmock/gmock.h>

#include <random>

#include "host/engine/messages/stored_message.hpp"
#include "host/engine/shard_log/logged_ask.hpp"
#include "host/engine/turns/forwarded_record.hpp"
#include "host/features/backup/export_files.hpp"
#include "tests/unit/host/features/backup/test_export.hpp"

namespace shoal::backup {
namespace {

using journal::LogShard;
using testing::HasSubstr;

enum class Bug : std::uint8_t { none, drops_tell, repeats_tell, loses_position, loses_outcome };

constexpr std::uint32_t topic = 77;
constexpr std::int32_t partition_count = 9;

// What the hosts will find, or have yet to do.
struct Facts {
  bool operator==(const Facts&) const = default;

  std::map<std::string, std::string> histories;  // by TYPE/ID
  std::map<std::string, std::string> tells;      // the bodies that will be delivered, by sender and receiver
  std::map<std::string, std::string> asks;       // the bodies of the open asks and their outcomes, by asker
  std::map<std::int32_t, std::set<std::int64_t>> finished;  // the offsets of type a, by partition
};

class Generator {
 public:
  Generator(TestExport& target, std::mt19937& random) : export_(target), random_(random) {}

  Facts run() {
    for (step_ = 1; step_ <= 300; ++step_) {
      const std::array actions{&Generator::change, &Generator::change, &Generator::tell, &Generator::ask,
                               &Generator::consume};
      (this->*actions.at(below(actions.size())))(type_names.at(below(2)), any_id());
    }
    export_.finish();
    return facts_;
  }

 private:
  std::size_t below(std::size_t limit) { return random_() % limit; }
  std::string any_id() { return fmt::format("{}:{}", below(15), below(3)); }
  std::string text() const { return std::to_string(step_); }
  void log(LogShard shard, const journal::Effects& effects) {
    export_.append(shard, journal::States{{}, effects});
  }

  void change(const std::string& type, const std::string& id) {
    const std::string value = text();
    const journal::StoredState state{id, 1, 1, value};
    const journal::Event event{1, 1, value};
    const journal::Reminder row{id, "key", journal::row_put, value};
    const journal::ChangeTime time{id, step_};
    const std::string_view started = id;
    const journal::Effects effects{step_, {}, {}, {}, {&row, 1}, {}};
    const std::array<std::pair<journal::RecordBody, const char*>, 7> changes{
        {{journal::States{{&state, 1}, effects}, "state {0} at {0};row {0};"},
         {journal::TurnRecord{id, 1, 1, {&event, 1}, effects}, "event {0} at {0};row {0};"},
         {journal::Snapshot{state, {}}, "snapshot {};"},
         {journal::CheckpointPart{{}, {}, {&row, 1}}, "row {};"},
         {journal::ChangeTimes{{&time, 1}}, "time {};"},
         {journal::EntitiesStarted{{&started, 1}}, "started;"},
         {journal::EntitiesStopped{{&started, 1}}, "stopped;"}}};
    const auto& [body, history] = changes.at(below(changes.size()));
    export_.append(export_.home(type, id), body);
    facts_.histories[type + "/" + id] += fmt::format(fmt::runtime(history), step_);
  }

  // Returns whether the receiver has applied it. It may overtake a stashed one, and its acknowledgement may
  // be lost.
  bool send(LogShard from, const std::string& type, LogShard to, const journal::StoredTell& tell) {
    const std::int64_t began_ms = 100 + to.shard.value;
    auto& [next, low] = windows_[{from, type, to.shard}];
    std::string bytes;
    engine::FieldAppender fields(bytes);
    journal::put_tell(fields, tell);
    const journal::TellBlock block{type, to.shard, began_ms, static_cast<std::uint64_t>(next), 1, bytes};
    journal::Effects sent;
    sent.tells = {&block, 1};
    log(from, sent);
    const std::int64_t number = next++;
    if (below(3) == 0) return false;
    if (low == number) ++low;
    const std::string source = fmt::format("{}:{}/{}", type.empty() ? "forwarded" : "from",
                                           TestExport::name_of(from.type), began_ms);
    add_position(to, {journal::type_number(source).value, static_cast<std::int32_t>(from.shard.value), number,
                      low, -1});
    if (below(2) == 0)
      add_position(
          from,
          {engine::number_of_sink(type), static_cast<std::int32_t>(to.shard.value), number, low, began_ms},
          true);
    return true;
  }
  void add_position(LogShard shard, const journal::SourcePosition& position, bool is_note = false) {
    const journal::SourceProgress progress{position, {}};
    if (is_note) return export_.append(shard, journal::CheckpointPart{{&progress, 1}, {}, {}});
    log(shard, {0, {}, {&position, 1}, {}, {}, {}});
  }

  void tell(const std::string& type, const std::string& id) {
    const std::string& to_type = type_names.at(below(2));
    const std::string to = any_id();
    const std::string body = text();
    if (!send(export_.home(type, id), to_type, export_.home(to_type, to), {to, "m", body, id}))
      facts_.tells[fmt::format("{}/{} to {}/{}", type, id, to_type, to)] += body + ";";
  }

  void ask(const std::string& type, const std::string& id) {
    const LogShard from = export_.home(type, id);
    const std::string to = any_id();
    const LogShard receiver = export_.home(type_names.at(below(2)), to);
    const std::string identity = fmt::format("the identity of {}/{}", type, from.shard.value);
    const std::string body = text();
    const auto number = static_cast<std::uint64_t>(step_);
    const engine::AskId ask_id{engine::ask_session(identity, receiver.type, receiver.shard), number,
                               slots_[{from, receiver}]++};
    std::string content;
    engine::FieldAppender fields(content);
    journal::put_text(fields, id);
    for (const std::uint32_t field : {0U, 0U, 0U, ask_id.slot}) fields.put(field);
    engine::put_stored_ask(
        fields, {.type = receiver.type, .shard = receiver.shard, .id = to, .body = to_bytes(body)});
    const std::array asks{journal::OpenAsk{0, 0, identity}, journal::OpenAsk{number, 50, content}};
    export_.append(from, journal::CheckpointPart{{}, {}, {}, {}, asks});
    const bool is_answered = below(2) == 0;
    facts_.asks[type + "/" + id] += fmt::format("{} {};", body, is_answered ? body : "");
    const engine::RequestKey key = engine::ask_key(ask_id, 0);
    const journal::AskAnswer answer{
        {reinterpret_cast<const char*>(&key), sizeof key}, number, 1'000, 2, 0, 0, body};
    if (is_answered) export_.append(receiver, journal::CheckpointPart{{}, {}, {}, {&answer, 1}});
  }

  // A forwarded record that has not run must be read again.
  void consume(const std::string&, const std::string& id) {
    const auto partition = static_cast<std::int32_t>(below(partition_count));
    shoal_record record{};
    record.partition = partition;
    record.offset = offsets_[partition]++;
    record.header = [](auto...) -> shoal_status { return SHOAL_STATUS_NOT_FOUND; };
    if (below(8) == 0) return;
    const LogShard reader = export_.reader(partition);
    add_position(reader, {topic, partition, record.offset, 0, step_});
    std::string body;
    engine::encode_forwarded_record(body, record, {topic, ""});
    const LogShard home = export_.home("a", id);
    if (home == reader || send(reader, "", home, {id, "m", body, "source"}))
      facts_.finished[partition].insert(record.offset);
  }

  TestExport& export_;
  std::mt19937& random_;
  std::int64_t step_ = 0;
  std::map<std::tuple<LogShard, std::string, ShardId>, std::pair<std::int64_t, std::int64_t>> windows_;
  std::map<std::pair<LogShard, LogShard>, std::uint32_t> slots_;
  std::map<std::int32_t, std::int64_t> offsets_;
  Facts facts_;
};

// Whatever is in the wrong shard is ignored, as it would not reach its entity.
class Recovery {
 public:
  explicit Recovery(const TestExport& source) : export_(source) {}

  Facts run() {
    for (const ExportedLog& log : export_.manifest.logs) {
      ShardLedgers& own = *(ledgers_[log.log_shard()] = std::make_unique<ShardLedgers>(log));
      EXPECT_TRUE(
          read_whole_records(export_.directory, log, [&](const journal::Record& record) -> Result<void> {
            own.replay(record);
            replay(record);
            return success();
          }));
      own.recovered();
    }
    for (const auto& [shard, own] : ledgers_) {
      for (const auto& [target, window] : own->tells.all()) deliver(shard, window);
      retry_asks(shard, own->asks);
    }
    for (std::int32_t partition = 0; partition < partition_count; ++partition) {
      for (std::int64_t offset = 0; offset < 100; ++offset) {
        if (holds(export_.reader(partition), topic, partition, offset))
          facts_.finished[partition].insert(offset);
      }
    }
    return facts_;
  }

 private:
  bool holds(LogShard shard, std::uint32_t source, std::int32_t partition, std::int64_t offset) const {
    const auto own = ledgers_.find(shard);
    const auto* position =
        own == ledgers_.end() ? nullptr : own->second->positions.logged().find(source, Partition{partition});
    return position != nullptr && position->holds(Offset{offset});
  }

  void replay(const journal::Record& record) {
    const std::string& type = TestExport::name_of(record.header.shard.type);
    const auto note = [&](std::string_view id, const std::string& text) {
      if (export_.home(type, id) == record.header.shard)
        facts_.histories[fmt::format("{}/{}", type, id)] += text + ";";
    };
    std::span<const journal::Reminder> rows;
    if (const auto* states = std::get_if<journal::States>(&record.body)) {
      for (const auto& state : states->entities)
        note(state.entity, fmt::format("state {} at {}", state.bytes, states->effects.now_ms));
      rows = states->effects.reminders;
    } else if (const auto* turn = std::get_if<journal::TurnRecord>(&record.body)) {
      note(turn->entity, fmt::format("event {} at {}", turn->events[0].bytes, turn->effects.now_ms));
      rows = turn->effects.reminders;
    } else if (const auto* snapshot = std::get_if<journal::Snapshot>(&record.body)) {
      note(snapshot->state.entity, fmt::format("snapshot {}", snapshot->state.bytes));
    } else if (const auto* times = std::get_if<journal::ChangeTimes>(&record.body)) {
      note(times->entities[0].entity, fmt::format("time {}", times->entities[0].changed_ms));
    } else if (const auto* started = std::get_if<journal::EntitiesStarted>(&record.body)) {
      note(started->entities[0], "started");
    } else if (const auto* stopped = std::get_if<journal::EntitiesStopped>(&record.body)) {
      note(stopped->entities[0], "stopped");
    } else if (const auto* part = std::get_if<journal::CheckpointPart>(&record.body)) {
      rows = part->reminders;
      for (const auto& answer : part->answers)
        outcomes_[{record.header.shard, std::string(answer.request), answer.check}] = answer.body;
    }
    for (const journal::Reminder& row : rows) note(row.entity, fmt::format("row {}", row.payload));
  }

  void deliver(LogShard from, const engine::TellWindows::Window& window) {
    const std::string& type = TestExport::name_of(from.type);
    const LogShard to{journal::type_number(window.forwards() ? type : window.type), window.shard};
    for (std::size_t index = 0; index < window.queue.size(); ++index) {
      if (holds(to, window.source, static_cast<std::int32_t>(from.shard.value),
                static_cast<std::int64_t>(window.first + index)))
        continue;
      const journal::StoredTell tell = window.queue.at(index);
      ASSERT_FALSE(window.forwards());
      if (export_.home(window.type, tell.id) == to && export_.home(type, tell.sender_id) == from)
        facts_.tells[fmt::format("{}/{} to {}/{}", type, tell.sender_id, window.type, tell.id)] +=
            fmt::format("{};", tell.body.value_or(""));
    }
  }

  void retry_asks(LogShard from, const engine::OpenAsks& asks) {
    const std::string& type = TestExport::name_of(from.type);
    std::string_view identity;
    std::set<engine::RequestKey> slots;
    for (const journal::OpenAsk& open : asks.all()) {
      if (open.number == 0) identity = open.content;
      if (open.number == 0) continue;
      const engine::OpenAsks::Recovered ask = engine::read_open_ask(open.content);
      const engine::EnvelopeParts message = ask.message.value();
      const LogShard to{message.type, message.shard};
      const engine::RequestKey key =
          engine::ask_key({engine::ask_session(identity, to.type, to.shard), 0, ask.id.slot}, 0);
      if (!slots.insert(key).second || export_.home(type, ask.asker_id) != from ||
          export_.home(TestExport::name_of(to.type), message.id) != to)
        continue;
      facts_.asks[fmt::format("{}/{}", type, ask.asker_id)] +=
          fmt::format("{} {};", to_view(message.body),
                      outcomes_[{to, {reinterpret_cast<const char*>(&key), sizeof key}, open.number}]);
    }
  }

  const TestExport& export_;
  AllLedgers ledgers_;
  std::map<std::tuple<LogShard, std::string, std::uint64_t>, std::string> outcomes_;
  Facts facts_;
};

std::shared_ptr<const engine::Placement> placement_of(std::size_t count, const char* function) {
  return engine::Placement::of(static_cast<std::uint32_t>(count), function).value();
}

// Spoils the first part of a resharded log to which the bug applies.
void plant(Bug& bug, journal::CheckpointPart& part, std::string& bytes, journal::TellBlock& block) {
  if (bug == Bug::loses_position && !part.sources.empty() && !part.sources[0].finished_above.empty()) {
    part.sources = {};
  } else if (bug == Bug::loses_outcome && !part.answers.empty()) {
    part.answers = {};
    return;
  } else if ((bug == Bug::drops_tell || bug == Bug::repeats_tell) && !part.tells.empty()) {
    block = part.tells[0];
    block.tells = bytes = std::string(block.tells) + std::string(block.tells);
    block.count *= 2;
    part.tells = {&block, bug == Bug::drops_tell ? 0U : 1U};
  } else {
    return;
  }
  bug = Bug::none;
}

Result<std::unique_ptr<TestExport>> reshard(const TestExport& source, const Layouts& layouts,
                                            Bug bug = Bug::none) {
  SHOAL_TRY(resharder, Resharder::plan(source.directory, source.manifest, layouts));
  TestExport::Placements placements = source.placements;
  for (const auto& [log, layout] : layouts) placements[layout.type] = layout.placement;
  auto target = std::make_unique<TestExport>(placements);
  const auto first_of = first_sequences(resharder->manifest());
  const auto append = [&](LogShard shard, journal::RecordBody body) -> Result<void> {
    std::string bytes;
    journal::TellBlock block;
    if (auto* part = std::get_if<journal::CheckpointPart>(&body);
        part != nullptr && layouts.contains(shard.type))
      plant(bug, *part, bytes, block);
    target->append(shard, body, first_of(shard));
    return success();
  };
  for (std::span<const ExportedLog> rest = resharder->manifest().logs; !rest.empty();) {
    const auto some = rest.first(std::min<std::size_t>(rest.size(), 5));
    SHOAL_TRYV(resharder->write(some, append));
    rest = rest.subspan(some.size());
  }
  target->finish();
  return target;
}

// Returns whether both results have the generator's facts.
bool is_resharded_right(unsigned seed, Bug bug) {
  constexpr std::array functions{"murmur2", "crc32", "fnv1a::", "number::"};
  std::mt19937 random(seed);
  std::map<std::string, const char*> function{{"a", functions.at(random() % 4)}, {"b", "murmur2"}};
  auto journal = std::make_unique<TestExport>(
      TestExport::Placements{{"a", placement_of(1 + random() % 8, function["a"])},
                             {"b", placement_of(1 + random() % 4, function["b"])}});
  const Facts expected = Generator(*journal, random).run();
  for (int round = 0; round < 2; ++round) {
    Layouts layouts;
    for (const std::string& type : type_names) {
      if ((type == "b" || round == 1) && random() % 2 == 0 && (type == "a" || round == 0)) continue;
      const char* const former =
          std::exchange(function[type], random() % 2 == 0 ? function[type] : functions.at(random() % 4));
      layouts[journal::type_number(type)] = {type,
                                             "",
                                             placement_of(1 + random() % 12, function[type]),
                                             journal->placements.at(type)->shard_count(),
                                             former == function[type],
                                             false,
                                             {"source"}};
    }
    journal = std::move(reshard(*journal, layouts, bug)).value();
    const Facts found = Recovery(*journal).run();
    if (bug == Bug::none) {
      EXPECT_THAT(found.histories, testing::ContainerEq(expected.histories));
      EXPECT_THAT(found.tells, testing::ContainerEq(expected.tells));
      EXPECT_THAT(found.asks, testing::ContainerEq(expected.asks));
      EXPECT_THAT(found.finished, testing::ContainerEq(expected.finished));
    }
    if (found != expected) return false;
  }
  return true;
}

TEST(Resharder, KeepsWhatRandomJournalsHold) {
  for (unsigned seed = 1; seed <= 40; ++seed) ASSERT_TRUE(is_resharded_right(seed, Bug::none)) << seed;
}

TEST(Resharder, PlantedBugsAreNoticed) {
  for (const Bug bug : {Bug::drops_tell, Bug::repeats_tell, Bug::loses_position, Bug::loses_outcome})
    EXPECT_FALSE(is_resharded_right(1, bug)) << static_cast<int>(bug);
}

TEST(Resharder, NoImportedLogHasALightCheckpoint) {
  TestExport source({{"a", placement_of(1, "crc32")}, {"b", placement_of(1, "crc32")}});
  for (const std::string& type : type_names) {
    source.append(source.home(type, ""), journal::LightBegin{7});
    source.append(source.home(type, ""), journal::LightEnd{journal::Sequence{1}});
  }
  source.finish();
  const auto target = reshard(source, {{journal::type_number("a"), {"a", "", placement_of(2, "crc32"), 1}}});
  ASSERT_EQ(target.value()->manifest.logs.size(), 3U);
  for (const ExportedLog& log : target.value()->manifest.logs) {
    EXPECT_TRUE(
        read_whole_records(target.value()->directory, log, [](const journal::Record& record) -> Result<void> {
          EXPECT_THAT(record.header.kind, testing::Not(testing::AnyOf(journal::RecordKind::light_begin,
                                                                      journal::RecordKind::light_end)));
          return success();
        }));
  }
}

TEST(ExportWriter, ScrubsInSeveralPassesIfTheErasedIdsExceedItsMemory) {
  TestExport target({{"a", placement_of(1, "crc32")}});
  for (const std::string_view id : {"x", "y", "z"})
    target.append(target.home("a", id), journal::Snapshot{{id, 1, 1, "state"}, {}});
  for (const std::string_view id : {"x", "z"}) {
    journal::States erasing;
    erasing.effects.erased = {&id, 1};
    target.append(target.home("a", id), erasing);
  }
  target.finish();
  std::string remaining;
  EXPECT_TRUE(read_whole_records(target.directory, target.manifest.logs.at(0),
                                 [&](const journal::Record& record) -> Result<void> {
                                   if (const auto* snapshot = std::get_if<journal::Snapshot>(&record.body))
                                     remaining += snapshot->state.entity;
                                   return success();
                                 }));
  EXPECT_EQ(remaining, "y");
}

// The new shards get the lowest output watermark, and know of no reset.
TEST(Resharder, ErasesTheRowsThatHaveExpiredInTheirFormerShard) {
  TestExport source({{"a", placement_of(2, "number")}});
  const auto put = [&source](std::string_view id, std::string_view key, std::int64_t expires_ms) {
    const journal::Reminder row{id, key, journal::row_put_expiring - expires_ms, ""};
    source.append(source.home("a", id), journal::CheckpointPart{{}, {}, {&row, 1}});
  };
  const journal::Annotation reset{journal::AnnotationKind::resets, "", 1};
  put("0", "before the reset", 100);
  source.append(source.home("a", "0"), reset);
  put("0", "expired", 49);
  put("0", "live", 50);
  source.append(source.home("a", "0"), reset);  // as in a checkpoint
  source.append(source.home("a", "0"), journal::Watermarks{2, 50, 50, 50});
  put("1", "in a slower shard", 49);
  source.append(source.home("a", "1"), journal::Watermarks{2, 10, 10, 10});
  source.finish();
  const auto target = reshard(source, {{journal::type_number("a"), {"a", "", placement_of(1, "number"), 2}}});
  std::set<std::string> live;
  EXPECT_TRUE(read_whole_records(target.value()->directory, target.value()->manifest.logs.at(0),
                                 [&](const journal::Record& record) -> Result<void> {
                                   EXPECT_NE(record.header.kind, journal::RecordKind::annotation);
                                   const auto* part = std::get_if<journal::CheckpointPart>(&record.body);
                                   if (part != nullptr && !part->reminders.empty() &&
                                       part->reminders[0].is_expiring_row())
                                     live.emplace(part->reminders[0].name);
                                   return success();
                                 }));
  EXPECT_THAT(live, testing::ElementsAre("in a slower shard", "live"));
}

TEST(Resharder, ExistingStatesArePublishedAgainUnlessAllFormerShardsHadFinished) {
  for (const std::uint64_t progress : {journal::published_all, journal::published_all / 2}) {
    TestExport source({{"a", placement_of(2, "number")}});
    constexpr auto published = journal::AnnotationKind::published;
    source.append(source.home("a", "0"), journal::Annotation{published, "topic", progress});
    source.append(source.home("a", "1"), journal::Annotation{published, "topic", journal::published_all});
    source.finish();
    const auto target =
        reshard(source, {{journal::type_number("a"), {"a", "", placement_of(1, "number"), 2}}});
    std::vector<std::uint64_t> values;
    EXPECT_TRUE(read_whole_records(target.value()->directory, target.value()->manifest.logs.at(0),
                                   [&](const journal::Record& record) -> Result<void> {
                                     if (const auto* one = std::get_if<journal::Annotation>(&record.body))
                                       values.push_back(one->value);
                                     return success();
                                   }));
    EXPECT_THAT(values, testing::ElementsAre(progress == journal::published_all ? progress
                                                                                : journal::published_none));
  }
}

std::string refusal_of(const journal::RecordBody& first, const journal::RecordBody& second = journal::Renew{},
                       const std::string& type = "a") {
  TestExport source({{"a", placement_of(1, "crc32")}, {"b", placement_of(1, "crc32")}});
  for (const journal::RecordBody& body : {first, second}) source.append(source.home(type, ""), body);
  source.finish();
  const auto result = reshard(source, {{journal::type_number("a"), {"a", "", placement_of(2, "number"), 1}}});
  return result ? "" : result.error().message;
}

TEST(Resharder, RefusesWhatItCannotMove) {
  const journal::Emit emit{"out", "key", "value", {}};
  const journal::States emitted{{}, {0, {}, {}, {&emit, 1}, {}, {}}};
  EXPECT_THAT(refusal_of(emitted), HasSubstr("shard 0 of a has output that Kafka may not have"));
  EXPECT_EQ(refusal_of(emitted, journal::Renew{journal::EmitId{journal::Sequence{1}, 0}}), "");
  EXPECT_EQ(refusal_of(emitted, journal::Renew{}, "b"), "");
  EXPECT_THAT(refusal_of(emitted, journal::Producer{"id", {}, {}, {}}, "b"),
              HasSubstr("has exactly-once output"));
  EXPECT_THAT(refusal_of(journal::Watermarks{.epoch = 1}), HasSubstr("type a is being reset"));
  std::string bytes;
  engine::FieldAppender fields(bytes);
  journal::put_tell(fields, {"seven", "m", "", "gone"});
  for (const auto& [type, why] :
       {std::pair{"a", "rejects the id 'seven'"}, {"", "its former source 'gone'"}}) {
    const journal::TellBlock block{type, ShardId{0}, 1, 0, 1, bytes};
    EXPECT_THAT(refusal_of(journal::CheckpointPart{{}, {}, {}, {}, {}, {&block, 1}}), HasSubstr(why));
  }
}

}  // namespace
}  // namespace shoal::backup
