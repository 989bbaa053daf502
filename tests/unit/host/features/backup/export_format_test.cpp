// The files of an export read back, any damage to them is refused, and erased entities leave no data in them.
// Encoded manifests and logs are changed at every byte.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <array>
#include <string>
#include <vector>

#include "host/features/backup/erasures.hpp"
#include "host/features/backup/export_files.hpp"
#include "journal/crc32c.hpp"

namespace shoal::backup {
namespace {

using journal::Sequence;
using testing::HasSubstr;
using testing::Not;

Manifest sample_manifest() {
  Manifest manifest{"id", 1'700'000'000'000, "cluster"};
  manifest.types = {{"account", 4, {"host-1", {"payments"}, "workers"}}};
  manifest.logs = {{"account", ShardId{3}, Sequence{70}, 2, 100, 5}};
  manifest.bookmarks = {{"account", "payments", Partition{3}, ShardId{3}, Offset{9}, {Offset{8}, 17, 4}, 1},
                        {"router", "clicks", Partition{0}, std::nullopt, Offset{0}}};
  manifest.revision = {8, {{"bank", "1.2.0", "3fa4", true}}};
  return manifest;
}

std::string encoded_record(Sequence sequence, const journal::RecordBody& body) {
  std::string bytes(journal::encoded_bytes(body), '\0');
  journal::encode({{journal::type_number("account"), ShardId{3}}, journal::Epoch{1}, sequence, kind_of(body)},
                  body, bytes.data());
  return bytes;
}

bool is_accepted(const ExportedLog& log, std::string_view bytes) {
  LogDecoder decoder(log);
  return decoder.add(bytes, [](const journal::Record&) -> Result<void> { return success(); }) &&
         decoder.finish();
}

TEST(ExportFormat, AManifestReadsBack) {
  const auto read = decode_manifest(encode(sample_manifest()));
  ASSERT_TRUE(read);
  EXPECT_EQ(encode(read.value()), encode(sample_manifest()));
  EXPECT_EQ(read.value().types.at(0).writer.shard_function, "workers");
  EXPECT_EQ(read.value().bookmarks.at(0).anchor, (engine::RecordMark{Offset{8}, 17, 4}));
  EXPECT_EQ(read.value().bookmarks.at(1).shard, std::nullopt);
  EXPECT_THAT(read.value().revision.value().modules.at(0), testing::FieldsAre("bank", "1.2.0", "3fa4", true));
}

TEST(ExportFormat, EveryDamagedOrTruncatedManifestIsRefused) {
  const std::string bytes = encode(sample_manifest());
  for (std::size_t at = 0; at < bytes.size(); ++at) {
    std::string damaged = bytes;
    damaged[at] ^= 1;
    EXPECT_FALSE(decode_manifest(damaged)) << at;
    EXPECT_FALSE(decode_manifest(bytes.substr(0, at))) << at;
  }
}

TEST(ExportFormat, AManifestThatContradictsItselfIsRefused) {
  const std::array<void (*)(Manifest&), 6> changes{
      [](Manifest& manifest) { manifest.logs[0].type = manifest.types[0].name = "../account"; },
      [](Manifest& manifest) { manifest.logs[0].type = "other"; },
      [](Manifest& manifest) { manifest.types[0].shards = 3; },
      [](Manifest& manifest) {
        manifest.types.push_back({"_coordinator", 1});
      },
      [](Manifest& manifest) { manifest.logs.push_back(manifest.logs[0]); },
      [](Manifest& manifest) { manifest.bookmarks[0].shard = ShardId{2}; }};
  for (std::size_t i = 0; i < changes.size(); ++i) {
    Manifest manifest = sample_manifest();
    changes[i](manifest);
    EXPECT_FALSE(decode_manifest(encode(manifest))) << i;
  }
}

TEST(ExportFormat, EveryDamagedOrTruncatedLogIsRefused) {
  const std::string bytes = encoded_record(Sequence{70}, journal::CheckpointBegin{}) +
                            encoded_record(Sequence{71}, journal::Snapshot{{"a", 1, 1, "state"}, "1.0"});
  const ExportedLog log{"account", ShardId{3}, Sequence{70}, 2, bytes.size(), journal::crc32c(bytes)};
  ASSERT_TRUE(is_accepted(log, bytes));
  for (std::size_t at = 0; at < bytes.size(); ++at) {
    std::string damaged = bytes;
    damaged[at] ^= 1;
    EXPECT_FALSE(is_accepted(log, damaged)) << at;
    EXPECT_FALSE(is_accepted(log, bytes.substr(0, at))) << at;
  }
}

TEST(ExportFormat, ScrubbingKeepsOnlyTheChangeTimesOfEntitiesThatRemain) {
  const std::array<journal::ChangeTime, 2> times{{{"gone", 1}, {"kept", 2}}};
  const std::array<std::string_view, 1> erased{"gone"};
  journal::States erasing;
  erasing.effects.erased = erased;
  Erasures erasures;
  erasures.note({{{}, {}, Sequence{2}, journal::RecordKind::state}, erasing});
  const journal::RecordBody body = erasures.scrubbed(
      {{{}, {}, Sequence{1}, journal::RecordKind::change_times}, journal::ChangeTimes{times}});
  const auto rest = std::get<journal::ChangeTimes>(body).entities;
  ASSERT_EQ(rest.size(), 1U);
  EXPECT_EQ(rest[0].entity, "kept");
  EXPECT_EQ(rest[0].changed_ms, 2);
}

TEST(ExportFormat, ScrubbingRemovesAnErasedEntityButNotItsSuccessor) {
  const std::array<journal::StoredState, 2> states{{{"gone", 2, 1, "secret"}, {"kept", 1, 1, "neighbour"}}};
  const std::array<journal::Event, 1> events{{{1, 1, "secret"}}};
  const std::array<journal::Reminder, 3> reminders{{{"gone", "name", 5, "secret"},
                                                    {"gone", "key", journal::request_key, "outcome"},
                                                    {"gone", "key", journal::request_reply, "secret"}}};
  const std::array<journal::StoredState, 1> successor{{{"gone", 1, 1, "successor"}}};
  const std::array<std::string_view, 1> erased{"gone"};
  journal::Effects reminding;
  reminding.reminders = reminders;
  journal::Effects erasing;
  erasing.erased = erased;
  const std::vector<journal::RecordBody> bodies{
      journal::Snapshot{states[0], "1.0"}, journal::CheckpointPart{{}, {}, reminders},
      journal::States{states, reminding}, journal::TurnRecord{"gone", 3, 1, events, reminding},
      journal::States{successor, erasing}};
  const auto record_at = [&bodies](std::size_t i) {
    return journal::Record{{{}, {}, Sequence{i + 1}, kind_of(bodies[i])}, bodies[i]};
  };
  Erasures erasures;
  for (std::size_t i = 0; i < bodies.size(); ++i) erasures.note(record_at(i));
  std::string bytes;
  for (std::size_t i = 0; i < bodies.size(); ++i)
    bytes += encoded_record(Sequence{i + 1}, erasures.scrubbed(record_at(i)));
  EXPECT_THAT(bytes, Not(HasSubstr("secret")));
  EXPECT_THAT(bytes, HasSubstr("neighbour"));
  EXPECT_THAT(bytes, HasSubstr("successor"));
  EXPECT_THAT(bytes, HasSubstr("outcome"));
}

}  // namespace
}  // namespace shoal::backup
