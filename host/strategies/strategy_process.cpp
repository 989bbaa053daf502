#include "host/strategies/strategy_process.hpp"

#include <fmt/core.h>

#include "host/process/clock.hpp"
#include "host/strategies/frame.hpp"
#include "host/strategies/settings_table.hpp"
#include "shoal/allocation_json.hpp"
#include "shoal/base/assert.hpp"

namespace shoal::strategies {

namespace {

constexpr int watch_interval_ms = 2;  // a process allocates at most about 10 MiB in this time
constexpr std::size_t burst_bytes_min = 65'536;
constexpr std::size_t last_words_bytes_max = 200;
constexpr const char* garbage = "it sent the host an invalid response";

enum class Received { part, whole, nonsense };

Received judge(std::string_view bytes, std::uint64_t exchange) {
  if (bytes.size() < sizeof(FrameHead)) return Received::part;
  const FrameHead head = head_of(bytes);
  const std::size_t text_bytes = bytes.size() - sizeof(FrameHead);
  if (head.exchange != exchange || head.text_bytes > allocation_json_bytes_max ||
      text_bytes > head.text_bytes)
    return Received::nonsense;
  return text_bytes == head.text_bytes ? Received::whole : Received::part;
}

// Returns the last line of the output, where a failed assertion prints its message.
std::string last_words_of(std::string_view output) {
  output = output.substr(0, output.find_last_not_of('\n') + 1);
  output.remove_prefix(output.rfind('\n') + 1);
  return output.empty()
             ? ""
             : fmt::format("; its last output was: {}", detail::printable(output, last_words_bytes_max));
}

}  // namespace

AllocationAnswer StrategyProcess::start(const IsCancelled& is_cancelled) {
  SHOAL_ASSERT(!child_);
  auto child = process::ChildProcess::start(options_.program, {"shoal", serve_word, strategy_.name},
                                            process::ChildProcess::Environment::empty);
  if (!child)
    return kill(AllocationFault::died,
                fmt::format("its process cannot be started: {}", child.error().message));
  child_ = std::move(child).value();
  Reply reply = exchange({strategy_.source.native(), strategy_.copy.native(), strategy_.module_config.json},
                         options_.start_timeout_ms, is_cancelled);
  if (auto* dropped = std::get_if<AllocationAnswer>(&reply))
    return AllocationAnswer::dropped(dropped->fault,
                                     fmt::format("while its module was initializing, {}", dropped->failure));
  const std::string_view greeting = std::get<std::string>(reply);
  if (greeting.empty()) return kill(AllocationFault::died, garbage);
  std::string text = detail::printable(greeting.substr(1), allocation_failure_bytes_max);
  if (greeting.front() != initialized_mark) return kill(AllocationFault::missing, std::move(text));
  if (strategy_.name.empty()) strategy_.name = std::move(text);
  return {};
}

AllocationAnswer StrategyProcess::ask(const std::vector<sharding::Setting>& settings,
                                      const AllocationView& view, std::int64_t timeout_ms,
                                      const IsCancelled& is_cancelled) {
  SHOAL_ASSERT(child_ != nullptr);
  const auto table = settings_table(settings);
  if (!table) return AllocationAnswer::dropped(AllocationFault::settings, table.error().message);
  Reply reply = exchange({table.value().json, view_to_json(view)}, timeout_ms, is_cancelled);
  if (auto* dropped = std::get_if<AllocationAnswer>(&reply)) return std::move(*dropped);
  try {
    return checked(view, answer_from_json(std::get<std::string>(reply)));
  } catch (const DecodeError&) {
    return kill(AllocationFault::died, garbage);
  }
}

StrategyProcess::Reply StrategyProcess::exchange(const std::vector<std::string_view>& texts,
                                                 std::int64_t timeout_ms, const IsCancelled& is_cancelled) {
  const std::uint64_t number = first_exchange + exchange_count_++;
  std::string request;
  for (const std::string_view text : texts) append_frame(request, number, text);
  std::string_view unsent = request;
  std::string reply;
  child_->set_timeout(std::chrono::milliseconds(timeout_ms));
  for (std::int64_t watch_at_ms = 0;;) {
    const process::ChildStep last = step(unsent, reply, std::chrono::milliseconds(watch_interval_ms));
    const Received received = judge(reply, number);
    if (received == Received::nonsense) return kill(AllocationFault::died, garbage);
    if (received == Received::whole) break;
    const std::int64_t now_ms = process::steady_ms();
    if (now_ms < watch_at_ms) continue;
    watch_at_ms = now_ms + watch_interval_ms;
    if (auto dropped = check()) return std::move(*dropped);
    if (is_cancelled && is_cancelled()) return kill(AllocationFault::died, "the request was cancelled");
    // A long answer takes several steps, so the timeout does not apply while it arrives in bursts.
    if (last.is_late && last.received_bytes < burst_bytes_min) {
      return kill(AllocationFault::timeout, fmt::format("it did not respond within {} ms", timeout_ms));
    }
  }
  if (auto dropped = check()) return std::move(*dropped);
  return reply.substr(sizeof(FrameHead));
}

std::optional<AllocationAnswer> StrategyProcess::check() {
  if (!child_) return std::nullopt;
  if (const auto ending = child_->ending()) {
    std::string_view unsent;
    std::string unwanted;
    step(unsent, unwanted, {});  // reads its last output
    return kill(AllocationFault::died,
                fmt::format("its process ended {}{}", *ending, last_words_of(output_)));
  }
  if (child_->memory_bytes() <= memory_mib_max * 1024 * 1024) return std::nullopt;
  return kill(AllocationFault::memory, fmt::format("it used more than {} MiB of memory", memory_mib_max));
}

process::ChildStep StrategyProcess::step(std::string_view& unsent, std::string& reply,
                                         std::chrono::milliseconds wait) {
  process::ChildStep taken = child_->exchange(unsent, reply, output_, wait);
  if (output_.size() > output_bytes_max) output_.erase(0, output_.size() - output_bytes_max);
  return taken;
}

AllocationAnswer StrategyProcess::kill(AllocationFault fault, std::string why) {
  child_.reset();
  return AllocationAnswer::dropped(fault, std::move(why));
}

}  // namespace shoal::strategies
