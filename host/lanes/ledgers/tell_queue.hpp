#pragma once
// TellQueue: unacknowledged tells, oldest first.
//
// Pure. Owned by the shard and used only on its lane. Everything is copied into one reused arena, so a queue
// in a steady state does not allocate. TellWindows bounds its size.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "journal/record.hpp"

namespace shoal::lanes {

// A tell as its sender stores it. Views into a queue are valid until it changes.
struct StoredTell {
  std::string_view id;       // of the entity
  std::string_view message;  // its name
  std::optional<std::string_view> body;
  std::string_view traceparent;
  std::string_view request_id;
  std::string_view place;  // its position in the sender's sequence, as encoded in the log
  std::string_view sender_id{};
  std::uint64_t cause = 0;  // of a sender without a log: the tag of the record that waits for the tell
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
  // The log record that contains the tell. The sequence is 0 until there is one.
  journal::EmitId emit_id(std::size_t index) const { return tells_[first_ + index].id; }
  void set_emit_id(std::size_t index, const journal::EmitId& id) { tells_[first_ + index].id = id; }

 private:
  struct Entry {
    std::size_t at;  // offset among all bytes ever pushed
    std::size_t id_size;
    std::size_t message_size;
    std::size_t body_size;
    std::size_t traceparent_size;
    std::size_t request_id_size;
    std::size_t place_size;
    std::size_t sender_id_size;
    std::uint64_t cause;
    bool has_body;
    journal::EmitId id;
  };

  void compact();

  std::vector<Entry> tells_;
  std::size_t first_ = 0;  // earlier entries have been popped
  std::string bytes_;
  std::size_t begin_ = 0;  // the offsets at which `bytes_` begins and ends
  std::size_t end_ = 0;
};

}  // namespace shoal::lanes
