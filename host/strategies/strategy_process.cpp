#include "host/strategies/strategy_process.hpp"

#include <fmt/core.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <cerrno>

#include "host/process/clock.hpp"
#include "host/strategies/frame.hpp"
#include "host/strategies/settings_table.hpp"
#include "shoal/allocation_json.hpp"
#include "shoal/base/assert.hpp"

namespace shoal::strategies {

namespace {

constexpr int watch_interval_ms = 2;            // a process allocates at most about 10 MiB in this time
constexpr std::size_t read_bytes_max = 65'536;  // per read; the capacity of a pipe
constexpr std::size_t last_words_bytes_max = 200;
constexpr const char* garbage = "it sent the host an invalid response";

// Returns false if the other end is closed.
bool read_more(int descriptor, std::string& bytes) {
  std::array<char, read_bytes_max> chunk;
  const ssize_t count = ::read(descriptor, chunk.data(), chunk.size());
  if (count > 0) bytes.append(chunk.data(), static_cast<std::size_t>(count));
  return count > 0 || (count < 0 && (errno == EAGAIN || errno == EINTR));
}

// Returns the unsent part of `bytes`, or an empty view if the other end is closed.
std::string_view send_more(int descriptor, std::string_view bytes) {
  const ssize_t count = ::send(descriptor, bytes.data(), bytes.size(), MSG_NOSIGNAL);
  if (count >= 0) return bytes.substr(static_cast<std::size_t>(count));
  return errno == EAGAIN || errno == EINTR ? bytes : std::string_view();
}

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
  std::array<pollfd, 2> watched{pollfd{child_->channel(), 0, 0}, pollfd{child_->output(), POLLIN, 0}};
  auto& [channel, output] = watched;
  const std::int64_t deadline_ms = process::steady_ms() + timeout_ms;
  for (std::int64_t watch_at_ms = 0;;) {
    // The clock is read before the channel, so that an answer that arrived while this process was paused is
    // not treated as a timeout.
    const std::int64_t now_ms = process::steady_ms();
    if (!unsent.empty()) unsent = send_more(child_->channel(), unsent);
    channel.events = unsent.empty() ? POLLIN : POLLIN | POLLOUT;
    ::poll(watched.data(), watched.size(), watch_interval_ms);
    const std::size_t bytes_before = reply.size();
    if (!read_more(child_->channel(), reply)) channel.fd = -1;
    if (!read_output()) output.fd = -1;
    const Received received = judge(reply, number);
    if (received == Received::nonsense) return kill(AllocationFault::died, garbage);
    if (received == Received::whole) break;
    if (now_ms < watch_at_ms) continue;
    watch_at_ms = now_ms + watch_interval_ms;
    if (auto dropped = check()) return std::move(*dropped);
    if (is_cancelled && is_cancelled()) return kill(AllocationFault::died, "the request was cancelled");
    // A long answer takes several reads, so the timeout does not apply while full reads are arriving.
    if (now_ms >= deadline_ms && reply.size() - bytes_before < read_bytes_max) {
      return kill(AllocationFault::timeout, fmt::format("it did not respond within {} ms", timeout_ms));
    }
  }
  if (auto dropped = check()) return std::move(*dropped);
  return reply.substr(sizeof(FrameHead));
}

std::optional<AllocationAnswer> StrategyProcess::check() {
  if (!child_) return std::nullopt;
  if (const auto ending = child_->ending()) {
    read_output();
    return kill(AllocationFault::died,
                fmt::format("its process ended {}{}", *ending, last_words_of(output_)));
  }
  if (child_->memory_bytes() <= memory_mib_max * 1024 * 1024) return std::nullopt;
  return kill(AllocationFault::memory, fmt::format("it used more than {} MiB of memory", memory_mib_max));
}

// Returns false at the end of the output.
bool StrategyProcess::read_output() {
  const bool is_open = read_more(child_->output(), output_);
  if (output_.size() > output_bytes_max) output_.erase(0, output_.size() - output_bytes_max);
  return is_open;
}

AllocationAnswer StrategyProcess::kill(AllocationFault fault, std::string why) {
  child_.reset();
  return AllocationAnswer::dropped(fault, std::move(why));
}

}  // namespace shoal::strategies
