#pragma once
// These functions describe the files of a journal directory as JSON objects. A claim is the entry with which
// an owner takes over a shard's log, and a volume is a sequence of data files.

#include <nlohmann/json.hpp>

#include "journal/file/compaction.hpp"
#include "journal/file/journal_reader.hpp"
#include "journal/hex.hpp"

namespace shoal::command {

// Returns {"type", "shard", "claims", "epoch", "owner", "decision", "next", "closed"}. The fields from
// "epoch" on are present only if the shard has had an owner.
inline nlohmann::ordered_json json_of(const journal::ShardName& name, const journal::ShardFound& found) {
  nlohmann::ordered_json object = {
      {"type", name.type}, {"shard", name.shard.value}, {"claims", found.claims}};
  if (found.chain.empty()) return object;
  const journal::Link& last = found.chain.back();
  object["epoch"] = last.claim.epoch.value;
  object["owner"] = journal::hex(last.claim.owner.value, 16);
  object["decision"] = {{"coordinator_epoch", last.claim.decision.coordinator_epoch},
                        {"number", last.claim.decision.number}};
  object["next"] = last.end_sequence->value;
  object["closed"] = found.is_closed;
  return object;
}

// Returns {"generation", "segments", "bytes", "written", "named"}.
// "written" is true if a host has the volume open, and "named" if a claim references it.
inline nlohmann::ordered_json json_of(const journal::VolumeFound& found) {
  return {{"generation", journal::hex(found.volume.value, 16)},
          {"segments", found.segments},
          {"bytes", found.bytes},
          {"written", found.is_written},
          {"named", found.is_named}};
}

// Returns {"type", "shard", "checkpoint", "claims"}. "claims" is the number of claims that the compaction
// deletes because they are older than the checkpoint.
inline nlohmann::ordered_json json_of(const journal::Compaction::OfShard& shard) {
  nlohmann::ordered_json object = {
      {"type", shard.name.type}, {"shard", shard.name.shard.value}, {"checkpoint", nullptr}};
  if (shard.checkpoint) object["checkpoint"] = shard.checkpoint->value;
  object["claims"] = shard.claims;
  return object;
}

// Returns {"generation", "segments", "spares", "bytes", "goes"}.
// "spares" are obsolete segments kept for reuse. "goes" is true if the compaction deletes the whole volume.
inline nlohmann::ordered_json json_of(const journal::Compaction::OfVolume& volume) {
  return {{"generation", journal::hex(volume.volume.value, 16)},
          {"segments", volume.segments.size()},
          {"spares", volume.spares.size()},
          {"bytes", volume.bytes},
          {"goes", volume.goes}};
}

}  // namespace shoal::command
