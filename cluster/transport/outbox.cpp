#include "cluster/transport/outbox.hpp"

#include <algorithm>
#include <utility>

#include "shoal/base/assert.hpp"

namespace shoal::transport {

void Outbox::put(Batch batch, cluster::Uid to) { queue({std::move(batch), to, connection_count_}); }

void Outbox::queue(Waiting waiting) {
  if (waiting.to != cluster::Uid{} && waiting.to != there_) {
    if (waiting.connection_count < connection_count_) note_gone(waiting.to);
    if (std::ranges::find(gone_, waiting.to) != gone_.end()) {
      settled_.push_back({std::move(waiting.batch), Outcome::replaced, waiting.to});
      return;
    }
    is_in_doubt_ = true;
  }
  waiting_[index_of(waiting.batch.channel())].push_back(std::move(waiting));
}

void Outbox::note_gone(cluster::Uid uid) {
  if (std::ranges::find(gone_, uid) != gone_.end()) return;
  if (gone_.size() == gone_max) gone_.erase(gone_.begin());
  gone_.push_back(uid);
}

bool Outbox::is_possible(cluster::Uid from, const Progresses& progress) const {
  return std::ranges::all_of(reliable_channels, [&](Channel channel) {
    return sessions_[index_of(channel)].is_possible(from, progress[index_of(channel)]);
  });
}

bool Outbox::welcome(const Welcome& welcome) {
  if (!is_possible(welcome.from.uid, welcome.progress)) return false;
  if (there_ != cluster::Uid{} && there_ != welcome.from.uid) note_gone(there_);
  there_ = welcome.from.uid;
  for (const Channel channel : reliable_channels) {
    sessions_[index_of(channel)].resume(there_, welcome.progress[index_of(channel)], settled_);
  }
  is_in_doubt_ = false;
  for (auto& of_channel : waiting_) {
    for (Waiting& waiting : std::exchange(of_channel, {})) queue(std::move(waiting));
  }
  return true;
}

bool Outbox::acknowledge(const Progresses& progress) {
  if (!is_possible(there_, progress)) return false;
  for (const Channel channel : reliable_channels) {
    sessions_[index_of(channel)].acknowledge(progress[index_of(channel)], settled_);
  }
  return true;
}

void Outbox::send_frame(const Send& send) {
  SHOAL_ASSERT(there_ != cluster::Uid{} && !is_in_doubt_);
  for (const Channel channel : all_channels) {
    SendingSession& session = sessions_[index_of(channel)];
    if (session.has_repeat()) {
      session.next_repeat(pieces_);
      if (send(pieces_)) session.repeated();
      return;
    }
    if (!waiting_[index_of(channel)].empty()) return send_new(channel, send);
  }
}

void Outbox::send_new(Channel channel, const Send& send) {
  auto& waiting = waiting_[index_of(channel)];
  SendingSession& session = sessions_[index_of(channel)];
  const FrameNumber number = is_reliable(channel) ? session.next_number() : FrameNumber{};
  // The first batch provides the frame header, and the other batches add only their messages.
  waiting.front().batch.set_number(number);
  pieces_.assign(1, waiting.front().batch.frame());
  for (std::size_t bytes = pieces_[0].size(); pieces_.size() < waiting.size();) {
    const std::string_view body = waiting[pieces_.size()].batch.body();
    bytes += body.size();
    if (bytes > frame_bytes_joined) break;
    pieces_.push_back(body);
  }
  if (!send(pieces_)) return;
  for (std::size_t left = pieces_.size(); left > 0; --left) {
    Batch& batch = waiting.front().batch;
    if (is_reliable(channel)) {
      batch.set_number(number);
      session.keep(std::move(batch));
    } else {
      settled_.push_back(
          {.batch = std::move(batch), .outcome = Outcome::delivered, .to = there_, .was_sent = true});
    }
    waiting.pop_front();
  }
}

void Outbox::drop_waiting(Channel channel, Outcome outcome) {
  auto& of_channel = waiting_[index_of(channel)];
  for (Waiting& waiting : of_channel) settled_.push_back({std::move(waiting.batch), outcome, waiting.to});
  of_channel.clear();
}

void Outbox::drop_stale() { drop_waiting(Channel::membership, Outcome::stale); }

void Outbox::drop_all() {
  for (const Channel channel : all_channels) {
    sessions_[index_of(channel)].drop_all(Outcome::forgotten, settled_);
    drop_waiting(channel, Outcome::forgotten);
  }
}

void Outbox::take_settled(std::vector<Settled>& settled) {
  settled.clear();
  settled.swap(settled_);
}

bool Outbox::has_frame() const {
  return std::ranges::any_of(waiting_, [](const auto& waiting) { return !waiting.empty(); }) ||
         std::ranges::any_of(sessions_, &SendingSession::has_repeat);
}

bool Outbox::keeps_frames() const { return !std::ranges::all_of(sessions_, &SendingSession::empty); }

bool Outbox::is_all_received() const {
  return !has_frame() && std::ranges::all_of(sessions_, &SendingSession::is_all_received);
}

}  // namespace shoal::transport
