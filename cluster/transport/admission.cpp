#include "cluster/transport/admission.hpp"

#include <algorithm>
#include <utility>

namespace shoal::transport {

namespace {

std::string in_quotes(std::string_view text) { return "'" + std::string(text) + "'"; }

}  // namespace

Admission::Admission(Node self, std::string cluster_name, const AllowList* allow_list, std::size_t nodes_max)
    : self_(std::move(self)),
      cluster_name_(std::move(cluster_name)),
      allow_list_(allow_list),
      nodes_max_(nodes_max) {}

Result<void> Admission::hello(const Caller& caller, const Hello& hello) {
  if (hello.cluster_name != cluster_name_) {
    return error(ErrorCode::refused,
                 "the peer belongs to cluster {}, but this node belongs to {}: use the same cluster name on "
                 "both, or different seeds",
                 in_quotes(hello.cluster_name), in_quotes(cluster_name_));
  }
  SHOAL_TRYV(check_claim(caller, hello.from));
  Admitted* admitted = find(hello.from);
  if (admitted == nullptr) {
    if (admitted_.size() >= nodes_max_) {
      return error(ErrorCode::refused, "this node has reached its limit of {} peers", nodes_max_);
    }
    admitted = admitted_.emplace_back(std::make_unique<Admitted>()).get();
  } else {
    if (std::ranges::find(admitted->replaced, hello.from.uid) != admitted->replaced.end()) {
      return error(ErrorCode::refused,
                   "a later incarnation of {} at {} has replaced the peer: stop or restart that process",
                   in_quotes(hello.from.name), hello.from.address);
    }
    if (admitted->speaker.node->uid != hello.from.uid) {
      admitted->replaced[admitted->replaced_next++ % replaced_max] = admitted->speaker.node->uid;
    }
    by_connection_.erase(admitted->caller.connection);
  }
  admitted->speaker.node = std::make_shared<const Node>(hello.from);
  admitted->caller = caller;
  by_connection_[caller.connection] = admitted;
  return success();
}

Result<void> Admission::check_claim(const Caller& caller, const Node& claimed) const {
  if (claimed.uid == self_.uid) {
    return error(ErrorCode::refused,
                 "{} is this node itself: configure other seeds, or list this node under that address",
                 self_.address);
  }
  if (claimed.address == self_.address) {
    return error(ErrorCode::refused,
                 "the peer advertises {}, which is this node's address: give {} an address of its own",
                 self_.address, in_quotes(claimed.name));
  }
  // A connection belongs to one node for its whole lifetime.
  if (const auto known = by_connection_.find(caller.connection);
      known != by_connection_.end() && *known->second->speaker.node != claimed) {
    return error(ErrorCode::refused,
                 "the connection is already authenticated as {}, and cannot change its identity",
                 in_quotes(known->second->speaker.node->name));
  }
  return allow_list_ == nullptr ? success() : check_key(caller, claimed);
}

Result<void> Admission::check_key(const Caller& caller, const Node& claimed) const {
  const auto key = key_from_hex(caller.key);
  const AllowedNode* allowed = key ? allow_list_->find(*key) : nullptr;
  if (allowed == nullptr) return error(ErrorCode::refused, "the peer's key is not on the allow list");
  if (!allowed->covers(claimed.name)) {
    return error(
        ErrorCode::refused,
        "the peer's key belongs to {}, but it identifies itself as {}: correct its name or the allow list",
        in_quotes(allowed->name), in_quotes(claimed.name));
  }
  if (!allowed->address.empty() && allowed->address != claimed.address) {
    return error(ErrorCode::refused, "the allow list has {} at {}, but it advertises {}: correct one of them",
                 in_quotes(claimed.name), allowed->address, claimed.address);
  }
  std::string_view owner = allow_list_->owner_of(claimed.address);
  if (owner.empty()) {
    const auto there = std::ranges::find_if(
        admitted_, [&](const auto& admitted) { return admitted->speaker.node->address == claimed.address; });
    if (there != admitted_.end()) owner = (*there)->speaker.node->name;
  }
  // Nodes that share a key may take over each other's addresses, as pods do.
  if (owner.empty() || allowed->covers(owner)) return success();
  return error(ErrorCode::refused,
               "{} is the address of {}, but {} advertises it: correct its address or the allow list",
               claimed.address, in_quotes(owner), in_quotes(claimed.name));
}

const std::string& Admission::known_by(const Node& node) const {
  return allow_list_ == nullptr ? node.address : node.name;
}

Admission::Admitted* Admission::find(const Node& claimed) {
  const auto found = std::ranges::find_if(admitted_, [&](const auto& admitted) {
    return known_by(*admitted->speaker.node) == known_by(claimed);
  });
  return found == admitted_.end() ? nullptr : found->get();
}

Speaker* Admission::speaker(const Caller& caller) {
  const auto found = by_connection_.find(caller.connection);
  if (found == by_connection_.end() || found->second->caller.key != caller.key) return nullptr;
  return &found->second->speaker;
}

void Admission::remove(std::size_t index) {
  by_connection_.erase(admitted_[index]->caller.connection);
  std::swap(admitted_[index], admitted_.back());
  admitted_.pop_back();
}

void Admission::forget(std::string_view address) {
  for (std::size_t i = admitted_.size(); i-- > 0;) {
    if (admitted_[i]->speaker.node->address == address) remove(i);
  }
}

void Admission::allow(const AllowList* allow_list) {
  allow_list_ = allow_list;
  for (std::size_t i = admitted_.size(); i-- > 0;) {
    const auto key = key_from_hex(admitted_[i]->caller.key);
    const AllowedNode* allowed = key ? allow_list_->find(*key) : nullptr;
    const Node& node = *admitted_[i]->speaker.node;
    const bool is_allowed = allowed != nullptr && allowed->covers(node.name) &&
                            (allowed->address.empty() || allowed->address == node.address);
    if (!is_allowed) remove(i);
  }
}

}  // namespace shoal::transport
