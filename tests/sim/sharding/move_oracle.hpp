#pragma once
// MoveOracle: what must hold of each move that a coordinator decides, and of each view that it gives to a
// strategy. It goes by the coordinator's real membership, and by what the strategies have really answered.

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "tests/sim/sharding/request_oracle.hpp"

namespace shoal::sim::shards {

class MoveOracle {
 public:
  // What a strategy wants.
  struct DesiredMove {
    TypeNumber type;
    Choice choice;
    std::vector<Uid> members;        // that were active when it was asked
    bool is_for_target = false;      // and not for a person, or to try the settings of files
    std::vector<std::string> homes;  // by shard; empty where it has failed
  };

  MoveOracle(const Facts& facts, const RequestOracle& requests) : facts_(facts), requests_(requests) {}

  // The wish has no homes yet. `table` is that of the view; null where that is not certain.
  DesiredMove asked(std::size_t node, const sharding::StrategyAsk& ask, const HomeTable* table) const;
  void answered(std::size_t node, DesiredMove desired);
  void failed(std::size_t node, const sharding::StrategyFailure& failure);
  // A new version of a strategy is asked at once.
  void module_loaded() { failures_.clear(); }
  // A sentence if the update breaks a rule.
  std::string judge(const Change& change);
  void on_committed(const Change& change, const Moment& decided);
  void check_shards(std::size_t node);

 private:
  struct Failure {
    Moment since;
    std::uint64_t epoch = 0;
    sharding::Policy policy;
  };

  std::string judge(const Change& change, ShardKey key, const sharding::Home& home) const;
  std::string judge_balance(const Change& change, ShardKey key, const sharding::Home& home) const;
  std::string judge_colocated(const Change& change) const;
  bool is_desired(const Change& change, ShardKey key, const std::string& to) const;
  bool may_have_all(std::size_t node, const std::string& host) const;
  std::vector<Uid> active_members(std::size_t node) const;
  std::optional<TypeNumber> leader_of(const HomeTable& table, TypeNumber type) const;

  const Facts& facts_;
  const RequestOracle& requests_;
  std::map<std::pair<Uid, TypeNumber>, std::vector<DesiredMove>> desired_moves_;
  std::map<std::pair<Uid, TypeNumber>, Failure> failures_;  // the last
  std::map<ShardKey, Moment> cooldowns_;
  std::map<ShardKey, Moment> planned_;             // when the latest destination was chosen
  std::map<ShardKey, sharding::Owner> under_way_;  // for balance, and not open yet
};

}  // namespace shoal::sim::shards
