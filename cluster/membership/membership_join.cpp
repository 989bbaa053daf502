// Both sides of the join protocol: the actions of the joining node, and the replies of a member.

#include <algorithm>

#include <fmt/core.h>
#include <utility>

#include "cluster/membership/membership.hpp"
#include "cluster/membership/wire.hpp"

namespace shoal::cluster {

namespace {

// A member that has died would be suspected by the time a node with its name has asked to join for this long.
constexpr std::uint32_t namesake_timeout_ms = 5'000;

}  // namespace

void Membership::ask_seed(const std::string& address, std::uint32_t round) {
  Message query = message_of(MessageKind::seed_query);
  query.sequence = round;
  outputs_->sends.push_back({address, std::move(query)});
}

void Membership::request_join(const std::string& address) {
  Message request = message_of(MessageKind::join);
  request.records.push_back(
      {Member{.profile = self_, .state = MemberState::joining, .up_number = 0, .health = {}}, 0});
  request.settings = all_settings();
  request.accepted = config_.has_unique_name;
  request.sequence = static_cast<std::uint32_t>(now_ms_ - joiner_.requested_ms());
  outputs_->sends.push_back({address, std::move(request)});
}

void Membership::form_cluster() {
  apply({Member{.profile = self_, .state = MemberState::joining, .up_number = 0, .health = {}}, 0},
        Spread::told);
}

bool Membership::force_form(std::int64_t now_ms, Outputs& outputs) {
  begin(now_ms, outputs);
  if (!joiner_.force_form(*this)) return false;
  settle();
  return true;
}

void Membership::invite(const std::string& address) {
  Message answer = message_of(MessageKind::seed_answer);
  answer.accepted = true;
  outputs_->sends.push_back({address, std::move(answer)});
}

void Membership::give_up() {
  stop(StopReason::join_timed_out,
       "no seed node admitted this node: check that one of cluster.seeds is running and reachable");
}

void Membership::receive_joining(const Message& message, const std::string& from_address) {
  joiner_.on_contact(from_address, message.from, now_ms_, *this);
  switch (message.kind) {
    case MessageKind::seed_query:
      answer_seed_query(message, from_address);
      return joiner_.asked_by(from_address, *this);
    case MessageKind::seed_answer:
      if (message.accepted) return joiner_.found_member(from_address, message.from, now_ms_, *this);
      return joiner_.found_outsider(from_address, message.from, message.sequence, *this);
    case MessageKind::join:
      if (is_member() && message.records.size() == 1) admit(message, from_address);
      return;
    case MessageKind::welcome:
      if (joiner_.awaits_welcome_of(message.from)) take_welcome(message);
      return;
    default:
      if (joiner_.state() != Joiner::State::requesting) return;
      joiner_.failed();
      stop(StopReason::join_refused, message.reason);
      return;
  }
}

void Membership::take_welcome(const Message& welcome) {
  joiner_.joined();
  if (config_.adopt_downing) {
    DowningRule rule = config_.adopt_downing(welcome.settings);
    config_.downing_settings = welcome.settings;
    config_.downing = rule.first;
    downing_ = Downing(rule.first, std::move(rule.second));
  }
  timeouts_.remember(welcome.sequence, blind_ms(), now_ms_);
  for (const Record& record : welcome.records) {
    apply(record, record.member.uid() == self_->uid ? Spread::told : Spread::compared);
  }
}

// A node that is about to become a member does not reply. Such a node has found a member, or may form a new
// cluster.
void Membership::answer_seed_query(const Message& query, const std::string& from_address) {
  if (!is_member() && !joiner_.is_outsider()) return;
  Message answer = message_of(MessageKind::seed_answer);
  answer.to = query.from;
  answer.sequence = query.sequence;
  answer.accepted = is_member();
  outputs_->sends.push_back({from_address, std::move(answer)});
}

void Membership::admit(const Message& message, const std::string& from_address) {
  Record record = message.records.front();
  const Uid uid = record.member.uid();
  Message answer = message_of(MessageKind::welcome);
  answer.to = uid;
  std::string reason = difference_of(message.settings);
  if (table_.is_removed(uid)) reason = "this incarnation was removed from the cluster: restart the process";
  const Member* namesake = reason.empty() ? namesake_of(message) : nullptr;
  if (namesake != nullptr && !namesake->health.is_unreachable()) {
    // The node retries until it is clear whether that member is alive and staying.
    if (message.sequence < namesake_timeout_ms || namesake->health.is_suspect() ||
        namesake->state == MemberState::leaving)
      return;
    reason = fmt::format("node.name '{}' is in use by the member at {}: give each host its own name",
                         namesake->profile->name, namesake->profile->address);
  }
  if (!reason.empty()) {
    answer.kind = MessageKind::refusal;
    answer.reason = std::move(reason);
    outputs_->sends.push_back({from_address, std::move(answer)});
    return;
  }
  // Without the journal, this could turn the smaller side of a partition into a second cluster.
  if (namesake != nullptr && downs_by_journal()) {
    Record replaced{*namesake, 0};
    replaced.member.state = MemberState::down;
    apply(replaced, Spread::told);
  }
  if (down_predecessors(*record.member.profile)) return;  // the node retries until they are removed
  record.member.state = MemberState::joining;
  record.member.up_number = 0;
  apply(record, Spread::told);
  for (const Uid each : {self_->uid, uid}) answer.records.push_back(*table_.record_of(each, now_ms_));
  answer.settings = config_.downing_settings;
  answer.sequence = static_cast<std::uint32_t>(stable_after_ms());
  add_anybody(answer);
  outputs_->sends.push_back({from_address, std::move(answer)});
}

// Downs the earlier processes at the node's address, which must be dead. Returns whether there are any.
bool Membership::down_predecessors(const Profile& node) {
  std::vector<Record> found;
  for (const Member& member : table_.members()) {
    if (member.profile->address == node.address && member.uid() != node.uid) found.push_back({member, 0});
  }
  for (Record& record : found) {
    if (record.member.state >= MemberState::exiting) continue;
    record.member.state = MemberState::down;
    apply(record, Spread::told);
  }
  return !found.empty();
}

// Returns the member at another address that has the unique name of the joining node, or null.
const Member* Membership::namesake_of(const Message& request) const {
  const Profile& joining = *request.records.front().member.profile;
  if (!request.accepted || table_.find(joining.uid) != nullptr) return nullptr;
  const auto found = std::ranges::find_if(table_.members(), [&](const Member& member) {
    return member.profile->name == joining.name && member.profile->address != joining.address &&
           member.state < MemberState::exiting;
  });
  return found == table_.members().end() ? nullptr : &*found;
}

Settings Membership::all_settings() const {
  Settings all = config_.settings;
  all.insert(all.end(), config_.downing_settings.begin(), config_.downing_settings.end());
  return all;
}

// Adds random members up to the byte budget, so that nodes that join together ask different members for the
// rest of the table.
void Membership::add_anybody(Message& welcome) {
  std::vector<Uid> told = {welcome.to};
  std::size_t bytes = wire_bytes(welcome);
  while (const auto member = draw_listener(told)) {
    told.push_back(*member);
    Record record = *table_.record_of(*member, now_ms_);
    bytes += wire_bytes(record);
    if (bytes > config_.gossip.message_bytes_max) return;
    welcome.records.push_back(std::move(record));
  }
}

// Describes the first setting that differs, or returns an empty string if all match. A setting that only one
// node has is not a difference, because a node need not have a journal.
std::string Membership::difference_of(const Settings& theirs) const {
  for (const auto& here : all_settings()) {
    const auto there = std::find_if(theirs.begin(), theirs.end(),
                                    [&](const auto& setting) { return setting.first == here.first; });
    if (there == theirs.end() || there->second == here.second) continue;
    const auto advice = config_.advice.find(here.first);
    return fmt::format("{} is '{}' on the joining node and '{}' in the cluster: {}", here.first,
                       there->second, here.second,
                       advice == config_.advice.end() ? "use the same value on all hosts" : advice->second);
  }
  return {};
}

}  // namespace shoal::cluster
