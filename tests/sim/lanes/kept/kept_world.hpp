#pragma once
// KeptWorld runs a succession of hosts on one journal, in virtual time. On each, the durable type "report"
// tells numbered notes to the type "mailer", which has no log unless the test gives it one. A mailer emits
// each note.

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "host/engine/turns/letter.hpp"
#include "tests/sim/lanes/host_succession.hpp"

namespace shoal::sim::kept {

// The receiving type of the next host.
struct Mailers {
  std::uint32_t shards = 2;  // 0 if the type is removed
  engine::Durability durability = engine::Durability::none;
};

struct Order {
  std::string report = "r0";
  std::string mailer = "m0";
  std::size_t count = 1;
  std::size_t padding = 0;
  bool only_if_active = false;
};

class KeptWorld final : public HostSuccession {
 public:
  // "report" is event-sourced if the seed is odd.
  explicit KeptWorld(std::uint64_t seed);
  ~KeptWorld() override;

  // Has a report send notes. Returns them if the report has confirmed that, and otherwise none.
  std::vector<std::uint64_t> send(const Order& order);

  void run_rounds(std::uint64_t rounds) override;
  void run_for_ms(std::int64_t ms);
  // Runs until no tell is unacknowledged, and returns false if that takes more than five minutes.
  bool settle();
  // Kills or restarts the host, fails its next commit, or closes and reopens a shard of mailers.
  void inject_fault();

  engine::Shard& report_shard(std::uint32_t number) const;
  std::size_t unacknowledged() const;
  // The notes of the dead letters in the reports' logs.
  std::multimap<std::uint64_t, engine::Letter> letters() const;
  MemoryTopics& topics() { return topics_; }

  Mailers mailers;
  std::function<shoal_status(std::uint64_t note)> outcome;  // of a mailer's turn; may be empty
  bool confirms = false;                                    // mailers tell each note back to "r0"
  std::map<std::string, std::vector<std::uint64_t>> runs;   // the successful turns, by mailer
  std::multiset<std::uint64_t> emitted;
  std::set<std::uint64_t> confirmed;

 private:
  static shoal_entity_type make_table(const char* name, decltype(shoal_entity_type::receive) receive);
  static shoal_status run_report(void* state, void* slot, const shoal_turn* turn, std::uint32_t,
                                 shoal_bytes body);
  static shoal_status run_mailer(void* state, void* slot, const shoal_turn* turn, std::uint32_t,
                                 shoal_bytes body);
  void open(const shoal_entity_type& table, const Mailers& layout);
  void start_host() override;

  const std::uint64_t seed_;
  const shoal_entity_type report_ = make_table("report", run_report);
  const shoal_entity_type mailer_ = make_table("mailer", run_mailer);
  Order order_;
  std::uint64_t last_note_ = 0;
};

}  // namespace shoal::sim::kept
