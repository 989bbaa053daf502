#pragma once
// Commands executes the operators' module commands, such as load and rollback, that this host has accepted.
// Each command gathers the members' reports, proposes the module's next Deployment (the replicated value that
// says which module files the hosts run), and waits until the replicated table shows the outcome. A command
// is retried after a conflict or a lost reply. The caller supplies the time. [control]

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

  // `deployer` and `peers` must outlive this object, and must not invoke a callback after this object is
  // destroyed.
  Commands(Deployer& deployer, Peers& peers) : deployer_(deployer), peers_(peers) {}
  Commands(const Commands&) = delete;
  Commands& operator=(const Commands&) = delete;

  // Queues a command. For a `load`, `command.module` and `file` identify the file, and this host must have a
  // copy of the file. `done` receives the errors of HostApi::command_module, or `overloaded` if `pending_max`
  // commands are already in progress.
  void add(management::ModuleCommand command, std::optional<File> file, Done done);
  // Must be called periodically, after Deployer::poll.
  void poll(std::int64_t now_ms);
  bool is_idle() const { return pending_.empty(); }

 private:
  struct Pending {
    management::ModuleCommand command;
    std::optional<File> file;
    Done done;  // empty once the callback has been called
    std::optional<std::int64_t> since_ms{};
    std::int64_t due_ms = 0;
    bool is_calling = false;  // a call to the peers is in flight
    // The number of the deployment that contains the command's effect; empty until that deployment is
    // committed.
    std::optional<std::uint64_t> number{};
    // Identifies the load that the command waits for (see `Deployment::attempt`); 0 if the command does not
    // wait for a load.
    std::uint64_t attempt = 0;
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
