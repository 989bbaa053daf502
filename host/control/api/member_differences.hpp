#pragma once
// MemberDifferences finds the sources (Kafka input topics) and sinks (output topics) that some cluster
// members configure and other members lack. It requests each member's status only once, because sources and
// sinks change only on a restart. This object must outlive its pending calls.

#include <chrono>
#include <cstdint>
#include <map>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "host/config/config.hpp"
#include "host/management/api/cluster_status.hpp"
#include "host/management/api/shards_api.hpp"

namespace shoal::control {

// Returns one entry for each topic of a source, and one entry for each sink.
std::vector<management::TopicBinding> sources_and_sinks(const config::Config& config);

class MemberDifferences {
 public:
  using Clock = std::chrono::steady_clock;

  explicit MemberDifferences(management::ShardsApi& shards) : shards_(shards) {}

  // Queries new members, retries members that have not responded, and forgets removed members. [control]
  void poll(Clock::time_point now);
  // Returns a message for each source or sink that a member lacks. Only members that have responded are
  // compared. [any-thread]
  std::vector<std::string> messages() const;
  // The sink names of all members that have responded. [any-thread]
  std::vector<std::string> sinks() const;
  // Whether a call to each member has either succeeded or failed. [any-thread]
  bool has_tried_all() const;

 private:
  struct Member {
    std::string name;
    std::optional<Clock::time_point> asked{};
    std::optional<std::set<management::TopicBinding>> bindings{};  // empty until the member has responded
    bool is_tried = false;
  };

  void on_status(std::uint64_t uid, const Result<management::MemberAnswer>& answer);

  management::ShardsApi& shards_;
  mutable std::mutex mutex_;
  std::map<std::uint64_t, Member> members_;  // keyed by uid; includes this host
};

}  // namespace shoal::control
