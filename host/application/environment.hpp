#pragma once
// Environment is the interface through which the code that manages the application uses the rest of a host.
//
// No function blocks. Each callback is invoked once, later, on the same thread, unless the host stops.
// [control]

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "host/application/changes.hpp"
#include "host/application/revision.hpp"
#include "host/application/verdict.hpp"

namespace shoal::application {

// The application in a host's own file.
struct OwnFile {
  std::uint64_t version = 0;
  // If the host accepts modules, each module has its `sha256`, and its `path` is the file's name.
  config::Document document{};
  std::vector<std::string> consents{};
  std::map<std::string, Error> unreadable{};  // the modules that have no hash, by name
};

// What a module file says about itself.
struct Identity {
  std::string id;
  std::string version;
  std::string sha256;
};

// What a type becomes if its application sets no durability.
struct DefaultDurability {
  std::string durability{};  // "state" or "events"; empty if the type is not durable
  bool has_state = false;
  std::string refusal{};  // not empty if the application must say "none"
};
// By module and type. It lacks the modules that this host could not initialize.
using Discovery = std::map<std::string, std::map<std::string, DefaultDurability>>;

// The part of a revision that a host has to run now.
struct Wanted {
  bool operator==(const Wanted&) const = default;

  config::Document document;
  std::uint64_t revision = 0;  // see config::Application
  std::map<std::string, std::uint64_t> definitions{};
};

// A revision that the members validate before it is committed.
struct Candidate {
  Revision revision;
  bool checks_topics = false;  // only one member does
  // Whether a member may lack a module that is named by path, as it does until its image is replaced.
  bool tolerates_missing_paths = false;
  // No host runs the application, so only this host checks, and only the modules' messages. It is not
  // encoded.
  bool is_cold = false;
};

class Environment {
 public:
  virtual ~Environment() = default;

  virtual void read_own_file(std::function<void(OwnFile)> done) = 0;
  // Runs none of the module's code in this process. The error `unavailable` is transient.
  virtual void identify(const config::Document::Element& module,
                        std::function<void(Result<Identity>)> done) = 0;
  // Finds the types of these modules of `next`. Like `identify`, it runs no new code in this process.
  virtual void discover(const config::Document& next, const std::set<std::string>& modules,
                        std::function<void(Discovery)> done) = 0;
  // Makes sure that this host has a copy of an uploaded file. Errors: not_found; unavailable.
  virtual void obtain_file(const std::string& sha256, std::function<void(Result<void>)> done) = 0;
  // Changes nothing. Requires: this host runs the revision before the candidate. Fails only with
  // `unavailable`.
  virtual void check(Candidate candidate, std::function<void(Result<Verdict>)> done) = 0;

  // Makes the host's sinks, types and sources follow. Modules are loaded only after the first call.
  virtual void run(const Wanted& wanted) = 0;
  // Says what keeps the host from running everything that `run` has asked for. Empty if nothing does.
  virtual std::string waits_for() const = 0;
  virtual RunningTypes running_types() const = 0;
};

}  // namespace shoal::application
