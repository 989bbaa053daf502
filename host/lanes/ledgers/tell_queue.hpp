#pragma once
// TellQueue holds tells that were sent but are not acknowledged yet, oldest first.
//
// The object does no I/O. It is owned by the sending shard and used only on that shard's lane (worker
// thread). Everything is copied into one reused buffer, so a queue in a steady state does not allocate.
// TellWindows limits the queue's size.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "journal/record.hpp"

namespace shoal::lanes {

// A tell as its sender stores it. String views that point into a queue are valid until the queue changes.
struct StoredTell {
  std::string_view id;       // the id of the receiving entity
  std::string_view message;  // the name of the message
  std::optional<std::string_view> body;
  std::string_view traceparent;
  std::string_view request_id;
  std::string_view place;  // the tell's position in the sender's numbering, as encoded in the log
  std::string_view sender_id{};
  // Set only by a sender without a log. Identifies the Kafka record whose offset commit waits for this tell.
  std::uint64_t cause = 0;
  std::int64_t event_time_ms = -1;
};

class TellQueue {
 public:
  std::size_t size() const { return tells_.size() - first_; }
  bool empty() const { return size() == 0; }
  std::size_t bytes() const { return end_ - (empty() ? end_ : tells_[first_].at); }

  void push(const StoredTell& tell);
  void pop_front();
  void pop_back();
  StoredTell at(std::size_t index) const;

  std::uint64_t cause(std::size_t index) const { return tells_[first_ + index].cause; }
  // Identifies the log record that contains the tell. The id's sequence number is 0 until the tell is logged.
  journal::EmitId emit_id(std::size_t index) const { return tells_[first_ + index].id; }
  void set_emit_id(std::size_t index, const journal::EmitId& id) { tells_[first_ + index].id = id; }

 private:
  struct Entry {
    std::size_t at;  // the offset of the tell's bytes, counted over all bytes ever pushed
    std::size_t id_size;
    std::size_t message_size;
    std::size_t body_size;
    std::size_t traceparent_size;
    std::size_t request_id_size;
    std::size_t place_size;
    std::size_t sender_id_size;
    std::uint64_t cause;
    std::int64_t event_time_ms;
    bool has_body;
    journal::EmitId id;
  };

  void compact();

  std::vector<Entry> tells_;
  std::size_t first_ = 0;  // the entries before this index have been popped
  std::string bytes_;
  std::size_t begin_ = 0;  // the offsets at which `bytes_` begins and ends
  std::size_t end_ = 0;
};

}  // namespace shoal::lanes
