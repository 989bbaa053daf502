#pragma once
// A Manifest lists the contents of an export. FORMAT.md specifies its encoding. The functions do no I/O.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "cluster/version.hpp"
#include "host/engine/shard_tables/source_positions.hpp"
#include "journal/journal_tail.hpp"
#include "shoal/base/result.hpp"

namespace shoal::backup {

inline constexpr std::size_t manifest_bytes_max = 64 * 1024 * 1024;

// The file with one shard's log records.
struct ExportedLog {
  std::string type;
  ShardId shard;
  journal::Sequence first{};
  std::uint64_t records = 0;
  std::uint64_t bytes = 0;
  std::uint32_t crc = 0;  // the CRC32C of the file

  journal::LogShard log_shard() const { return {journal::type_number(type), shard}; }
};

// Where an entity type resumes in a partition of a source topic.
struct Bookmark {
  std::string type;
  std::string topic;
  Partition partition;
  std::optional<ShardId> shard;  // the shard whose log has the position; absent for a non-durable type
  Offset next;                   // all lower offsets are finished
  // Identifies the last record before `next` or, if there is none, the first one from `next` on. The offset
  // is -1 if the partition had neither.
  engine::RecordMark anchor{};
  std::uint64_t finished_ahead = 0;  // how many records above `next` are finished too
  std::string offsets_name{};        // see config::Source
};

// The application's newest revision at the cut, for display. The revision itself is in the logs.
struct ExportedRevision {
  struct Module {
    std::string name;
    std::string version;
    std::string sha256;
    bool is_included = false;  // the module was uploaded, so the export has its file
  };

  std::uint64_t number = 0;
  std::vector<Module> modules{};
};

struct Manifest {
  std::string id;               // random
  std::int64_t created_ms = 0;  // the Unix time of the cut
  std::string kafka_cluster{};  // the id of the cluster that the bookmarks refer to
  std::vector<journal::JournalType> types{};
  std::vector<ExportedLog> logs{};  // only those that have records
  std::vector<Bookmark> bookmarks{};
  std::optional<ExportedRevision> revision{};
  cluster::Version cluster_version = cluster::this_build().version_max;  // of the exported journal
};

std::string encode(const Manifest& manifest);
// Fails with `refused` if the bytes are damaged, contradict themselves, or have an unsupported version. Each
// log of the result is a distinct shard of one of its types, and each bookmark's shard has a log.
Result<Manifest> decode_manifest(std::string_view bytes);

}  // namespace shoal::backup
