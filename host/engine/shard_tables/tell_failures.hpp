#pragma once
// TellFailures holds the kept tells that have failed at a shard without a log, until their senders have
// logged them as dead letters. The failures travel in the body of each acknowledgement that covers them (see
// tells.md).
//
// The object does no I/O. It is owned by the shard and used only on the shard's lane.

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "host/engine/counters/dead_letter.hpp"
#include "host/engine/messages/envelope.hpp"

namespace shoal::engine {

// A sender's new tells are refused while so many of its failures are unconfirmed.
inline constexpr std::size_t tell_failures_max = 4'096;
// An acknowledgement takes no further failure once its body has this size.
inline constexpr std::size_t tell_failure_bytes_max = 64 * 1024;

struct TellFailure {
  std::uint64_t number = 0;
  DeadLetterReason reason = DeadLetterReason::turn_failed;
  std::string error{};
  std::string module{};  // the id and the version of the receiver's module

  bool operator==(const TellFailure&) const = default;
};

// Decodes an acknowledgement's body. Returns nullopt if it is malformed.
std::optional<std::vector<TellFailure>> decode_tell_failures(std::string_view body);

class TellFailures {
 public:
  void add(const TellMark& tell, const TellFailure& failure);
  // Forgets the failures below the tell's `first_pending`, whose letters the sender has committed.
  void confirm(const TellMark& tell);
  bool is_full(const TellMark& tell) const;
  // Returns the body for an acknowledgement to the shard `sender`. If not all of the failures that it covers
  // fit, lowers its number, and requests a retransmission, which will confirm those that did.
  std::string report(ShardId sender, TellMark& acknowledgement) const;

 private:
  using Sender = std::pair<std::uint32_t, ShardId>;  // the source and the shard

  std::map<Sender, std::map<std::uint64_t, std::string>> encoded_;  // by the tell's number
};

}  // namespace shoal::engine
