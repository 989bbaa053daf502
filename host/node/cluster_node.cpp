#include "host/node/cluster_node.hpp"

#include <fmt/core.h>
#include <poll.h>
#include <pthread.h>
#include <spdlog/spdlog.h>
#include <sys/eventfd.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <limits>
#include <utility>

#include "cluster/membership/wire.hpp"
#include "cluster/version.hpp"
#include "host/node/member_view.hpp"
#include "host/process/clock.hpp"
#include "host/process/random_number.hpp"
#include "shoal/base/assert.hpp"

namespace shoal::node {

namespace {

using process::steady_ms;
using process::unix_ms;

constexpr std::int64_t welcome_timeout_ms = 2'000;
constexpr std::int64_t wait_ms_max = 60'000;
constexpr std::int64_t forget_after_ms = 30'000;     // a final message may still be in flight
constexpr std::int64_t metrics_interval_ms = 1'000;  // limits how often the cluster view is rebuilt
constexpr std::int64_t linger_ms = 500;              // time to flush queued messages at shutdown

Error no_member_now() {
  return error(
      ErrorCode::unavailable,
      "this host is not currently a member of the cluster: 'shoal cluster members' shows its status");
}

transport::Options transport_options(const ClusterNodeOptions& from) {
  transport::Options options;
  options.bind = "tcp://" + from.bind;
  const cluster::Uid uid = from.uid == cluster::Uid{} ? cluster::Uid{process::random_number()} : from.uid;
  options.self = {from.name, from.advertise, uid};
  options.cluster_name = from.cluster_name;
  options.security = from.security;
  options.shared_key = from.shared_key;
  options.limits.spin_us = from.spin_us;
  return options;
}

}  // namespace

Result<void> ClusterNode::check(const ClusterNodeOptions& options) {
  return transport::Transport::check(transport_options(options));
}

ClusterNode::ClusterNode(ClusterNodeOptions options)
    : options_(std::move(options)), wake_fd_(eventfd(0, EFD_NONBLOCK | EFD_CLOEXEC)) {
  SHOAL_ASSERT(wake_fd_ >= 0);
}

ClusterNode::~ClusterNode() {
  is_stopping_.store(true, std::memory_order_release);
  wake();
  if (thread_.joinable()) thread_.join();
  if (transport_) transport_->stop(linger_ms);
  close(wake_fd_);
}

Result<std::unique_ptr<ClusterNode>> ClusterNode::start(ClusterNodeOptions options) {
  std::unique_ptr<ClusterNode> node(new ClusterNode(std::move(options)));
  SHOAL_TRYV(node->open());
  node->thread_ = std::thread([raw = node.get()] { raw->run(); });
  return node;
}

Result<void> ClusterNode::open() {
  transport::Options options = transport_options(options_);
  const auto hooks = [this] {
    transport::Hooks made;
    made.arrived = [this](transport::Channel channel) {
      channel == transport::Channel::membership ? wake() : notify_owner(channel);
    };
    made.changed = [this] { wake(); };
    made.warn = [](const std::string& text) { spdlog::warn("cluster: {}", text); };
    return made;
  };
  auto started = transport::Transport::start(options, hooks());
  if (!started && options_.takes_any_port && started.error().code == ErrorCode::unavailable) {
    options.bind = "tcp://" + options_.bind.substr(0, options_.bind.rfind(':')) + ":0";
    started = transport::Transport::start(options, hooks());
  }
  if (!started) {
    Error why = std::move(started).error();
    if (why.code == ErrorCode::unavailable)
      why.message += "; stop the process that uses the address, or choose another cluster.bind";
    return why;
  }
  transport_ = std::move(started).value();
  seeds_.emplace(*transport_, options_.former_members);
  self_ = std::make_shared<const cluster::Profile>(cluster::Profile{options_.name, transport_->self().address,
                                                                    options.self.uid, options_.roles, 0,
                                                                    cluster::this_build().release});
  management::ClusterView view;
  view.cluster = options_.cluster_name;
  view.self = view_of(*self_, cluster::MemberState::joining);
  history_.emplace(std::move(view));
  spdlog::info("cluster {}: this host is {} at {}, incarnation {}", options_.cluster_name, self_->name,
               self_->address, self_->uid.value);
  return success();
}

// Functions called from other threads

void ClusterNode::wake() const {
  const std::uint64_t one = 1;
  const ssize_t written = write(wake_fd_, &one, sizeof one);
  SHOAL_ASSERT(written == static_cast<ssize_t>(sizeof one) || errno == EAGAIN);
}

void ClusterNode::listen(transport::Channel channel, std::function<void()> arrived) {
  {
    const std::lock_guard lock(owners_mutex_);
    owners_[transport::index_of(channel)] = std::move(arrived);
  }
  notify_owner(channel);
}

void ClusterNode::notify_owner(transport::Channel channel) {
  const std::lock_guard lock(owners_mutex_);
  if (const auto& arrived = owners_[transport::index_of(channel)]) arrived();
}

bool ClusterNode::put(std::function<void()> command) {
  {
    const std::lock_guard lock(mutex_);
    if (commands_.size() >= commands_max) return false;
    commands_.push_back(std::move(command));
  }
  wake();
  return true;
}

std::optional<cluster::Stop> ClusterNode::ended() const {
  const std::lock_guard lock(mutex_);
  return ended_;
}

void ClusterNode::begin_leave() {
  begins_leave_ = true;
  wake();
}

void ClusterNode::leave() {
  releases_leave_ = true;
  wake();
}

void ClusterNode::obey(cluster::Ruling ruling) {
  const std::lock_guard lock(mutex_);
  commands_.emplace_back([this, ruled = std::move(ruling)] {
    for (const std::string& address : ruled.contacts) introduce(address, std::string(transport::any_node));
    membership_->obey(ruled, steady_ms(), outputs_);
    follow();
  });
  wake();
}

// If the command queue is full, these metrics are dropped and the next update replaces them.
void ClusterNode::publish_metrics(cluster::NodeMetrics metrics) {
  put([this, metrics] {
    if (!membership_) return;
    membership_->publish(metrics, outputs_);
    follow();
  });
}

management::ClusterStatus ClusterNode::status() const {
  management::ClusterStatus status;
  status.view = *history_->view();
  const transport::Counters counters = transport_->counters();
  for (std::size_t i = 0; i < transport::channels; ++i) {
    status.channels.push_back({transport::name_of(static_cast<transport::Channel>(i)),
                               counters.messages_out[i], counters.messages_in[i], counters.bytes_out[i],
                               counters.bytes_in[i]});
  }
  for (std::size_t i = 0; i < transport::drops; ++i) {
    status.dropped[transport::name_of(static_cast<transport::Drop>(i))] = counters.dropped[i];
  }
  status.dropped["refused"] = messages_.dropped();
  const auto links = transport_->links();
  status.connections = static_cast<std::uint64_t>(
      std::count_if(links.begin(), links.end(), [](const auto& link) { return link.is_connected; }));
  status.connections_made = counters.connections_made;
  status.connections_lost = counters.connections_lost;
  status.connections_failed = counters.connections_failed;
  status.strangers_refused = counters.hellos_refused + counters.keys_refused + counters.handshakes_failed;
  return status;
}

void ClusterNode::change_member(std::string node, management::MemberOperation operation,
                                management::Callback<management::ClusterMember> done) {
  const bool taken = put([this, node = std::move(node), operation, done] {
    if (!membership_ || !membership_->is_member()) return done(no_member_now());
    const auto found = find_member(view_of(*membership_, options_.cluster_name), node);
    if (!found) return done(found.error());
    const cluster::Uid uid{found.value().uid};
    const bool is_leave = operation == management::MemberOperation::leave;
    spdlog::info("cluster: an operator has asked for {} ({}) to {}", found.value().name,
                 found.value().address, is_leave ? "leave" : "be downed");
    if (is_leave) {
      membership_->leave(uid, steady_ms(), outputs_);
    } else {
      membership_->down(uid, steady_ms(), outputs_);
    }
    follow();
    done(found);
  });
  if (!taken) done(error(ErrorCode::overloaded, "the membership command queue is full: retry later"));
}

void ClusterNode::join(std::string address, management::Callback<void> done) {
  const bool taken = put([this, address = std::move(address), done] {
    const bool begins = !membership_;
    if (begins) begin({address});
    const bool has_formed = address == self_->address && membership_->force_form(steady_ms(), outputs_);
    if (!begins && !has_formed) {
      return done(error(ErrorCode::already_exists,
                        membership_->is_member()
                            ? "this host is already a member of a cluster: make it leave, then restart it"
                            : "this host is already joining a cluster"));
    }
    follow();
    done(success());
  });
  if (!taken) done(error(ErrorCode::overloaded, "the membership command queue is full: retry later"));
}

void ClusterNode::explain(std::string node, management::Callback<management::MemberExplanation> done) {
  const bool taken = put([this, node = std::move(node), done] {
    if (!membership_) return done(no_member_now());
    management::MemberExplanation explanation = explanation_of(node);
    const bool is_known = explanation.member || !explanation.events.empty() || !explanation.decisions.empty();
    if (is_known) return done(std::move(explanation));
    done(error(ErrorCode::not_found,
               "{} is neither a current nor a former member that this host knows: 'shoal cluster members' "
               "lists the members",
               node));
  });
  if (!taken) done(error(ErrorCode::overloaded, "the membership command queue is full: retry later"));
}

// Functions of the membership thread

void ClusterNode::run() {
  pthread_setname_np(pthread_self(), "membership");
  const cluster::JoinConfig& joining = options_.membership.join;
  if (!joining.seeds.empty() || joining.forming == cluster::Forming::by_ruling) begin(joining.seeds);
  while (!is_stopping_.load(std::memory_order_acquire)) {
    run_commands();
    take_leave();
    take_signs_and_changes();
    messages_.take_all(*transport_, std::bind_front(&ClusterNode::take_message, this));
    tick();
    forget_former();
    publish();
    publish_members();
    wait();
  }
}

void ClusterNode::begin(std::vector<std::string> seeds) {
  options_.membership.join.seeds = std::move(seeds);
  cluster::MembershipConfig config = options_.membership;
  config.holds_leave = true;
  membership_ = std::make_unique<cluster::Membership>(self_, std::move(config), std::move(options_.strategy),
                                                      process::random_number());
  membership_->set_seeds(seeds_->poll(options_.membership.join, steady_ms()), steady_ms());
  membership_->start(steady_ms(), outputs_);
  follow();
}

void ClusterNode::run_commands() {
  std::deque<std::function<void()>> commands;
  {
    const std::lock_guard lock(mutex_);
    commands.swap(commands_);
  }
  for (const auto& command : commands) command();
}

// A leave waits for the reply to a pending join, because the seed may already have admitted this host.
// Otherwise the host would remain in the cluster as an unreachable member.
void ClusterNode::take_leave() {
  if (membership_ && !membership_->is_member() && steady_ms() < welcome_due_ms_) return;
  const bool releases = releases_leave_.exchange(false);
  if (!begins_leave_.exchange(false) && !releases) return;
  if (membership_ && releases) membership_->release_leave(steady_ms(), outputs_);
  const bool is_leaving = membership_ && membership_->leave(self_->uid, steady_ms(), outputs_);
  follow();
  if (!is_leaving) end({cluster::StopReason::left, ""});  // no member knows this host yet
}

// Signs of life are applied before connection changes, so that messages sent before a connection was lost do
// not mask the loss.
void ClusterNode::take_signs_and_changes() {
  changes_.clear();
  signs_.clear();
  transport_->take_changes(changes_);
  transport_->take_life_signs(signs_);
  for (const transport::LifeSign& sign : signs_) {
    if (membership_) membership_->on_traffic(sign.uid, sign.at_ms);
  }
  for (const transport::Change& change : changes_) {
    if (is_joining()) seeds_->on_change(change, steady_ms());
    if (change.kind != transport::Change::Kind::disconnected || !membership_) continue;
    membership_->connection_lost(change.node.uid, steady_ms(), outputs_);
    follow();
  }
}

// Rejects a message that cannot be decoded, or whose claimed sender is not the node that sent it.
Result<void> ClusterNode::take_message(const transport::Received& received, std::string_view bytes) {
  if (!membership_) return success();
  SHOAL_TRY(message, cluster::decode(bytes));
  SHOAL_TRYV(transport::check_speaker(received, message.from));
  const std::string& address = received.from->address;
  if (message.kind >= cluster::MessageKind::seed_query) introduce(address, received.from->name);
  if (is_joining()) seeds_->on_message(*received.from, steady_ms());
  membership_->receive(message, address, steady_ms(), outputs_);
  follow();
  return success();
}

void ClusterNode::introduce(const std::string& address, const std::string& name) {
  transport_->introduce(address, name);
  forget_ms_[address] = steady_ms() + forget_after_ms;
}

void ClusterNode::tick() {
  const std::int64_t now = steady_ms();
  if (is_joining()) membership_->set_seeds(seeds_->poll(options_.membership.join, now), now);
  if (!membership_ || now < membership_->wakeup_ms()) return;
  membership_->tick(now, outputs_);
  follow();
}

// Executes the outputs that the membership state machine produced for an input.
void ClusterNode::follow() {
  for (const cluster::MemberEvent& event : outputs_.events) note(event);
  for (const cluster::Send& each : outputs_.sends) send(each);
  if (!outputs_.metrics.empty()) has_new_metrics_ = true;
  if (outputs_.stop) end({outputs_.stop->reason, describe_stop(*outputs_.stop, *membership_)});
  outputs_.clear();
}

// Undeliverable messages are dropped, because the protocol tolerates message loss.
void ClusterNode::send(const cluster::Send& send) {
  if (send.message.kind == cluster::MessageKind::join && !begins_leave_ && !releases_leave_)
    welcome_due_ms_ = steady_ms() + welcome_timeout_ms;
  auto& link = links_[send.address];
  if (!link) link = transport_->link(send.address);
  if (!link) return;
  bytes_.clear();
  cluster::encode(send.message, bytes_);
  transport::Batch batch(transport::Channel::membership);
  batch.add(bytes_);
  if (const auto sent = link->send(batch); !sent && sent.error().code == ErrorCode::unavailable) {
    links_.erase(send.address);
  }
}

void ClusterNode::note(const cluster::MemberEvent& event) {
  const cluster::Profile& profile = *event.profile;
  const cluster::Member* member = membership_->table().find(profile.uid);
  management::ClusterEvent shown;
  shown.type = event_name(event);
  shown.member = member == nullptr ? view_of(profile, event.state) : view_of(*member, membership_->table());
  shown.member->status = status_name(event.state);
  const bool is_state = event.kind == cluster::MemberEvent::Kind::state;
  if (is_state && event.state == cluster::MemberState::removed) {
    shown.previous_status = status_name(states_[profile.uid]);
    states_.erase(profile.uid);
    forget_ms_[profile.address] = steady_ms() + forget_after_ms;
  } else if (is_state) {
    states_[profile.uid] = event.state;
  }
  if (profile.uid != self_->uid) transport_->introduce(profile.address, profile.name);
  const bool is_unreachable = event.kind == cluster::MemberEvent::Kind::unreachable;
  spdlog::log(
      is_unreachable ? spdlog::level::warn : spdlog::level::info, "cluster: {} ({}) is {}", profile.name,
      profile.address,
      is_state ? cluster::name_of(event.state) : (is_unreachable ? "unreachable" : "reachable again"));
  events_.push_back(std::move(shown));
  unpublished_events_.push_back(event);
}

void ClusterNode::end(cluster::Stop stop) {
  const std::lock_guard lock(mutex_);
  if (!ended_) ended_ = std::move(stop);
}

void ClusterNode::forget_former() {
  const std::int64_t now = steady_ms();
  for (auto former = forget_ms_.begin(); former != forget_ms_.end();) {
    const bool is_member = membership_ && membership_->table().find_address(former->first) != nullptr;
    if (!is_member && now < former->second) {
      ++former;
      continue;
    }
    if (!is_member) {
      transport_->forget(former->first);
      links_.erase(former->first);
    }
    former = forget_ms_.erase(former);
  }
}

void ClusterNode::publish() {
  if (!membership_) return;
  const cluster::MemberTable& table = membership_->table();
  const Signature now = {table.content(), table.view(), membership_->is_converged(), membership_->is_member(),
                         membership_->is_over()};
  const bool shows_metrics = has_new_metrics_ && steady_ms() >= next_metrics_ms_;
  if (now == published_ && events_.empty() && !shows_metrics) return;
  published_ = now;
  has_new_metrics_ = false;
  next_metrics_ms_ = steady_ms() + metrics_interval_ms;
  history_->publish(view_of(*membership_, options_.cluster_name), std::exchange(events_, {}), unix_ms());
}

void ClusterNode::publish_members() {
  if (!membership_) return;
  const cluster::Membership& known = *membership_;
  const std::tuple now{known.table().view(), known.agreement().is_acknowledged(), known.would_survive(),
                       known.may_form_cluster()};
  if (std::exchange(told_, now) == now && unpublished_events_.empty()) return;
  auto events = std::exchange(unpublished_events_, {});
  if (!options_.on_members) return;
  options_.on_members({known.table(), std::move(events), std::get<1>(now), std::get<2>(now),
                       known.stable_after_ms(), known.removal_margin_ms(), known.downs_by_journal(),
                       std::get<3>(now)});
}

void ClusterNode::wait() const {
  std::int64_t wait_ms = wait_ms_max;
  if (membership_ && !membership_->is_over()) wait_ms = membership_->wakeup_ms() - steady_ms();
  pollfd waiting{wake_fd_, POLLIN, 0};
  poll(&waiting, 1, static_cast<int>(std::clamp<std::int64_t>(wait_ms, 0, wait_ms_max)));
  std::uint64_t wakes = 0;
  const ssize_t woken = read(wake_fd_, &wakes, sizeof wakes);
  SHOAL_ASSERT(woken == static_cast<ssize_t>(sizeof wakes) || errno == EAGAIN);
}

management::MemberExplanation ClusterNode::explanation_of(const std::string& node) const {
  management::MemberExplanation explanation;
  explanation.node = node;
  const cluster::MemberTable& table = membership_->table();
  std::string address(address_in(node));
  std::uint64_t uid = 0;
  if (auto found = find_member(view_of(*membership_, options_.cluster_name), node)) {
    const cluster::Member& member = *table.find(cluster::Uid{found.value().uid});
    explanation.phi = membership_->detector().phi(member.uid(), steady_ms());
    explanation.is_watched = membership_->detector().watches(member.uid());
    explanation.is_quarantined = member.health.unreachable_through == cluster::Health::quarantined;
    explanation.refutations = member.health.refutation;
    address = found.value().address;
    uid = found.value().uid;
    explanation.member = std::move(found).value();
  }
  explanation.events = history_->events_of(address, uid);
  for (const cluster::DowningRecord& record : membership_->downing().records()) {
    management::DowningDecision decision = view_of(record, table, unix_ms() - steady_ms());
    const bool is_of_it = std::any_of(decision.members.begin(), decision.members.end(),
                                      [&](const auto& member) { return member.address == address; });
    if (is_of_it) explanation.decisions.push_back(std::move(decision));
  }
  return explanation;
}

}  // namespace shoal::node
