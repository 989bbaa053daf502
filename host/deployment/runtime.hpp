#pragma once
// Runtime is the interface through which the code that deploys modules uses a host's module files,
// generations (loaded module files) and lanes (worker threads).
//
// No function blocks. Each callback is invoked once, later, on the same thread, unless the host stops.
// [control]

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "host/deployment/report.hpp"

namespace shoal::deployment {

// Says which files of a module one host should run. `share` is the percentage of entities for the new file.
struct Plan {
  bool operator==(const Plan&) const = default;

  std::string module;
  std::uint64_t number = 0;        // the deployment's number
  std::optional<File> old_file{};  // empty if the host does not run the module's types
  std::optional<File> new_file{};
  bool is_switching = false;  // if false, the new file is loaded but no entity uses it
  std::uint32_t share = 0;
  bool resets_stuck = false;
  std::vector<MessageName> removed_messages{};
};

class Runtime {
 public:
  using Done = std::function<void(Result<void>)>;

  virtual ~Runtime() = default;

  virtual bool allows_loading() const = 0;
  // Whether some configured files are yet to be read.
  virtual bool is_starting() const = 0;

  virtual bool has_copy(const File& file) const = 0;
  virtual void store_copy(const File& file, std::vector<std::byte> bytes, Done done) = 0;

  // Creates a generation from this host's copy of the file. The generation stays idle until a plan refers to
  // it. The error `unavailable` is transient, so the call can be retried.
  virtual void load(const std::string& module, const File& file, Done done) = 0;
  virtual bool is_loaded(const File& file) const = 0;
  // Requires: the file is loaded.
  virtual Signature signature_of(const File& file) const = 0;

  // Applies the plan, and destroys the module's generations that the plan does not refer to.
  // Requires: the plan's files are loaded.
  virtual void run(const Plan& plan) = 0;
  // Returns the progress of the module's last plan. Requires: `run` has been called for the module.
  virtual Progress progress(const std::string& module) const = 0;
};

}  // namespace shoal::deployment
