#pragma once
// Runtime: a host's module files, generations and lanes, as a deployment needs them.
//
// No function waits. Each callback is called once, later, on the same thread, unless the host stops.
// [control]

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "host/deployment/report.hpp"

namespace shoal::deployment {

// What one host is to run of a module.
struct Plan {
  bool operator==(const Plan&) const = default;

  std::string module;
  std::uint64_t number = 0;        // of the deployment
  std::optional<File> old_file{};  // none: the host is no home of the module's types
  std::optional<File> new_file{};
  bool is_switching = false;  // else the new file is only loaded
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

  // Makes a generation of the copy, which runs nothing until a plan names it. unavailable: try again later.
  virtual void load(const std::string& module, const File& file, Done done) = 0;
  virtual bool is_loaded(const File& file) const = 0;
  // Requires: it is loaded.
  virtual Signature signature_of(const File& file) const = 0;

  // Ends the module's generations that the plan does not name. Requires: those that it names are loaded.
  virtual void run(const Plan& plan) = 0;
  // Of the module's last plan. Requires: it has one.
  virtual Progress progress(const std::string& module) const = 0;
};

}  // namespace shoal::deployment
