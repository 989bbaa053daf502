// Both sides of the join protocol: the actions of the joining node, and the replies of a member.

#include <algorithm>

#include <fmt/core.h>
#include <utility>

#include "cluster/membership/membership.hpp"
#include "cluster/membership/wire.hpp"

namespace shoal::cluster {

void Membership::ask_seed(const std::string& address, std::uint32_t round) {
  Message query = message_of(MessageKind::seed_query);
  query.sequence = round;
  outputs_->sends.push_back({address, std::move(query)});
}

void Membership::request_join(const std::string& address) {
  Message request = message_of(MessageKind::join);
  request.records.push_back(
      {Member{.profile = self_, .state = MemberState::joining, .up_number = 0, .health = {}}, 0});
  request.settings = config_.settings;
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
      if (!joiner_.awaits_welcome_of(message.from)) return;
      joiner_.joined();
      for (const Record& record : message.records) {
        apply(record, record.member.uid() == self_->uid ? Spread::told : Spread::compared);
      }
      return;
    default:
      if (joiner_.state() != Joiner::State::requesting) return;
      joiner_.failed();
      stop(StopReason::join_refused, message.reason);
      return;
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
  if (!reason.empty()) {
    answer.kind = MessageKind::refusal;
    answer.reason = std::move(reason);
    outputs_->sends.push_back({from_address, std::move(answer)});
    return;
  }
  const Member* former = table_.find_address(record.member.profile->address);
  if (former != nullptr && former->uid() != uid) {
    // An earlier process had this address, so it must be dead. The new process retries until the old one is
    // removed.
    if (former->state >= MemberState::exiting) return;
    Record downed{*former, 0};
    downed.member.state = MemberState::down;
    apply(downed, Spread::told);
    return;
  }
  record.member.state = MemberState::joining;
  record.member.up_number = 0;
  apply(record, Spread::told);
  for (const Uid each : {self_->uid, uid}) answer.records.push_back(*table_.record_of(each, now_ms_));
  add_anybody(answer);
  outputs_->sends.push_back({from_address, std::move(answer)});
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
// node has is not a difference, because a node need not have every entity type.
std::string Membership::difference_of(const Settings& theirs) const {
  for (const auto& here : config_.settings) {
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
