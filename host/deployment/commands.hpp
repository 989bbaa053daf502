#pragma once
// Commands: the operators' commands that this host has taken, until each is answered. A command gathers the
// members' reports, proposes the next deployment, and waits until the table shows the outcome. It starts
// again after a conflict or a lost answer. Time comes in as an argument. [control]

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

  // Both outlive this, and call no callback after it has been destroyed.
  Commands(Deployer& deployer, Peers& peers) : deployer_(deployer), peers_(peers) {}
  Commands(const Commands&) = delete;
  Commands& operator=(const Commands&) = delete;

  // Of a `load`, `command.module` and `file` name the file, of which this host has a copy. The errors are
  // those of HostApi::command_module; overloaded beyond `pending_max`.
  void add(management::ModuleCommand command, std::optional<File> file, Done done);
  // To be called repeatedly, after Deployer::poll.
  void poll(std::int64_t now_ms);
  bool is_idle() const { return pending_.empty(); }

 private:
  struct Pending {
    management::ModuleCommand command;
    std::optional<File> file;
    Done done;  // empty once it has been called
    std::optional<std::int64_t> since_ms{};
    std::int64_t due_ms = 0;
    bool is_calling = false;                // the peers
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
