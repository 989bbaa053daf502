// Views and answers of allocation strategies as JSON. Each input is read as both.
#include <optional>
#include <string>

#include "plugins/least-load/least_load.hpp"
#include "shoal/strategy_testkit.hpp"
#include "target.hpp"

namespace shoal::fuzz {
namespace {

// What was read is JSON, and is written so that it reads back.
template <class Value>
std::optional<Value> read_back(std::string_view input, Value (*read)(std::string_view),
                               std::string (*write)(const Value&)) {
  std::optional<Value> value;
  try {
    value = read(input);
  } catch (const DecodeError&) {
    return std::nullopt;
  }
  const std::string text = write(*value);
  require(detail::is_utf8(input) && is_json(text), "what is read is UTF-8, and what is written is JSON");
  require(read(text) == *value, "what is written reads back");
  return value;
}

}  // namespace

void run(std::string_view input) {
  if (const auto view = read_back(input, view_from_json, view_to_json)) {
    const std::string broken = testkit::broken_law(testkit::StrategyKit::of<least_load::LeastLoad>(), *view);
    require(broken.empty(), "least-load keeps the laws on each view: " + broken);
  }
  if (const auto answer = read_back(input, answer_from_json, answer_to_json)) {
    const AllocationView view{"type", {{"a"}, {"b"}}, {{}, {0, true}, {1}}};
    const AllocationAnswer good = checked(view, *answer);
    require(!good.ok() ||
                (good.homes.size() == 3 && good.homes[0] < 2 && good.homes[1] == 0 && good.homes[2] < 2),
            "an answer that is taken has members of the view, and leaves fixed shards");
    for (const auto& [shard, reason] : answer->reasons) {
      require(reason == detail::printable(reason, allocation_reason_bytes_max),
              "a reason is short and printable");
    }
  }
}

}  // namespace shoal::fuzz
