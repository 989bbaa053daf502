#pragma once
// Commands: executes the operators' module commands that this host has accepted. A command gathers the
// members' reports, proposes the next deployment, and waits until the table shows the outcome. It is retried
// after a conflict or a lost reply. Time is passed in. [control]

#include <cstddef>
#include <cstdint>
#include <list>
#include <optional>

#include "host/deployment/deployer.hpp"
#include "host/management/api/callback.hpp"

namespace shoal::deployment {

class Commands {
 public:
  static constexpr std::size_t pending_max = 64;
  using Done = management::Callback<management::ModuleAnswer>;

  // Both outlive this object, and invoke no callback after it is destroyed.
  Commands(Deployer& deployer, Peers& peers) : deployer_(deployer), peers_(peers) {}
  Commands(const Commands&) = delete;
  Commands& operator=(const Commands&) = delete;

  // For a `load`, `command.module` and `file` identify the file, and this host has a copy of it. The errors
  // are those of HostApi::command_module, and overloaded beyond `pending_max`.
  void add(management::ModuleCommand command, std::optional<File> file, Done done);
  // Call it periodically, after Deployer::poll.
  void poll(std::int64_t now_ms);
  bool is_idle() const { return pending_.empty(); }

 private:
  struct Pending {
    management::ModuleCommand command;
    std::optional<File> file;
    Done done;  // empty once it has been called
    std::optional<std::int64_t> since_ms{};
    std::int64_t due_ms = 0;
    bool is_calling = false;                // a call to the peers is in flight
    std::optional<std::uint64_t> number{};  // of the deployment that has the command's effect
    std::uint64_t attempt = 0;              // of the new file that it waits for; 0: none
    management::ModuleAnswer::Outcome outcome = management::ModuleAnswer::Outcome::unchanged;
  };

  void step(Pending& pending);
  void decide(Pending& pending, const Answers& answers);
  void conclude(Pending& pending, const Answers& answers) const;

  Deployer& deployer_;
  Peers& peers_;
  std::int64_t now_ms_ = 0;
  std::list<Pending> pending_;
};

}  // namespace shoal::deployment
