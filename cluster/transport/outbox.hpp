#pragma once
// Outbox: what waits on the transport thread for one address, by channel, what goes next, and what is kept
// until the other side has taken it. Pure. Every batch that is put in comes out of `take_settled` once.
//
// A batch may name its incarnation. Where another one is connected, either may be the newer one: a connection
// can outlast its process. So only a connection that began after the batch was put in decides against it.

#include <array>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <span>
#include <string_view>
#include <vector>

#include "cluster/transport/frame.hpp"
#include "cluster/transport/hello.hpp"
#include "cluster/transport/session.hpp"

namespace shoal::transport {

class Outbox {
 public:
  // Batches of one channel are joined until a frame has so many bytes.
  static constexpr std::size_t frame_bytes_joined = 64 * 1024;
  // Incarnations that are known to be gone: batches for them are dropped without a new connection.
  static constexpr std::size_t gone_max = 8;

  // Gives the pieces of one frame to the connection. False where it did not take them.
  using Send = std::function<bool(std::span<const std::string_view>)>;

  // `to` 0: whoever is at the address when the batch is first sent.
  void put(Batch batch, cluster::Uid to);

  // A new connection is being made.
  void connecting() { ++connection_count_; }
  // Both are false, and change nothing, where the other side claims a frame that was never sent to it.
  bool welcome(const Welcome& welcome);
  bool acknowledge(const Progresses& progress);  // Requires: it came on the connection of the last welcome.

  // Sends the oldest frame of the first channel that has one. Requires: welcomed, has_frame, not in doubt.
  void send_frame(const Send& send);

  void drop_stale();  // what waits of membership
  void drop_all();
  // `settled` becomes the batches that were settled since the last call.
  void take_settled(std::vector<Settled>& settled);

  bool empty() const { return !has_frame() && !keeps_frames(); }
  bool has_frame() const;
  bool keeps_frames() const;
  bool is_all_received() const;
  // A batch names another incarnation than the last welcome did: a new connection has to find who is there.
  bool is_in_doubt() const { return is_in_doubt_; }

 private:
  struct Waiting {
    Batch batch;
    cluster::Uid to;
    std::uint64_t connection_count = 0;  // when it was put in
  };

  void queue(Waiting waiting);
  void note_gone(cluster::Uid uid);
  bool is_possible(cluster::Uid from, const Progresses& progress) const;
  void send_new(Channel channel, const Send& send);
  void drop_waiting(Channel channel, Outcome outcome);

  std::array<std::deque<Waiting>, channels> waiting_;
  std::array<SendingSession, channels> sessions_;  // that of membership stays empty
  std::vector<Settled> settled_;
  std::vector<std::string_view> pieces_;  // reused
  cluster::Uid there_;                    // by the last welcome
  std::vector<cluster::Uid> gone_;        // the oldest first
  std::uint64_t connection_count_ = 0;
  bool is_in_doubt_ = false;
};

}  // namespace shoal::transport
