#pragma once
// Receiver is the transport thread's receiving side. It owns the listening socket, authenticates and admits
// connections, fills the inboxes, and acknowledges the frames that the inboxes' consumers have taken.

#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "cluster/transport/admission.hpp"
#include "cluster/transport/allow_list.hpp"
#include "cluster/transport/backlog.hpp"
#include "cluster/transport/counters.hpp"
#include "cluster/transport/ended_connections.hpp"
#include "cluster/transport/inbox.hpp"
#include "cluster/transport/life_signs.hpp"
#include "cluster/transport/options.hpp"
#include "cluster/transport/poller.hpp"
#include "cluster/transport/session.hpp"
#include "cluster/transport/warnings.hpp"
#include "cluster/transport/zeromq.hpp"

namespace shoal::transport {

class Receiver {
 public:
  static constexpr std::size_t frames_at_once = 256;

  // Binds the listening socket and fills in `options.self.address`. All arguments must outlive the receiver.
  // `allow_list` is used only if the cluster uses keys.
  static Result<std::unique_ptr<Receiver>> bind(Options& options, const SocketBounds& bounds, ZeroMq& zeromq,
                                                const AllowList& allow_list, Tally& tally,
                                                Warnings& warnings);

  void add_to(Poller& poller, std::uint64_t token);
  // Called when the socket monitor or the authenticator may have events.
  void notice_monitor() { has_events_ = true; }
  // Sends due acknowledgements and reads incoming frames. Returns true if more work is ready. [transport]
  bool serve(std::int64_t now_ms);
  // Returns the time at which `serve` is next due, if nothing arrives. [transport]
  std::int64_t wakeup_ms() const;
  void forget(std::string_view address) { admission_.forget(address); }
  void allow_list_changed() { admission_.allow(&allow_list_); }

  // Stops listening. Batches that were already received can still be taken.
  void close();

  Inbox& inbox(Channel channel) { return inboxes_[index_of(channel)]; }
  // The senders of accepted messages. [any-thread]
  LifeSigns& life_signs() { return life_signs_; }
  // Returns the channels that have received something since the last call. [transport]
  std::array<bool, channels> take_arrived() { return std::exchange(arrived_, {}); }
  const std::string& bound_address() const { return bound_address_; }

 private:
  Receiver(const Options& options, const SocketBounds& bounds, Socket listener, Socket monitor,
           std::optional<Socket> authenticator, std::string bound_address, const AllowList& allow_list,
           Tally& tally, Warnings& warnings);

  void watch(std::int64_t now_ms);
  void answer_questions(std::int64_t now_ms);
  void acknowledge(std::int64_t now_ms);
  void bound_backlog(std::int64_t now_ms);
  void take_frame(std::int64_t now_ms);
  void take_greeting(std::string_view frame, std::int64_t now_ms);
  Result<void> check_shared_key(const KeyedHello* keyed, std::int64_t now_ms);
  void welcome(const Hello& hello);
  Speaker* valid_speaker();
  ConnectionEnd own_end() const { return {Side::listener, parts_.descriptor, caller_.connection}; }
  bool expects_proof() const { return shared_key_ && SharedKey::is_announced_by(caller_.connection); }
  void take_messages(std::string frame, std::int64_t now_ms);
  bool accept(const Speaker& speaker, const Batch& batch, std::int64_t now_ms);
  void dismiss(const Speaker& speaker, const std::string& what, std::int64_t now_ms);
  void turn_away();
  void reply(std::string_view connection, const Greeting& greeting);

  const Node self_;
  const std::optional<SharedKey> shared_key_;
  const Limits limits_;
  const std::size_t frame_bytes_max_;
  Socket listener_;
  Socket monitor_;
  std::optional<Socket> authenticator_;
  const std::string bound_address_;
  const AllowList& allow_list_;
  Tally& tally_;
  Warnings& warnings_;
  Admission admission_;
  ReceivingSessions sessions_;
  Backlog backlog_;
  EndedConnections ended_;
  std::vector<ReceivingSessions::Session> due_;  // a reused buffer
  std::int64_t next_acknowledgement_ms_ = 0;
  bool has_events_ = true;
  LifeSigns life_signs_;
  std::array<Inbox, channels> inboxes_;
  std::array<bool, channels> arrived_{};
  Parts parts_;    // a reused buffer
  Caller caller_;  // the sender of `parts_`; reused too
};

}  // namespace shoal::transport
