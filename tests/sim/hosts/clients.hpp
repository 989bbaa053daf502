#pragma once
// Clients: they send tells, asks and records, some of which make entities send more. They let time pass, and
// check the end of each ask.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>

#include "tests/sim/hosts/hosts_world.hpp"

namespace shoal::sim::hosts {

class Clients {
 public:
  // So long that no ask of a run ends by it.
  static constexpr std::int64_t long_timeout_ms = 3'600'000;

  explicit Clients(HostsWorld& hosts) : hosts_(hosts) {}

  // Each gives the message's number. `before` and `after` are commands around those that make it known.
  struct Extra {
    std::string before{};
    std::string after{};
  };
  std::uint64_t tell(std::size_t node, const std::string& entity, const Extra& extra);
  std::uint64_t ask(std::size_t node, const std::string& entity, const Extra& extra);
  // An ask that `entity` forwards to `target`.
  std::uint64_t forward(std::size_t node, const std::string& entity, const std::string& target);
  // The durable `entity` is told to tell the durable `target`.
  std::uint64_t tell_through(std::size_t node, const std::string& entity, const std::string& target);
  std::uint64_t add_record(const std::string& entity);
  // How the ask has ended: its reply, or "not: " and why. None while it waits.
  std::optional<std::string> outcome(std::uint64_t ask) const;

  // They send most while shards move.
  void send_for(std::int64_t length_ms);
  // Both are false, with a breach, where it does not come to that. `disorder` is empty once it has.
  bool send_until(std::int64_t within_ms, const std::function<std::string()>& disorder);
  bool wait_until(std::int64_t within_ms, const std::function<std::string()>& disorder);
  // Sends nothing new until all has ended, looks at every durable entity, and has the oracle check it all.
  void check_in_quiet();

  std::uint64_t answers() const {
    return hosts_.pipelines() != nullptr ? hosts_.pipelines()->answers() : answers_;
  }

 private:
  std::string draw_entity(std::size_t type);
  void send_something();
  void send_pipeline(std::size_t node);
  void check_pipelines(std::size_t node);
  void create_or_erase_board(std::size_t node);
  void change_rows(std::size_t node);
  std::string disorder_of_replicas();
  void carry(std::size_t node, const std::string& entity);
  std::string sent_by(const std::string& entity, std::uint64_t carrier);
  std::uint64_t draw_number(std::size_t node, const std::string& entity, MessageOracle::Kind kind);
  void put_tell(std::size_t node, const std::string& entity, std::uint64_t number,
                const std::string& commands);
  // The entity `answerer` gives the reply, in its turn of the message `answered`.
  struct Ask {
    std::string entity;
    std::uint64_t number = 0;
    std::string commands;
    std::string answerer = entity;
    std::uint64_t answered = number;
  };
  void put_ask(std::size_t node, const Ask& ask);
  bool may_fail(Uid host, const std::string& entity, const Error& why) const;
  void ended(const Ask& ask, const LaneOracle::Question& question, const Result<engine::Reply>& reply);
  void read(std::size_t node, const std::string& entity);
  bool wait_until_it_lasts(const std::function<std::string()>& disorder);
  std::string disorder_of_asks();

  HostsWorld& hosts_;
  Chance& chance_ = hosts_.chance();
  MessageOracle& oracle_ = hosts_.oracle();
  std::map<std::uint64_t, Uid> waiting_;  // asks, with their hosts
  std::map<std::uint64_t, std::string> outcomes_;
  std::map<std::string, Numbers> seen_;  // by the looks at durable entities
  std::uint64_t answers_ = 0;
  std::uint64_t dead_letters_ = 0;  // at the last check
  std::uint64_t changes_ = 0;
  std::int64_t busy_until_ms_ = 0;
};

}  // namespace shoal::sim::hosts
