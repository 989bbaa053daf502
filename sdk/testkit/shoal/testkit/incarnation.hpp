#pragma once
// An Incarnation is an active entity: its memory, its timers and its stash.

#include <algorithm>
#include <cstdint>
#include <deque>
#include <map>
#include <new>
#include <optional>
#include <string>

#include "shoal/abi/entity.h"
#include "shoal/testkit/turn_recorder.hpp"

namespace shoal::testkit {

// A record, tell or ask that is to be delivered to an entity.
struct Delivery {
  // The time at which it holds the watermark until it has run.
  Timestamp hold() const { return is_timed ? std::max(*event_time, watermark) : Timestamp::max(); }

  std::uint32_t message_index = 0;
  std::optional<std::string> body;
  std::optional<std::uint64_t> ask_number;
  std::optional<std::uint64_t> receipt_number;  // of the Ask that waits for this tell to be processed
  std::optional<std::string> traceparent;
  std::optional<std::string> request_id;
  std::optional<Timestamp> event_time;
  bool is_timed = false;
  Timestamp watermark;  // by which timed input is judged
  std::uint64_t origin = 0;
  bool from_record = false;
  // The remaining members apply to records only.
  std::string topic;
  std::int32_t partition = 0;
  std::int64_t offset = 0;
  Timestamp timestamp;
  std::optional<std::string> group;
  std::optional<std::string> key;
  std::vector<HeaderData> headers;
};

// An entity's memory. It has exactly the declared size and alignment, so a sanitizer detects overruns that a
// host's pooled slots would hide.
class Slot {
 public:
  explicit Slot(const shoal_entity_type& type)
      : size_(type.slot_size),
        alignment_(type.slot_alignment),
        memory_(::operator new(size_, std::align_val_t{alignment_})) {}
  Slot(const Slot&) = delete;
  Slot& operator=(const Slot&) = delete;
  ~Slot() { ::operator delete(memory_, std::align_val_t{alignment_}); }

  void* memory() const { return memory_; }

 private:
  std::size_t size_;
  std::size_t alignment_;
  void* memory_;
};

struct Incarnation {
  explicit Incarnation(const shoal_entity_type& type) : slot(type) {}

  Slot slot;
  std::map<std::string, Schedule> timers;
  std::uint64_t receive_timeout_ms = 0;  // 0 disables it
  std::int64_t last_message_ms = 0;
  std::deque<Delivery> stash;
};

}  // namespace shoal::testkit
