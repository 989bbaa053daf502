#pragma once
// Joiner makes a node join a cluster through the addresses of the seed nodes. An incarnation is one run of a
// node's process, identified by a random uid.
//
//   asking ──a seed is a member──► requesting ──welcome──► joined
//     │  ▲                             │
//     │  └── no welcome for retry_join_after_ms, or a new incarnation appears at the member's address
//     ├── this is the first seed, and all others are outsiders ──► forms a new cluster
//     ├── this is the first seed, and no other was a member for seed_timeout_ms ──► forms a new cluster
//     └── (also from requesting) refused, or give_up_after_ms ──► failed
//
// Only the first seed in the list may form a cluster, so seeds that start together do not form two clusters.
//
// If the cluster has a journal, a Ruling decides who forms it, and names further members to ask. Any node
// then asks for that ruling once its seeds have proved to be outsiders or have timed out. The first seed
// still goes first, because it never calls itself an outsider and the others' timeout is longer.
//
// An outsider is a node that is still asking and may not form a cluster. The first seed asks in numbered
// rounds, and forms a cluster when the same incarnations of all other seeds were outsiders in two rounds. No
// seed was a member between these rounds, so no seed can admit another. One round is not enough: a seed may
// answer as an outsider and then join through a second seed, and that second seed may restart before it is
// asked.
//
// A welcome is accepted only from the member that was asked last. A late welcome from an earlier member could
// lead this node into the old cluster after this node has told the first seed that it is an outsider.
//
// Times are milliseconds of a steady clock. Memory is proportional to the number of seeds.

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "cluster/member.hpp"

namespace shoal::cluster {

// Who may form a new cluster.
enum class Forming : std::uint8_t { by_first_seed, by_ruling, never };

struct JoinConfig {
  std::vector<std::string> seeds;     // the seeds' addresses, in the same order on every node
  std::int64_t ask_again_ms = 1'000;  // the interval between two queries or join requests
  // After this time, the first seed forms a cluster even if some seeds have not answered.
  std::int64_t seed_timeout_ms = 5'000;
  std::int64_t retry_join_after_ms = 10'000;  // after this time without a welcome, the seeds are asked again
  std::int64_t give_up_after_ms = 0;          // 0 means never
  Forming forming = Forming::by_first_seed;
};

// When the first seed may form a cluster.
enum class SeedRule : std::uint8_t {
  by_timeout,    // when all other seeds are outsiders, or after `seed_timeout_ms`
  by_agreement,  // only when all other seeds are outsiders
  not_yet,
};

struct Seeds {
  std::vector<std::string> addresses{};
  SeedRule rule = SeedRule::by_timeout;
  // The addresses whose names have not been resolved yet. They count as silent, and are not asked, because a
  // name may lead to this node, or to a node that is also asked at its own address.
  std::set<std::string> unresolved{};
};

class JoinActions {
 public:
  virtual void ask_seed(const std::string& address, std::uint32_t round) = 0;
  virtual void request_join(const std::string& address) = 0;
  virtual void form_cluster() = 0;
  // Tells a seed, or a node that has asked, that this node is a member now.
  virtual void invite(const std::string& address) = 0;
  virtual void give_up() = 0;

 protected:
  ~JoinActions() = default;
};

class Joiner {
 public:
  enum class State : std::uint8_t { idle, asking, requesting, joined, failed };

  Joiner(JoinConfig config, const std::string& self_address);

  void start(std::int64_t now_ms, JoinActions& actions);
  void tick(std::int64_t now_ms, JoinActions& actions);
  // Called when a message has arrived from a node. If that node is a new incarnation at the address of the
  // member that was asked, asking starts over.
  void on_contact(const std::string& address, Uid uid, std::int64_t now_ms, JoinActions& actions);
  // Called when a seed reports that it is a member.
  void found_member(const std::string& address, Uid uid, std::int64_t now_ms, JoinActions& actions);
  // Called when a node answers the query of `round` by saying that it is an outsider.
  void found_outsider(const std::string& address, Uid uid, std::uint32_t round, JoinActions& actions);
  // Called when another node queries this node. The first seed responds by querying that newly started seed
  // at once.
  void asked_by(const std::string& address, JoinActions& actions);
  // Replaces the seeds. If their addresses change, the rounds and the seed timeout start over.
  void set_seeds(Seeds seeds, const std::string& self_address, std::int64_t now_ms);
  // Forms a cluster at an operator's request, or asks for a ruling. Returns false unless this node is still
  // asking, and may form a cluster at all.
  bool force_form(JoinActions& actions);
  // Sets the addresses to ask besides the seeds.
  void set_contacts(std::set<std::string> contacts, JoinActions& actions);
  void form(JoinActions& actions);
  void joined() { state_ = State::joined; }
  void failed() { state_ = State::failed; }

  State state() const { return state_; }
  bool is_outsider() const { return state_ == State::asking && !is_first_; }
  bool awaits_welcome_of(Uid uid) const { return state_ == State::requesting && uid == member_uid_; }
  bool awaits_ruling() const { return state_ == State::asking && has_found_no_cluster_; }
  std::int64_t requested_ms() const { return requested_ms_; }
  std::int64_t wakeup_ms() const { return next_ms_; }

 private:
  bool awaits_answer_of(const std::string& address) const;
  void ask_all(JoinActions& actions);
  void found_no_cluster(JoinActions& actions);
  bool may_form() const { return is_first_ || config_.forming == Forming::by_ruling; }

  JoinConfig config_;
  bool is_first_;
  std::set<std::string> other_seeds_;
  std::set<std::string> unresolved_;
  std::set<std::string> contacts_;
  bool has_found_no_cluster_ = false;
  State state_ = State::idle;
  std::uint32_t round_ = 0;
  SeedRule rule_ = SeedRule::by_timeout;
  std::map<std::string, Uid> outsiders_;         // the outsiders of this round, keyed by address
  std::map<std::string, Uid> outsiders_before_;  // the outsiders of the last round that all seeds answered
  // The seeds that were queried in response to their own query. That is done only once per seed, because two
  // nodes that both consider themselves the first seed would otherwise loop.
  std::set<std::string> asked_back_;
  std::set<std::string> askers_;  // they are invited if this node forms a cluster, and need not ask again
  std::string member_address_;    // set in the state `requesting`
  Uid member_uid_;                // set in the state `requesting`
  std::int64_t started_ms_ = 0;
  std::int64_t asking_since_ms_ = 0;
  std::int64_t requested_ms_ = 0;
  std::int64_t next_ms_ = 0;
};

}  // namespace shoal::cluster
