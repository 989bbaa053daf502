#pragma once
// SingletonProxy sends one node's messages to a cluster singleton, wherever the singleton runs.
//
// Every `identify_interval_ms`, the proxy asks the last known holder, or else the oldest member with the
// role, whether it runs the singleton. Messages are buffered until the location is known. If the buffer is
// full, the oldest message is dropped, counted and returned with the reason. Delivery is at most once: a
// message in flight to a member that has just stopped the instance is lost, and is counted by that member.
//
// The class does no I/O, and times are milliseconds of a steady clock. [control]

#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <vector>

#include "cluster/membership/member_table.hpp"
#include "cluster/singleton/singleton_message.hpp"

namespace shoal::cluster {

struct SingletonProxyConfig {
  static constexpr std::size_t buffer_messages_limit = 10'000;

  std::string name;
  std::string role;                         // if empty, any member may run the singleton
  std::size_t buffer_messages_max = 1'000;  // must be from 1 to buffer_messages_limit
  std::int64_t identify_interval_ms = 1'000;
};

struct SingletonDrop {
  std::string payload;
  std::string reason;
};

struct SingletonProxyOutputs {
  std::vector<SingletonMessage> sends;
  std::vector<SingletonDrop> drops;

  void clear() {
    sends.clear();
    drops.clear();
  }
};

class SingletonProxy {
 public:
  SingletonProxy(SingletonProxyConfig config, Uid self);

  // Requires: the payload is no longer than wire_payload_bytes_max.
  void tell(std::string payload, SingletonProxyOutputs& outputs);
  // Must be called after each step of the membership, and at `wakeup_ms`.
  void follow(const MemberTable& table, std::int64_t now_ms, SingletonProxyOutputs& outputs);
  void receive(const SingletonMessage& message, SingletonProxyOutputs& outputs);

  std::int64_t wakeup_ms() const { return next_identify_ms_; }
  std::optional<Uid> location() const { return location_; }
  std::size_t buffered() const { return buffer_.size(); }
  std::uint64_t dropped() const { return dropped_; }

 private:
  void send(SingletonMessageKind kind, Uid to, std::string payload, SingletonProxyOutputs& outputs) const;

  SingletonProxyConfig config_;
  Uid self_;
  std::optional<Uid> location_;
  std::deque<std::string> buffer_;
  std::int64_t next_identify_ms_ = 0;
  std::uint64_t dropped_ = 0;
};

}  // namespace shoal::cluster
