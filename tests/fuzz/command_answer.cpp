// A host's answer to a command: any JSON document, whatever its members are.
#include <algorithm>
#include <nlohmann/json.hpp>
#include <string>

#include "host/api/json_codec.hpp"
#include "host/command/output/application_text.hpp"
#include "host/command/output/cluster_text.hpp"
#include "host/command/output/entity_text.hpp"
#include "host/command/output/json_line.hpp"
#include "host/command/output/module_text.hpp"
#include "host/command/output/shards_text.hpp"
#include "host/command/output/status_text.hpp"
#include "host/command/output/strategy_text.hpp"
#include "target.hpp"

namespace shoal::fuzz {
namespace {

bool steers_no_terminal(const std::string& text) {
  return std::ranges::none_of(text, [](char c) { return (c >= 0 && c < ' ' && c != '\n') || c == 0x7f; });
}

template <class Reply, class ToText>
void check_text(std::string_view json, ToText to_text) {
  if (const auto reply = management::read_reply<Reply>(json))
    require(steers_no_terminal(to_text(reply.value())), "no reply can steer a terminal");
}

}  // namespace

void run(std::string_view input) {
  const auto document = nlohmann::ordered_json::parse(input, nullptr, false);
  if (document.is_discarded() || !is_json(input)) return;
  require(steers_no_terminal(command::status_text(document)), "no status can steer a terminal");
  using namespace command;
  using namespace management;
  check_text<ApplicationPlan>(input, application_plan_text);
  check_text<ApplicationHistory>(input, revisions_text);
  check_text<ApplicationOverview>(input, [](const ApplicationOverview& overview) {
    return application_text(overview) + application_file_text(overview) + convergence_text(overview);
  });
  check_text<ModuleList>(input, modules_text);
  check_text<ModuleOverview>(input, [](const ModuleOverview& module) {
    return module_text(module) + shortfall_of(module, rollback_target_of(module));
  });
  check_text<ShardList>(
      input, [](const ShardList& list) { return shards_frame(list).page + shards_frame(list).note; });
  check_text<sharding::Strategies>(
      input, [](const auto& all) { return strategies_text(all) + pauses_text(all, ""); });
  check_text<Plan>(input, [](const Plan& plan) { return trial_text(plan, ""); });
  check_text<sharding::Explanation>(input,
                                    [](const auto& shard) { return shard_text(shard) + move_text(shard); });
  check_text<Pins>(input, [](const Pins& pins) { return pin_text(pins, 1); });
  check_text<ClusterOverview>(input, members_text);
  check_text<MemberExplanation>(input, explanation_text);
  check_text<DeadLetter>(input, dead_letter_text);
  const std::string line = command::on_one_line(input);
  require(line.find('\n') == std::string::npos, "one line is one line");
  require(nlohmann::ordered_json::parse(line, nullptr, false) == document, "and says the same");
}

}  // namespace shoal::fuzz
