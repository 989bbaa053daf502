#pragma once
// Runtime is the interface through which the code that deploys modules uses a host's module files,
// generations (loaded module files) and lanes.
//
// All calls are made on the host's control thread, and none blocks. Each callback is invoked once, later, on
// that thread, unless the host stops. [control]

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "host/deployment/report.hpp"

namespace shoal::deployment {

// Says which files of a module one host should run. `share` is the percentage of entities for the new file.
struct Plan {
  enum class Trial : std::uint8_t { none, of_old, of_new };

  bool operator==(const Plan&) const = default;

  std::string module;
  std::uint64_t number = 0;        // the deployment's number
  std::optional<File> old_file{};  // empty if the host does not run the module's types
  std::optional<File> new_file{};
  bool is_switching = false;  // if false, the new file is loaded but no entity uses it
  std::uint32_t share = 0;
  // An entity is stuck if its state cannot be transferred to the file that should run it. If false, the
  // entity stays on its current file. If true, it is forced to move, and either loses its state or is parked
  // (refuses messages).
  bool resets_stuck = false;
  // The message types that only earlier files of the module had. Such a message becomes a dead letter, and
  // its sender does not retry it.
  std::vector<MessageName> removed_messages{};
  Trial trial = Trial::none;  // which file is on trial
  // The file on which input runs again after it has failed on trial. During a replacement it is the other one
  // of the two, and afterwards the replaced one.
  std::optional<File> fallback_file{};
  std::optional<File> former_file{};  // the file that a rollback would load
};

class Runtime {
 public:
  using Done = std::function<void(Result<void>)>;

  virtual ~Runtime() = default;

  // Whether this host has the role that the module requires.
  virtual bool is_wanted(const std::string& module) const = 0;

  // Whether the file is an uploaded one of which this host has no copy.
  virtual bool lacks_copy(const std::string& module, const File& file) const = 0;
  // Gets a copy from a member or from the journal. Errors: not_found if neither has the file; unavailable.
  virtual void fetch(const std::string& sha256, Done done) = 0;

  // Creates a generation from this host's copy of the file, and its settings. The generation stays idle until
  // a plan refers to it. The error `unavailable` is transient, so the call can be retried.
  virtual void load(const std::string& module, const File& file, Done done) = 0;
  virtual bool is_loaded(const File& file) const = 0;
  // Returns the entity types and messages that the file provides. Requires: the file is loaded.
  virtual Signature signature_of(const File& file) const = 0;

  // Applies the plan, and destroys the module's generations that the plan does not refer to.
  // Requires: the plan's files are loaded.
  virtual void run(const Plan& plan) = 0;
  // Returns the progress of the module's last plan. Requires: `run` has been called for the module.
  virtual Progress progress(const std::string& module) const = 0;
};

}  // namespace shoal::deployment
