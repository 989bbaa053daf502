#include "cluster/transport/receiver.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <utility>

namespace shoal::transport {

namespace {

constexpr std::size_t listener_parts = 2;  // the sender's identity and a frame

// Returns HOST:PORT of a bound endpoint. An IPv4-mapped address is converted to plain IPv4.
std::string address_of(const std::string& endpoint) {
  constexpr std::string_view tcp = "tcp://";
  if (!endpoint.starts_with(tcp)) return endpoint;
  std::string address = endpoint.substr(tcp.size());
  constexpr std::string_view mapped = "[::ffff:";
  if (address.starts_with(mapped) && address.find('.') != std::string::npos) {
    address.erase(address.find(']'), 1);
    address.erase(0, mapped.size());
  }
  return address;
}

std::string in_words(const Node& node) { return fmt::format("'{}' at {}", node.name, node.address); }

}  // namespace

Result<std::unique_ptr<Receiver>> Receiver::bind(Options& options, const SocketBounds& bounds, ZeroMq& zeromq,
                                                 const AllowList& allow_list, Tally& tally,
                                                 Warnings& warnings) {
  std::optional<Socket> authenticator;
  if (options.security) authenticator.emplace(zeromq.authenticator());
  Socket listener = zeromq.listener(bounds, options.security ? &options.security->own : nullptr);
  SHOAL_TRY(monitor, listener.monitor());
  SHOAL_TRY(endpoint, listener.bind(options.bind));
  std::string address = address_of(endpoint);
  if (options.self.address.empty()) options.self.address = address;
  return std::unique_ptr<Receiver>(new Receiver(options, bounds, std::move(listener), std::move(monitor),
                                                std::move(authenticator), std::move(address), allow_list,
                                                tally, warnings));
}

Receiver::Receiver(const Options& options, const SocketBounds& bounds, Socket listener, Socket monitor,
                   std::optional<Socket> authenticator, std::string bound_address,
                   const AllowList& allow_list, Tally& tally, Warnings& warnings)
    : self_(options.self),
      shared_key_(options.shared_key),
      limits_(options.limits),
      frame_bytes_max_(bounds.frame_bytes_max),
      listener_(std::move(listener)),
      monitor_(std::move(monitor)),
      authenticator_(std::move(authenticator)),
      bound_address_(std::move(bound_address)),
      allow_list_(allow_list),
      tally_(tally),
      warnings_(warnings),
      admission_(options.self, options.cluster_name, options.security ? &allow_list : nullptr,
                 options.limits.links_max),
      sessions_(options.limits.receive_bytes_max, options.limits.links_max),
      backlog_(options.limits.backlog_bytes_max) {}

void Receiver::add_to(Poller& poller, std::uint64_t token) {
  poller.add(listener_.fd(), token);
  poller.add(monitor_.fd(), token | Poller::monitor_bit);
  if (authenticator_) poller.add(authenticator_->fd(), token | Poller::monitor_bit);
}

void Receiver::close() {
  listener_.close();
  monitor_.close();
  if (authenticator_) authenticator_->close();
}

bool Receiver::serve(std::int64_t now_ms) {
  if (now_ms >= wakeup_ms() && !backlog_.is_behind()) acknowledge(now_ms);
  if (std::exchange(has_events_, false)) watch(now_ms);
  ended_.find_closed([this](int descriptor) { return listener_.has_connection(descriptor); });
  for (std::size_t i = 0; i < frames_at_once; ++i) {
    if (!listener_.receive(parts_, listener_parts)) {
      backlog_.drained();
      ended_.drained();
      return false;
    }
    bound_backlog(now_ms);
    take_frame(now_ms);
  }
  return true;
}

void Receiver::bound_backlog(std::int64_t now_ms) {
  if (backlog_.add(parts_.descriptor, parts_.queued_bytes) == Backlog::Verdict::tolerated) return;
  listener_.close_connection(parts_.descriptor);
  warnings_.tell(
      "a connection ignores flow control and is closed: run compatible Shoal versions on all hosts", now_ms);
}

void Receiver::watch(std::int64_t now_ms) {
  if (authenticator_) answer_questions(now_ms);
  Parts event;
  while (monitor_.receive(event, listener_parts)) {
    if (const auto descriptor = disconnected_descriptor(event)) ended_.ended(*descriptor);
    if (const auto descriptor = accepted_descriptor(event)) ended_.accepted(*descriptor);
    if (connection_event(event) == ConnectionEvent::handshake_failed) {
      tally_.event(Tally::Event::handshake_failed);
    }
  }
}

std::int64_t Receiver::wakeup_ms() const {
  const auto has_taken = [&](Channel channel) { return inboxes_[index_of(channel)].has_taken(); };
  // Nothing signals that a descriptor has been closed.
  const bool is_due = ended_.awaits_close() || std::ranges::any_of(reliable_channels, has_taken);
  return is_due ? next_acknowledgement_ms_ : never_ms;
}

// A lost acknowledgement is replaced by the next one, or by the reply to an ack request or a hello.
void Receiver::acknowledge(std::int64_t now_ms) {
  next_acknowledgement_ms_ = now_ms + limits_.acknowledge_ms;
  for (const Channel channel : reliable_channels)
    sessions_.taken(channel, inbox(channel).count_taken(), due_);
  for (const auto& session : due_) reply(session->connection, Acknowledgement{session->progress});
  due_.clear();
}

void Receiver::answer_questions(std::int64_t now_ms) {
  KeyQuestion question;
  while (authenticator_->ready().in) {
    if (!receive_question(*authenticator_, question)) continue;
    if (allow_list_.find(question.key) != nullptr) {
      answer(*authenticator_, question, to_hex(question.key));
      continue;
    }
    tally_.event(Tally::Event::key_refused);
    answer(*authenticator_, question, "");
    warnings_.tell(fmt::format("refused a node from {} whose key is not on the allow list; to admit it: "
                               "shoal key allow LIST NAME {}",
                               question.from, to_hex(question.key)),
                   now_ms);
  }
}

void Receiver::take_frame(std::int64_t now_ms) {
  if (parts_.parts.size() != listener_parts) {
    tally_.drop(Drop::malformed, 1);
    warnings_.tell("a node sent a multipart frame: run compatible Shoal versions on all hosts", now_ms);
    return;
  }
  caller_.connection.swap(parts_.parts[0]);
  caller_.key.swap(parts_.user);
  if (is_greeting(parts_.parts[1])) {
    take_greeting(parts_.parts[1], now_ms);
  } else {
    take_messages(std::move(parts_.parts[1]), now_ms);
  }
}

void Receiver::take_greeting(std::string_view frame, std::int64_t now_ms) {
  const auto greeting = decode_greeting(frame);
  if (greeting && std::holds_alternative<AckRequest>(greeting.value())) {
    const Speaker* speaker = valid_speaker();
    if (speaker == nullptr) return turn_away();
    return reply(caller_.connection, Acknowledgement{speaker->session->progress});
  }
  const Hello* hello = greeting ? std::get_if<Hello>(&greeting.value()) : nullptr;
  if (hello != nullptr && expects_proof())
    return reply(caller_.connection, Challenge{shared_key_->prove(own_end())});
  const KeyedHello* keyed = greeting ? std::get_if<KeyedHello>(&greeting.value()) : nullptr;
  if (keyed != nullptr) hello = &keyed->hello;
  Result<void> admitted = success();
  if (hello != nullptr) {
    admitted = check_shared_key(keyed, now_ms);
    if (admitted) admitted = admission_.hello(caller_, *hello);
  } else if (!greeting) {
    tally_.drop(Drop::malformed, 1);
    admitted = greeting.error();
  } else {
    admitted = error(ErrorCode::refused, "a connection must begin with a hello");
  }
  if (admitted) return welcome(*hello);
  tally_.event(Tally::Event::hello_refused);
  const std::string who = hello != nullptr ? in_words(hello->from) : "a node";
  warnings_.tell(fmt::format("{} is refused: {}", who, admitted.error().message), now_ms);
  reply(caller_.connection, Refusal{admitted.error().message});
}

// `keyed` is null for a plain hello.
Result<void> Receiver::check_shared_key(const KeyedHello* keyed, std::int64_t now_ms) {
  if (!shared_key_) return success();
  if (keyed != nullptr && expects_proof()) return shared_key_->check_proof(own_end(), keyed->proof);
  Result<void> checked = shared_key_->check_keyless(parts_.descriptor);
  // If the hello's connection has ended, the check may have seen the user of a later one.
  watch(now_ms);
  if (!ended_.contains(parts_.descriptor)) return checked;
  return error(ErrorCode::refused, "its connection may have ended before its user was checked: reconnect");
}

// Returns the node that the current frame's connection represents, or null.
Speaker* Receiver::valid_speaker() {
  Speaker* speaker = admission_.speaker(caller_);
  return speaker != nullptr && speaker->lacks_shared_key && shared_key_->is_required() ? nullptr : speaker;
}

void Receiver::welcome(const Hello& hello) {
  Speaker& speaker = *admission_.speaker(caller_);
  speaker.lacks_shared_key = shared_key_ && !expects_proof();
  speaker.session = sessions_.open(admission_.known_by(hello.from), hello, caller_.connection);
  reply(caller_.connection, Welcome{self_, speaker.session->progress});
}

void Receiver::take_messages(std::string frame, std::int64_t now_ms) {
  Speaker* speaker = valid_speaker();
  auto batch = Batch::decode(std::move(frame));
  if (!batch) {
    tally_.drop(Drop::malformed, 1);
    const std::string who = speaker != nullptr ? in_words(*speaker->node) : "an unknown node";
    warnings_.tell(fmt::format("{} sent {}", who, batch.error().message), now_ms);
    return;
  }
  if (speaker == nullptr) {
    tally_.drop(Drop::stranger, batch.value().count());
    return turn_away();
  }
  if (now_ms - speaker->noted_ms >= LifeSigns::interval_ms) {
    speaker->noted_ms = now_ms;
    life_signs_.note(speaker->node->uid, now_ms);
  }
  if (!accept(*speaker, batch.value(), now_ms)) return;
  const Channel channel = batch.value().channel();
  tally_.in(batch.value());
  inbox(channel).put({speaker->node, std::move(batch).value()});
  arrived_[index_of(channel)] = true;
}

// Returns false if the frame is dropped. The drop is counted.
bool Receiver::accept(const Speaker& speaker, const Batch& batch, std::int64_t now_ms) {
  const Channel channel = batch.channel();
  if (batch.frame().size() > frame_bytes_max_) {
    tally_.drop(Drop::too_long, batch.count());
    dismiss(speaker, fmt::format("a frame of more than {} bytes", frame_bytes_max_), now_ms);
    return false;
  }
  if (!is_reliable(channel)) {
    const std::size_t bytes = inbox(channel).bytes() + batch.waiting_bytes();
    if (bytes <= limits_.receive_bytes_max[index_of(channel)]) return true;
    tally_.drop(Drop::inbox_full, batch.count());
    return false;
  }
  switch (sessions_.receive(speaker.session, batch)) {
    case ReceivingSessions::Verdict::accepted:
      return true;
    case ReceivingSessions::Verdict::duplicate:
      tally_.drop(Drop::duplicate, batch.count());
      warnings_.tell(fmt::format("{} sent a frame twice: run compatible Shoal versions on all hosts",
                                 in_words(*speaker.node)),
                     now_ms);
      break;
    case ReceivingSessions::Verdict::from_future:
      tally_.drop(Drop::misnumbered, batch.count());
      dismiss(speaker, "a frame out of sequence", now_ms);
      break;
    case ReceivingSessions::Verdict::over_bound:
      tally_.drop(Drop::inbox_full, batch.count());
      dismiss(speaker, fmt::format("more than the receive limit of the {} channel", name_of(channel)),
              now_ms);
      break;
  }
  return false;
}

// The sender still has the dropped frames, and its next connection resumes after the last valid frame.
void Receiver::dismiss(const Speaker& speaker, const std::string& what, std::int64_t now_ms) {
  warnings_.tell(
      fmt::format("{} sent {}: run compatible Shoal versions on all hosts", in_words(*speaker.node), what),
      now_ms);
  reply(caller_.connection, Refusal{"it sent " + what});
  admission_.dismiss(caller_);
}

void Receiver::turn_away() {
  reply(caller_.connection, Refusal{"this connection is no longer valid: reconnect"});
}

void Receiver::reply(std::string_view connection, const Greeting& greeting) {
  const std::array<std::string_view, 1> who{connection};
  if (!listener_.send(who, Socket::More::yes)) return;
  const std::string frame = encode(greeting);
  const std::array<std::string_view, 1> pieces{frame};
  listener_.send(pieces);
}

}  // namespace shoal::transport
