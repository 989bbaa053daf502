#pragma once
// StrategyProcess: the host's side of the process of one strategy. It starts the process, asks it, and kills
// it when it passes a limit or says anything but one answer. So what a process says late reaches nobody.
//
// Its calls wait, each for a bounded time. One thread at a time.

#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "cluster/sharding/protocol/policy.hpp"
#include "host/modules/registry.hpp"
#include "host/strategies/child_process.hpp"
#include "host/strategies/serve.hpp"
#include "shoal/allocation_view.hpp"

namespace shoal::strategies {

inline constexpr std::uint64_t memory_mib_max = 256;
inline constexpr std::size_t output_bytes_max = 4'096;

struct ProcessOptions {
  std::filesystem::path program = own_program;  // it calls `serve_if_asked`
  std::int64_t start_timeout_ms = 10'000;       // until the module's `init` has returned
};

class StrategyProcess {
 public:
  // Asked every few milliseconds while a call waits. True: the process is killed, and the call fails.
  using IsCalledOff = std::function<bool()>;

  // An empty name stands for the only strategy of the module.
  StrategyProcess(modules::Strategy strategy, ProcessOptions options)
      : strategy_(std::move(strategy)), options_(std::move(options)) {}

  bool runs() const { return child_ != nullptr; }
  // Says why, where the process has ended or has taken too much memory. Then it no longer `runs`.
  std::optional<AllocationAnswer> look();
  // Requires: it does not run. Not `ok()`: it still does not. `missing`: the file has no such strategy.
  AllocationAnswer start(const IsCalledOff& is_called_off = {});
  // The answer is `settled`, or dropped. Requires: it `runs`; the view keeps the ABI's promises.
  AllocationAnswer ask(const std::vector<sharding::Setting>& settings, const AllocationView& view,
                       std::int64_t timeout_ms, const IsCalledOff& is_called_off = {});

  const std::string& name() const { return strategy_.name; }
  // The last `output_bytes_max` that it has printed or logged since the call before.
  std::string take_output() { return std::exchange(output_, {}); }

 private:
  // The text of the reply, or why the process was killed.
  using Reply = std::variant<std::string, AllocationAnswer>;

  Reply exchange(const std::vector<std::string_view>& texts, std::int64_t timeout_ms,
                 const IsCalledOff& is_called_off);
  bool read_output();
  AllocationAnswer kill(AllocationFault fault, std::string why);

  modules::Strategy strategy_;
  ProcessOptions options_;
  std::unique_ptr<ChildProcess> child_;
  std::uint64_t exchange_count_ = 0;
  std::string output_;
};

}  // namespace shoal::strategies
