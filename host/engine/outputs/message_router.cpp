#include "host/engine/outputs/message_router.hpp"

#include <utility>

#include "host/engine/outputs/remote_router.hpp"
#include "shoal/base/assert.hpp"

namespace shoal::engine {

namespace {

constexpr std::size_t spare_bytes = 2 * 1024 * 1024;

// A lane usually sends about as much as the previous time.
std::unique_ptr<MessageBatch> exchange_for_new(std::unique_ptr<MessageBatch>& message_batch) {
  return std::exchange(message_batch, std::make_unique<MessageBatch>(message_batch->bytes()));
}

}  // namespace

void MessageRouter::Destination::begin_batch(std::size_t bytes_expected) {
  earlier.push_back(std::make_unique<MessageBatch>(std::exchange(*messages, MessageBatch(bytes_expected))));
}

bool MessageRouter::Destination::put_into(Inbox& inbox) {
  const std::size_t bytes = messages->bytes();
  if (!inbox.put(earlier.empty() ? messages : earlier.front())) return false;
  if (!earlier.empty()) {
    for (std::size_t i = 1; i < earlier.size(); ++i) inbox.put_always(std::move(earlier[i]));
    inbox.put_always(std::move(messages));
    earlier.clear();
  }
  messages = std::make_unique<MessageBatch>(bytes);
  return true;
}

MessageRouter::MessageRouter(Options options)
    : options_(std::move(options)),
      destinations_(options_.inboxes.size()),
      local_(std::make_unique<MessageBatch>()) {
  for (Destination& destination : destinations_) {
    destination.messages = std::make_unique<MessageBatch>();
    destination.replies = std::make_unique<MessageBatch>();
  }
}

void MessageRouter::reuse(std::unique_ptr<MessageBatch> message_batch) {
  if (spare_ || message_batch->envelopes.capacity_bytes() > spare_bytes) return;
  message_batch->clear();
  spare_ = std::move(message_batch);
}

std::uint32_t MessageRouter::lane_of(const Envelope& envelope) const {
  if (!envelope.is_message()) {
    if (goes_to_asker(envelope.kind())) return envelope.reply_to().lane;
    if (goes_back(envelope.kind())) return envelope.sender().lane;
  }
  Placement& placement = *options_.catalogue->at(envelope.type()).placement;
  // The type was reopened with fewer shards, so this lane readdresses the message.
  if (envelope.shard().value >= placement.shard_count()) [[unlikely]]
    return options_.lane;
  if (envelope.kind() == EnvelopeKind::acknowledgement) return placement.lane_of(envelope.shard()).value;
  return placement.lane_by(envelope.shard(), envelope.decision()).value;
}

MessageBatch& MessageRouter::batch_for(const Envelope& envelope, std::uint32_t lane) {
  if (lane == options_.lane) return *local_;
  Destination& destination = destinations_[lane];
  return stays_behind_messages(envelope.kind()) ? *destination.messages : *destination.replies;
}

bool MessageRouter::others_have_backlog() const {
  for (std::uint32_t lane = 0; lane < options_.inboxes.size(); ++lane) {
    if (lane != options_.lane && options_.inboxes[lane]->has_backlog()) return true;
  }
  return false;
}

bool MessageRouter::others_await_replies() const {
  for (std::uint32_t lane = 0; lane < options_.inboxes.size(); ++lane) {
    if (lane != options_.lane && options_.inboxes[lane]->awaits_replies()) return true;
  }
  return false;
}

// The size of the messages for full lanes.
std::size_t MessageRouter::waiting_bytes() const {
  std::size_t bytes = 0;
  for (const Destination& destination : destinations_) {
    if (destination.blocked_since_ns == 0) continue;
    for (const auto& message_batch : destination.earlier) bytes += message_batch->bytes();
    bytes += destination.messages->bytes();
  }
  return bytes;
}

// `waiting` is the size of the messages for full lanes.
[[gnu::always_inline]] inline void MessageRouter::post(const Envelope& envelope, std::size_t& waiting) {
  const std::uint32_t lane = lane_of(envelope);
  SHOAL_ASSERT(lane < destinations_.size());
  MessageBatch& message_batch = batch_for(envelope, lane);
  bool has_capacity = true;
  if (envelope.is_message()) {
    const bool waits = destinations_[lane].blocked_since_ns != 0;
    const std::size_t queued = waits ? waiting : message_batch.bytes();
    has_capacity = queued + envelope.size() <= outgoing_bytes_max || queued == 0;
    if (waits && has_capacity) {
      waiting += envelope.size();
      if (message_batch.bytes() + envelope.size() > inbox_bytes_max)
        destinations_[lane].begin_batch(inbox_bytes_max);
    }
  }
  if (!has_capacity && refused_.empty()) refused_.emplace_back();
  (has_capacity ? message_batch.envelopes : refused_.back()).add(envelope);
}

void MessageRouter::route(OutgoingMessages& outgoing, const OutgoingMessages::Mark& begin,
                          const OutgoingMessages::Mark& end, const OpenAsk& open_ask) {
  std::size_t waiting = blocked() ? waiting_bytes() : 0;
  RemoteRouter* const remote = options_.remote;
  if (remote != nullptr)
    remote->take_local().for_each([&](const Envelope& envelope) { post(envelope, waiting); });
  outgoing.for_each_between(begin, end, [&](Envelope& envelope, const AskStart* start) {
    if (start != nullptr) open_ask(*start, envelope);
    if (remote == nullptr || !remote->takes(envelope)) post(envelope, waiting);
  });
}

void MessageRouter::deliver() {
  for (std::uint32_t lane = 0; lane < destinations_.size(); ++lane) {
    if (lane != options_.lane) hand_over(lane);
  }
  if (options_.remote != nullptr) options_.remote->flush();
}

void MessageRouter::hand_over(std::uint32_t lane) {
  Destination& destination = destinations_[lane];
  Inbox& inbox = *options_.inboxes[lane];
  if (!destination.replies->empty()) {
    inbox.put_always(exchange_for_new(destination.replies));
  }
  if (destination.messages->empty()) return;
  if (destination.put_into(inbox)) return unblock(destination);
  const std::int64_t now_ns = options_.clock.steady_ns();
  if (destination.blocked_since_ns == 0) {
    destination.blocked_since_ns = now_ns;
    ++blocked_;
  }
  if (now_ns - destination.blocked_since_ns < options_.hold.count()) return;
  if (!std::exchange(destination.is_overdue, true)) ++overdue_;
  if (!full() && !is_ending_) return;
  destination.begin_batch(0);
  // A flush is never refused. The messages before it are, so it overtakes none.
  auto flushes = std::make_unique<MessageBatch>();
  for (const auto& message_batch : std::exchange(destination.earlier, {})) {
    message_batch->envelopes.for_each([&flushes](const Envelope& envelope) {
      if (!envelope.is_message()) flushes->envelopes.add(envelope);
    });
    refused_.push_back(std::move(message_batch->envelopes));
  }
  if (!flushes->empty()) inbox.put_always(std::move(flushes));
  unblock(destination);
}

void MessageRouter::unblock(Destination& destination) {
  if (std::exchange(destination.blocked_since_ns, 0) != 0) --blocked_;
  if (std::exchange(destination.is_overdue, false)) --overdue_;
}

std::unique_ptr<MessageBatch> MessageRouter::take_local() {
  if (local_->empty()) return nullptr;
  if (!spare_) return exchange_for_new(local_);
  return std::exchange(local_, std::move(spare_));
}

}  // namespace shoal::engine
