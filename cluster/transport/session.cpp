#include "cluster/transport/session.hpp"

#include <algorithm>
#include <utility>

#include "shoal/base/assert.hpp"

namespace shoal::transport {

void SendingSession::keep(Batch batch) {
  SHOAL_ASSERT(!has_repeat() && (batch.number() == next_number() || batch.number() == last_));
  last_ = batch.number();
  unacknowledged_.push_back(std::move(batch));
  ++repeat_index_;
}

void SendingSession::next_repeat(std::vector<std::string_view>& pieces) const {
  const Batch& first = unacknowledged_[repeat_index_];
  pieces.assign(1, first.frame());
  for (std::size_t i = repeat_index_ + 1;
       i < unacknowledged_.size() && unacknowledged_[i].number() == first.number(); ++i) {
    pieces.push_back(unacknowledged_[i].body());
  }
}

void SendingSession::repeated() { skip_through(unacknowledged_[repeat_index_].number()); }

bool SendingSession::is_possible(cluster::Uid from, Progress progress) const {
  return from != to_ || progress.received <= last_;
}

void SendingSession::resume(cluster::Uid with, Progress progress, std::vector<Settled>& settled) {
  if (with != to_ || progress.received < received_) {
    drop_all(with != to_ ? Outcome::replaced : Outcome::forgotten, settled);
    to_ = with;
    last_ = received_ = progress.received;
  }
  repeat_index_ = 0;
  acknowledge(progress, settled);
}

void SendingSession::acknowledge(Progress progress, std::vector<Settled>& settled) {
  SHOAL_ASSERT(progress.taken <= progress.received && progress.received <= last_);
  received_ = std::max(received_, progress.received);
  skip_through(received_);
  settle_through(progress.taken, Outcome::delivered, settled);
}

void SendingSession::drop_all(Outcome outcome, std::vector<Settled>& settled) {
  skip_through(last_);
  settle_through(last_, outcome, settled);
}

// Requires: none of these frames is waiting to be resent.
void SendingSession::settle_through(FrameNumber number, Outcome outcome, std::vector<Settled>& settled) {
  while (!unacknowledged_.empty() && unacknowledged_.front().number() <= number) {
    settled.push_back(
        {.batch = std::move(unacknowledged_.front()), .outcome = outcome, .to = to_, .was_sent = true});
    unacknowledged_.pop_front();
    --repeat_index_;
  }
}

void SendingSession::skip_through(FrameNumber number) {
  while (has_repeat() && unacknowledged_[repeat_index_].number() <= number) ++repeat_index_;
}

ReceivingSessions::Session ReceivingSessions::open(std::string_view node, const Hello& hello,
                                                   std::string_view connection) {
  Session session;
  std::shared_ptr<std::array<std::size_t, channels>> held_bytes;
  for (const Session& known : sessions_) {
    if (known->node != node) continue;
    held_bytes = known->held_bytes;
    if (known->uid == hello.from.uid && known->id == hello.session) session = known;
  }
  if (session) {
    std::erase(sessions_, session);
  } else {
    session = std::make_shared<ReceivingSession>(
        ReceivingSession{std::string(node), hello.from.uid, hello.session, ""});
    session->held_bytes = held_bytes ? held_bytes : std::make_shared<std::array<std::size_t, channels>>();
  }
  session->connection = connection;
  sessions_.push_back(session);
  for (auto old = sessions_.begin(); sessions_.size() > sessions_max_ && old != sessions_.end();) {
    old = old->use_count() == 1 ? sessions_.erase(old) : old + 1;
  }
  return session;
}

ReceivingSessions::Verdict ReceivingSessions::receive(const Session& session, const Batch& batch) {
  SHOAL_ASSERT(is_reliable(batch.channel()));
  const std::size_t channel = index_of(batch.channel());
  FrameNumber& received = session->progress[channel].received;
  if (batch.number() <= received) return Verdict::duplicate;
  if (batch.number().value != received.value + 1) return Verdict::from_future;
  std::size_t& held_bytes = (*session->held_bytes)[channel];
  if (held_bytes + batch.waiting_bytes() > held_bytes_max_[channel]) return Verdict::over_bound;
  held_bytes += batch.waiting_bytes();
  received = batch.number();
  held_[channel].push_back({session, batch.waiting_bytes()});
  return Verdict::accepted;
}

void ReceivingSessions::taken(Channel channel, std::size_t frames, std::vector<Session>& due) {
  const std::size_t index = index_of(channel);
  SHOAL_ASSERT(frames <= held_[index].size());
  for (; frames > 0; --frames) {
    Held& held = held_[index].front();
    ++held.session->progress[index].taken.value;
    (*held.session->held_bytes)[index] -= held.bytes;
    if (std::ranges::find(due, held.session) == due.end()) due.push_back(std::move(held.session));
    held_[index].pop_front();
  }
}

}  // namespace shoal::transport
