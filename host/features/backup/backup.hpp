#pragma once
// export_journal and import_journal implement `shoal journal export` and `shoal journal import`. They block.
// [main]

#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <map>
#include <string>
#include <vector>

#include "host/config/loader.hpp"
#include "host/features/backup/cut.hpp"
#include "host/features/backup/manifest.hpp"
#include "shoal/base/result.hpp"

namespace shoal::backup {

struct ExportOptions {
  std::filesystem::path directory;
  bool omits_sources = false;  // no bookmarks are made, so a file log is exported without Kafka
};

// Writes one consistent cut of the configuration's journal, whether or not hosts are using it. The export is
// durable when the function returns. After an error, its files have been removed. If the journal has
// revisions, the newest one replaces the configuration's application. Fails with `refused` if the journal
// lacks data that a host on this machine remembers.
Result<Manifest> export_journal(const config::Config& config, const ExportOptions& options, Pause& pause);

// How sources find the place at which they resume. `automatic` is `offset` in the Kafka cluster that the
// export was taken from, and otherwise `timestamp`.
enum class Resume : std::uint8_t { automatic, offset, timestamp };

struct ImportOptions {
  std::filesystem::path directory;
  Resume resume = Resume::automatic;
  bool allows_unmatched = false;   // a partition that lacks its anchor resumes at its earliest record
  bool omits_application = false;  // the revisions are not imported, so the configuration's applies
  bool allows_reordering = false;  // a resharded type may have a backlog that newer records can overtake
  bool is_dry_run = false;
};

struct Imported {
  Manifest manifest;  // its bookmarks have the offsets at which the sources resume
  bool is_by_timestamp = false;
  std::vector<std::string> warnings{};
  std::map<std::string, std::string> resharded{};  // describes each new layout, by the name of its log
};

// Fills the configuration's journal, and commits the sources' offsets. All checks precede the first write:
// the function fails with `refused`, and has changed nothing, if the export is incomplete or damaged, the
// journal is not empty, a type cannot be resharded as the configuration requires, or a source cannot resume.
// After any later error, hosts refuse the journal until the same import has been repeated. The types and
// sources are those that a host with this configuration will run on the imported revisions.
Result<Imported> import_journal(const config::Loaded& loaded, const ImportOptions& options);

}  // namespace shoal::backup
