// Frames as they come off the wire. The input as one frame of messages: what is taken has one form, holds its
// messages whole, and joins with itself. The input as a sequence of frames, each behind a byte with its
// length, for both sides of sessions: whatever their numbers, frames are accepted in order and within the
// bound, and each batch of a sender is settled once.
#include <array>
#include <map>
#include <string>
#include <variant>
#include <vector>

#include "cluster/transport/frame.hpp"
#include "cluster/transport/outbox.hpp"
#include "cluster/transport/session.hpp"
#include "target.hpp"

namespace shoal::fuzz {

namespace {

using namespace transport;

void check_frame(std::string_view input) {
  const auto decoded = Batch::decode(std::string(input));
  if (!decoded) {
    require(!decoded.error().message.empty(), "what is refused is refused with a reason");
    return;
  }
  const Batch& batch = decoded.value();
  require(!batch.empty() && batch.count() > 0, "a frame has a message");
  Batch again(batch.channel());
  again.set_number(batch.number());
  for (const std::string_view message : batch) again.add(message);
  require(again.frame() == input, "what decodes encodes to the same bytes");
  require(again.count() == batch.count(), "as many messages come out as are counted");
  const auto joined = Batch::decode(batch.frame() + std::string(batch.body()));
  require(joined.has_value() && joined.value().count() == 2 * batch.count(), "two frames join");
}

// A hello opens a session, and an ack request lets the owners take all.
class Listener {
 public:
  static constexpr std::size_t held_bytes_max = 400;

  void feed_frame(const Greeting& greeting) {
    if (const auto* hello = std::get_if<Hello>(&greeting)) session_ = sessions_.open("node", *hello, "");
    if (!std::holds_alternative<AckRequest>(greeting)) return;
    std::vector<ReceivingSessions::Session> due;
    for (const Channel channel : reliable_channels) sessions_.taken(channel, frames_[index_of(channel)], due);
    for (const auto& session : due) {
      for (const Progress& progress : session->progress) {
        require(progress.taken == progress.received, "what was received is taken");
      }
    }
    frames_ = bytes_ = {};
  }

  void feed_frame(const Batch& batch) {
    if (!is_reliable(batch.channel())) return;
    const std::size_t channel = index_of(batch.channel());
    const FrameNumber next{session_->progress[channel].received.value + 1};
    const bool fits = bytes_[channel] + batch.waiting_bytes() <= held_bytes_max;
    const bool is_accepted = sessions_.receive(session_, batch) == ReceivingSessions::Verdict::accepted;
    require(is_accepted == (batch.number() == next && fits), "the next frame is accepted where it fits");
    if (!is_accepted) return;
    ++frames_[channel];
    bytes_[channel] += batch.waiting_bytes();
  }

 private:
  ReceivingSessions sessions_{{0, held_bytes_max, held_bytes_max, held_bytes_max}, 2};
  ReceivingSessions::Session session_ = sessions_.open("node", {}, "");
  std::array<std::size_t, channels> frames_{}, bytes_{};
};

// A frame of messages is a batch to send, to the uid in its number. A welcome begins a new connection.
class Connector {
 public:
  void feed_frame(const Greeting& greeting) {
    if (const auto* welcome = std::get_if<Welcome>(&greeting)) {
      outbox_.connecting();
      is_welcomed_ = outbox_.welcome(*welcome);
      there_ = welcome->from.uid;
    } else if (const auto* acknowledgement = std::get_if<Acknowledgement>(&greeting)) {
      is_welcomed_ = is_welcomed_ && outbox_.acknowledge(acknowledgement->progress);
    }
    send();
  }

  void feed_frame(const Batch& like) {
    Batch batch(like.channel());
    const std::string text = std::to_string(addressees_.size());
    batch.add(text);
    outbox_.put(std::move(batch), addressees_[text] = cluster::Uid{like.number().value});
    send();
  }

  void end() {
    outbox_.drop_all();
    require(outbox_.empty(), "nothing is kept at the end");
    std::vector<Settled> settled;
    outbox_.take_settled(settled);
    for (const Settled& each : settled) {
      require(addressees_.erase(std::string(*each.batch.begin())) == 1, "no batch is settled twice");
    }
    require(addressees_.empty(), "every batch is settled");
  }

 private:
  // One frame at a time, so that acknowledgements meet frames that are still to be repeated.
  void send() {
    if (!is_welcomed_ || outbox_.is_in_doubt() || !outbox_.has_frame()) return;
    outbox_.send_frame([&](auto pieces) {
      std::string frame;
      for (const std::string_view piece : pieces) frame += piece;
      const auto sent = Batch::decode(frame);
      require(sent.has_value(), "what is sent is a frame");
      for (const std::string_view text : sent.value()) {
        const cluster::Uid to = addressees_[std::string(text)];
        require(to == cluster::Uid{} || to == there_, "no batch goes to another incarnation");
      }
      return true;
    });
  }

  Outbox outbox_;
  std::map<std::string, cluster::Uid> addressees_;
  cluster::Uid there_;
  bool is_welcomed_ = false;
};

void check_sessions(std::string_view input) {
  Listener listener;
  Connector connector;
  while (!input.empty()) {
    const std::size_t size = take_byte(input);
    const std::string frame(input.substr(0, size));
    input.remove_prefix(frame.size());
    if (const auto greeting = decode_greeting(frame)) {
      listener.feed_frame(greeting.value());
      connector.feed_frame(greeting.value());
    } else if (const auto batch = Batch::decode(frame)) {
      listener.feed_frame(batch.value());
      connector.feed_frame(batch.value());
    } else {
      break;
    }
  }
  connector.end();
}

}  // namespace

void run(std::string_view input) {
  check_frame(input);
  check_sessions(input);
}

}  // namespace shoal::fuzz
