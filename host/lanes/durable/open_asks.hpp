// OpenAsks: the asks of a durable shard's entities, from the record of the turn that makes one to the record
// of its `on_reply`. requests.md has the protocol.
//
// Owned by the shard's journal and used only on its lane. The lane's AskTable waits for the replies; this is
// what a new owner needs in order to wait for them again.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "host/lanes/turns/turn.hpp"
#include "journal/record.hpp"

namespace shoal::lanes {

// A shard takes no records while it has this many open asks.
inline constexpr std::size_t shard_asks_max = 16 * 1024;

class OpenAsks {
 public:
  // An ask as the log stores it. The views are valid until it has ended.
  struct Recovered {
    std::uint64_t number = 0;
    std::int64_t deadline_ns = 0;
    std::int64_t asked_ms = 0;  // Unix time
    std::string_view asker_id;
    std::uint32_t continuation_id = 0;
    std::string_view payload;
    std::optional<EnvelopeParts> message;  // none: it must not be sent again
    AskId id;
  };

  // Numbers continue above all that earlier owners have committed. `next` is the log's next sequence.
  void claimed(journal::Sequence next) { last_number_ = next.value << number_bits; }
  void set_time(std::int64_t now_ns) { now_ns_ = now_ns; }
  std::size_t size() const { return open_.size(); }
  // The number of asks that would end in doubt if the shard closed now.
  std::size_t unrepeatable() const { return unrepeatable_; }
  // Whether the shard's records are paused.
  bool holds() const { return size() >= shard_asks_max || bytes_ >= bytes_max || !recovered_.empty(); }

  // --- The next record
  // Numbers and stages the asks of a turn that has succeeded.
  void collect(Turn& turn);
  void stage_end(std::uint64_t number) { staged_.push_back({number, 0, {}}); }
  // Called once the end of the ask is certain to be appended.
  void accept_end(std::uint64_t number);
  bool has_staged() const { return !staged_.empty(); }
  std::span<const journal::OpenAsk> staged() const { return staged_; }
  void recorded() { staged_.clear(); }
  // Undoes the staging, because the record will not be appended.
  void take_back();
  // Returns all open asks with their remaining timeouts, for a checkpoint. Requires: none is staged.
  std::vector<journal::OpenAsk> all() const;

  // --- Recovery
  void replay(std::span<const journal::OpenAsk> asks);
  // Called when the whole log has been read. The open asks then wait for `take_recovered`.
  void recovered();
  // Returns the oldest ask of an earlier owner. Its timeout resumes at `now_ns`.
  std::optional<Recovered> take_recovered(std::int64_t now_ns);
  void clear() { *this = {}; }

 private:
  static constexpr unsigned number_bits = 20;  // enough for the asks of one record
  static constexpr std::size_t bytes_max = 16 * 1024 * 1024;
  // This entry is not an ask. Its content distinguishes the log from an earlier, lost log of the same shard.
  static constexpr std::uint64_t identity_number = 0;

  // The slots of the asks to one shard.
  struct Slots {
    std::uint32_t count = 0;
    std::vector<std::uint32_t> free;
  };
  struct Open {
    std::string content;
    std::int64_t timeout_ms = 0;   // remaining when the ask was staged or read
    std::int64_t deadline_ns = 0;  // 0: it waits for `take_recovered`
    Slots* slots = nullptr;        // null: it has no ask id
    std::uint32_t slot = 0;
  };

  std::uint64_t add(const Turn& turn, Envelope& ask, const AskStart& start);
  std::uint64_t session_of(TypeNumber type, ShardId shard) const;

  std::map<std::uint64_t, Open> open_;  // by number
  std::map<std::pair<TypeNumber, ShardId>, Slots> slots_;
  std::string identity_;  // empty until the first ask
  std::vector<journal::OpenAsk> staged_;
  std::vector<std::uint64_t> recovered_;  // the oldest last
  std::uint64_t last_number_ = 0;
  std::size_t bytes_ = 0;
  std::size_t unrepeatable_ = 0;
  std::int64_t now_ns_ = 0;
};

}  // namespace shoal::lanes
