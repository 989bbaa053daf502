// Goal: `shoal journal compact` says what it deletes. Method: planned deletions, compared with their JSON.
#include "host/command/journal_json.hpp"

#include <gtest/gtest.h>

namespace shoal::command {
namespace {

using Shown = nlohmann::ordered_json;

TEST(CompactionText, SaysWhatGoes) {
  journal::Compaction::OfShard shard{{"list", ShardId(1)}, std::nullopt, journal::Epoch(0), 0};
  EXPECT_EQ(json_of(shard), Shown::parse(R"({"type": "list", "shard": 1, "checkpoint": null, "claims": 0})"));
  shard.checkpoint = journal::Sequence(7);
  shard.claims = 2;
  EXPECT_EQ(json_of(shard), Shown::parse(R"({"type": "list", "shard": 1, "checkpoint": 7, "claims": 2})"));
  EXPECT_EQ(json_of(journal::Compaction::OfVolume{journal::Volume(255), true, {0, 1}, {4}, 300}),
            Shown::parse(R"({"generation": "00000000000000ff", "segments": 2, "spares": 1, "bytes": 300,
                             "goes": true})"));
}

}  // namespace
}  // namespace shoal::command
