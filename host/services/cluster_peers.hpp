#pragma once
// ClusterPeers implements `deployment::Peers` for a member of a cluster. The deployments, which say which
// module files the hosts run, are stored in the table that the cluster's coordinator replicates. Proposals,
// reports and file transfers are calls between members, which the HTTP API does not expose.
//
// Callbacks and the PeerService run only in `poll`. This object must outlive the OtherMembers that it was
// given. Each queued task belongs to one call, so the limits of MemberCalls also bound the task queue.
// [control]

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <utility>
#include <vector>

#include "host/deployment/peers.hpp"
#include "host/modules/file_hash.hpp"
#include "host/services/other_members.hpp"
#include "host/sharding/sharding_thread.hpp"

namespace shoal::control {

class ClusterPeers final : public deployment::Peers {
 public:
  static constexpr std::size_t chunk_bytes = 1024 * 1024;  // the part of a file that one call transfers

  struct Options {
    const host_sharding::ShardingThread* sharding = nullptr;
    deployment::PeerService* service = nullptr;
    std::function<void()> wake;  // schedules a call of `poll` [any-thread]
  };

  explicit ClusterPeers(Options options) : options_(std::move(options)) {}

  // Connects this object to the other members. Until then, proposals and fetches fail with `unavailable`.
  void attach(OtherMembers& others);
  void poll();

  std::optional<std::vector<deployment::Entry>> table() const override;
  bool is_coordinator() const override;
  std::optional<deployment::Member> coordinator() const override;
  std::vector<deployment::Member> members() const override;
  void call(const deployment::Member& member, std::string request, std::int64_t timeout_ms,
            deployment::Answered done) override;
  // After a successful proposal, `table` contains the entry, unless this host has lost contact with the
  // coordinator.
  void propose(deployment::Entry entry, std::uint64_t expected, Proposed done) override;
  void gather(const std::string& module, Gathered done) override;
  void fetch(const std::string& sha256, Fetched done) override;

 private:
  using Clock = std::chrono::steady_clock;

  // A committed proposal that this host's table does not have yet.
  struct Committed {
    sharding::DeploymentVersion version;
    Clock::time_point deadline;
    Proposed done;
  };
  struct Download {
    std::string sha256;
    Fetched done;
    std::vector<management::MemberName> untried;  // the last element is the member being called
    std::vector<std::byte> bytes{};
    modules::FileHash hash{};  // of `bytes`, so that a large file is not hashed at once
    std::string unanswered{};  // the last member that did not answer, and why
  };

  void post(std::function<void()> task);  // [any-thread]
  // Returns a callback that runs `done` in `poll`.
  template <class Answer>
  management::Callback<Answer> in_poll(management::Callback<Answer> done);
  void request_chunk(const std::shared_ptr<Download>& download);
  void on_chunk(const std::shared_ptr<Download>& download, const Result<std::string>& answer);

  // These functions run on the member-calls thread.
  void serve_proposal(std::uint64_t expected, sharding::Deployment proposed,
                      const MemberResponder<management::Nothing>& respond) const;
  void serve_chunk(std::string sha256, std::uint64_t offset, const MemberResponder<std::string>& respond);

  const Options options_;
  OtherMembers* others_ = nullptr;
  std::vector<Committed> committed_;
  std::mutex mutex_;  // guards `tasks_`
  std::vector<std::function<void()>> tasks_;
};

}  // namespace shoal::control
