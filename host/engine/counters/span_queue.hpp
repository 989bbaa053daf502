#pragma once
// A SpanQueue carries the spans of one lane to the thread that exports them. It is a ring buffer without
// locks, whose slots keep the memory of their strings. A full queue drops the new span.

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <random>
#include <string>
#include <vector>

#include "host/api/trace_context.hpp"
#include "shoal/abi/entity.h"

namespace shoal::engine {

// A turn that is part of a sampled trace.
struct Span {
  enum class Cause : std::uint8_t { record, tell, ask, reply };
  static constexpr std::size_t text_bytes_max = 256;  // for the entity's id and the error

  management::TraceContext parent;
  std::uint64_t id = 0;
  std::int64_t start_ns = 0;  // Unix time
  std::int64_t duration_ns = 0;
  Cause cause = Cause::tell;
  std::uint32_t shard = 0;
  std::string type;
  std::string message;
  std::string entity;
  std::string build;
  shoal_status status = SHOAL_STATUS_OK;
  std::string error;
  shoal_status reply_status = SHOAL_STATUS_OK;  // valid if a reply is the cause
  // The remaining members are valid if a Kafka record is the cause.
  std::int32_t partition = 0;
  std::int64_t offset = 0;
  std::string topic;
  std::string group;
};

class SpanQueue {
 public:
  struct Options {
    std::size_t spans_max = 1;
    std::uint64_t random_seed = 0;
  };
  explicit SpanQueue(const Options& options) : slots_(options.spans_max), random_(options.random_seed) {}

  // Never 0. The ids have their own generator, so that they reveal nothing about `ctx.random()`. [lane]
  std::uint64_t next_id() { return std::uniform_int_distribution<std::uint64_t>(1)(random_); }

  // Calls `fill(Span&)` with a slot that holds an earlier span, unless the queue is full. [lane]
  template <class Fill>
  void push(const Fill& fill) {
    const std::uint64_t pushed = pushed_.load(std::memory_order_relaxed);
    if (pushed - popped_.load(std::memory_order_acquire) == slots_.size()) {
      dropped_.store(dropped() + 1, std::memory_order_relaxed);
      return;
    }
    fill(slots_[pushed % slots_.size()]);
    pushed_.store(pushed + 1, std::memory_order_release);
  }

  // Calls `use(const Span&)` with the oldest span. Returns false if there is none. [tracing]
  template <class Use>
  bool pop(const Use& use) {
    const std::uint64_t popped = popped_.load(std::memory_order_relaxed);
    if (popped == pushed_.load(std::memory_order_acquire)) return false;
    use(slots_[popped % slots_.size()]);
    popped_.store(popped + 1, std::memory_order_release);
    return true;
  }

  // [any-thread]
  std::uint64_t dropped() const { return dropped_.load(std::memory_order_relaxed); }

 private:
  std::vector<Span> slots_;
  std::atomic<std::uint64_t> pushed_{0};
  std::atomic<std::uint64_t> dropped_{0};
  std::mt19937_64 random_;
  std::atomic<std::uint64_t> popped_{0};
};

}  // namespace shoal::engine
