#pragma once
// ReplicaOracle checks the replicas of the type "board" by what the local workers of the module "mirror" read
// on each host. The boards a0 to a5 are permanent, and get the run's messages. The other boards are
// transient: each is created once, and may then be erased.

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "tests/sim/hosts/message_oracle.hpp"

namespace shoal::sim::hosts {

class ReplicaOracle {
 public:
  // How far the requests for a transient board have come. `created` and `erased` are acknowledged.
  enum class Life : std::uint8_t { creating, created, erasing, erased };

  // Breaches are reported to `oracle`.
  explicit ReplicaOracle(MessageOracle& oracle) : oracle_(oracle) {}

  std::map<std::string, Life>& transients() { return transients_; }  // by id
  void host_started(Uid host);
  // Returns false if the record is not from a mirror.
  bool emitted(Uid host, std::string_view key, const SunkRecord& record);
  // Returns an empty string if each of the host's mirrors has read the latest known state of every board.
  std::string disorder(Uid host);

 private:
  // The count of numbers that each board has, or nullopt once it is erased.
  using View = std::map<std::string, std::optional<std::size_t>>;

  View acknowledged();
  std::string violation(const View& before, const std::string& id, std::optional<std::size_t> count) const;

  MessageOracle& oracle_;
  std::map<std::string, Life> transients_;
  std::map<Uid, View> at_start_;
  std::map<std::pair<Uid, std::string>, View> views_;  // by host and mirror
};

}  // namespace shoal::sim::hosts
