#pragma once
// CircuitBreaker stops a shard from turning all of its input into dead letters, for example after a producer
// has renamed a field. The shard reports the outcome of each Kafka record and reliable tell, and runs neither
// while the breaker is open.
//
//            rejections_max rejections               probe_interval_ms
//   closed ----------------------------> open <-------------------------> probing
//      ^                                  |      a batch of rejections       |
//      +-------- a success, or close -----+----------------------------------+
//
// The first probe admits one input, and each further probe twice as many, so a finite burst of bad input
// passes by itself. Rejections that are all for one key do not open the breaker, since they are that entity's
// problem.
//
// The class is pure: the caller passes the steady clock's time. It is owned by the shard, and used only on
// the shard's lane.

#include <cstddef>
#include <cstdint>
#include <string_view>

namespace shoal::engine {

struct BreakerPolicy {
  std::uint32_t rejections_max = 0;  // 0 turns the breaker off
  std::int64_t probe_interval_ms = 10'000;
};

class CircuitBreaker {
 public:
  static constexpr std::uint32_t probe_inputs_max = 1'000;

  // Whether an input was rejected as soon as it arrived, or after waiting in its entity's mailbox.
  enum class Rejected : std::uint8_t { on_arrival, from_mailbox };
  enum class Resume : std::uint8_t {
    armed,          // the breaker may open again
    keep_rejecting  // it stays closed until the next success
  };

  explicit CircuitBreaker(const BreakerPolicy& policy) : policy_(policy) {}

  bool is_open() const { return state_ == State::open; }
  // Whether the breaker is open, or has only just begun a probe. A probe that outlasts the interval has run
  // out of input, so nothing is waiting.
  bool is_tripped(std::int64_t now_ms) const {
    return is_open() || (state_ == State::probing && now_ms < due_ms_);
  }

  void succeeded() { state_ = State::idle; }
  // Reports an input that was queued at its entity. Its outcome is not known yet, so the rejections on
  // arrival before and after it are not consecutive.
  void queued();
  // Reports an unintended rejection. An empty key differs from every key. Returns true if a closed breaker
  // has opened.
  bool rejected(std::string_view key, Rejected when, std::int64_t now_ms);
  // Begins a probe if one is due.
  void tick(std::int64_t now_ms);

  // Forgets all rejections. This does not end `keep_rejecting`.
  void close();
  void resume(Resume how) { state_ = how == Resume::armed ? State::idle : State::disarmed; }

 private:
  // The first three states are closed. Only `idle` has had no rejection since the last success.
  enum class State : std::uint8_t { idle, counting, disarmed, open, probing };

  void open(std::int64_t now_ms);

  State state_ = State::idle;
  bool has_several_keys_ = false;
  BreakerPolicy policy_;
  std::uint64_t rejections_ = 0;  // since the last success, or since the probe began
  std::uint64_t on_arrival_ = 0;  // those that were rejected on arrival since an input was last queued
  std::uint32_t probe_inputs_ = 0;
  std::size_t first_key_hash_ = 0;
  std::int64_t due_ms_ = 0;  // `probe_interval_ms` after the breaker opened or the probe began
};

}  // namespace shoal::engine
