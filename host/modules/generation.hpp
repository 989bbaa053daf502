#pragma once
// Generation: one loaded copy of a module. The control side creates and destroys it, and any thread may read
// it in between. The registry and every EntityType share ownership, so its code and instance outlive all its
// entities. The destructor calls the module's `quiesce` and `deinit` but leaves the library mapped; to unmap
// it, keep `library()` and close that afterwards. It cannot be copied or moved.

#include <cstdint>
#include <filesystem>
#include <memory>
#include <string>
#include <vector>

#include "host/config/config.hpp"
#include "host/modules/host_table.hpp"
#include "host/modules/loader.hpp"
#include "host/modules/module_file.hpp"
#include "shoal/abi/entity.h"
#include "shoal/abi/module.h"
#include "shoal/base/ids.hpp"
#include "shoal/base/result.hpp"

struct shoal_offsets_factory;  // shoal/abi/offsets.h
struct shoal_strategy;         // shoal/abi/allocation.h

namespace shoal::modules {

// Numbers the loads of one host from 1. It is never derived from a library handle, because the linker reuses
// those.
using GenerationNumber = StrongId<struct GenerationTag, std::uint64_t>;

class Generation {
 public:
  struct Options {
    GenerationNumber number;
    std::filesystem::path copies_dir;
    std::string host_version;
    LogFunction log;
    std::string copies_key = "node.data_dir";  // the setting that determines `copies_dir`, for messages
  };

  // Copies and maps the file and checks its handshake, without running the module's `init`. Each generation
  // has its own copy, and therefore its own static variables. Errors name the file.
  static Result<std::shared_ptr<Generation>> open(const ModuleFile& file, const Options& options);

  ~Generation();
  Generation(const Generation&) = delete;
  Generation& operator=(const Generation&) = delete;

  // Runs the module's `init`; call it once. The error includes the module's own message.
  Result<void> init(const config::ModuleTable& table);

  // The module's validated entity types. Requires: `init` has succeeded.
  Result<std::vector<const shoal_entity_type*>> entity_types() const;

  // The module's validated strategies; empty if it has entity types. Requires: `init` has succeeded.
  Result<std::vector<const shoal_strategy*>> strategies() const;

  // Runs `quiesce` and `deinit` now. The module's id, version and other metadata stay readable.
  void end();

  // The module's validated offset storage, or null. Requires: `init` has succeeded.
  const shoal_offsets_factory* offsets() const { return offsets_; }

  // Closes the registration of metrics.
  void finish_loading() { host_->close_registration(); }

  GenerationNumber number() const { return number_; }
  const std::string& id() const { return id_; }
  const std::string& version() const { return version_; }
  const std::string& built_with() const { return built_with_; }
  std::uint32_t abi() const { return module_.abi; }
  const std::filesystem::path& source() const { return source_; }
  const std::filesystem::path& copy() const { return copy_; }
  const std::string& sha256() const { return sha256_; }
  const shoal_module& module() const { return module_; }
  void* instance() const { return instance_; }
  std::vector<MetricValue> metrics() const { return host_->metrics(); }
  const std::shared_ptr<Library>& library() const { return library_; }

 private:
  Result<const void*> factory(const char* factory_id) const;
  Generation(const ModuleFile& file, const Options& options, std::filesystem::path copy,
             std::shared_ptr<Library> library, const shoal_module& module);

  GenerationNumber number_;
  std::string id_;
  std::string version_;
  std::string built_with_;
  std::filesystem::path source_;
  std::filesystem::path copy_;
  std::string sha256_;
  std::shared_ptr<Library> library_;
  const shoal_module& module_;
  std::unique_ptr<HostTable> host_;
  void* instance_ = nullptr;
  const shoal_offsets_factory* offsets_ = nullptr;
  bool initialized_ = false;
};

}  // namespace shoal::modules
