#pragma once
// MemberDifferences: which sources and sinks some members have and others lack. Each member is asked once for
// its status, since these change only when a host starts. It outlives the calls of members.

#include <chrono>
#include <cstdint>
#include <map>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "host/config/config.hpp"
#include "host/management/api/shards_api.hpp"

namespace shoal::control {

// As a member's status names them: a line for each topic of a source, and for each sink.
std::vector<std::string> sources_and_sinks(const config::Config& config);

class MemberDifferences {
 public:
  using Clock = std::chrono::steady_clock;

  explicit MemberDifferences(management::ShardsApi& shards) : shards_(shards) {}

  // Asks new members, and again those that have not answered; forgets those that have gone. [control]
  void look(Clock::time_point now);
  // A sentence for each source and sink that a member lacks, of those that have answered. [any-thread]
  std::vector<std::string> sentences() const;
  // The names of the sinks of those that have answered. [any-thread]
  std::vector<std::string> sinks() const;
  // Whether each member has answered, or has failed to once. [any-thread]
  bool has_tried_all() const;

 private:
  struct Member {
    std::string name;
    std::optional<Clock::time_point> asked{};
    std::optional<std::set<std::string>> lines{};  // none: it has not answered
    bool is_tried = false;
  };

  void hear(std::uint64_t uid, const Result<management::MemberAnswer>& answer);

  management::ShardsApi& shards_;
  mutable std::mutex mutex_;
  std::map<std::uint64_t, Member> members_;  // by uid; this host too
};

}  // namespace shoal::control
