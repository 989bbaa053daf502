#pragma once
// These functions find the application that a journal or an export holds, for commands whose configuration
// may lack it or be outdated. They do not check signatures, because a command runs no module. They block.

#include <filesystem>
#include <optional>

#include "host/application/stored_history.hpp"
#include "host/config/config.hpp"
#include "host/config/document.hpp"
#include "host/features/backup/manifest.hpp"
#include "host/storage/journal.hpp"
#include "shoal/base/result.hpp"

namespace shoal::backup {

// In the results of these two functions, the history is empty if there are no revisions.
Result<application::StoredHistory> history_in(control::Journal& journal);
Result<application::StoredHistory> history_in(const std::filesystem::path& directory,
                                              const Manifest& manifest);

// Removes a deleted log from the journal's catalog of shapes. `key_file` is node.module_key_file.
Result<void> forget_shapes(control::Journal& journal, const std::string& log,
                           const std::filesystem::path& key_file);

// Returns the journal's cluster version, and fails with bad_config if it is too new for this build. It
// writes nothing, and returns 0 for unreadable revisions, so that a damaged journal can still be inspected
// and repaired.
Result<cluster::Version> check_cluster_version(control::ApplicationLogs& logs);

// Returns nullopt for an empty history.
std::optional<ExportedRevision> summary_of(const application::History& history);

// Returns the configuration of a host with these settings and this application. Fails with bad_config if the
// host cannot resolve a type or a source.
Result<config::Config> config_with(const config::Document& document, const config::HostConfig& host);

// Returns the application that a host runs if it starts on the revision with this application in its file:
// the revision's, with the changes that the file has had since the cluster accepted it.
config::Document document_after_start(const application::Revision& revision,
                                      const application::AcceptedFile& file);

}  // namespace shoal::backup
