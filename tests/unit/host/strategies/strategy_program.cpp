// What the tests start in place of `shoal`: the process of a strategy, with the host's allocator.
//
// `strategy_program MODULE SETTING VALUE` is a host that is to be killed: it deletes its own file, and asks
// a strategy that hangs.

#include <filesystem>

#include "host/strategies/strategy_process.hpp"

int main(int argument_count, char** arguments) {
  using namespace shoal;
  strategies::serve_if_asked(argument_count, arguments);
  if (argument_count != 4) return 2;
  std::filesystem::remove(std::filesystem::read_symlink(strategies::own_program));
  strategies::StrategyProcess process({"", arguments[1], arguments[1]}, {});
  if (!process.start().ok()) return 1;
  process.ask({{"does", R"("hangs")"}, {arguments[2], arguments[3]}}, {"cars", {{"a"}}, {{}, {}}}, 60'000);
  return 1;
}
