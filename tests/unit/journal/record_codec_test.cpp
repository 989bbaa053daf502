// Goal: each kind of record comes back as it was, its bytes stay what they are, and no other bytes are
// taken for one. Method: records with a value in every field, encoded, cut and changed at every byte.
#include "journal/record_codec.hpp"
#include "journal/record_sums.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <limits>
#include <string>

namespace shoal::journal {
namespace {

constexpr LogShard tested_shard{TypeNumber(0x01020304), ShardId(5)};

std::string encoded(const RecordBody& body) {
  std::string bytes(encoded_bytes(body), '?');
  encode({tested_shard, Epoch(6), Sequence(7), kind_of(body)}, body, bytes.data());
  sum_up(bytes, bytes.size(), 99);
  return bytes;
}

// What it is decoded to, encoded again: the same bytes mean the same fields.
void comes_back(const RecordBody& body) {
  const std::string bytes = encoded(body);
  ASSERT_EQ(length_at(bytes), bytes.size());
  ASSERT_TRUE(are_whole(bytes, 1, 99));
  RecordDecoder decoder;
  const auto record = decoder.decode(bytes);
  ASSERT_TRUE(record) << record.error().message;
  EXPECT_EQ(record.value()->header, (RecordHeader{tested_shard, Epoch(6), Sequence(7), kind_of(body)}));
  EXPECT_EQ(encoded(record.value()->body), bytes);
  for (std::size_t bit = 0; bit < 8 * bytes.size(); ++bit) {
    std::string flipped = bytes;
    flipped[bit / 8] = static_cast<char>(flipped[bit / 8] ^ 1 << bit % 8);
    ASSERT_FALSE(are_whole(flipped, 1, 99)) << "bit " << bit;
  }
  for (std::size_t size = record_header_bytes; size < bytes.size(); ++size) {
    ASSERT_FALSE(decoder.decode(bytes.substr(0, size))) << "cut to " << size;
  }
  ASSERT_FALSE(decoder.decode(bytes + '\0'));
}

constexpr std::array two_events = {Event{3, 1, "happened"}, Event{300, 70'000, ""}};
constexpr std::array sources = {
    SourcePosition{9, 2, 1LL << 40, 1LL << 39, 1'700'000'000'000, 0xfedcba98, 511},
    SourcePosition{1, -1, -1, std::numeric_limits<std::int64_t>::min(), 0}};
constexpr std::array headers = {Header{"id", "1"}, Header{"none", std::nullopt}};
const std::array emits = {Emit{"alerts", "key", std::nullopt, headers}, Emit{"alerts", std::nullopt, "", {}}};
constexpr std::array reminders = {Reminder{"N14228", "check", 1'700'000'060'000, "payload"},
                                  Reminder{"", "gone", reminder_cancelled, ""}};

Effects all_effects() {
  return {1'700'000'000'001, "1.2.3", sources, emits, reminders, EmitId{Sequence(4), 2}};
}

TEST(RecordCodecTest, EachKindComesBack) {
  constexpr std::array states = {StoredState{"a", 1, 2, "state"}, StoredState{"b", 1ULL << 63, 0, ""}};
  constexpr std::array ranges = {OffsetRange{7, 9}, OffsetRange{12, 13}};
  const std::array progress = {SourceProgress{sources[0], ranges}, SourceProgress{sources[1], {}}};
  const std::array pending = {PendingEmit{{Sequence(1), 0}, emits[0]},
                              PendingEmit{{Sequence(2), 7}, emits[1]}};
  constexpr std::array<std::string_view, 2> entities = {"a", ""};
  comes_back(TurnRecord{"N14228", 12, 3, two_events, all_effects()});
  comes_back(TurnRecord{});
  comes_back(States{states, all_effects()});
  comes_back(Snapshot{states[0], "1.2.3"});
  comes_back(CheckpointBegin{});
  comes_back(CheckpointPart{progress, pending, reminders});
  comes_back(CheckpointEnd{Sequence(1ULL << 50)});
  comes_back(Renew{EmitId{Sequence(3), 1}});
  comes_back(Renew{});
  comes_back(Closed{});
  comes_back(EntitiesStarted{entities});
  comes_back(EntitiesStopped{entities});
  comes_back(Crashes{"crashes", "trace"});
  comes_back(Producer{"shoal-journal-producer-a-1", Sequence{300}, Sequence{200}, "0123456789abcdef"});
  const std::vector<ChangeTime> times{{"N14228", 1'700'000'000'000}, {"N24211", 0}};
  comes_back(ChangeTimes{times});
  comes_back(Watermarks{2, no_watermark, 1'800'000'000'000, 5});
  comes_back(LightBegin{UINT64_MAX});
  comes_back(LightEnd{Sequence(1ULL << 50)});
  comes_back(Annotation{AnnotationKind::receiver, "name", UINT64_MAX});
}

// Two tells: one with every field, and one with a null body.
constexpr std::string_view two_tells{
    "\1b\2do\2x\1a\1t\1r\6"
    "\1c\2do\0\0\0\0\1",
    24};

// Each kind that can have tells.
std::array<RecordBody, 3> bodies_with_tells(std::span<const TellBlock> blocks) {
  static const std::array pending = {PendingEmit{{Sequence(1), 0}, emits[0]}};
  Effects effects = all_effects();
  effects.tells = blocks;
  CheckpointPart part{{}, pending, {}};
  part.tells = blocks;
  return {TurnRecord{"N14228", 12, 3, two_events, effects}, States{{}, effects}, part};
}

TEST(RecordCodecTest, TellBlocksComeBackAndDoNotStayForTheNextRecord) {
  const std::array blocks = {TellBlock{"peer", ShardId(3), 77, 1ULL << 40, 2, two_tells},
                             TellBlock{"other", ShardId(0), -1, 0, 1, two_tells.substr(14)}};
  for (const RecordBody& body : bodies_with_tells(blocks)) comes_back(body);
  const std::string bytes = encoded(bodies_with_tells(blocks)[0]);
  RecordDecoder decoder;
  ASSERT_TRUE(std::ranges::equal(tells_sent_by(decoder.decode(bytes).value()->body), blocks));
  const std::string without = encoded(TurnRecord{});
  EXPECT_TRUE(tells_sent_by(decoder.decode(without).value()->body).empty());
  for_each_tell(blocks[0], [](const StoredTell& tell, std::uint64_t number) {
    EXPECT_EQ(tell, (number == 1ULL << 40 ? StoredTell{"b", "do", "x", "a", "t", "r", 3}
                                          : StoredTell{"c", "do", std::nullopt}));
  });
}

TEST(RecordCodecTest, AMalformedTellBlockMakesItsRecordUnreadable) {
  const std::array malformed = {TellBlock{"peer", {}, 0, 0, 0, ""}, TellBlock{"peer", {}, 0, 0, 1, two_tells},
                                TellBlock{"peer", {}, 0, 0, 3, two_tells},
                                TellBlock{"peer", {}, 0, 0, 2, two_tells.substr(0, two_tells.size() - 1)},
                                TellBlock{"peer", {}, 0, INT64_MAX, 2, two_tells}};
  RecordDecoder decoder;
  for (const TellBlock& block : malformed) {
    for (const RecordBody& body : bodies_with_tells(std::span(&block, 1)))
      EXPECT_FALSE(decoder.decode(encoded(body))) << block.count;
  }
}

TEST(RecordCodecTest, TheFieldsAreThoseThatWereGiven) {
  const std::string bytes = encoded(TurnRecord{"N14228", 12, 3, two_events, all_effects()});
  RecordDecoder decoder;
  const auto record = decoder.decode(bytes);
  ASSERT_TRUE(record);
  const TurnRecord& turn = std::get<TurnRecord>(record.value()->body);
  EXPECT_EQ(turn.entity, "N14228");
  EXPECT_EQ(turn.revision, 12U);
  ASSERT_EQ(turn.events.size(), 2U);
  EXPECT_EQ(turn.events[1], two_events[1]);
  ASSERT_EQ(turn.effects.sources.size(), 2U);
  EXPECT_EQ(turn.effects.sources[1], sources[1]);
  ASSERT_EQ(turn.effects.emits.size(), 2U);
  EXPECT_EQ(turn.effects.emits[0].headers[1], headers[1]);
  EXPECT_EQ(turn.effects.emits[1].key, std::nullopt);
  EXPECT_EQ(turn.effects.emits[1].value, "");
  EXPECT_EQ(turn.effects.reminders[0], reminders[0]);
  EXPECT_EQ(turn.effects.emits_done, (EmitId{Sequence(4), 2}));
}

// Each kind that can have answers.
std::array<RecordBody, 3> bodies_with(std::span<const AskAnswer> answers) {
  Effects effects = all_effects();
  effects.answers = answers;
  return {TurnRecord{"N14228", 12, 3, two_events, effects}, States{{}, effects},
          CheckpointPart{{}, {}, reminders, answers}};
}

std::span<const AskAnswer> answers_of(const RecordBody& body) {
  if (const auto* turn = std::get_if<TurnRecord>(&body)) return turn->effects.answers;
  if (const auto* states = std::get_if<States>(&body)) return states->effects.answers;
  return std::get<CheckpointPart>(body).answers;
}

TEST(RecordCodecTest, AnswersComeBackAndDoNotStayForTheNextRecord) {
  const std::string longest(answer_bytes_max, 'x');
  const std::array answers = {AskAnswer{"ask-1", UINT64_MAX, 60'000, 2, 0, 2, longest},
                              AskAnswer{"", 0, 0, 1, 300, 0, ""}};
  RecordDecoder decoder;
  for (std::size_t kind = 0; kind < 3; ++kind) {
    for (const std::size_t count : {2U, 1U, 0U}) {
      const auto given = std::span(answers).first(count);
      const std::string bytes = encoded(bodies_with(given)[kind]);
      const auto record = decoder.decode(bytes);
      ASSERT_TRUE(record) << record.error().message;
      EXPECT_TRUE(std::ranges::equal(answers_of(record.value()->body), given)) << kind << ", " << count;
    }
  }
}

TEST(RecordCodecTest, AnswersTakeBytesOnlyWhereThereAreAny) {
  constexpr std::array answers = {AskAnswer{"id", 1, 3, 2, 4, 5, "yes"}};
  EXPECT_EQ(encoded(CheckpointPart{}).substr(record_header_bytes), std::string(3, '\0'));
  EXPECT_EQ(encoded(TurnRecord{}).substr(record_header_bytes), std::string(10, '\0'));
  EXPECT_EQ(encoded(CheckpointPart{{}, {}, {}, answers}).substr(record_header_bytes),
            std::string(3, '\0') + "\1\2id\1\6\2\4\5\3yes" + '\0');
}

TEST(RecordCodecTest, OpenAsksComeBackAndDoNotStayForTheNextRecord) {
  constexpr std::array asks = {OpenAsk{7, 3, "ask"}, OpenAsk{6, 0, ""}};
  const std::string bytes = encoded(CheckpointPart{{}, {}, {}, {}, asks});
  EXPECT_EQ(bytes.substr(record_header_bytes), std::string(4, '\0') + "\2\7\6\3ask\6" + std::string(2, '\0'));
  RecordDecoder decoder;
  EXPECT_TRUE(std::ranges::equal(std::get<CheckpointPart>(decoder.decode(bytes).value()->body).asks, asks));
  EXPECT_FALSE(decoder.decode(std::string_view(bytes).substr(0, bytes.size() - 1)));
  const std::string without = encoded(States{});
  EXPECT_TRUE(std::get<States>(decoder.decode(without).value()->body).effects.asks.empty());
}

TEST(RecordCodecTest, AnAnswerThatIsCutOffOrTooLongIsRefused) {
  const std::string longest(answer_bytes_max, 'x');
  const std::array answers = {AskAnswer{"id", 1, 3, 2, 4, 5, longest}};
  RecordDecoder decoder;
  for (const RecordBody& body : bodies_with(answers)) {
    std::string bytes = encoded(body);
    EXPECT_FALSE(decoder.decode(std::string_view(bytes).substr(0, bytes.size() - 1)));
    ++bytes[bytes.size() - answer_bytes_max - 3];  // the low byte of the body's length
    EXPECT_FALSE(decoder.decode(bytes.insert(bytes.size() - 1, "x")));
  }
}

// The bytes are a file format: a change here breaks every journal that was ever written.
TEST(RecordCodecTest, TheBytesStayWhatTheyAre) {
  const std::string expected = std::string("\x26\0\0\0", 4) + "SUM!" + std::string("\6\0\0\0\0\0\0\0", 8) +
                               std::string("\7\0\0\0\0\0\0\0", 8) + "\4\3\2\1" + std::string("\5\0\0\0", 4) +
                               std::string("\6\0\0\0", 4) + "\xac\x02";
  std::string bytes = encoded(CheckpointEnd{Sequence(300)});
  bytes.replace(4, 4, "SUM!");
  EXPECT_EQ(bytes, expected);
}

TEST(RecordCodecTest, AnUnknownKindIsNamed) {
  std::string bytes = encoded(Closed{});
  bytes[32] = 99;
  EXPECT_EQ(header_of(bytes), std::nullopt);
  RecordDecoder decoder;
  EXPECT_FALSE(decoder.decode(bytes));
}

TEST(RecordCodecTest, ANumberIsWrittenInOneWayOnly) {
  std::string bytes = encoded(CheckpointEnd{Sequence(1)});
  bytes.back() = '\x81';
  bytes += '\0';
  RecordDecoder decoder;
  EXPECT_FALSE(decoder.decode(bytes)) << "a one in two bytes";
}

TEST(RecordCodecTest, ARecordOfAnotherEpochIsTheSameRecord) {
  std::string bytes = encoded(CheckpointEnd{Sequence(300)});
  set_epoch(bytes.data(), Epoch(8));
  EXPECT_FALSE(are_whole(bytes, 1, 99));
  sum_up(bytes, bytes.size(), 99);
  EXPECT_TRUE(are_whole(bytes, 1, 99));
  EXPECT_FALSE(are_whole(bytes, 1, 98)) << "in another place";
  EXPECT_EQ(header_of(bytes)->epoch, Epoch(8));
  EXPECT_EQ(header_of(bytes)->sequence, Sequence(7));
}

TEST(RecordErasures, FollowTheRequestsAndAreNeverAnEmptyList) {
  constexpr std::array<std::string_view, 2> ids = {"a", "bc"};
  const std::string without = encoded(States{{}, {}});
  const std::string with = encoded(States{{}, Effects{0, {}, {}, {}, {}, {}, {}, {}, ids}});
  EXPECT_EQ(with.substr(without.size()), std::string_view("\0\0\2\1a\2bc", 8));
  RecordDecoder decoder;
  EXPECT_TRUE(std::ranges::equal(erased_by(decoder.decode(with).value()->body), ids));
  EXPECT_TRUE(erased_by(decoder.decode(without).value()->body).empty());
  EXPECT_FALSE(decoder.decode(without + std::string(3, '\0')));
}

}  // namespace
}  // namespace shoal::journal
