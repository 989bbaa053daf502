#pragma once
// MessageOracle: what must hold of tells, asks and records between hosts. It stands outside the hosts. Each
// message has a number. An entity without a log emits it in its turn; a durable one keeps it, and LaneOracle
// checks what that one says.

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "cluster/member.hpp"
#include "tests/sim/lanes/lane_oracle.hpp"

namespace shoal::sim::hosts {

using cluster::Uid;

inline bool is_durable(std::string_view entity) { return !entity.starts_with("script/"); }

class MessageOracle {
 public:
  enum class Kind : std::uint8_t { tell, ask, record };
  struct Letter {
    std::string entity;  // TYPE/ID
    Kind kind = Kind::tell;
    Uid client{};               // from outside: the host that took it
    std::uint64_t carrier = 0;  // from an entity: the message whose turn sends it
    bool is_emitted = true;     // by a durable entity
  };

  // Gives the number. Call it before anybody is told that.
  std::uint64_t will_send(const Letter& letter);
  // The host has refused to take it.
  void was_refused(std::uint64_t number) { sent_.at(number).is_settled = true; }
  // These bytes have come from one host to another.
  struct Hop {
    Uid from;
    Uid to;
  };
  void arrived(const Hop& hop, std::string_view bytes);
  void emitted(Uid host, std::string_view id, const SunkRecord& record);
  // `shard` is TYPE/NUMBER.
  void opened(Uid host, const std::string& shard);
  bool has_run(std::uint64_t number) const { return sent_.at(number).host != Uid{}; }
  // Of the first turn that has emitted the number.
  Uid host_of(std::uint64_t number) const { return sent_.at(number).host; }

  // From now on messages may be lost, asks may fail, and records without a log may run again.
  void expect_faults() { is_gentle_ = false; }
  // Without a journal a handover may be lost with its coordinator.
  void let_records_repeat() { may_repeat_ = true; }
  bool is_gentle() const { return is_gentle_; }
  // The host has crashed, or left unconfirmed: nobody can count the messages that it had sent.
  void has_forgotten(Uid host);
  // However it has ended, it can't count those of its messages that another host forgets.
  void has_ended(Uid host) { ended_.insert(host); }

  // In quiet. `last`: what each durable entity has. `dead_letters`: of all hosts since the last call.
  void check(const std::map<std::string, Numbers>& last, std::uint64_t dead_letters);

  LaneOracle& durable() { return durable_; }
  void breach(const std::string& what) { durable_.breach(what); }
  const std::vector<std::string>& breaches() const { return durable_.breaches(); }
  std::uint64_t sent() const { return sent_.size(); }
  std::uint64_t lost() const { return lost_; }

 private:
  struct Sent {
    Letter letter;
    Uid host{};
    Uid first_left{};  // the host from which it has first gone to another one
    std::set<Uid> holders{};
    std::size_t place = 0;       // among the turns of its entity, from 1
    std::uint32_t moves = 0;     // of its entity's shard, before it has run
    std::uint32_t openings = 0;  // of that shard, before it was sent
    bool is_forgotten = false;   // by its sender
    bool is_forgotten_by_holder = false;
    bool is_settled = false;  // it has been checked for loss
  };
  // The messages of one stream keep their order: a host, and an entity that sends. An entity that
  // has returned to a host starts a new stream, so the moves of its shard count, too.
  using Stream = std::tuple<Uid, std::string, bool, std::uint32_t>;
  struct Home {
    Uid host{};
    std::uint32_t moves = 0;
    std::uint32_t openings = 0;
  };

  Home& home_of(const std::string& entity);
  void note_turn(Uid host, Sent& sent);
  void ran_without_log(Uid host, const std::string& entity, std::uint64_t number);
  bool is_reliable(const Letter& letter) const;
  Uid sending_host(const Sent& sent) const;
  Uid sender_of(const Sent& sent) const;
  void check_order(const std::string& entity, const Numbers& turns);
  void check_losses(std::uint64_t dead_letters);

  LaneOracle durable_;
  std::map<std::uint64_t, Sent> sent_;
  std::map<std::string, Numbers> turns_;  // by entity
  std::map<std::string, Home> homes_;     // by shard
  std::set<std::uint64_t> replied_;       // asks of entities
  std::set<Uid> ended_;
  std::uint64_t lost_ = 0;
  bool is_gentle_ = true;
  bool may_repeat_ = false;
};

}  // namespace shoal::sim::hosts
