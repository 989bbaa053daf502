#pragma once
// ShapeGuard judges each generation against the journal's ShapeCatalog before the generation runs, and keeps
// that catalog up to date. It saves a copy in the data directory, which stands in if the journal's catalog is
// damaged, and seeds a journal that has none, such as one of an older cluster version. No function blocks on
// the journal. [control]

#include <cstdint>
#include <functional>
#include <list>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "host/application/controller.hpp"
#include "host/application/disk_revisions.hpp"
#include "host/deployment/shape_catalog.hpp"
#include "host/loading/module_runtime.hpp"
#include "journal/writer.hpp"

namespace shoal::control {

class ShapeGuard {
 public:
  using Read = std::function<void(Result<deployment::ShapeCatalog>)>;

  // The referenced objects must outlive this object, and must not invoke a callback after it is destroyed.
  struct Options {
    const config::CurrentConfig* config = nullptr;
    const config::Loaded* own_file = nullptr;
    application::ShapeStore* store = nullptr;  // null without a journal
    application::DiskRevisions* saved = nullptr;
    std::function<Result<journal::LogWriters>()> known_logs;  // required with a store
    const ModuleRuntime* runtime = nullptr;
    const deployment::Deployer* deployer = nullptr;
    const application::Controller* controller = nullptr;
  };

  explicit ShapeGuard(Options options);

  // Fails with `refused` if the generation seems to rename a durable type, and no consent allows that type's
  // removal. It changes nothing, and is otherwise like `admit`.
  void check_renames(const deployment::File& file, std::shared_ptr<const modules::Generation> generation,
                     std::shared_ptr<const config::Config> config, deployment::Runtime::Done done);
  // Fails with `refused` if the generation would misread stored data, and no consent allows that. Otherwise
  // `done` is called once the catalog has what the generation writes. It waits while the journal is
  // unavailable, except for a rollback. `config` is that of the generation's revision.
  void admit(const deployment::File& file, std::shared_ptr<const modules::Generation> generation,
             std::shared_ptr<const config::Config> config, deployment::Runtime::Done done);
  // Fails with `unavailable`.
  void read(Read done) {
    update([](deployment::ShapeCatalog&) {}, std::move(done));
  }
  // Must be called periodically.
  void poll();
  // Why the catalog cannot be read or written; empty if it can.
  const std::string& setback() const { return setback_; }

 private:
  using Edit = std::function<void(deployment::ShapeCatalog&)>;
  enum class Check : std::uint8_t { renames, shapes };
  struct Admission {
    deployment::File file;
    std::shared_ptr<const modules::Generation> generation;
    std::shared_ptr<const config::Config> config;
    deployment::Runtime::Done done;  // empty once it has been called
    Check check = Check::shapes;
    bool is_calling = false;
  };
  // What the catalog was last told about a module's destination.
  struct Note {
    bool operator==(const Note&) const = default;

    modules::GenerationNumber generation{};
    std::uint64_t revision = 0;
  };

  deployment::Deployment deployment_of(const std::string& module) const;
  bool has_been_judged(const deployment::File& file, const modules::Generation& generation) const;
  std::vector<std::string> consents_for(const deployment::File& file,
                                        const modules::Generation& generation) const;
  void judge(Admission& admission);
  void note_destination(const std::string& module);
  void update(Edit edit, Read done);
  deployment::ShapeCatalog& copy();
  void save(deployment::ShapeCatalog catalog);

  const Options options_;
  const std::uint64_t revision_at_start_;
  std::optional<deployment::ShapeCatalog> copy_;
  std::list<Admission> admissions_;
  std::map<std::string, Note> notes_;  // by module
  bool is_noting_ = false;
  std::int64_t due_ms_ = 0;  // steady time of the next attempt after a setback
  std::string setback_;
};

}  // namespace shoal::control
