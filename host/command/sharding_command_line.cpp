#include "host/command/sharding_command_line.hpp"

#include "host/command/arguments.hpp"

namespace shoal::command {
namespace {

// A variable that a script has not set must not mean "all".
std::string refuse_empty(const std::string& text) { return text.empty() ? "it is empty" : ""; }

void add_type(CLI::App& command, std::string& type) {
  command.add_option("type", type, "The entity type")->required();
}

void add_shard(CLI::App& command, OneShard& request) {
  add_type(command, request.type);
  add_read(command, "shard", request.shard, read_number, "The shard's number")->required();
}

void add_shard_and_host(CLI::App& command, OneShard& request) {
  add_shard(command, request);
  command.add_option("host", request.host, "The member's name or address")->required()->check(refuse_empty);
}

void add_settings(CLI::App& command, Assignments& settings) {
  add_assignments(command, "--set", settings,
                  "A setting of the strategy: JSON, else a text; null removes it; may be repeated");
}

}  // namespace

template <class T>
CLI::App& ShardingCommands::leaf(CLI::App& parent, const std::string& name, const std::string& doc,
                                 T& request) {
  CLI::App& command = add_leaf(parent, name, doc, request, chosen_);
  add_client(command, request.client);
  return command;
}

void ShardingCommands::add_to(CLI::App& root) {
  add_shard_commands(group(root, "shard", "Look at shards, move them, and pin them"));
  add_strategy_commands(group(root, "strategy", "Try, choose and pause the strategies that place shards"));
}

void ShardingCommands::add_shard_commands(CLI::App& shard) {
  CLI::App& list = leaf(shard, "list", "Show where each shard is, or why it does not run", shard_list_);
  list.add_option("type", shard_list_.type, "The shards of this type alone");
  add_watch(list, shard_list_.watch);

  CLI::App& explain = leaf(shard, "explain", "Say where a shard is, since when, and why", explain_);
  add_type(explain, explain_.type);
  explain.add_option("which", explain_.which, "A shard's number, or an entity's id")->required();
  explain.add_flag("--id", explain_.is_id, "It is an entity's id, though it is a number");

  CLI::App& move = leaf(shard, "move", "Move a shard now", move_);
  add_shard_and_host(move, move_);
  move.footer("The strategy leaves it there for sharding.cooldown_ms. 'shoal shard pin' keeps it there.");

  CLI::App& pin = leaf(shard, "pin", "Keep a shard on a host, also over restarts", pin_);
  add_shard_and_host(pin, pin_);
  pin.footer("While that host is away, the strategy places the shard.");
  add_shard(leaf(shard, "unpin", "Let the strategy place a shard again", unpin_), unpin_);
}

void ShardingCommands::add_strategy_commands(CLI::App& strategy) {
  CLI::App& list = leaf(strategy, "list", "Show the strategies, which one each type has, and what is wrong",
                        strategy_list_);
  add_watch(list, strategy_list_.watch);
  add_plan(strategy);

  CLI::App& apply =
      leaf(strategy, "apply", "Take a plan's strategy, and move what the plan has shown", apply_);
  add_read(apply, "number", apply_.plan, read_number, "The plan's number")->required();

  CLI::App& use = leaf(strategy, "use", "Give a type a strategy now: plan and apply in one", use_);
  add_type(use, use_.type);
  use.add_option("name", use_.strategy, "The strategy, or with:TYPE")->required();
  add_settings(use, use_.settings);

  CLI::App& pause = leaf(strategy, "pause", "Stop moves for balance for some time", pause_);
  pause.add_option("type", pause_.type, "Those of this type alone")->check(refuse_empty);
  add_read(pause, "--for", pause_.duration, read_pause, "How long, such as 30m or 1h; 168h at most")
      ->required()
      ->option_text("DURATION");
  pause.footer("The shards of a host that leaves or dies still get new homes.");
  leaf(strategy, "resume", "End a pause", resume_)
      .add_option("type", resume_.type, "That of this type alone")
      ->check(refuse_empty);
}

void ShardingCommands::add_plan(CLI::App& strategy) {
  CLI::App& plan = leaf(strategy, "plan", "Show what a strategy would move, why, and at what cost", plan_);
  add_type(plan, plan_.type);
  plan.add_option("name", plan_.strategy, "The strategy, or with:TYPE; without it the type's, or the file's");
  add_settings(plan, plan_.settings);
  add_read(plan, "--join", plan_.joining, read_number, "As if so many more hosts were up")->option_text("N");
  plan.add_option("--leave", plan_.leaving, "As if this host had left; may be repeated")
      ->option_text("HOST")
      ->allow_extra_args(false);
  CLI::Option* file =
      plan.add_option("--module", plan_.module_file, "Run the strategy of this file here; no host loads it")
          ->option_text("FILE");
  add_read(plan, "--plan-timeout", plan_.module_timeout, read_timeout,
           "How long the file's strategy may take (default 1s)")
      ->option_text("DURATION")
      ->needs(file);
  plan.add_option("--save", plan_.view_file, "Keep the strategy's view in this file, for the testkit")
      ->option_text("FILE");
  plan.footer("Nothing changes. Work is in percent of one lane's time.");
}

}  // namespace shoal::command
