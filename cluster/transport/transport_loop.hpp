#pragma once
// TransportLoop runs the transport thread, and holds the state that other threads share with that thread.
//
// In each iteration the thread runs queued commands, distributes outgoing batches to the peers, receives,
// sends, and then sleeps until a descriptor or a deadline wakes it.

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <thread>
#include <unordered_map>
#include <unordered_set>
#include <vector>

#include "cluster/transport/directory.hpp"
#include "cluster/transport/peer.hpp"
#include "cluster/transport/receiver.hpp"
#include "cluster/transport/send_queue.hpp"
#include "cluster/transport/spin.hpp"
#include "cluster/transport/transport.hpp"

namespace shoal::transport {

class TransportLoop {
 public:
  static Result<std::unique_ptr<TransportLoop>> start(Options options, Hooks hooks, AllowList allow_list);
  ~TransportLoop();  // Requires: `stop` was called.
  TransportLoop(const TransportLoop&) = delete;
  TransportLoop& operator=(const TransportLoop&) = delete;

  // [any-thread]
  const Options& options() const { return options_; }
  const std::string& bound_address() const { return receiver_->bound_address(); }
  std::shared_ptr<Link> link(const std::string& address);
  void introduce(const std::string& address, const std::string& name) { directory_.introduce(address, name); }
  Resolution resolve(const std::string& address);
  void forget(const std::string& address);
  void take(Channel channel, std::vector<Received>& received);
  void take_life_signs(std::vector<LifeSign>& signs) { receiver_->life_signs().take(signs); }
  void take_changes(std::vector<Change>& changes) { changes_.take(changes); }
  void allow(AllowList allow_list);
  Counters counters() const { return tally_->read(); }
  std::vector<std::shared_ptr<const Link>> links() const { return directory_.all(); }
  void stop(std::int64_t linger_ms);

 private:
  using Command = std::function<void()>;

  TransportLoop(Options options, Hooks hooks, AllowList allow_list);
  Result<void> bind();
  void tell(Command command);

  void run();
  void wait(std::int64_t now_ms, std::vector<std::uint64_t>& tokens);
  void notice(std::uint64_t token);
  void obey();
  bool hand_out();
  void serve(std::int64_t now_ms);
  void report();
  std::int64_t sleep_ms(std::int64_t now_ms) const;
  bool has_ended(std::int64_t now_ms) const;
  Peer* peer_of(const std::shared_ptr<Link>& link);
  void revoke();

  Options options_;
  const Hooks hooks_;
  AllowList allow_list_;  // only the transport thread uses this once it runs
  const std::shared_ptr<Tally> tally_ = std::make_shared<Tally>();
  const std::shared_ptr<SendQueue> send_queue_ = std::make_shared<SendQueue>();
  Directory directory_;
  Changes changes_;
  Resolver resolver_{options_.look_up};

  std::mutex commands_mutex_;
  std::vector<Command> commands_;

  // Only the transport thread accesses the following members.
  Warnings warnings_;
  Poller poller_;
  Spin spin_{options_.limits.spin_us};
  bool has_carried_ = false;  // this iteration carried a batch of the `user` channel
  std::unique_ptr<ZeroMq> zeromq_;
  std::unique_ptr<Receiver> receiver_;
  std::vector<Change> new_changes_;
  std::unique_ptr<PeerSharedState> shared_;
  std::unordered_map<const Link*, std::unique_ptr<Peer>> peers_;
  std::unordered_set<Peer*> busy_;  // the peers to serve in this iteration
  std::uint64_t session_count_ = 0;
  bool receiver_is_busy_ = true;
  std::int64_t next_wakeup_ms_ = 0;  // the earliest wake-up time of all peers
  std::int64_t stop_ms_;             // the deadline for stopping

  std::thread thread_;
};

}  // namespace shoal::transport
