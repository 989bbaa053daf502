#pragma once
// RevisionStore keeps an application's revisions, and the uploaded module files that they name. The journal
// implements it for a cluster, and each host's data directory holds a copy of the revisions.
//
// No function blocks. Requests run in the order of the calls. Each callback is invoked once, from `poll`,
// unless the store is destroyed first. [control]

#include <cstddef>
#include <functional>
#include <string>
#include <vector>

#include "host/application/revision.hpp"
#include "shoal/base/result.hpp"

namespace shoal::application {

class RevisionStore {
 public:
  virtual ~RevisionStore() = default;

  // Returns the committed revisions, trimmed, without disturbing a writer. The result is empty if there are
  // none. Errors: unavailable if a retry may succeed; bad_config if the store is damaged, or if a revision
  // fails its authentication. A history that is too new for this build is returned without authentication.
  virtual void read(std::function<void(Result<History>)> done) = 0;

  // Stores those of `needed_files` that the store lacks, from this host's copies, and then commits the
  // revision if the last one has the preceding number. An empty store accepts any number. Files that are no
  // longer needed are deleted afterwards. Errors: already_exists if the last revision is another one;
  // not_found if a file of the revision's own targets is neither stored nor among the copies; unavailable if
  // the outcome is unknown; bad_config as for `read`.
  virtual void append(Revision revision, std::function<void(Result<void>)> done) = 0;

  // Returns a stored file, whose hash has been verified. Errors: not_found; unavailable.
  virtual void fetch(const std::string& sha256, std::function<void(Result<std::vector<std::byte>>)> done) = 0;

  virtual void poll() = 0;
};

// ShapeStore keeps an encoded deployment::ShapeCatalog beside the revisions. Callbacks are invoked as above.
class ShapeStore {
 public:
  // Takes the stored text (empty before the first write), and returns its replacement. It may be called
  // repeatedly, on any thread.
  using Edit = std::function<std::string(const std::string&)>;

  virtual ~ShapeStore() = default;

  // Changes the text atomically, and returns the result. Nothing is written unless it differs. Errors:
  // unavailable if a retry may succeed; bad_config if the store is damaged, or has no revision.
  virtual void update_shapes(Edit edit, std::function<void(Result<std::string>)> done) = 0;
};

}  // namespace shoal::application
