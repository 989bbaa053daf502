#pragma once
// Registry holds the generations and entity types of a host. A generation is one loaded version of a module.
// Any thread may call the registry, and loads may overlap. The host's composition root owns the registry and
// destroys it after the lanes. A failed load changes nothing, and its error names the file and the reason.
//
// A module that provides shard allocation strategies is already deinitialized when it is listed, because
// strategies run in other processes. Loading such a module replaces any strategy module with the same id or
// path.
//
// Bounds: the limits in handshake.hpp apply to each module, and `sharding::strategies_max` to all strategies.
// The operator controls the number of modules.

#include <cstdint>
#include <filesystem>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "host/config/config.hpp"
#include "host/modules/entity_type.hpp"
#include "host/modules/format_table.hpp"
#include "host/modules/generation.hpp"

namespace shoal::modules {

struct ModuleInfo {
  std::string id;
  std::string version;
  std::string built_with;
  std::uint32_t abi = 0;  // its revision
  std::string sha256;
  std::filesystem::path path;
  GenerationNumber generation;
  std::vector<std::string> types;
  std::vector<std::string> strategies{};
  bool is_isolated = false;  // it is a bundle that shares no library
};

// Names each module that the next release will refuse because its ABI revision is below this host's, with
// the remedy. The text is empty if there is none.
std::string outdated_modules(const std::vector<ModuleInfo>& modules);

// What the loads of one module have left in the process.
struct MappedModule {
  std::uint64_t generations = 0;
  bool shares_libraries = false;  // one of them may have left state in a library that a later one uses
  // The static thread-local storage of all loads, and of the last one. It includes unmapped files, because
  // glibc reclaims only the newest block, and a replaced generation's is never the newest.
  std::uint64_t static_tls_bytes = 0;
  std::uint64_t last_static_tls_bytes = 0;
};

// Everything that a process needs to run one strategy.
struct Strategy {
  std::string name;
  std::filesystem::path source;  // the original file, named in error messages
  std::filesystem::path copy;
  config::ModuleTable module_config{};
  std::string version{};  // for display: the module's version and a prefix of its file's hash
  GenerationNumber generation{};
};

class Registry {
 public:
  struct Options {
    std::filesystem::path copies_dir;  // created when first needed
    LogFunction log;
    std::string host_version;
    std::string copies_key = "node.data_dir";        // see Generation::Options::copies_key
    std::map<std::string, std::string> log_names{};  // by type; any other type's log has the type's name
    std::filesystem::path cache_dir{};               // see Generation::Options::cache_dir
  };
  // Returns the configuration of the entity type with this name.
  using TypeConfig = std::function<config::ModuleTable(std::string_view type)>;
  using Types = std::vector<std::shared_ptr<const EntityType>>;
  // This callback is the last chance to reject a module. The steps of a load that follow it cannot fail.
  using Accept = std::function<Result<void>(const Types&)>;

  explicit Registry(Options options);
  ~Registry();
  Registry(const Registry&) = delete;
  Registry& operator=(const Registry&) = delete;

  // An initialized module and its configured types. This is the result of all those steps of a load that call
  // into the module.
  struct Begun {
    std::shared_ptr<Generation> generation;
    Types types;
    std::vector<Strategy> strategies{};
    bool is_beside = false;  // the module's other generations stay loaded
    Formats formats{};
  };

  // Errors: already_exists if the path, the content, the id, or one of the types or strategies is already
  // loaded; bad_config if a table is not a JSON object; failed for anything else. An error of `accept` is
  // returned unchanged.
  Result<std::shared_ptr<const Generation>> load(const std::filesystem::path& path,
                                                 const config::ModuleTable& module_config,
                                                 const TypeConfig& type_config, const Accept& accept = {});
  // `begin` and `add` are the two steps of `load`. `begin` may run on any thread, but calls of `add` must
  // not overlap.
  Result<Begun> begin(const ModuleFile& file, const config::ModuleTable& module_config,
                      const TypeConfig& type_config) const;
  // Like `begin`, but the new generation may share its path, content, id and types with other generations of
  // the same module. `application` has the settings and the log names of its types. For `reserve`, see
  // Generation::Options.
  Result<Begun> begin_beside(const ModuleFile& file, const config::ModuleTable& module_config,
                             const config::Config& application, const Mapping* reserve = nullptr) const;
  Result<std::shared_ptr<const Generation>> add(Begun begun, const Accept& accept = {});

  // The generation is destroyed when its last reference is released.
  void remove(const Generation& generation);
  // Undoes `remove`.
  void restore(Begun begun);

  // Returns the type from the oldest generation that has it, or null.
  std::shared_ptr<const EntityType> find_type(std::string_view name) const;
  std::set<std::string> type_names() const;
  // Returns the generation's types in the order of the module's table.
  Types types_of(const Generation& generation) const;
  // Returns the modules in the order in which they were loaded.
  std::vector<ModuleInfo> list() const;
  std::vector<Strategy> strategies() const;
  // The formats in use. During a replacement, the caller of `use_formats` decides between the generations.
  const FormatTable& formats() const { return formats_; }
  void use_formats(Formats formats) { formats_.set(std::move(formats)); }
  // By module id. It includes the generations that have ended, or whose `init` has failed, unless they were
  // unmapped.
  std::map<std::string, MappedModule> mapped() const;
  // Runs the library's static destructors, and unmaps it if the dynamic linker allows that.
  // Requires: its generation has ended, and `mapping.may_unmap`.
  void unmap(const std::string& module, const Mapping& mapping);

 private:
  enum class Place : std::uint8_t { alone, beside };

  Result<Begun> begin_file(const ModuleFile& file, const config::ModuleTable& module_config,
                           const TypeConfig& type_config, const std::map<std::string, std::string>& log_names,
                           Place place, const Mapping* reserve = nullptr) const;
  GenerationNumber next_number() const;
  Result<void> refuse_loaded_path(const std::filesystem::path& path) const;
  Result<void> refuse_loaded_content(const ModuleFile& file) const;
  Result<void> refuse_loaded_id(const Begun& begun) const;
  Result<void> refuse_strategies(const Begun& begun) const;
  Result<void> refuse_duplicate_formats(const Begun& begun) const;
  Result<void> refuse_duplicate_types(const Begun& begun, const std::vector<std::string>& types) const;

  const Options options_;
  mutable std::mutex open_mutex_;  // keeps two loads from mapping the same copy
  mutable std::mutex mutex_;       // never held while a module is called
  std::vector<Begun> loaded_;
  FormatTable formats_;
  mutable std::map<std::string, MappedModule> mapped_;
  std::uint64_t loads_ = 0;
};

}  // namespace shoal::modules
