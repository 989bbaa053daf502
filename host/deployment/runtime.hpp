#pragma once
// Runtime: what deployments need from a host: its module files, generations and lanes.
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

// Which files of a module one host should run.
struct Plan {
  bool operator==(const Plan&) const = default;

  std::string module;
  std::uint64_t number = 0;        // of the deployment
  std::optional<File> old_file{};  // empty: the host does not run the module's types
  std::optional<File> new_file{};
  bool is_switching = false;  // false: the new file is only loaded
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

  // Creates a generation from the copy; it stays idle until a plan names it. The error unavailable is
  // transient.
  virtual void load(const std::string& module, const File& file, Done done) = 0;
  virtual bool is_loaded(const File& file) const = 0;
  // Requires: it is loaded.
  virtual Signature signature_of(const File& file) const = 0;

  // Applies the plan, and destroys the module's generations that it does not name. Requires: those that it
  // names are loaded.
  virtual void run(const Plan& plan) = 0;
  // The progress of the module's last plan. Requires: there is one.
  virtual Progress progress(const std::string& module) const = 0;
};

}  // namespace shoal::deployment
