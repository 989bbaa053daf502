#include "cluster/transport/transport_loop.hpp"

#include <pthread.h>
#include <sched.h>

#include <algorithm>
#include <chrono>
#include <utility>

#include "shoal/base/assert.hpp"

namespace shoal::transport {

namespace {

constexpr std::int64_t sleep_max_ms = 60'000;
constexpr std::size_t items_at_once = 4'096;
// Poller tokens. A peer's token is the address of its link, and a monitor's token adds `Poller::monitor_bit`.
constexpr std::uint64_t wake_event = 0;
constexpr std::uint64_t receiver_event = 2;

thread_local const TransportLoop* running_loop = nullptr;

std::int64_t now_us() {
  return std::chrono::duration_cast<std::chrono::microseconds>(
             std::chrono::steady_clock::now().time_since_epoch())
      .count();
}

std::int64_t now_ms() { return now_us() / 1'000; }

std::uint64_t token_of(const Link* link) { return reinterpret_cast<std::uint64_t>(link); }

// Each link needs a connector socket and the two ends of its monitor.
std::size_t sockets_max(const Limits& limits) { return 3 * limits.links_max + 16; }

SocketBounds bounds_of(const Limits& limits) {
  return {std::max(limits.message_bytes_max + frame_header_bytes + message_header_bytes,
                   Outbox::frame_bytes_joined),
          limits.handshake_ms, limits.connect_ms, limits.unacknowledged_ms_max};
}

}  // namespace

Result<std::unique_ptr<TransportLoop>> TransportLoop::start(Options options, Hooks hooks,
                                                            AllowList allow_list) {
  std::unique_ptr<TransportLoop> loop(
      new TransportLoop(std::move(options), std::move(hooks), std::move(allow_list)));
  SHOAL_TRYV(loop->bind());
  loop->thread_ = std::thread([self = loop.get()] { self->run(); });
  return loop;
}

TransportLoop::TransportLoop(Options options, Hooks hooks, AllowList allow_list)
    : options_(std::move(options)),
      hooks_(std::move(hooks)),
      allow_list_(std::move(allow_list)),
      directory_(options_.limits.links_max),
      warnings_(hooks_.warn),
      zeromq_(std::make_unique<ZeroMq>(sockets_max(options_.limits))),
      stop_ms_(never_ms) {}

TransportLoop::~TransportLoop() { SHOAL_ASSERT(!thread_.joinable()); }

Result<void> TransportLoop::bind() {
  const SocketBounds bounds = bounds_of(options_.limits);
  SHOAL_TRY(receiver, Receiver::bind(options_, bounds, *zeromq_, allow_list_, *tally_, warnings_));
  receiver_ = std::move(receiver);
  shared_ = std::make_unique<PeerSharedState>(PeerSharedState{options_, bounds, *zeromq_, poller_, directory_,
                                                              resolver_, allow_list_, *tally_, warnings_,
                                                              new_changes_, hooks_.undelivered});
  poller_.add(send_queue_->wake_fd(), wake_event);
  receiver_->add_to(poller_, receiver_event);
  return success();
}

std::shared_ptr<Link> TransportLoop::link(const std::string& address) {
  return directory_.link(address, [&] {
    const LinkBounds bounds{options_.limits.send_bytes_max, bounds_of(options_.limits).frame_bytes_max};
    return std::make_shared<Link>(address, bounds, send_queue_, tally_);
  });
}

Resolution TransportLoop::resolve(const std::string& address) { return resolver_.resolve(address, now_ms()); }

void TransportLoop::take(Channel channel, std::vector<Received>& received) {
  const bool is_acknowledgement_due = receiver_->inbox(channel).take(received) && is_reliable(channel);
  // No wake-up is needed if the caller is the transport thread, which checks for due work before it sleeps.
  if (is_acknowledgement_due && running_loop != this) send_queue_->wake();
}

void TransportLoop::tell(Command command) {
  {
    const std::lock_guard lock(commands_mutex_);
    commands_.push_back(std::move(command));
  }
  send_queue_->wake();
}

void TransportLoop::forget(const std::string& address) {
  tell([this, address, link = directory_.forget(address)] {
    receiver_->forget(address);
    const auto found = peers_.find(link.get());
    if (found == peers_.end()) return;
    busy_.erase(found->second.get());
    peers_.erase(found);
  });
}

void TransportLoop::allow(AllowList allow_list) {
  tell([this, list = std::move(allow_list)]() mutable {
    allow_list_ = std::move(list);
    revoke();
  });
}

void TransportLoop::revoke() {
  receiver_->allow_list_changed();
  for (const auto& [link, peer] : peers_) {
    if (!peer->is_revoked()) continue;
    peer->close(now_ms());
    busy_.insert(peer.get());
  }
}

void TransportLoop::stop(std::int64_t linger_ms) {
  if (!thread_.joinable()) return;
  directory_.close();
  tell([this, linger_ms] { stop_ms_ = now_ms() + linger_ms; });
  thread_.join();
  send_queue_->close();
  // The address is released, and lingering messages are flushed, only when ZeroMQ has terminated.
  receiver_->close();
  zeromq_.reset();
}

void TransportLoop::run() {
  ::pthread_setname_np(::pthread_self(), "transport");
  running_loop = this;
  std::vector<std::uint64_t> tokens;
  std::int64_t now = now_ms();
  do {
    wait(now, tokens);
    now = now_ms();
    for (const std::uint64_t token : tokens) notice(token);
    obey();
    if (hand_out()) send_queue_->wake();
    serve(now);
    report();
  } while (!has_ended(now));
  for (const auto& [link, peer] : peers_) peer->set_linger(std::max<std::int64_t>(stop_ms_ - now, 0));
  busy_.clear();
  peers_.clear();
  // The links are closed, so the items that remain in the queue are dropped.
  for (bool has_more = true; has_more;) has_more = hand_out();
}

void TransportLoop::wait(std::int64_t now_ms, std::vector<std::uint64_t>& tokens) {
  const std::int64_t rest = sleep_ms(now_ms);
  std::int64_t at_us = now_us();
  if (std::exchange(has_carried_, false)) spin_.carried(at_us);
  while (rest > 0 && spin_.goes_on(at_us)) {
    ::sched_yield();
    poller_.wait(0, tokens);
    const std::int64_t from_us = std::exchange(at_us, now_us());
    spin_.yielded(from_us, at_us);
    // A deadline may have passed while another thread was using the core.
    if (!tokens.empty() || at_us / 1'000 >= now_ms + rest) return;
  }
  poller_.wait(rest, tokens);
}

// Checking a socket costs two system calls, so a monitor is read only when its descriptor is ready.
void TransportLoop::notice(std::uint64_t token) {
  const bool is_monitor = (token & Poller::monitor_bit) != 0;
  token &= ~Poller::monitor_bit;
  if (token == wake_event) {
    send_queue_->clear_wake();
  } else if (token == receiver_event) {
    receiver_is_busy_ = true;
    if (is_monitor) receiver_->notice_monitor();
  } else if (const auto found = peers_.find(reinterpret_cast<const Link*>(token)); found != peers_.end()) {
    busy_.insert(found->second.get());
    if (is_monitor) found->second->notice_monitor();
  }
}

void TransportLoop::obey() {
  std::vector<Command> commands;
  {
    const std::lock_guard lock(commands_mutex_);
    commands.swap(commands_);
  }
  for (Command& command : commands) command();
}

// Returns null for a closed link, unless the link still has a connection to shut down.
Peer* TransportLoop::peer_of(const std::shared_ptr<Link>& link) {
  const auto found = peers_.find(link.get());
  if (found != peers_.end()) return found->second.get();
  if (link->is_closed()) return nullptr;
  auto peer = std::make_unique<Peer>(link, *shared_, token_of(link.get()), SessionId{++session_count_});
  return peers_.emplace(link.get(), std::move(peer)).first->second.get();
}

// Returns true if the queue may have more items.
bool TransportLoop::hand_out() {
  SendQueue::Item item;
  std::size_t taken = 0;
  for (const Channel channel : all_channels) {
    while (taken < items_at_once && send_queue_->take(channel, item)) {
      ++taken;
      has_carried_ = has_carried_ || channel == Channel::user;
      Peer* peer = peer_of(item.link);
      if (peer == nullptr) {
        settle(*item.link, {std::move(item.batch), Outcome::forgotten, item.to}, *shared_);
        continue;
      }
      peer->put(std::move(item.batch), item.to);
      busy_.insert(peer);
    }
  }
  return taken == items_at_once;
}

void TransportLoop::serve(std::int64_t now_ms) {
  if (receiver_is_busy_ || now_ms >= receiver_->wakeup_ms()) receiver_is_busy_ = receiver_->serve(now_ms);
  if (now_ms >= next_wakeup_ms_) {
    next_wakeup_ms_ = never_ms;
    for (const auto& [link, peer] : peers_) {
      if (peer->wakeup_ms() <= now_ms) busy_.insert(peer.get());
      next_wakeup_ms_ = std::min(next_wakeup_ms_, std::max(peer->wakeup_ms(), now_ms + 1));
    }
  }
  std::erase_if(busy_, [&](Peer* peer) {
    const bool is_done = !peer->serve(now_ms);
    next_wakeup_ms_ = std::min(next_wakeup_ms_, peer->wakeup_ms());
    return is_done;
  });
}

void TransportLoop::report() {
  const auto arrived = receiver_->take_arrived();
  has_carried_ = has_carried_ || arrived[index_of(Channel::user)];
  for (const Channel channel : all_channels) {
    const bool must_wake = arrived[index_of(channel)] && receiver_->inbox(channel).must_wake();
    if (must_wake && hooks_.arrived) hooks_.arrived(channel);
  }
  bool must_wake = false;
  for (Change& change : new_changes_) must_wake = changes_.put(std::move(change)) || must_wake;
  new_changes_.clear();
  if (must_wake && hooks_.changed) hooks_.changed();
}

std::int64_t TransportLoop::sleep_ms(std::int64_t now_ms) const {
  if (receiver_is_busy_ || !busy_.empty()) return 0;
  return std::min({stop_ms_, next_wakeup_ms_, receiver_->wakeup_ms(), now_ms + sleep_max_ms}) - now_ms;
}

bool TransportLoop::has_ended(std::int64_t now_ms) const {
  if (stop_ms_ == never_ms) return false;
  return now_ms >= stop_ms_ ||
         std::ranges::none_of(peers_, [](const auto& entry) { return entry.second->must_linger(); });
}

}  // namespace shoal::transport
