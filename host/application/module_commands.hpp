#pragma once
// ModuleCommands executes `shoal module` commands. Each is an edit of the newest revision, and is answered
// once the module's deployment shows the outcome. The caller supplies the time. [control]

#include <cstddef>
#include <cstdint>
#include <list>
#include <optional>
#include <string>

#include "host/api/callback.hpp"
#include "host/api/modules_api.hpp"
#include "host/application/applies.hpp"

namespace shoal::application {

class ModuleCommands {
 public:
  static constexpr std::size_t pending_max = 64;
  using Done = management::Callback<management::ModuleAnswer>;

  // The referenced objects must outlive this object, and must not invoke a callback after it is destroyed.
  ModuleCommands(Applies::Options parts, Applies& applies) : parts_(parts), applies_(applies) {}
  ModuleCommands(const ModuleCommands&) = delete;
  ModuleCommands& operator=(const ModuleCommands&) = delete;

  // `done` receives the errors of a ModuleCommand, or `overloaded` if `pending_max` commands are
  // already in progress.
  void add(const management::ModuleCommand& command, Done done);
  // Must be called periodically, after Deployer::poll.
  void poll(std::int64_t now_ms);

 private:
  struct Pending {
    std::string module;
    Done done;  // empty once it has been called
    bool is_calling = false;
    std::uint64_t revision = 0;  // the one with the command's effect; 0 for `show`
    management::ModuleAnswer::Outcome outcome = management::ModuleAnswer::Outcome::unchanged;
    std::string warning{};
    std::optional<std::int64_t> since_ms{};
    std::int64_t due_ms = 0;
  };

  void step(Pending& pending);
  void conclude(Pending& pending, const deployment::Answers& answers) const;

  const Applies::Options parts_;
  Applies& applies_;
  std::int64_t now_ms_ = 0;
  std::list<Pending> pending_;
};

}  // namespace shoal::application
