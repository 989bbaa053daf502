#pragma once
// StrategyProcess is the host's handle for the child process that runs one shard allocation strategy. It
// starts the process and sends requests to it. It kills the process if the process exceeds a limit or sends
// anything other than one response. A late response is therefore never used.
//
// Calls block for a bounded time. The class is not thread-safe.

#include <chrono>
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
#include "host/process/child_process.hpp"
#include "host/strategies/serve.hpp"
#include "shoal/allocation_view.hpp"

namespace shoal::strategies {

inline constexpr std::uint64_t memory_mib_max = 256;
inline constexpr std::size_t output_bytes_max = 4'096;

struct ProcessOptions {
  std::filesystem::path program = own_program;  // this program must call `serve_if_asked`
  std::int64_t start_timeout_ms = 10'000;       // the time limit until the module's `init` has returned
};

class StrategyProcess {
 public:
  // This function is polled every few milliseconds during a call. If it returns true, the process is killed
  // and the call fails.
  using IsCancelled = std::function<bool()>;

  // An empty strategy name selects the module's only strategy.
  StrategyProcess(modules::Strategy strategy, ProcessOptions options)
      : strategy_(std::move(strategy)), options_(std::move(options)) {}

  bool runs() const { return child_ != nullptr; }
  // Returns the fault if the process has ended or exceeded its memory limit. In that case, `runs` is false
  // afterwards.
  std::optional<AllocationAnswer> check();
  // Starts the process. If the result is not `ok()`, the process is not running. The fault `missing` means
  // that the file has no such strategy. Requires: the process is not running yet.
  AllocationAnswer start(const IsCancelled& is_cancelled = {});
  // Calls the strategy repeatedly, applying each answer to a copy of `view`, until the placement is stable
  // (see `settled`). Returns that final answer, or the reason why it was discarded.
  // Requires: the process is running, and `view`, the strategy's input, satisfies the ABI's invariants.
  AllocationAnswer ask(const std::vector<sharding::Setting>& settings, const AllocationView& view,
                       std::int64_t timeout_ms, const IsCancelled& is_cancelled = {});

  const std::string& name() const { return strategy_.name; }
  // Returns the last `output_bytes_max` bytes that the process printed or logged since the previous call.
  std::string take_output() { return std::exchange(output_, {}); }

 private:
  // The text of the reply, or why the process was killed.
  using Reply = std::variant<std::string, AllocationAnswer>;

  Reply exchange(const std::vector<std::string_view>& texts, std::int64_t timeout_ms,
                 const IsCancelled& is_cancelled);
  process::ChildStep step(std::string_view& unsent, std::string& reply, std::chrono::milliseconds wait);
  AllocationAnswer kill(AllocationFault fault, std::string why);

  modules::Strategy strategy_;
  ProcessOptions options_;
  std::unique_ptr<process::ChildProcess> child_;
  std::uint64_t exchange_count_ = 0;
  std::string output_;
};

}  // namespace shoal::strategies
