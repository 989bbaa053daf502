#include "host/node/seed_discovery.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>

namespace shoal::node {

namespace {

constexpr std::int64_t seed_silence_ms = 3'000;

// For a cluster with a journal, in which the first seed has no special rights.
std::string describe_search(const cluster::JoinConfig& config) {
  std::string asked = config.forming == cluster::Forming::never ? "" : "the members that the journal lists";
  for (const std::string& seed : config.seeds)
    asked += fmt::format("{}the seed {}", asked.empty() ? "" : ", ", seed);
  return fmt::format("it is contacting {}", asked);
}

}  // namespace

void SeedDiscovery::on_change(const transport::Change& change, std::int64_t now_ms) {
  if (change.kind != transport::Change::Kind::connected || change.address == change.node.address ||
      !silent_from_ms_.contains(change.address))
    return;
  aliases_[change.address] = {change.node, now_ms};
  transport_.forget(change.address);
}

void SeedDiscovery::on_message(const transport::Node& from, std::int64_t now_ms) {
  if (const auto asked = silent_from_ms_.find(from.address); asked != silent_from_ms_.end())
    asked->second = now_ms + seed_silence_ms;
  // A former member may have restarted at another address. Its name identifies it, if that was unique.
  const auto has_name = [&from](const auto& member) { return member.second == from.name; };
  if (!former_ || from.name == transport_.self().name || std::ranges::count_if(*former_, has_name) != 1)
    return;
  std::erase_if(*former_, has_name);
  (*former_)[from.address] = from.name;
}

cluster::Seeds SeedDiscovery::poll(const cluster::JoinConfig& config, std::int64_t now_ms) {
  dns_issues_.clear();
  unresolved_.clear();
  std::vector<std::string> contacts;
  for (const std::string& seed : config.seeds) {
    for (std::string& address : expand(seed)) contacts.push_back(std::move(address));
  }
  if (std::exchange(expanded_, contacts) != contacts) expanded_since_ms_ = now_ms;
  for (const auto& [address, name] : former_.value_or(NamesByAddress{})) {
    transport_.introduce(address, std::string(transport::any_node));
    contacts.push_back(address);
  }
  std::erase_if(aliases_, [&](const auto& alias) { return std::ranges::count(contacts, alias.first) == 0; });

  cluster::Seeds seeds{.unresolved = unresolved_};
  std::map<std::string, std::int64_t> before = std::exchange(silent_from_ms_, {});
  for (const std::string& contact : contacts) {
    const std::string address = advertised_at(contact, now_ms);
    if (silent_from_ms_.emplace(address, before[address]).second) seeds.addresses.push_back(address);
  }
  const bool has_journal = config.forming != cluster::Forming::by_first_seed;
  needs_agreement_ = former_ || (!has_journal && expanded_.size() > config.seeds.size());
  if (needs_agreement_) seeds.rule = cluster::SeedRule::by_agreement;
  if (!has_journal && config.seeds.front() != transport_.self().address &&
      now_ms - expanded_since_ms_ < config.seed_timeout_ms)
    seeds.rule = cluster::SeedRule::not_yet;

  const std::string text = (has_journal ? describe_search(config) : describe(seeds, now_ms)) + dns_issues_;
  const std::lock_guard lock(mutex_);
  if (std::exchange(status_, text) != text && seeds.addresses != std::vector{transport_.self().address})
    spdlog::info("cluster: this host is not a member yet: {}", text);
  return seeds;
}

std::string SeedDiscovery::status() const {
  const std::lock_guard lock(mutex_);
  return status_;
}

// This host appears under its advertised address. A name with one address stays a name, because the allow
// list may refer to it.
std::vector<std::string> SeedDiscovery::expand(const std::string& seed) {
  const std::string& self = transport_.self().address;
  if (seed == self) return {seed};
  std::vector<std::string> own = transport_.resolve(self).addresses;
  own.push_back(transport_.bound_address());
  transport::Resolution resolved = transport_.resolve(seed);
  if (!resolved.issue.empty()) dns_issues_ += "; " + resolved.issue;
  std::vector<std::string> found = std::move(resolved.addresses);
  if (found.empty()) {
    unresolved_.insert(seed);
    return {seed};
  }
  const bool is_name = found.front() != seed;
  // In a dual-stack network, each host would otherwise be listed twice.
  const auto has_other_family = [&own](const std::string& address) {
    return address.starts_with('[') != own.front().starts_with('[');
  };
  if (!std::ranges::all_of(found, has_other_family)) std::erase_if(found, has_other_family);
  for (std::string& address : found) {
    if (std::ranges::count(own, address) > 0) {
      address = self;
    } else if (is_name) {
      if (found.size() == 1) address = seed;
      transport_.introduce(address, std::string(transport::any_node));
    }
  }
  return found;
}

// An alias is dropped when its node is gone, because another node may have taken over the address.
std::string SeedDiscovery::advertised_at(const std::string& address, std::int64_t now_ms) {
  const auto alias = aliases_.find(address);
  if (alias == aliases_.end()) return address;
  const transport::Node& advertised = alias->second.node;
  const auto link = transport_.link(advertised.address);
  if (now_ms - alias->second.since_ms >= seed_silence_ms && (!link || !link->is_connected())) {
    aliases_.erase(alias);
    return address;
  }
  transport_.introduce(advertised.address, advertised.name);
  return advertised.address;
}

std::string SeedDiscovery::describe(const cluster::Seeds& seeds, std::int64_t now_ms) const {
  const std::string& self = transport_.self().address;
  std::string asked;
  std::string silent;
  for (const std::string& address : seeds.addresses) {
    if (address == self) continue;
    asked += (asked.empty() ? "" : ", ") + address;
    if (now_ms >= silent_from_ms_.at(address)) silent += (silent.empty() ? "" : ", ") + address;
  }
  if (seeds.addresses.front() != self) {
    return fmt::format(
        "it is contacting the seeds {}, and waits until one is a member or the first seed, {}, forms the "
        "cluster: check that host, and cluster.seeds",
        asked, seeds.addresses.front());
  }
  if (silent.empty()) return "it is the first seed, and forms the cluster once the list of seeds is stable";
  if (!needs_agreement_)
    return fmt::format("it is the first seed, and waits up to cluster.seed_timeout for {}", silent);
  return fmt::format(
      "it is waiting for {}, where {} may still be running: start those hosts, or, if that "
      "cluster has stopped, run 'shoal cluster join {}' to form a new one",
      silent, former_ ? "its former cluster" : "a cluster", self);
}

}  // namespace shoal::node
