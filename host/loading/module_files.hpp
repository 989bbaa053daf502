#pragma once
// ModuleFiles manages a host's copies of module files. It receives uploads, fetches the files that the host
// lacks, reads those of the host's own file, and identifies a file in a child process (see module_trial.hpp).
// File access runs on a thread of its own, so a module whose `init` hangs does not delay it.
//
// Functions that are not marked [any-thread] run on the control thread. [control]

#include <chrono>
#include <cstddef>
#include <filesystem>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "host/api/callback.hpp"
#include "host/application/environment.hpp"
#include "host/application/revision_store.hpp"
#include "host/base/worker.hpp"
#include "host/config/current_config.hpp"
#include "host/config/loader.hpp"
#include "host/loading/module_trial.hpp"
#include "host/modules/registry.hpp"

namespace shoal::control {

class ModuleFiles {
 public:
  // A file that is not needed is deleted only after this time, because an apply may be about to name it.
  static constexpr std::chrono::minutes unused_lifetime{10};

  // The referenced objects must outlive the ModuleFiles, and the thread's jobs must end before it is
  // destroyed.
  struct Options {
    const config::CurrentConfig* config = nullptr;
    const config::Loaded* own_file = nullptr;  // as last read
    const modules::Registry* registry = nullptr;
    deployment::Peers* peers = nullptr;
    application::RevisionStore* store = nullptr;  // null without a journal
    base::Worker* thread = nullptr;
    std::function<Result<TriedModule>(const Trial&)> trial;  // [any-thread]
  };

  explicit ModuleFiles(Options options);

  // The following three functions implement those of application::Environment.
  void read_own_file(std::function<void(application::OwnFile)> done);
  void identify(const config::Document::Element& module,
                std::function<void(Result<application::Identity>)> done);
  void obtain(const std::string& sha256, std::function<void(Result<void>)> done);
  // Implements ApplicationApi::upload.
  void upload(management::UploadChunk chunk, management::Callback<management::Uploaded> done);
  // Deletes the copies that are not loaded, not in `hashes`, and older than `unused_lifetime`.
  void retain(const std::set<std::string>& hashes, std::set<std::filesystem::path> mapped_copies);

  // Where a module of a document is on this host.
  struct Place {
    std::filesystem::path path;  // the original; for an uploaded module, only a label
    std::string sha256{};        // empty if the module is named by path
  };
  // Fails with `refused` if this host may not run the module: it is an uploaded one and node.accept_modules
  // is off, or its path is neither in the host's file nor in node.module_directories.
  Result<Place> place_of(const config::Document::Element& module) const;
  // Reads the file, and makes sure that it has a copy. A corrupt copy of an uploaded file is set aside, and
  // the error is then `unavailable`. [any-thread]
  Result<modules::ModuleFile> read(const Place& place) const;
  // Returns a trial without a file.
  Trial next_trial() const;
  Result<TriedModule> run_trial(Trial trial, const modules::ModuleFile& file) const;         // [any-thread]
  Result<TriedModule> run_trial(const Trial& trial) const { return options_.trial(trial); }  // [any-thread]

  // Returns the path of the copy, if there is one. `sha256` may be any text. [any-thread]
  std::optional<std::filesystem::path> find_copy(const std::string& sha256) const;
  bool has_copy(const std::string& sha256) const;                     // [any-thread]
  const std::filesystem::path& directory() const { return copies_; }  // [any-thread]

 private:
  void store(const std::string& sha256, std::vector<std::byte> bytes, std::function<void(Result<void>)> done);
  Result<management::Uploaded> write_chunk(const management::UploadChunk& chunk) const;

  const Options options_;
  const std::filesystem::path copies_;
  std::map<std::string, std::filesystem::path> own_paths_;  // of the own file's uploaded modules, by hash
};

}  // namespace shoal::control
