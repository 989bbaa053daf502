#pragma once
// This file declares the HTTP endpoints that pause, resume and seek sources (sets of Kafka topics that feed
// an entity type), and SourcesApi, through which their handlers reach the host.

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "host/api/callback.hpp"
#include "host/api/parameters.hpp"

namespace shoal::management {

struct SourceNames {
  std::vector<std::string> sources;
};

void describe(Fields& fields, SourceNames& names);

struct SourcePath {
  std::string source;
};

void describe(Fields& fields, SourcePath& path);

struct SeekOffset {
  std::string topic;
  std::uint32_t partition = 0;
  std::uint64_t offset = 0;
};

void describe(Fields& fields, SeekOffset& offset);

struct Seek : SourcePath {
  enum class To : std::uint8_t { earliest, latest, time, offsets };

  bool is_dry_run() const { return !applies; }

  To to = To::earliest;
  std::optional<std::uint64_t> time_ms{};
  std::vector<SeekOffset> offsets{};
  bool resets_state = false;
  bool applies = false;
};

void describe(Fields& fields, Seek& seek);

struct PartitionPosition {
  std::string topic;
  std::int32_t partition = 0;
  std::optional<std::int64_t> position{};
  std::optional<std::int64_t> target{};
};

void describe(Fields& fields, PartitionPosition& partition);

struct SourceOnHost {
  std::string id;
  bool is_paused = false;
  std::string obstacle{};
  std::uint64_t partition_count = 0;
  std::vector<PartitionPosition> partitions{};
  std::string warning{};
  std::uint64_t reset_shard_count = 0;
  std::vector<std::uint32_t> reset_shards{};
  std::vector<std::string> pipeline_sources{};
};

void describe(Fields& fields, SourceOnHost& host);

struct SourceHosts {
  std::string type;
  std::vector<SourceOnHost> hosts;
  bool is_truncated = false;
  Unanswered unanswered{};
};

void describe(Fields& fields, SourceHosts& source);

// One step of the reset of the pipeline that `type` is part of (see host/features/repair/resetting.md).
struct PipelineReset : TypePath {
  enum class Step : std::uint8_t { inspect, begin, drain, erase, finish };

  bool is_dry_run() const { return step == Step::inspect; }

  Step step = Step::inspect;
  std::uint64_t epoch = 0;
};

void describe(Fields& fields, PipelineReset& reset);

struct ResetType {
  std::string name;
  std::uint32_t shard_count = 0;
  std::vector<std::uint32_t> shards{};
  std::uint64_t epoch = 0;
};

void describe(Fields& fields, ResetType& type);

struct PipelineOnHost {
  std::string id;
  std::string obstacle{};
  std::vector<ResetType> types{};
};

void describe(Fields& fields, PipelineOnHost& host);

struct PipelineHosts {
  std::string type;
  std::vector<PipelineOnHost> hosts;
  bool is_truncated = false;
  Unanswered unanswered{};
};

void describe(Fields& fields, PipelineHosts& pipeline);

// The threading rules of Async apply. The functions concern only this host.
class SourcesApi {
 public:
  virtual ~SourcesApi() = default;

  // Returns the type that the source feeds. Fails with `not_found` for an unknown source. The other functions
  // require that it has succeeded.
  virtual Result<std::string> type_of(const std::string& source) = 0;
  // These two return the entries that stand for the sources in the stored set of pauses.
  virtual SourceNames entries_to_pause(SourceNames names) = 0;
  virtual SourceNames entries_to_resume(SourceNames names) = 0;
  // These add or remove entries, and return all once the change is stored. Requires: the host is standalone.
  virtual void pause(SourceNames names, Callback<SourceNames> done) = 0;
  virtual void resume(SourceNames names, Callback<SourceNames> done) = 0;
  virtual void inspect(const std::string& source, Callback<SourceOnHost> done) = 0;
  // Fails with `overloaded` while another seek is running. Other failures are the result's `obstacle`.
  virtual void seek(Seek seek, Callback<SourceOnHost> done) = 0;
  // Fails like `seek`, but also runs on a host that has none of the pipeline's sources.
  virtual void reset(PipelineReset reset, Callback<PipelineOnHost> done) = 0;
};

namespace endpoints {

inline constexpr Endpoint<SourceNames, SourceNames> pause_sources{{
    .method = Method::post,
    .path = "/v1/sources/pause",
    .id = "pauseSources",
    .summary = "Stop reading sources on all hosts, also across restarts",
    .access = Access::change,
    .right = Right::operate,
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
    .right = Right::operate,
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
    .right = Right::operate,
    .served_by = ServedBy::all_members,
    .responses = {{{200,
                    "The outcome on each host. Repeat the request until no host has an obstacle, and all "
                    "partitions are listed."}}},
    .errors = {504},
    .timeout_factor = 20,
}};

inline constexpr Endpoint<PipelineReset, PipelineHosts> reset_pipeline{{
    .method = Method::post,
    .path = "/v1/pipelines/{type}/reset",
    .id = "resetPipeline",
    .summary = "Take one step of the reset of a timed type, and of all types that are connected to it",
    .access = Access::change,
    .right = Right::operate,
    .served_by = ServedBy::all_members,
    .responses = {{{200,
                    "The outcome on each host. Take the next step only if no host has an obstacle, and all "
                    "shards of all types are listed."}}},
    .errors = {504},
    .timeout_factor = 20,
}};

}  // namespace endpoints
}  // namespace shoal::management
