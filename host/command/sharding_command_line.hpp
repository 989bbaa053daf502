#pragma once
// The commands below `shoal shard` and `shoal strategy`, as a part of the tree of commands. It outlives the
// parsing.

#include "host/command/command_options.hpp"

namespace shoal::command {

class ShardingCommands {
 public:
  explicit ShardingCommands(Chosen& chosen) : chosen_(chosen) {}

  void add_to(CLI::App& root);

 private:
  // A leaf that talks to a host.
  template <class T>
  CLI::App& leaf(CLI::App& parent, const std::string& name, const std::string& doc, T& request);
  void add_shard_commands(CLI::App& shard);
  void add_strategy_commands(CLI::App& strategy);
  void add_plan(CLI::App& strategy);

  Chosen& chosen_;
  ShardList shard_list_;
  ShardExplain explain_;
  ShardMove move_;
  ShardPin pin_;
  ShardPin unpin_;
  StrategyList strategy_list_;
  StrategyPlan plan_;
  StrategyApply apply_;
  StrategyUse use_;
  StrategyPause pause_;
  StrategyPause resume_;
};

}  // namespace shoal::command
