#pragma once
// These functions carry the keys that make up a layout, `shards`, `partitioner` and `id_separator`, into an
// application. They do no I/O.

#include "host/application/stored_history.hpp"
#include "host/config/loader.hpp"
#include "host/features/backup/reshard/resharder.hpp"

namespace shoal::backup {

// Returns the application that hosts run if they start on the revision with this configuration. Those of the
// three keys that --set assigns apply in any case, and alone they do not count as the file's application.
config::Document document_after_import(const application::Revision& revision, const config::Loaded& loaded);

// Appends a revision with the layouts to the imported ones. `document` has the types' `id_separator`. The
// revisions are signed if there are keys. Requires: `stored` is not empty.
void add_revision(Resharder& resharder, application::StoredHistory stored, const config::Document& document,
                  const Layouts& layouts, const application::SigningKeys& keys);

// Fails with `refused` if --set gives a layout to a type that has no log in the export. `config` has the
// application after the import.
Result<void> check_assigned_types(const config::Loaded& loaded, const config::Config& config,
                                  const Manifest& manifest);

}  // namespace shoal::backup
