#include "host/engine/inputs/preparation_run.hpp"

#include "host/engine/partitions/record_preparer.hpp"
#include "host/engine/turns/stored_record.hpp"
#include "host/engine/turns/turn_identity.hpp"

namespace shoal::engine {

Prepared PreparationRun::prepare(const SourceReader& reader, const LanePartition& partition,
                                 shoal_record& record) {
  const Shard& shard = partition.shard();
  const modules::EntityType& type = shard.generations().old_type();
  follow_crashes();
  reader.preparer()->follow_formats();
  Prepared prepared = screen(reader, type, record);
  if (prepared.is_ready()) {
    const WatchedTurn watch(ctx_.shared_state.turn_watch, type.number, "", shard.id());
    ctx_.turn.begin(shard.id(), {"", RecordView{&record}});
    ctx_.turn.entity().type = &type;
    prepared = reader.preparer()->prepare(record, type, decoded_.abi());
  }
  // The partition of such a record says nothing about the producers' partitioner.
  if (reader.plan().preparation.id != Preparation::IdFrom::key && !is_null(record.entity_id)) {
    Placement& placement = *ctx_.shards.find(type.number)->plan.placement;
    if (!placement.is_settled()) placement.place(record.entity_id);
  }
  if (prepared.must_wait && partition.is_skipped(Offset{record.offset}))
    return {.reason = DeadLetterReason::skipped, .why = prepared.why};
  return prepared;
}

void PreparationRun::follow_crashes() {
  const CrashBoard* board = ctx_.options.crashes;
  if (board == nullptr || board->version() == crashes_version_) return;
  crashes_version_ = board->version();
  crashes_.clear();
  const auto list = board->list();
  for (const Crash& crash : list->all()) {
    if (crash.precedes_entity() && crash.verdict != CrashVerdict::rolled_back)
      crashes_.push_back({crash, list->suspends(crash.type, crash.file, board->member())});
  }
}

Prepared PreparationRun::screen(const SourceReader& reader, const modules::EntityType& type,
                                const shoal_record& record) {
  Prepared verdict;
  for (const auto& [crash, suspends] : crashes_) {
    if (crash.type != type.number ||
        (!reader.preparer()->uses(crash.file) && crash.file != module_file_of(type)))
      continue;
    if (crash.verdict == CrashVerdict::pending && !crash.is_resumed)
      return {.must_wait = true, .why = "a conversion has crashed a host, and its module may be rolled back"};
    if (suspends) {
      why_ = why_suspended(type.name);
      return {.must_wait = true, .why = why_};
    }
    if (reader.plan().refuses_crashing && crash.turn == identify(record))
      verdict = {.reason = DeadLetterReason::crashed,
                 .why = "a host has crashed while converting the record"};
  }
  return verdict;
}

void PreparationRun::tick(const LaneSources& sources) {
  for (const auto& reader : sources.readers()) {
    if (reader->preparer() == nullptr) continue;
    reader->preparer()->follow_formats();
    for (const auto& partition : reader->partitions()) {
      if (const auto* wait = partition->format_wait()) {
        const StoredRecord stored(wait->record);
        shoal_record record = *stored.get();
        const Prepared prepared = prepare(*reader, *partition, record);
        finish();
        if (prepared.must_wait) {
          partition->explain_format_wait(prepared.why);
          continue;
        }
      }
      partition->end_format_wait();
    }
  }
}

}  // namespace shoal::engine
