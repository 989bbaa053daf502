#pragma once
// ReaderModel models how a host's lanes read ahead in logs. ReaderOracle checks where the coordinator sends
// the shards of a lost host, and who reads ahead in a quiet cluster.

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <utility>

#include "tests/sim/sharding/sharding_oracle.hpp"

namespace shoal::sim::shards {

// How a machine reads ahead.
struct Reading {
  std::int64_t log_ms = 40;  // the time that it takes to read a whole log
  bool is_blocked = false;   // its disk is full
  bool hangs = false;
};

class ReaderModel {
 public:
  // Returns a breach, or an empty string.
  std::string obey(const sharding::ReaderCommand& command, const RunningShards& shards, std::int64_t now_ms);
  // Advances the reader to the present.
  sharding::ReaderProgress progress_of(ShardKey key, const Reading& reading, std::int64_t now_ms);
  // Ends the read-ahead, if there is one, because the shard opens. Returns true if it was warm.
  bool take_over(ShardKey key);

  bool reads(ShardKey key) const { return readers_.contains(key); }
  // Whether the reader is less than `caught_up_bytes` behind.
  bool is_warm(ShardKey key) const;
  std::size_t size() const { return readers_.size(); }

 private:
  struct Reader {
    double share_read = 0;
    std::int64_t advanced_ms = 0;
    std::int64_t at_end_ms = 0;  // when it started, or was last at the end of the log
  };

  std::map<ShardKey, Reader> readers_;
};

class ReaderOracle {
 public:
  // Called with each message as it arrives, before a planted bug can change it.
  void received(Uid to, Uid from, const sharding::Message& message);
  // Returns a breach if the update sends a shard of a lost host to a host that does not read its log,
  // although a healthy member has told this coordinator that it has caught up. `table` is the coordinator's.
  std::string judge(const cluster::Membership& coordinator, const sharding::HomeTable& table,
                    const sharding::Update& update) const;

 private:
  std::map<std::pair<Uid, Uid>, sharding::Report> reports_;  // by receiver and sender
};

// Describes what is wrong with the readers of a quiet cluster, or returns an empty string. `models` has the
// running hosts.
std::string disorder_of_readers(const sharding::HomeTable& table,
                                const std::map<Uid, const ReaderModel*>& models, std::size_t standbys);

// Whether the standbys of each home's shards are spread evenly over the hosts that are standbys at all.
// Only hosts of the same zone are compared. `zones` may omit those without one.
bool are_standbys_even(const sharding::HomeTable::Type& type, std::map<Uid, std::string> zones = {});

}  // namespace shoal::sim::shards
