#pragma once
// The commands below `shoal module`, and `shoal dev module`, as a part of the tree of commands. It outlives
// the parsing.

#include "host/command/command_options.hpp"

namespace shoal::command {

class ModuleCommands {
 public:
  explicit ModuleCommands(Chosen& chosen) : chosen_(chosen) {}

  void add_to(CLI::App& root);
  void add_edit_loop(CLI::App& dev);

 private:
  // A leaf that names a module to a host.
  template <class T>
  CLI::App& leaf(CLI::App& parent, const std::string& name, const std::string& doc, T& request);
  void add_changes(CLI::App& modules);

  Chosen& chosen_;
  ModuleCheck check_;
  ModuleLoad load_;
  ModuleShare share_;
  ModuleRollback rollback_;
  ModuleUnload unload_;
  ModuleForget forget_;
  ModuleShow show_;
  ModuleList list_;
  DevModule edit_loop_;
};

}  // namespace shoal::command
