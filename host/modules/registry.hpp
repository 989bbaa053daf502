#pragma once
// The generations and entity types of a host. Any thread may call it; loads take turns. Owned by the
// composition root, which destroys it after the lanes. A load that fails leaves everything as it was and says
// which file failed and why. A module with strategies has ended when it is listed, since other processes run
// them; it replaces those with strategies that have its id or its path. Bounds: those of handshake.hpp for
// each module; `sharding::strategies_max`; the number of other modules is the operator's.

#include <cstdint>
#include <filesystem>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "host/config/config.hpp"
#include "host/modules/entity_type.hpp"
#include "host/modules/generation.hpp"

namespace shoal::modules {

struct ModuleInfo {
  std::string id;
  std::string version;
  std::string built_with;
  std::uint32_t abi = 0;  // describe_abi() of handshake.hpp makes it text
  std::string sha256;
  std::filesystem::path path;
  GenerationNumber generation;
  std::vector<std::string> types;
  std::vector<std::string> strategies{};
};

// All that a process needs to run one strategy.
struct Strategy {
  std::string name;
  std::filesystem::path source;  // for messages
  std::filesystem::path copy;
  config::ModuleTable module_config{};
  std::string version{};  // for people: the module's version, and the start of its file's hash
  GenerationNumber generation{};
};

class Registry {
 public:
  struct Options {
    std::filesystem::path copies_dir;  // created when first needed
    LogFunction log;
    std::string host_version;
    std::string copies_key = "node.data_dir";  // as in Generation::Options
  };
  // The configuration of an entity type by its name.
  using TypeConfig = std::function<config::ModuleTable(std::string_view type)>;
  using Types = std::vector<std::shared_ptr<const EntityType>>;
  // The last who may refuse a module: what follows cannot fail.
  using Accept = std::function<Result<void>(const Types&)>;

  explicit Registry(Options options);
  ~Registry();
  Registry(const Registry&) = delete;
  Registry& operator=(const Registry&) = delete;

  // A module that has begun, and its types: all of a load that calls the module.
  struct Begun {
    std::shared_ptr<Generation> generation;
    Types types;
    std::vector<Strategy> strategies{};
    bool is_beside = false;  // it leaves the other generations of its module loaded
  };

  // already_exists: this path, this content, this id, or one of its types or strategies is loaded;
  // bad_config: a table is no JSON object; failed: anything else. The message names the file and the reason.
  // An error of `accept` is given as it is.
  Result<std::shared_ptr<const Generation>> load(const std::filesystem::path& path,
                                                 const config::ModuleTable& module_config,
                                                 const TypeConfig& type_config, const Accept& accept = {});
  // The two steps of `load`. The first one may have a thread of its own, on which nothing else is loaded
  // before the second.
  Result<Begun> begin(const ModuleFile& file, const config::ModuleTable& module_config,
                      const TypeConfig& type_config) const;
  // The same for a generation that may have the path, the id and the types of others of its module.
  Result<Begun> begin_beside(const ModuleFile& file, const config::ModuleTable& module_config,
                             const TypeConfig& type_config) const;
  Result<std::shared_ptr<const Generation>> add(Begun begun, const Accept& accept = {});

  // The generation of that file; none where it is not loaded.
  std::optional<Begun> find(std::string_view sha256) const;
  // Takes out the module's generations whose hashes are not in `kept`. Each ends with its last reference.
  std::vector<Begun> remove(std::string_view module, const std::vector<std::string>& kept);

  // Of the oldest generation that has this type; null where there is none.
  std::shared_ptr<const EntityType> find_type(std::string_view name) const;
  // In the order of the module's table.
  Types types_of(const Generation& generation) const;
  // In the order of loading.
  std::vector<ModuleInfo> list() const;
  std::vector<Strategy> strategies() const;

 private:
  enum class Place : std::uint8_t { alone, beside };

  Result<Begun> begin_file(const ModuleFile& file, const config::ModuleTable& module_config,
                           const TypeConfig& type_config, Place place) const;
  GenerationNumber next_number() const;
  Result<void> refuse_loaded_path(const std::filesystem::path& path) const;
  Result<void> refuse_loaded_content(const ModuleFile& file) const;
  Result<void> refuse_loaded_id(const Begun& begun) const;
  Result<void> refuse_strategies(const Begun& begun) const;
  Result<void> refuse_duplicate_types(const Begun& begun,
                                      const std::vector<const shoal_entity_type*>& types) const;

  const Options options_;
  mutable std::mutex mutex_;  // never held while a module is called
  std::vector<Begun> loaded_;
  std::uint64_t loads_ = 0;
};

}  // namespace shoal::modules
