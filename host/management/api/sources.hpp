#pragma once
// This file declares the HTTP endpoints that pause, resume and seek sources (sets of Kafka topics that feed
// an entity type), and SourcesApi, through which their handlers reach the host.

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "host/management/api/callback.hpp"
#include "host/management/api/parameters.hpp"

namespace shoal::management {

struct SourceNames {
  std::vector<std::string> sources;
};

inline void describe(Fields& fields, SourceNames& names) {
  fields.name("SourceNames", "A set of sources.");
  fields.add("sources", names.sources, "The names of the sources.");
}

struct SourcePath {
  std::string source;
};

inline void describe(Fields& fields, SourcePath& path) {
  fields.add("source", path.source, "The name of the source.");
}

struct SeekOffset {
  std::string topic;
  std::uint32_t partition = 0;
  std::uint64_t offset = 0;
};

inline void describe(Fields& fields, SeekOffset& offset) {
  fields.name("SeekOffset", "The offset at which a partition continues.");
  fields.add("topic", offset.topic, "The topic. It may be omitted if the source has only one.").optional();
  fields.add("partition", offset.partition, "The partition number.").range(0, INT32_MAX);
  fields.add("offset", offset.offset, "The next offset to read.").range(0, INT64_MAX);
}

struct Seek : SourcePath {
  enum class To : std::uint8_t { earliest, latest, time, offsets };

  bool is_dry_run() const { return !applies; }

  To to = To::earliest;
  std::optional<std::uint64_t> time_ms{};
  std::vector<SeekOffset> offsets{};
  bool resets_state = false;
  bool applies = false;
};

inline void describe(Fields& fields, Seek& seek) {
  fields.name("Seek", "Where a paused source continues.");
  describe(fields, static_cast<SourcePath&>(seek));
  fields.add("to", seek.to, "The kind of target.").one_of({"earliest", "latest", "time", "offsets"});
  fields.add("time_ms", seek.time_ms, "With `time`: the first record at or after this Unix time is next.")
      .range(0, INT64_MAX)
      .optional();
  fields.add("offsets", seek.offsets, "With `offsets`: the partitions that move. The others stay.")
      .optional();
  fields.add("reset_state", seek.resets_state, "Whether to erase all entities of these partitions' shards.")
      .optional();
  fields.add("apply", seek.applies, "If false, nothing changes, and the reply shows what would.").optional();
}

struct PartitionPosition {
  std::string topic;
  std::int32_t partition = 0;
  std::optional<std::int64_t> position{};
  std::optional<std::int64_t> target{};
};

inline void describe(Fields& fields, PartitionPosition& partition) {
  fields.name("PartitionPosition", "Where a host is in a partition.");
  fields.add("topic", partition.topic, "The name of the topic.");
  fields.add("partition", partition.partition, "The partition number.");
  fields.add("position", partition.position, "The next offset to read, before any seek.");
  fields.add("target", partition.target, "The next offset to read after the seek, or null without a seek.");
}

struct SourceOnHost {
  std::string id;
  bool is_paused = false;
  std::string obstacle{};
  std::uint64_t partition_count = 0;
  std::vector<PartitionPosition> partitions{};
  std::string warning{};
};

inline void describe(Fields& fields, SourceOnHost& host) {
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
  fields.add("warning", host.warning, "What would undo the seek before the source is resumed, or null.")
      .null_if_empty();
}

struct SourceHosts {
  std::string type;
  std::vector<SourceOnHost> hosts;
  bool is_truncated = false;
  Unanswered unanswered{};
};

inline void describe(Fields& fields, SourceHosts& source) {
  fields.name("SourceHosts", "A source on each host that has it in its configuration.");
  fields.add("type", source.type, "The entity type that receives its records.");
  fields.add("hosts", source.hosts, "Sorted by name.");
  fields.add("truncated", source.is_truncated, "Whether more hosts have the source.");
  add_unanswered(fields, source.unanswered);
}

// The threading rules of HostApi apply. The functions concern only this host.
class SourcesApi {
 public:
  virtual ~SourcesApi() = default;

  // Returns the type that the source feeds. Fails with `not_found` for an unknown source. The other functions
  // require that it has succeeded.
  virtual Result<std::string> type_of(const std::string& source) = 0;
  // Returns all paused sources once the change is stored. Requires: the host is standalone.
  virtual void pause(SourceNames names, Callback<SourceNames> done) = 0;
  virtual void resume(SourceNames names, Callback<SourceNames> done) = 0;
  virtual void inspect(const std::string& source, Callback<SourceOnHost> done) = 0;
  // Fails with `overloaded` while another seek is running. Other failures are the result's `obstacle`.
  virtual void seek(Seek seek, Callback<SourceOnHost> done) = 0;
};

namespace endpoints {

inline constexpr Endpoint<SourceNames, SourceNames> pause_sources{{
    .method = Method::post,
    .path = "/v1/sources/pause",
    .id = "pauseSources",
    .summary = "Stop reading sources on all hosts, also across restarts",
    .access = Access::change,
    .right = Right::admin,
    .served_by = ServedBy::coordinator,
    .responses = {{{200, "All sources that are paused now. Their records in flight have yet to finish."}}},
    .errors = {404, 500},
}};

inline constexpr Endpoint<SourceNames, SourceNames> resume_sources{{
    .method = Method::post,
    .path = "/v1/sources/resume",
    .id = "resumeSources",
    .summary = "Let paused sources continue together, on all hosts",
    .access = Access::change,
    .right = Right::admin,
    .served_by = ServedBy::coordinator,
    .responses = {{{200, "All sources that are still paused."}}},
    .errors = {404, 500},
}};

inline constexpr Endpoint<SourcePath, SourceHosts> list_source_hosts{{
    .method = Method::get,
    .path = "/v1/sources/{source}/hosts",
    .id = "sourceHosts",
    .summary = "Show a source's positions on each host, and whether it has drained",
    .access = Access::read,
    .right = Right::monitor,
    .served_by = ServedBy::all_members,
}};

inline constexpr Endpoint<Seek, SourceHosts> seek_source{{
    .method = Method::post,
    .path = "/v1/sources/{source}/seek",
    .id = "seekSource",
    .summary = "Move a paused source to other offsets, or show what that would do",
    .access = Access::change,
    .right = Right::admin,
    .served_by = ServedBy::all_members,
    .responses = {{{200,
                    "The outcome on each host. Repeat the request until no host has an obstacle, and all "
                    "partitions are listed."}}},
    .errors = {504},
    .timeout_factor = 20,
}};

}  // namespace endpoints
}  // namespace shoal::management
