#pragma once
// A Generation is one loaded copy of a module (a shared library). The host's control code creates and
// destroys the generation, and any thread may read it in between. The module registry and every EntityType of
// the module share its ownership, so the module's code and instance outlive all of the module's entities. The
// destructor calls the module's `quiesce` and `deinit` functions but leaves the library mapped. To unmap the
// library, keep the result of `mapping()` and close it after the generation has been destroyed. A generation
// cannot be copied or moved.

#include <cstdint>
#include <filesystem>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "host/config/config.hpp"
#include "host/modules/host_table.hpp"
#include "host/modules/mapping.hpp"
#include "host/modules/module_file.hpp"
#include "shoal/abi/entity.h"
#include "shoal/abi/module.h"
#include "shoal/base/ids.hpp"
#include "shoal/base/result.hpp"

struct shoal_format;           // defined in shoal/abi/format.h
struct shoal_offsets_factory;  // defined in shoal/abi/offsets.h
struct shoal_strategy;         // defined in shoal/abi/allocation.h

namespace shoal::modules {

// Identifies a generation: a host counts its module loads from 1. The number is never derived from a library
// handle, because the dynamic linker reuses handles.
using GenerationNumber = StrongId<struct GenerationTag, std::uint64_t>;

class Generation {
 public:
  struct Options {
    GenerationNumber number;
    std::filesystem::path copies_dir;
    std::string host_version;
    LogFunction log;
    std::string copies_key = "node.data_dir";  // the setting behind `copies_dir`, named in error messages
    std::filesystem::path cache_dir{};         // absolute, with a folder for each module; empty for none
    // If set, this mapping of an ended generation of the same file is reused, and nothing is copied or
    // mapped.
    const Mapping* reserve = nullptr;
  };

  // Copies the module's file, maps the copy and checks that the module is compatible with this host, without
  // running the module's `init`. Each generation has its own copy of the file, and therefore its own static
  // variables. Error messages name the file.
  static Result<std::shared_ptr<Generation>> open(const ModuleFile& file, const Options& options);

  ~Generation();
  Generation(const Generation&) = delete;
  Generation& operator=(const Generation&) = delete;

  // Runs the module's `init` function. Call this only once. An error includes the module's own error message.
  Result<void> init(const config::ModuleTable& table);

  // The module's validated entity types. Requires: `init` has succeeded.
  Result<std::vector<const shoal_entity_type*>> entity_types() const;

  // The module's validated shard allocation strategies. The list is empty for a module that provides entity
  // types. Requires: `init` has succeeded.
  Result<std::vector<const shoal_strategy*>> strategies() const;

  // The same for its formats.
  Result<std::vector<const shoal_format*>> formats() const;

  // Runs the module's `quiesce` and `deinit` now. The module's id, version and other metadata stay readable.
  void end();

  // The module's validated implementation of a storage for Kafka offsets, or null if the module has none.
  // Requires: `init` has succeeded.
  const shoal_offsets_factory* offsets() const { return offsets_; }

  // The unvalidated document of the factory `shoal.schema/1`, or an empty string if the module has none.
  // Requires: `init` has succeeded.
  const std::string& schemas() const { return schemas_; }
  // The same for `shoal.stored-shapes/1`.
  const std::string& stored_shapes() const { return stored_shapes_; }

  // Ends the period in which the module may register metrics. Loads may overlap, so only now is the
  // generation's number final.
  void finish_loading(GenerationNumber number) {
    number_ = number;
    host_->close_registration();
  }

  GenerationNumber number() const { return number_; }
  const std::string& id() const { return id_; }
  const std::string& version() const { return version_; }
  const std::string& built_with() const { return built_with_; }
  std::uint32_t abi() const { return module_.abi; }
  // `source` is the module's original file, and `copy` is the host's copy of it.
  const std::filesystem::path& source() const { return source_; }
  const std::filesystem::path& copy() const { return mapping_.copy; }
  const std::string& sha256() const { return sha256_; }
  // Identifies the file and its settings on all hosts, as "SHA256@REVISION". It is empty until `set_revision`
  // names the revision of the application that introduced them, which must precede the first turn.
  const std::string& label() const { return label_; }
  void set_revision(std::uint64_t revision) { label_ = sha256_ + "@" + std::to_string(revision); }
  const shoal_module& module() const { return module_; }
  // The opaque object that the module's `init` has created.
  void* instance() const { return instance_; }
  const Readiness& readiness() const { return host_->readiness(); }
  std::vector<MetricValue> metrics() const { return host_->metrics(); }
  std::shared_ptr<const std::string> published_metrics() const { return host_->published_metrics(); }
  std::function<std::string()> metric_families() const { return host_->metric_families(); }
  std::vector<std::string> overflowed_metrics() const { return host_->overflowed_metrics(); }
  const std::shared_ptr<Library>& library() const { return mapping_.library; }
  const Mapping& mapping() const { return mapping_; }

 private:
  Result<const void*> factory(const char* factory_id) const;
  Result<void> read_document(const char* factory_id, std::string_view effect_of_failure,
                             std::string& document);
  Generation(const ModuleFile& file, const Options& options, Mapping mapping, const shoal_module& module);

  GenerationNumber number_;
  std::string id_;
  std::string version_;
  std::string built_with_;
  std::filesystem::path source_;
  std::string sha256_;
  std::string label_;
  Mapping mapping_;
  const shoal_module& module_;
  std::unique_ptr<HostTable> host_;
  void* instance_ = nullptr;
  const shoal_offsets_factory* offsets_ = nullptr;
  std::string schemas_;
  std::string stored_shapes_;
  bool initialized_ = false;
};

}  // namespace shoal::modules
