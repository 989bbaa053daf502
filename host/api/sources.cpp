#include "host/api/sources.hpp"

namespace shoal::management {

void describe(Fields& fields, SourceNames& names) {
  fields.name("SourceNames", "A set of sources.");
  fields.add("sources", names.sources, "The names of the sources.");
}

void describe(Fields& fields, SourcePath& path) {
  fields.add("source", path.source, "The name of the source.");
}

void describe(Fields& fields, SeekOffset& offset) {
  fields.name("SeekOffset", "The offset at which a partition continues.");
  fields.add("topic", offset.topic, "The topic. It may be omitted if the source has only one.").optional();
  fields.add("partition", offset.partition, "The partition number.").range(0, INT32_MAX);
  fields.add("offset", offset.offset, "The next offset to read.").range(0, INT64_MAX);
}

void describe(Fields& fields, Seek& seek) {
  fields.name("Seek", "Where a paused source continues.");
  describe(fields, static_cast<SourcePath&>(seek));
  fields.add("to", seek.to, "The kind of target.").one_of({"earliest", "latest", "time", "offsets"});
  fields.add("time_ms", seek.time_ms, "With `time`: the first record at or after this Unix time is next.")
      .range(0, INT64_MAX)
      .optional();
  fields.add("offsets", seek.offsets, "With `offsets`: the partitions that move. The others stay.")
      .optional();
  fields
      .add("reset_state", seek.resets_state,
           "Whether to erase all entities that these partitions feed. For a timed type, this requires that "
           "the reset of the pipeline has erased them.")
      .optional();
  fields.add("apply", seek.applies, "If false, nothing changes, and the reply shows what would.").optional();
}

void describe(Fields& fields, PartitionPosition& partition) {
  fields.name("PartitionPosition", "Where a host is in a partition.");
  fields.add("topic", partition.topic, "The name of the topic.");
  fields.add("partition", partition.partition, "The partition number.");
  fields.add("position", partition.position, "The next offset to read, before any seek.");
  fields.add("target", partition.target, "The next offset to read after the seek, or null without a seek.");
}

void describe(Fields& fields, SourceOnHost& host) {
  fields.name("SourceOnHost", "One host's part of a source.");
  fields.add("id", host.id, "The name of the host.");
  fields.add("paused", host.is_paused, "Whether the host knows that the source is paused.");
  fields
      .add("obstacle", host.obstacle,
           "Why a paused source has not drained yet, or why a seek was refused or has not completed. Null if "
           "all is well.")
      .null_if_empty();
  fields.add(
      "partition_count", host.partition_count,
      "How many partitions the request concerns on all hosts together, or 0 if this host does not know.");
  fields.add("partitions", host.partitions, "Those of them that this host consumes.");
  fields.add("reset_shard_count", host.reset_shard_count,
             "How many shards a seek resets on all hosts together.");
  fields.add("reset_shards", host.reset_shards, "Those of them that are open on this host.");
  fields.add("pipeline_sources", host.pipeline_sources,
             "For a seek of a timed type: the sources that can only be reset together. Otherwise empty.");
  fields.add("warning", host.warning, "A risk of the seek, such as a new host that would miss it, or null.")
      .null_if_empty();
}

void describe(Fields& fields, SourceHosts& source) {
  fields.name("SourceHosts", "A source on each host that has it in its configuration.");
  fields.add("type", source.type, "The entity type that receives its records.");
  fields.add("hosts", source.hosts, "Sorted by name.");
  fields.add("truncated", source.is_truncated, "Whether more hosts have the source.");
  add_unanswered(fields, source.unanswered);
}

void describe(Fields& fields, PipelineReset& reset) {
  fields.name("PipelineReset", "One step of the reset of a pipeline whose sources are paused.");
  describe(fields, static_cast<TypePath&>(reset));
  fields
      .add("step", reset.step,
           "Take the steps in this order, and seek all sources with `reset_state` before `finish`. Only "
           "`inspect` changes nothing.")
      .one_of({"inspect", "begin", "drain", "erase", "finish"});
  fields
      .add("epoch", reset.epoch,
           "Identifies the reset: an odd number above all epochs that `inspect` has returned.")
      .range(0, INT32_MAX)
      .optional();
}

void describe(Fields& fields, ResetType& type) {
  fields.name("ResetType", "One host's part of a type in a pipeline.");
  fields.add("name", type.name, "The name of the type.");
  fields.add("shard_count", type.shard_count,
             "Its shards on all hosts together, or 0 if this host does not know.");
  fields.add("shards", type.shards, "Those of them that have taken the step on this host.");
  fields.add("epoch", type.epoch, "Their highest epoch before the step.");
}

void describe(Fields& fields, PipelineOnHost& host) {
  fields.name("PipelineOnHost", "One host's part of a pipeline.");
  fields.add("id", host.id, "The name of the host.");
  fields.add("obstacle", host.obstacle, "Why the step was refused or has not completed, or null.")
      .null_if_empty();
  fields.add("types", host.types, "The types of the pipeline, sorted by name.");
}

void describe(Fields& fields, PipelineHosts& pipeline) {
  fields.name("PipelineHosts", "A pipeline on each host.");
  fields.add("type", pipeline.type, "The type that the request has named.");
  fields.add("hosts", pipeline.hosts, "Sorted by name.");
  fields.add("truncated", pipeline.is_truncated, "Whether there are more hosts.");
  add_unanswered(fields, pipeline.unanswered);
}

}  // namespace shoal::management
